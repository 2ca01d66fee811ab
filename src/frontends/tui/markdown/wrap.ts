import { splitGraphemes } from '../../terminal/input-line.ts';
import { AnsiStyleTracker } from './ansi-style.ts';
import { styledWidth } from './ansi-width.ts';

/** Matches a style sequence, a newline, a run of whitespace or a word. */
const TOKEN = /\u001b\[[\d;]*m|\n|[ \t]+|[^\u001b\n \t]+|\u001b/g;

/**
 * Builds lines that each open and close their own styles. A line with no visible character becomes
 * empty.
 */
class LineBuilder {
  readonly completed: string[] = [];
  private readonly styleTracker = new AnsiStyleTracker();
  private line = '';
  private filledColumns = 0;
  private visible = false;

  get filled(): number {
    return this.filledColumns;
  }

  style(sequence: string): void {
    this.styleTracker.consume(sequence);
    this.line += sequence;
  }

  append(text: string, columns: number): void {
    this.line += text;
    this.filledColumns += columns;
    this.visible ||= text.trim() !== '';
  }

  endLine(): void {
    this.completed.push(this.visible ? this.line + this.styleTracker.closing : '');
    this.line = this.styleTracker.opening;
    this.filledColumns = 0;
    this.visible = false;
  }
}

/**
 * Splits styled text at newlines, closing and reopening styles so that none leaks out of a line.
 */
export function splitStyledLines(text: string): string[] {
  return wrapHard(text, Number.POSITIVE_INFINITY);
}

/** Wraps at `width` cells and preserves whitespace, which is significant in code. */
export function wrapHard(text: string, width: number): string[] {
  const lines = new LineBuilder();
  for (const [token] of text.matchAll(TOKEN)) {
    if (token === '\n') lines.endLine();
    else if (token.startsWith('\u001b[')) lines.style(token);
    else appendWrapped(lines, token, width);
  }
  lines.endLine();
  return lines.completed;
}

/**
 * Word-wraps to `width` cells and trims each line. A word wider than a line is split, preferably
 * after a hyphen or slash.
 */
export function wrapWords(text: string, width: number): string[] {
  const lines = new LineBuilder();
  // The word being collected, as text and style sequences, and its width. A style may change in the middle of a word.
  let word: string[] = [];
  let columns = 0;
  // The width of the whitespace before that word.
  let gap = 0;
  const placeWord = (): void => {
    if (columns > 0) {
      const before = lines.filled === 0 ? 0 : gap;
      const start = lines.filled + before;
      const overflows = lines.filled > 0 && start + columns > width;
      // A word that is wider than a whole line is broken anyway, so it may as well start here.
      const mayStartHere = columns > width && start < width;
      if (overflows && !mayStartHere) lines.endLine();
      else lines.append(' '.repeat(before), before);
      gap = 0;
    }
    for (const part of word) {
      if (part.startsWith('\u001b[')) lines.style(part);
      else appendWrapped(lines, part, width);
    }
    word = [];
    columns = 0;
  };
  for (const [token] of text.matchAll(TOKEN)) {
    const first = token.charAt(0);
    if (first === ' ' || first === '\t' || first === '\n') {
      placeWord();
      gap = first === '\n' ? 0 : gap + token.length;
      if (first === '\n') lines.endLine();
    } else {
      word.push(token);
      if (first !== '\u001b') columns += styledWidth(token);
    }
  }
  placeWord();
  lines.endLine();
  while (lines.completed.at(-1) === '') lines.completed.pop();
  return lines.completed.length > 0 ? lines.completed : [''];
}

/** Appends unstyled text, starting a new line whenever one is full. */
function appendWrapped(lines: LineBuilder, text: string, width: number): void {
  const columns = styledWidth(text);
  if (lines.filled + columns <= width) {
    lines.append(text, columns);
    return;
  }
  let from = 0;
  const graphemes = splitGraphemes(text);
  while (from < graphemes.length) {
    const to = fittingEnd(graphemes, from, width - lines.filled);
    if (to === from && lines.filled > 0) {
      lines.endLine();
      continue;
    }
    // Always take at least one grapheme so that the loop terminates. Any overflow is clipped later.
    const end = Math.max(to, from + 1);
    const part = graphemes.slice(from, end).join('');
    lines.append(part, styledWidth(part));
    from = end;
    if (from < graphemes.length) lines.endLine();
  }
}

/**
 * Returns the end of the longest range that fits, or a break after a hyphen or slash in its second
 * half.
 */
function fittingEnd(graphemes: readonly string[], from: number, available: number): number {
  let to = from;
  for (let filled = 0; to < graphemes.length; to++) {
    filled += styledWidth(graphemes[to] ?? '');
    if (filled > available) break;
  }
  if (to === graphemes.length) return to;
  for (let at = to; at > from + (to - from) / 2; at--) {
    if (graphemes[at - 1] === '-' || graphemes[at - 1] === '/') return at;
  }
  return to;
}
