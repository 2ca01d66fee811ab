import { maxOf } from '../../core/arrays.ts';
import { type Line, type StyledSpan, styled } from '../block.ts';
import { fitLine, lineWidth } from '../line-layout.ts';
import { formatRoundedTime } from '../rounded-time.ts';
import { SLOW_LINK_US } from './node-state.ts';
import { type LinkState, linkBetween, type StageModel, type StageNode } from './stage-model.ts';

// The arrangement that all levels of detail share: a column for each side of a partition, and
// within it a tier for each group of nodes.
//
//     desired [cp1: web=3]  ╳  [cp2: web=4]  [cp3★: web=4] majority
//     running [n1: web ■■]  ╳  [n2: web ■■■]
//
// Healthy links are not drawn, because links between neighbours would suggest a chain.

/** The drawing of one node, or of several that look alike, of which `node` is the first. */
export interface Cell {
  readonly node: StageNode;
  readonly lines: readonly Line[];
}

/** The cells of one group of nodes. They all have the same height. */
export interface Tier {
  readonly cells: readonly Cell[];
  /** Text to the left of the tier's first lines. */
  readonly labels?: readonly string[];
}

export interface Arrangement {
  /** The most cells in a row, for each side. Unlimited if absent. */
  readonly columns?: readonly number[];
  /** The line of a cell at which cut and slow links attach. Without it, no links are drawn. */
  readonly linkLine?: number;
  /** Where the majority is marked. */
  readonly majority?: 'above' | 'beside';
  /** True to put less space around the dividers. */
  readonly tight?: boolean;
}

/** The groups of nodes, from top to bottom: members or control plane, workers, auxiliary machines. */
export const tiersOf = (nodes: readonly StageNode[]): readonly (readonly StageNode[])[] =>
  ['member', 'worker', 'auxiliary']
    .map((name) => nodes.filter(({ group }) => group === name))
    .filter((tier) => tier.length > 0);

export const widthOf = (lines: readonly Line[]): number => maxOf(lines.map(lineWidth), 0);

/** Splits a list into the fewest rows of at most `limit` items. Only the last may be shorter. */
function splitEvenly<T>(items: readonly T[], limit: number): readonly (readonly T[])[] {
  const count = items.length === 0 ? 0 : Math.max(1, Math.ceil(items.length / limit));
  const size = Math.ceil(items.length / count);
  return Array.from({ length: count }, (_, i) => items.slice(i * size, (i + 1) * size));
}

const MAJORITY = styled('majority', 'ok');
export const WALL: StyledSpan = styled('╳', 'fault');

export function arrange(model: StageModel, tiers: readonly Tier[], arrangement: Arrangement): readonly Line[] {
  const { columns, linkLine, majority, tight } = arrangement;
  const regions: Line[][] = model.sides.map(() => []);
  const labels: Line[] = [];
  let top = majority === 'above' && model.majoritySide !== undefined ? 1 : 0;
  for (const tier of tiers) {
    for (const [i, label] of (tier.labels ?? []).entries()) labels[top + i] = [styled(`${label} `, 'dim')];
    const height = tier.cells[0]?.lines.length ?? 0;
    const rowCounts = regions.map((region, side) => {
      const cells = tier.cells.filter(({ node }) => node.side === side);
      const rows = splitEvenly(cells, columns?.[side] ?? Infinity);
      for (const [r, row] of rows.entries()) {
        for (const [i, line] of drawRow(model, row, linkLine).entries()) region[top + r * height + i] = line;
      }
      return rows.length;
    });
    top += height * maxOf(rowCounts, 0);
  }
  const blocks = regions.map((region, side): readonly Line[] => {
    // A side without nodes holds clients that can reach none.
    if (region.length === 0) region[Math.floor((top - 1) / 2)] = [styled(model.sides[side]?.join(' ') ?? '', 'strong')];
    const lines = Array.from({ length: top }, (_, i): Line => region[i] ?? []);
    if (side !== model.majoritySide || majority === undefined) return lines;
    return lines.with(
      0,
      majority === 'beside' ? [...(lines[0] ?? []), ' ', MAJORITY] : drawMajorityBracket(widthOf(lines)),
    );
  });
  const space = tight === true ? ' ' : '  ';
  const widths = blocks.map(widthOf);
  const labelWidth = widthOf(labels.filter((label) => label !== undefined));
  return Array.from({ length: top }, (_, i) => [
    ...fitLine(labels[i] ?? [], labelWidth),
    ...blocks.flatMap((lines, side): Line => {
      const line = lines[i] ?? [];
      return side === blocks.length - 1 ? line : [...fitLine(line, widths[side] ?? 0), space, WALL, space];
    }),
  ]);
}

/** Spans its side, so that it does not seem to label the first node alone. */
function drawMajorityBracket(width: number): Line {
  const spare = width - MAJORITY.text.length - 4;
  if (spare < 0) return [MAJORITY];
  const [left, right] = ['─'.repeat(Math.floor(spare / 2)), '─'.repeat(Math.ceil(spare / 2))];
  return [styled(`╭${left} ${MAJORITY.text} ${right}╮`, MAJORITY.style)];
}

function drawRow(model: StageModel, cells: readonly Cell[], linkLine: number | undefined): readonly Line[] {
  const links = cells.map(({ node }, i): Line => {
    const previous = cells[i - 1]?.node;
    if (previous === undefined) return [];
    return linkLine === undefined ? ['  '] : drawLink(linkBetween(model, previous, node));
  });
  return (cells[0]?.lines ?? []).map((_, line) =>
    cells.flatMap(({ lines }, i): Line => {
      const link = links[i] ?? [];
      return [...(line === linkLine ? link : [' '.repeat(lineWidth(link))]), ...(lines[line] ?? [])];
    }),
  );
}

/** On a one-way cut, the arrow points in the direction that is blocked. */
export function drawLink({ forward, backward, roundTripUs }: LinkState): Line {
  if (!forward || !backward) return [styled(forward ? '◀╳─' : backward ? '─╳▶' : '─╳─', 'fault')];
  return roundTripUs < SLOW_LINK_US ? ['  '] : [styled(`═ ${formatRoundedTime(roundTripUs)} ═`, 'fault')];
}

/**
 * The most cells per row for each side with which the drawing fits in `width`, or undefined if
 * there is no such number. The side with the longest rows is wrapped first.
 */
export function fitColumns(
  model: StageModel,
  tiers: readonly Tier[],
  arrangement: Arrangement,
  width: number,
): readonly number[] | undefined {
  const countOn = (side: number): readonly number[] =>
    tiers.map(({ cells }) => cells.filter(({ node }) => node.side === side).length);
  const columns = model.sides.map((_, side) => maxOf(countOn(side), 0));
  while (widthOf(arrange(model, tiers, { ...arrangement, columns })) > width) {
    const most = maxOf(columns);
    if (most <= 1) return undefined;
    columns[columns.lastIndexOf(most)] = most - 1;
  }
  // Rows are split evenly, so they may be shorter than the limit.
  return columns.map((limit, side) =>
    maxOf(
      countOn(side).map((count) => splitEvenly(Array(count).fill(0), limit)[0]?.length ?? 0),
      0,
    ),
  );
}
