import chalk from 'chalk';
import { maxOf, sum } from '../../../core/arrays.ts';
import { fitToWidth, styledWidth } from './ansi-width.ts';
import { wrapWords } from './wrap.ts';

/** A table whose cells are styled but not yet wrapped. */
export interface MarkdownTable {
  readonly head: readonly string[];
  readonly rows: readonly (readonly string[])[];
  readonly align: readonly ('left' | 'right' | 'center' | null)[];
}

export interface TableGlyphs {
  readonly rule: string;
  readonly bar: string;
  readonly crossing: string;
}

/** Only words longer than this may be split to fit a table. Otherwise a list is more readable. */
const LONG_WORD = 16;
/** A bar between two columns, with a space on each side. */
const SEPARATOR_WIDTH = 3;
/** A cell may wrap at whitespace, and after a hyphen or a slash. */
const WORD_BREAK = /\s+|(?<=[-/])/;

/**
 * Fits a table into `width` by shrinking the widest columns first, down to their longest word.
 * Falls back to a list.
 */
export function renderMarkdownTable(table: MarkdownTable, width: number, glyphs: TableGlyphs): string[] {
  const columns = columnWidths(table, width - SEPARATOR_WIDTH * (table.head.length - 1));
  return columns ? renderColumns(table, columns, glyphs) : renderAsList(table, width);
}

/** Returns undefined if the columns cannot be made to fit. */
function columnWidths({ head, rows }: MarkdownTable, available: number): number[] | undefined {
  const contents = head.map((title, c) => [title, ...rows.map((row) => row[c] ?? '')]);
  const widths = contents.map((column) => widestPiece(column, /\n/));
  const minWidths = contents.map((column) => Math.min(LONG_WORD, widestPiece(column, WORD_BREAK)));
  for (let excess = sum(widths) - available; excess > 0; excess--) {
    // Take one cell from the widest column that is above its minimum.
    let shrink = -1;
    for (const [c, columnWidth] of widths.entries()) {
      if (columnWidth > (minWidths[c] ?? 1) && (shrink < 0 || columnWidth > (widths[shrink] ?? 0))) shrink = c;
    }
    if (shrink < 0) return undefined;
    widths[shrink] = (widths[shrink] ?? 1) - 1;
  }
  return widths;
}

/** The width that a column needs if its cells break at every `separator`. */
const widestPiece = (column: readonly string[], separator: RegExp): number =>
  maxOf(column.flatMap((cell) => cell.split(separator)).map(styledWidth), 1);

function renderColumns({ head, rows, align }: MarkdownTable, widths: readonly number[], glyphs: TableGlyphs): string[] {
  const wrapped = [head.map((title) => chalk.bold(title)), ...rows].map((row) =>
    widths.map((columnWidth, c) => wrapWords(row[c] ?? '', columnWidth)),
  );
  const rule = chalk.dim(
    widths.map((columnWidth) => glyphs.rule.repeat(columnWidth)).join(glyphs.rule + glyphs.crossing + glyphs.rule),
  );
  // Multi-line rows need a rule between them, unless the other columns still show where each begins.
  const needsRowRules = wrapped.slice(1).some((row) => row.slice(1).some((cell) => cell.length > 1));
  const bar = ` ${chalk.dim(glyphs.bar)} `;
  const out: string[] = [];
  for (const [r, row] of wrapped.entries()) {
    if (r === 1 || (r > 1 && needsRowRules)) out.push(rule);
    const height = maxOf(row.map((cell) => cell.length));
    for (let i = 0; i < height; i++) {
      out.push(
        row
          .map((cell, c) => alignCell(cell[i] ?? '', widths[c] ?? 0, align[c] ?? 'left'))
          .join(bar)
          .trimEnd(),
      );
    }
  }
  return out;
}

function alignCell(cell: string, width: number, align: 'left' | 'right' | 'center'): string {
  const free = Math.max(0, width - styledWidth(cell));
  const left = align === 'right' ? free : align === 'center' ? Math.floor(free / 2) : 0;
  return fitToWidth(' '.repeat(left) + cell, width);
}

/** Renders each row as a paragraph: the first cell as a heading, the others as `column: value`. */
function renderAsList({ head, rows }: MarkdownTable, width: number): string[] {
  const indent = width > LONG_WORD ? '  ' : '';
  return rows.flatMap((row, r) => [
    ...(r > 0 ? [''] : []),
    ...wrapWords(chalk.bold(row[0] ?? ''), width),
    ...head
      .slice(1)
      .flatMap((title, c) =>
        wrapWords(`${title}: ${row[c + 1] ?? ''}`, width - indent.length).map((line) => indent + line),
      ),
  ]);
}
