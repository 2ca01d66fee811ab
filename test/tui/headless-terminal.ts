import { createRequire } from 'node:module';
import type { Terminal as XTerm } from '@xterm/headless';

const require = createRequire(import.meta.url);
const { Terminal } = require('@xterm/headless') as typeof import('@xterm/headless');

/** A cell's character, colours and attributes, encoded for comparison. */
export type StyledCell = string;

/** xterm.js serves as an independent reference for how escape sequences are interpreted. */
export function createHeadlessTerminal(cols: number, rows: number): XTerm {
  return new Terminal({ cols, rows, allowProposedApi: true, scrollback: 0 });
}

export function writeToTerminal(term: XTerm, data: string): Promise<void> {
  return new Promise((resolve) => term.write(data, resolve));
}

/** The rows of a terminal, without trailing blanks. */
export function terminalRowsOf(term: XTerm): string[] {
  return Array.from({ length: term.rows }, (_, y) => term.buffer.active.getLine(y)?.translateToString(true) ?? '');
}

/** Every visible character of a row with its style, in order. */
export function styledCellsOf(term: XTerm, row: number): StyledCell[] {
  const line = term.buffer.active.getLine(row);
  const cells: StyledCell[] = [];
  for (let x = 0; line && x < term.cols; x++) {
    const cell = line.getCell(x);
    const char = cell?.getChars() ?? '';
    if (!cell || char.trim() === '') continue;
    const flags = [
      cell.isBold(),
      cell.isDim(),
      cell.isItalic(),
      cell.isUnderline(),
      cell.isInverse(),
      cell.isStrikethrough(),
    ];
    cells.push(
      `${char} ${cell.getFgColorMode()}:${cell.getFgColor()} ${cell.getBgColorMode()}:${cell.getBgColor()} ${flags.map(Number).join('')}`,
    );
  }
  return cells;
}

const scratchTerminal = createHeadlessTerminal(700, 80);

/** Renders each line on a wide terminal, resetting styles in between, and returns its cells. */
export async function renderToCells(lines: readonly string[]): Promise<StyledCell[][]> {
  scratchTerminal.reset();
  await writeToTerminal(scratchTerminal, lines.map((line, i) => `\u001b[${i + 1};1H\u001b[0m${line}`).join(''));
  return lines.map((_, i) => styledCellsOf(scratchTerminal, i));
}
