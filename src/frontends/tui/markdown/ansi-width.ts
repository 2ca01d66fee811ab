import { splitIntoCells, textWidth } from '../../../core/text-width.ts';
import { AnsiStyleTracker } from './ansi-style.ts';

/** SGR (style) sequences, the only escape sequences in rendered text. */
export const SGR = /\u001b\[[\d;]*m/g;
const TOKEN = /\u001b\[[\d;]*m|[^\u001b]+/g;

/** The display width in columns, ignoring style sequences. */
export function styledWidth(text: string): number {
  return textWidth(text.includes('\u001b') ? text.replace(SGR, '') : text);
}

/**
 * Truncates a line to `width` columns and closes its styles. Appends `ellipsis` if it truncates and
 * there is space.
 */
export function clipStyled(line: string, width: number, ellipsis = ''): string {
  if (styledWidth(line) <= width) return line;
  const ellipsisWidth = textWidth(ellipsis);
  const available = ellipsisWidth < width ? width - ellipsisWidth : width;
  const style = new AnsiStyleTracker();
  let out = '';
  let filled = 0;
  for (const [token] of line.matchAll(TOKEN)) {
    if (token.startsWith('\u001b')) {
      style.consume(token);
      out += token;
      continue;
    }
    for (const cell of splitIntoCells(token)) {
      if (filled + cell.columns > available) return out + style.closing + (available < width ? ellipsis : '');
      out += cell.text;
      filled += cell.columns;
    }
  }
  // Reached only if a style change splits a grapheme, whose parts then measure differently from the
  // whole.
  return out + style.closing;
}

/** Truncates or pads a line to exactly `width` columns. */
export function fitToWidth(line: string, width: number, ellipsis = ''): string {
  const cut = clipStyled(line, width, ellipsis);
  return cut + ' '.repeat(Math.max(0, width - styledWidth(cut)));
}
