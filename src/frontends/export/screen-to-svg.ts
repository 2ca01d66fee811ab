import { sanitizeForTerminal } from '../../core/text.ts';
import { splitIntoCells } from '../../core/text-width.ts';
import { AnsiStyleTracker } from '../tui/markdown/ansi-style.ts';

// A terminal row sets its style with SGR sequences: `ESC[1;31m` has the codes 1 (bold) and 31 (red text).
// Each row is drawn on a grid of cells, as `rect` elements for backgrounds and `text` elements above them.

const FOREGROUND = '#cdd6f4';
const BACKGROUND = '#1e1e2e';
/** The eight normal colours, then the eight bright ones. */
const ANSI_COLOURS = [
  ['#1e1e2e', '#f38ba8', '#a6e3a1', '#f9e2af', '#89b4fa', '#cba6f7', '#94e2d5', '#cdd6f4'],
  ['#6c7086', '#f38ba8', '#a6e3a1', '#f9e2af', '#89b4fa', '#cba6f7', '#94e2d5', '#ffffff'],
].flat();
const SGR_INVERSE = 7;
const SGR_ATTRIBUTES: Readonly<Record<number, string>> = {
  1: 'font-weight="bold"',
  2: 'opacity=".6"',
  3: 'font-style="italic"',
};
const SGR_DECORATIONS: Readonly<Record<number, string>> = { 4: 'underline', 9: 'line-through' };

/** The codes of the first normal colour. Those of the bright colours are `SGR_BRIGHT_OFFSET` higher. */
const SGR_FOREGROUND = 30;
const SGR_BACKGROUND = 40;
const SGR_BRIGHT_OFFSET = 60;

const findColour = (codes: readonly number[], base: number): string | undefined =>
  ANSI_COLOURS.find((_, n) => codes.includes(n < 8 ? base + n : base + SGR_BRIGHT_OFFSET + (n - 8)));

const CUBE_LEVELS = ['00', '5f', '87', 'af', 'd7', 'ff'];

/** Colours 16 to 231 form a cube with six levels of red, green and blue. */
const cubeColour = (index: number): string =>
  `#${[36, 6, 1].map((step) => CUBE_LEVELS[Math.floor((index - 16) / step) % 6]).join('')}`;

interface CellStyle {
  readonly attributes: string;
  readonly back: string | undefined;
}

function styleOf({ codes, indexedColour }: AnsiStyleTracker): CellStyle {
  const fore =
    indexedColour === undefined ? (findColour(codes, SGR_FOREGROUND) ?? FOREGROUND) : cubeColour(indexedColour);
  const back = findColour(codes, SGR_BACKGROUND);
  const inverse = codes.includes(SGR_INVERSE);
  const attributes = [
    `fill="${inverse ? (back ?? BACKGROUND) : fore}"`,
    ...codes.flatMap((code) => SGR_ATTRIBUTES[code] ?? []),
  ];
  const decorations = codes.flatMap((code) => SGR_DECORATIONS[code] ?? []);
  if (decorations.length > 0) attributes.push(`text-decoration="${decorations.join(' ')}"`);
  return { attributes: attributes.join(' '), back: inverse ? fore : back };
}

function* styledCells(row: string): Generator<CellStyle & { readonly text: string; readonly columns: number }> {
  const tracker = new AnsiStyleTracker();
  for (const [, sequence, text = ''] of row.matchAll(/(\u001b\[[\d;]*m)|([^\u001b]+)/g)) {
    if (sequence !== undefined) tracker.consume(sequence);
    const style = styleOf(tracker);
    for (const cell of splitIntoCells(text)) yield { ...cell, ...style };
  }
}

const entities: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' };
const escapeXml = (text: string): string => sanitizeForTerminal(text).replace(/[&<>"]/g, (c) => entities[c] ?? c);

const CELL_WIDTH = 8.4;
const CELL_HEIGHT = 16; // 18 would be more legible, but leaves gaps in vertical lines.
const MARGIN = 14;
const TITLE_HEIGHT = 34;
/** From the top of a cell to the baseline of its text. */
const BASELINE = 13;

/** Draws a screen as an SVG image. Rows may contain SGR sequences with the 16 basic colours or the theme's. */
export function screenToSvg(rows: readonly string[], columns: number, title: string = ''): string {
  const top = title === '' ? MARGIN : TITLE_HEIGHT;
  const texts: string[] = [];
  const backgrounds: string[] = [];
  for (const [y, row] of rows.entries()) drawRow(row, top + y * CELL_HEIGHT, texts, backgrounds);
  const width = Math.ceil(MARGIN * 2 + columns * CELL_WIDTH);
  const height = top + rows.length * CELL_HEIGHT + MARGIN;
  const heading =
    title === ''
      ? ''
      : `<text x="${width / 2}" y="21" text-anchor="middle" fill="#a6adc8">${escapeXml(title)}</text>\n`;
  return (
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" ` +
    `font-family="'DejaVu Sans Mono',Menlo,Consolas,monospace" font-size="14">\n` +
    `<rect width="100%" height="100%" rx="8" fill="${BACKGROUND}"/>\n${heading}${[...backgrounds, ...texts].join('\n')}\n</svg>\n`
  );
}

/**
 * Appends the row's elements to `texts` and `backgrounds`. Adjacent ASCII cells of one style form a `run`,
 * which starts at column `from`.
 */
function drawRow(row: string, y: number, texts: string[], backgrounds: string[]): void {
  let run = { text: '', from: 0, style: '' };
  const flush = (): void => {
    // Viewers collapse leading and repeated spaces, so the text between them is positioned.
    for (const { 0: words, index } of run.text.matchAll(/[^ ]+(?: [^ ]+)*/g)) {
      const left = (MARGIN + (run.from + index) * CELL_WIDTH).toFixed(1);
      texts.push(`<text x="${left}" y="${y + BASELINE}" ${run.style}>${escapeXml(words)}</text>`);
    }
  };
  let x = 0;
  for (const { text, columns, attributes, back } of styledCells(row)) {
    if (back !== undefined) {
      // The overlap hides anti-aliasing seams.
      const width = (columns * CELL_WIDTH + 0.3).toFixed(1);
      backgrounds.push(
        `<rect x="${(MARGIN + x * CELL_WIDTH).toFixed(1)}" y="${y}" width="${width}" height="${CELL_HEIGHT}" fill="${back}"/>`,
      );
    }
    // Only ASCII has a reliable width in the viewer's font, so every other glyph is positioned
    // individually.
    const pinned = /[^ -~]/.test(text) || /[^ -~]/.test(run.text);
    if (pinned || attributes !== run.style) {
      flush();
      run = { text: '', from: x, style: attributes };
    }
    run.text += text;
    x += columns;
  }
  flush();
}
