import { maxOf, sum } from '../../core/arrays.ts';
import { lineWidth } from '../line-layout.ts';
import { describeCuts, describeSlowLinks } from './stage-caption.ts';
import { type Arrangement, arrange, fitColumns, type Tier, tiersOf, widthOf } from './stage-layout.ts';
import type { StageModel, StageNode } from './stage-model.ts';
import { BOX_FRAME, boxBody, drawBox, footerOf, formatElection, keysInBox } from './stage-node.ts';
import {
  describeUndrawnSides,
  MAX_NAME_WIDTH,
  MIN_SPACIOUS_WIDTH,
  type Picture,
  type PictureOptions,
  smallerNodeSets,
  textOf,
} from './stage-picture.ts';

// Draws the cluster as boxes of equal width. `stage-node.ts` draws each box, and `stage-layout.ts` arranges them by
// the side of the partition and by tier, which is a group of nodes such as the workers.
//
//     ╭──────────── majority ────────────╮  ╳
//     ┌ a ★ ──────────┐  ┌ b ────────────┐  ╳  ┌ c ────────────┐
//     │ leader        │  │ follower      │  ╳  │ follower      │
//     │ x=2           │  │ x=2           │  ╳  │ x=1 (stale)   │
//     └───────────────┘  └───────────────┘  ╳  └───────────────┘

const MAX_BOXES = 24;
/**
 * `minOfMany` replaces `min` for more than three boxes. Boxes that wrap into several rows are first tried `extra`
 * columns wider than that.
 */
const BOX_WIDTH = { min: 11, minOfMany: 13, extra: 5, max: 34 };
/**
 * Heights include the two borders. At `min` a box has one line of text, and at `essential` both a role and a value.
 * Boxes get that height before the majority gets its heading. If there is room, they are padded to `usual`, and grow
 * with their text up to `max`.
 */
const BOX_HEIGHT = { min: 3, essential: 4, usual: 5, max: 9 };
/** The columns that a box needs besides its name: the frame, and the mark of a leader or a stopped node. */
const TITLE_PADDING = 7;

/** One way to arrange the boxes. */
interface Shape {
  readonly tiers: readonly (readonly StageNode[])[];
  readonly minBoxWidth: number;
  /** False if each tier must fit in one row. */
  readonly wraps: boolean;
}

/** Draws the first shape that shows all values, or else the first that fits. Undefined if none fits. */
export function drawBoxes(model: StageModel, options: PictureOptions): Picture | undefined {
  if (options.height < BOX_HEIGHT.min || model.nodes.length > MAX_BOXES) return undefined;
  let first: Picture | undefined;
  for (const shape of listShapes(model)) {
    const picture = drawShape(model, shape, options);
    if (picture?.hasAllValues === true) return picture;
    first ??= picture;
  }
  return first;
}

/** In order of preference. Narrow boxes in one row are better than several rows, which are better with wide boxes. */
function listShapes(model: StageModel): readonly Shape[] {
  const nameWidth = Math.min(MAX_NAME_WIDTH, widthOf(model.nodes.map(({ name }) => [name])));
  const inOneRow = (nodes: readonly StageNode[]): Shape => {
    const minWidth = nodes.length > 3 ? BOX_WIDTH.minOfMany : BOX_WIDTH.min;
    return { tiers: boxTiersOf(nodes), minBoxWidth: Math.max(minWidth, nameWidth + TITLE_PADDING), wraps: false };
  };

  // The later shapes leave out auxiliary machines (those outside the cluster, such as the bank), unless they are not
  // running or are cut off: `storing` drops the empty ones, and `needed` also those with data.
  const { storing, needed } = smallerNodeSets(model);
  const shapes = [inOneRow(model.nodes)];
  for (const nodes of needed.length === storing.length ? [storing] : [storing, needed]) {
    const narrow = inOneRow(nodes);
    const wide = { ...narrow, minBoxWidth: narrow.minBoxWidth + BOX_WIDTH.extra };
    shapes.push(narrow, { ...wide, wraps: true }, { ...narrow, wraps: true });
  }
  return shapes;
}

/** A lone auxiliary machine, such as the bank, joins the tier above it, which leaves more room for values. */
function boxTiersOf(nodes: readonly StageNode[]): Shape['tiers'] {
  const tiers = tiersOf(nodes);
  const [members = [], others = []] = tiers;
  const hasLoneAuxiliary = tiers.length === 2 && others.length === 1 && others[0]?.group === 'auxiliary';
  return hasLoneAuxiliary ? [[...members, ...others]] : tiers;
}

interface Grid {
  readonly arrangement: Arrangement;
  readonly rowCount: number;
  readonly boxWidth: number;
}

