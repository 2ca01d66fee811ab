import { sanitizeForTerminal } from '../core/text.ts';
import { hasOnlySimpleCharacters, splitIntoCells, textWidth } from '../core/text-width.ts';
import type { Line, StyledSpan, TextStyle } from './block.ts';

/** One displayed character with its width and style. */
export interface StyledCell {
  readonly text: string;
  readonly columns: 0 | 1 | 2;
  readonly style: TextStyle | undefined;
}

/** Splits a line into sanitized cells, so that no unprintable character reaches the terminal. */
export function toStyledCells(line: Line): StyledCell[] {
  const out: StyledCell[] = [];
  for (const piece of line) {
    const style = typeof piece === 'string' ? undefined : piece.style;
    for (const { text, columns } of splitIntoCells(
      sanitizeForTerminal(typeof piece === 'string' ? piece : piece.text),
    )) {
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
  return cellsToLine(
    pieces.every(({ text }) => hasOnlySimpleCharacters(text))
      ? pieces.filter(({ text }) => text !== '')
      : toStyledCells(line),
  );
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
  const isSpace = (i: number): boolean => cells[i]?.text === ' ';
  let leadingSpaces = 0;
  while (isSpace(leadingSpaces)) leadingSpaces += 1;
  // On a narrow screen, limit the indent to half the width.
  const indent: StyledCell[] = Array.from(
    { length: Math.min(leadingSpaces + hangingIndent, Math.floor(width / 2)) },
    () => ({
      text: ' ',
      columns: 1,
      style: undefined,
    }),
  );
  const out: Line[] = [];
  let from = 0;
  while (from < cells.length) {
    const prefix = out.length === 0 ? [] : indent;
    const to = findLineBreak(cells, from, Math.max(2, width - prefix.length), out.length === 0 ? leadingSpaces : 0);
    let end = to;
    while (end > from && isSpace(end - 1)) end -= 1;
    out.push(cellsToLine([...prefix, ...cells.slice(from, end)]));
    from = to;
    while (isSpace(from)) from += 1;
  }
  return out;
}

/**
 * Returns the index at which to break: after the last fitting space beyond the indent, or else
 * inside the word.
 */
function findLineBreak(cells: readonly StyledCell[], from: number, available: number, indent: number): number {
  let used = 0;
  let space = -1;
  for (let i = from; i < cells.length; i++) {
    const cell = cells[i];
    if (cell === undefined) break;
    used += cell.columns;
    if (cell.text === ' ' && i > from + indent && !isBeforeUnit(cells, i) && !isInCommandReference(cells, i))
      space = i + 1;
    else if (used > available) return space > from ? space : Math.max(i, from + 1);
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
  const next = cells.slice(space + 1, space + 5).map((cell) => cell.text);
  return /^(?:ms|s|min|h|d)(?![a-z])/.test(next.join(''));
}
