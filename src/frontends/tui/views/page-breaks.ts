import type { RenderedMarkdown } from '../markdown/render.ts';

/**
 * The rows at which a screen may start, in ascending order. A block is not split, it stays with its lead-in (a heading, or
 * a paragraph that ends in a colon), and a figure, such as a table, stays with the block before it. Where that would exceed
 * `height`, further breaks are allowed in this order: before a figure, after a lead-in, after a blank row, and anywhere.
 */
export function findPageBreaks({ rows, blocks }: RenderedMarkdown, height: number): readonly number[] {
  const afterParagraph = blocks.filter((_, i) => blocks[i - 1]?.kind !== 'lead-in');
  const byPreference = [
    afterParagraph.filter(({ kind }) => kind !== 'figure').map(({ row }) => row),
    afterParagraph.map(({ row }) => row),
    blocks.map(({ row }) => row),
    [...rows.keys()].filter((row) => rows[row - 1] === ''),
    [...rows.keys()],
  ];
  // Splits a range at the rows of one level of preference, and each piece that is too tall at the next level.
  // Level 0 splits even a range that fits, so that scrolling can stop at any paragraph.
  const split = (from: number, to: number, level: number): readonly number[] => {
    const candidates = byPreference[level];
    const fits = to - from - (rows[to - 1] === '' ? 1 : 0) <= height;
    if (candidates === undefined || (level > 0 && fits)) return [from];
    const starts = [from, ...candidates.filter((row) => row > from && row < to)];
    return starts.flatMap((start, i) => split(start, starts[i + 1] ?? to, level + 1));
  };
  return split(0, rows.length, 0);
}