/** Arranges one-line blanks of the least width in place of the boxes, and then shares out the spare width. */
function fitGrid(model: StageModel, { tiers, minBoxWidth, wraps }: Shape, width: number): Grid | undefined {
  const blankLine = [' '.repeat(minBoxWidth)];
  const blanks = tiers.map((nodes): Tier => ({ cells: nodes.map((node) => ({ node, lines: [blankLine] })) }));
  const unwrapped: Arrangement = { linkLine: 0, tight: width < MIN_SPACIOUS_WIDTH };
  const columns = fitColumns(model, blanks, unwrapped, width);
  if (columns === undefined) return undefined;

  const arrangement = { ...unwrapped, columns };
  // A blank is one line high, so the outline has a line for each row of boxes.
  const outline = arrange(model, blanks, arrangement);
  if (!wraps && outline.length > tiers.length) return undefined;
  const sparePerBox = Math.floor((width - widthOf(outline)) / sum(columns));
  return { arrangement, rowCount: outline.length, boxWidth: Math.min(BOX_WIDTH.max, minBoxWidth + sparePerBox) };
}

/** Undefined if the shape is too wide, or too high even with the lowest boxes. */
function drawShape(model: StageModel, shape: Shape, { width, height, keyCount }: PictureOptions): Picture | undefined {
  const grid = fitGrid(model, shape, width);
  if (grid === undefined || grid.rowCount * BOX_HEIGHT.min > height) return undefined;
  const { rowCount, boxWidth } = grid;

  // Divide the height between the majority's heading and the rows, and see what each box's role and values take of it.
  const essentialHeight = rowCount * Math.min(BOX_HEIGHT.essential, Math.floor(height / rowCount));
  const marksMajority = model.majoritySide !== undefined && height > essentialHeight;
  const maxBoxHeight = Math.min(BOX_HEIGHT.max, Math.floor((height - (marksMajority ? 1 : 0)) / rowCount));
  const [textWidth, maxTextHeight] = [boxWidth - BOX_FRAME.width, maxBoxHeight - BOX_FRAME.height];
  const drawn = shape.tiers.flat();
  const bodies = new Map(
    drawn.map((node) => [node.name, boxBody(node, keysInBox(model, node), textWidth, maxTextHeight)]),
  );
  const bodyHeightOf = ({ name }: StageNode): number => bodies.get(name)?.lines.length ?? 0;

  // The boxes of a tier have one height. Protocol lines, such as `term 2`, go where the values leave room.
  const tiers = shape.tiers.map((tier): Tier => {
    const nodes = fitProtocolLines(tier, textWidth, (node) => maxTextHeight - bodyHeightOf(node));
    const heights = nodes.map((node) => BOX_FRAME.height + bodyHeightOf(node) + node.protocolLines.length);
    const boxHeight = Math.min(maxBoxHeight, maxOf(heights, BOX_HEIGHT.usual));
    return { cells: nodes.map((node) => ({ node, lines: drawBox(node, model, boxWidth, boxHeight) })) };
  });
  // Cut and slow links attach just below the top border.
  const arrangement: Arrangement = { ...grid.arrangement, linkLine: 1 };
  const lines = arrange(model, tiers, marksMajority ? { ...arrangement, majority: 'above' } : arrangement);

  const notes = [
    ...describeUndrawnSides(model, drawn, marksMajority),
    ...describeCuts(findUndrawnCuts(model, drawn, boxWidth)),
    ...describeSlowLinks(model, textOf(lines)),
  ];
  // A node without a box shows none of its keys.
  const incompleteKeys = model.nodes.flatMap(
    ({ name, values }) => bodies.get(name)?.incompleteKeys ?? values.map(({ key }) => key),
  );
  return { lines, notes, hasAllValues: !model.keys.slice(0, keyCount).some((key) => incompleteKeys.includes(key)) };
}

/** A box names its cut links in its footer. These are the cuts from nodes that have no box, or too narrow a footer. */
function findUndrawnCuts(model: StageModel, drawn: readonly StageNode[], boxWidth: number): StageModel['cutLinks'] {
  const textWidth = boxWidth - BOX_FRAME.width;
  const withWholeFooter = drawn.filter((node) => lineWidth(footerOf(node, model, boxWidth)) <= textWidth);
  return model.cutLinks.filter(({ from }) => !withWholeFooter.some(({ name }) => name === from));
}

/**
 * Adds the state of an election to each node's protocol lines, and breaks long ones at their commas. Either every box
 * of the tier has room for these lines, or none shows them.
 */
function fitProtocolLines(
  tier: readonly StageNode[],
  width: number,
  freeHeightOf: (node: StageNode) => number,
): readonly StageNode[] {
  const fits = (text: string): boolean => lineWidth([text]) <= width;
  const nodes = tier.map((node) => {
    const texts = [...node.protocolLines, formatElection(node)].filter(Boolean);
    return { ...node, protocolLines: texts.flatMap((text) => (fits(text) ? [text] : text.split(', '))) };
  });
  const hasRoom = nodes.every(
    (node) => node.protocolLines.length <= freeHeightOf(node) && node.protocolLines.every(fits),
  );
  return hasRoom ? nodes : tier.map((node) => ({ ...node, protocolLines: [] }));
}
