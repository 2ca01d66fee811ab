import { toPlainText } from '../../../view/block.ts';
import { clipToWidth, lineWidth, wrapLine } from '../../../view/line-layout.ts';

// Fonts differ between systems, so the figures measure their text. All widths are in pixels.

export const LINE_HEIGHT = 15;
const LABEL_SIZE = 12;
const NAME_WEIGHT = 600;
const MIN_COLUMNS = 2;

const widths = new Map<string, number>();

/** Measures an element, because a canvas ignores the reader's minimum font size and letter spacing. */
export function measureText(text: string, pixels: number, weight = 400, family: 'ui' | 'mono' = 'ui'): number {
  const font = `${weight} ${pixels}px var(--font-${family})`;
  const id = `${font} ${text}`;
  const known = widths.get(id);
  if (known !== undefined) return known;
  const sample = document.createElement('span');
  Object.assign(sample.style, { position: 'fixed', whiteSpace: 'pre', font });
  sample.textContent = text;
  document.body.append(sample);
  const width = Math.ceil(sample.getBoundingClientRect().width);
  sample.remove();
  widths.set(id, width);
  return width;
}

export const labelWidth = (text: string): number => measureText(text, LABEL_SIZE);

/** SVG text neither wraps nor truncates. This lays it out in ever fewer columns until it fits. */
function fitLines(
  text: string,
  width: number,
  layOut: (columns: number) => readonly string[],
  weight?: number,
): readonly string[] {
  const widthOf = (line: string): number => measureText(line, LABEL_SIZE, weight);
  const estimate = Math.floor((lineWidth([text]) * width) / Math.max(1, widthOf(text)));
  for (let columns = estimate; columns > MIN_COLUMNS; columns--) {
    const lines = layOut(columns);
    if (lines.every((line) => widthOf(line) <= width)) return lines;
  }
  return layOut(MIN_COLUMNS);
}

export const nameWidth = (text: string): number => measureText(text, LABEL_SIZE, NAME_WEIGHT);

/** The result fits even in the bold type of a name. */
export const clipLabel = (text: string, width: number): string =>
  fitLines(text, width, (columns) => [clipToWidth(text, columns)], NAME_WEIGHT).join('');

export const wrapLabel = (text: string, width: number): readonly string[] =>
  fitLines(text, width, (columns) => wrapLine([text], columns).map(toPlainText));
