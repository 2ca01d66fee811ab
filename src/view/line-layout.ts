import { sanitizeForTerminal } from '../core/text.ts';
import { hasOnlySimpleCharacters, splitIntoCells, textWidth } from '../core/text-width.ts';
import type { Line, StyledSpan, TextStyle } from './block.ts';

// Measures, clips and wraps a `Line`. Widths are in terminal columns, so the text is split into cells, one for each
// displayed character: `a` takes one column, `語` takes two, and a combining accent belongs to the cell before it.

/** One displayed character with its width and style. */
export interface StyledCell {
  readonly text: string;
  readonly columns: 0 | 1 | 2;
  readonly style: TextStyle | undefined;
}

export const BLANK_CELL: StyledCell = { text: ' ', columns: 1, style: undefined };

/** Splits a line into sanitized cells, so that no unprintable character reaches the terminal. */
export function toStyledCells(line: Line): StyledCell[] {
  const out: StyledCell[] = [];
  for (const piece of line) {
    const style = typeof piece === 'string' ? undefined : piece.style;
    const safe = sanitizeForTerminal(typeof piece === 'string' ? piece : piece.text);
    for (const { text, columns } of splitIntoCells(safe)) {
      // Drop combining marks that have no base character or only a space, so that spaces can be
      // compared directly.
      if (columns > 0) out.push({ text: text.startsWith(' ') ? ' ' : text, columns, style });
    }
  }
  return out;
}

/** Joins cells into a line, merging adjacent cells of the same style. */
export function cellsToLine(cells: readonly Pick<StyledCell, 'text' | 'style'>[]): Line {
  const out: (string | StyledSpan)[] = [];
  let text = '';
  let style: TextStyle | undefined;
  const flush = (): void => {
    if (text !== '') out.push(style === undefined ? text : { text, style });
  };
  for (const cell of cells) {
    if (cell.style !== style) {
      flush();
      text = '';
      style = cell.style;
    }
    text += cell.text;
  }
  flush();
  return out;
}

/** Sanitizes a line and merges adjacent spans of the same style. */
export function mergeSpans(line: Line): Line {
  const pieces = line.map((piece) =>
    typeof piece === 'string'
      ? { text: sanitizeForTerminal(piece), style: undefined }
      : { text: sanitizeForTerminal(piece.text), style: piece.style },
  );
  // Fast path: without combining characters, whole pieces can be merged as if they were cells.
  const isSimple = pieces.every(({ text }) => hasOnlySimpleCharacters(text));
  return cellsToLine(isSimple ? pieces.filter(({ text }) => text !== '') : toStyledCells(line));
}

function cellsWidth(cells: readonly StyledCell[]): number {
  return cells.reduce((sum, cell) => sum + cell.columns, 0);
}

export function lineWidth(line: Line): number {
  return line.reduce(
    (sum, piece) => sum + textWidth(sanitizeForTerminal(typeof piece === 'string' ? piece : piece.text)),
    0,
  );
}

/** Truncates cells to at most `width` columns, ending in `…` if any are removed. */
function clipCells(cells: readonly StyledCell[], width: number): readonly StyledCell[] {
  if (cellsWidth(cells) <= width) return cells;
  if (width < 1) return [];
  const out: StyledCell[] = [];
  let used = 0;
  for (const cell of cells) {
    if (used + cell.columns > width - 1) break;
    out.push(cell);
    used += cell.columns;
  }
  return [...out, { text: '…', columns: 1, style: out.at(-1)?.style }];
}

export function clipLine(line: Line, width: number): Line {
  return lineWidth(line) <= width ? line : cellsToLine(clipCells(toStyledCells(line), width));
}

/** Sanitizes user text and truncates it to at most `width` columns. */
export function clipToWidth(text: string, width: number): string {
  const safe = sanitizeForTerminal(text);
  if (textWidth(safe) <= width) return safe;
  return clipCells(toStyledCells([safe]), width)
    .map((cell) => cell.text)
    .join('');
}

/** Joins the lines that are not empty. */
export function joinLines(lines: readonly Line[], separator: string): Line {
  const joined: Line[number][] = [];
  for (const line of lines) {
    if (line.length > 0 && joined.length > 0) joined.push(separator);
    for (const span of line) joined.push(span);
  }
  return joined;
}

/** Truncates or pads a line to exactly `width` columns. */
export function fitLine(line: Line, width: number): Line {
  const clipped = clipLine(line, width);
  const space = ' '.repeat(Math.max(0, width - lineWidth(clipped)));
  return space === '' ? clipped : [...clipped, space];
}

/**
 * Wraps at spaces, or inside a word that is longer than a line. Continuation lines are indented
 * `hangingIndent` columns more than the first.
 */
export function wrapLine(line: Line, width: number, hangingIndent = 0): Line[] {
  if (lineWidth(line) <= width) return [mergeSpans(line)];
  const cells = toStyledCells(line);
  const leadingSpaces = skipSpaces(cells, 0);
  // On a narrow screen, limit the indent to half the width.
  const indentWidth = Math.min(leadingSpaces + hangingIndent, Math.floor(width / 2));
  const indent = Array.from({ length: indentWidth }, () => BLANK_CELL);

  const out: Line[] = [];
  let start = 0;
  while (start < cells.length) {
    // The first line has its own leading spaces in place of the indent.
    const isFirst = out.length === 0;
    const prefix = isFirst ? [] : indent;
    const breakAt = findLineBreak(cells, start, Math.max(2, width - prefix.length), isFirst ? leadingSpaces : 0);

    // The spaces on both sides of the break are dropped.
    let end = breakAt;
    while (end > start && cells[end - 1]?.text === ' ') end -= 1;
    out.push(cellsToLine([...prefix, ...cells.slice(start, end)]));
    start = skipSpaces(cells, breakAt);
  }
  return out;
}

function skipSpaces(cells: readonly StyledCell[], start: number): number {
  let index = start;
  while (cells[index]?.text === ' ') index += 1;
  return index;
}

/**
 * Returns the index at which the line that begins at `start` ends: after the last space that follows fitting text, or
 * else inside the word. The line gets at least one cell, and its `leadingSpaces` are no place to break.
 */
function findLineBreak(cells: readonly StyledCell[], start: number, available: number, leadingSpaces: number): number {
  let used = 0;
  let afterLastSpace: number | undefined;
  for (let i = start; i < cells.length; i++) {
    const cell = cells[i] as StyledCell;
    used += cell.columns;
    const isSpaceAfterText = cell.text === ' ' && i > start + leadingSpaces;
    const canBreak = isSpaceAfterText && !isBeforeUnit(cells, i) && !isInCommandReference(cells, i);
    // Such a space need not fit, because a break drops it.
    if (canBreak) afterLastSpace = i + 1;
    else if (used > available) return afterLastSpace ?? Math.max(i, start + 1);
  }
  return cells.length;
}

/** True for the space in "(command 3)", which stays on one line. */
function isInCommandReference(cells: readonly StyledCell[], space: number): boolean {
  const opening = '(command';
  return (
    cells[space - opening.length]?.text === '(' &&
    cells.slice(space - opening.length, space).every(({ text }, i) => text === opening[i])
  );
}

/** True for the space between a number and its time unit, which stay on one line. */
function isBeforeUnit(cells: readonly StyledCell[], space: number): boolean {
  if (!/\d/.test(cells[space - 1]?.text ?? '')) return false;
  // Four cells hold the longest unit and the character after it.
  const next = cells.slice(space + 1, space + 5).map((cell) => cell.text);
  return /^(?:ms|s|min|h|d)(?![a-z])/.test(next.join(''));
}
