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
  /** The number of columns of cells on each side, which is the most cells in a row. Unlimited if absent. */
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

const rowCountOf = (count: number, limit: number): number => (count === 0 ? 0 : Math.max(1, Math.ceil(count / limit)));
const evenRowLength = (count: number, limit: number): number =>
  count === 0 ? 0 : Math.ceil(count / rowCountOf(count, limit));

/** Splits a list into the fewest rows of at most `limit` items. Only the last may be shorter. */
function splitEvenly<T>(items: readonly T[], limit: number): readonly (readonly T[])[] {
  const size = evenRowLength(items.length, limit);
  return Array.from({ length: rowCountOf(items.length, limit) }, (_, i) => items.slice(i * size, (i + 1) * size));
}

const MAJORITY = styled('majority', 'ok');
export const WALL: StyledSpan = styled('╳', 'fault');

/** Joins the cells into one picture. A tier starts on the same line on all sides. */
export function arrange(model: StageModel, tiers: readonly Tier[], arrangement: Arrangement): readonly Line[] {
  const { majority, tight } = arrangement;
  const headingHeight = majority === 'above' && model.majoritySide !== undefined ? 1 : 0;
  const { linesBySide, labels, height } = stackTiers(model, tiers, arrangement, headingHeight);

  const sides = linesBySide.map((drawn, side): readonly Line[] => {
    const lines = Array.from({ length: height }, (_, i): Line => drawn.get(i) ?? []);
    // A side without nodes holds clients that can reach none.
    if (drawn.size === 0) lines[Math.floor((height - 1) / 2)] = [styled(model.sides[side]?.join(' ') ?? '', 'strong')];
    if (side !== model.majoritySide || majority === undefined) return lines;
    const firstLine =
      majority === 'beside' ? [...(lines[0] ?? []), ' ', MAJORITY] : drawMajorityBracket(widthOf(lines));
    return lines.with(0, firstLine);
  });

  const space = tight === true ? ' ' : '  ';
  const sideWidths = sides.map(widthOf);
  const labelWidth = widthOf([...labels.values()]);
  return Array.from({ length: height }, (_, i) => [
    ...fitLine(labels.get(i) ?? [], labelWidth),
    ...sides.flatMap((lines, side): Line => {
      const line = lines[i] ?? [];
      return side === sides.length - 1 ? line : [...fitLine(line, sideWidths[side] ?? 0), space, WALL, space];
    }),
  ]);
}

/** The parts of a picture, each by line number. A line is absent where a part has nothing to draw. */
interface StackedTiers {
  readonly linesBySide: readonly ReadonlyMap<number, Line>[];
  readonly labels: ReadonlyMap<number, Line>;
  readonly height: number;
}

function stackTiers(
  model: StageModel,
  tiers: readonly Tier[],
  { columns, linkLine }: Arrangement,
  firstLine: number,
): StackedTiers {
  const linesBySide = model.sides.map(() => new Map<number, Line>());
  const labels = new Map<number, Line>();
  let top = firstLine;
  for (const tier of tiers) {
    for (const [i, label] of (tier.labels ?? []).entries()) labels.set(top + i, [styled(`${label} `, 'dim')]);
    let tierHeight = 0;
    for (const [side, sideLines] of linesBySide.entries()) {
      const cells = tier.cells.filter(({ node }) => node.side === side);
      const lines = splitEvenly(cells, columns?.[side] ?? Infinity).flatMap((row) => drawRow(model, row, linkLine));
      for (const [i, line] of lines.entries()) sideLines.set(top + i, line);
      tierHeight = Math.max(tierHeight, lines.length);
    }
    top += tierHeight;
  }
  return { linesBySide, labels, height: top };
}

/** Spans its side, so that it does not seem to label the first node alone. */
function drawMajorityBracket(width: number): Line {
  const spare = width - MAJORITY.text.length - 4;
  if (spare < 0) return [MAJORITY];
  const [left, right] = ['─'.repeat(Math.floor(spare / 2)), '─'.repeat(Math.ceil(spare / 2))];
  return [styled(`╭${left} ${MAJORITY.text} ${right}╮`, MAJORITY.style)];
}

/** Puts cells side by side, with the link between each pair of neighbours. */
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
  const cellCountsOn = (side: number): readonly number[] =>
    tiers.map(({ cells }) => cells.filter(({ node }) => node.side === side).length);
  const columns = model.sides.map((_, side) => maxOf(cellCountsOn(side), 0));
  while (widthOf(arrange(model, tiers, { ...arrangement, columns })) > width) {
    const most = maxOf(columns);
    if (most <= 1) return undefined;
    columns[columns.lastIndexOf(most)] = most - 1;
  }

  // Rows are split evenly, so they may be shorter than the limit: four cells with a limit of three make rows of two.
  return columns.map((limit, side) => {
    const rowLengths = cellCountsOn(side).map((count) => evenRowLength(count, limit));
    return maxOf(rowLengths, 0);
  });
}
