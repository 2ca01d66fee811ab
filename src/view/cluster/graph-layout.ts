import { maxOf, sum } from '../../core/arrays.ts';
import { assertDefined } from '../../core/unreachable.ts';
import { type Box, boxAround, centreOf, cheapest, distanceToBox } from './graph-geometry.ts';

// Places the cards of the web page's cluster diagram, in pixels before scaling. Each side of a partition is a region,
// and a row of regions is a band. A side's nodes form a ring or, if there is a lower tier such as workers, rows above
// that tier. Its clients are in a row above them. This is one band of two regions:
//
//     ┌──────────────────────┐ ╎ ┌─────────┐
//     │        (you)         │ ╎ │         │
//     │    [a]        [b]    │ ╎ │   [d]   │
//     │         [c]          │ ╎ │   [e]   │
//     └──────────────────────┘ ╎ └─────────┘
//
// `fitGraph` chooses a scale and a shape by trying them with `layOutGraph`, which places the cards at a given width.
// At a scale of 2, a frame of 1200 pixels is laid out at a width of 600. There are three shapes:
//
//     ring   the default
//     flat   has two rows in place of a larger ring, if they fit; for a frame that is wide and low
//     tall   keeps the sides next to each other if they fit, and then puts the two nodes of a side, such as d and e,
//            above each other, which leaves longer arrows between the sides

/** A client that is on several sides at once has a place on each, and is `isFurther` on all but the first. */
export interface ClientPlace {
  readonly name: string;
  readonly side: number;
  readonly isFurther?: boolean;
}

export interface GraphContent {
  readonly nodes: readonly {
    readonly name: string;
    readonly side: number;
    /** True in the lower tier. */
    readonly isLower: boolean;
    readonly height: number;
  }[];
  readonly clients: readonly ClientPlace[];
  /** True to leave room for clients even if there are none. */
  readonly awaitsClients?: boolean;
  /** The widths at which no text of a card, or of a client, is cut off. */
  readonly cardWidth?: number;
  readonly clientWidth?: number;
  /** These select the tall or the flat shape. `fitGraph` and `graphHeights` set them on the shapes that they try. */
  readonly isTall?: boolean;
  readonly isFlat?: boolean;
}

export interface GraphLayout {
  readonly width: number;
  readonly height: number;
  /** The cards of the nodes by name, and those of the clients by `placeName`. */
  readonly boxes: ReadonlyMap<string, Box>;
  /** One for each side. A healthy cluster has a single region. */
  readonly regions: readonly (Box & { readonly side: number })[];
  /** The lines between regions, as boxes without width or without height. */
  readonly dividers: readonly Box[];
  /** The top edges of both tiers, if there are two and they span the picture. */
  readonly tierTops: readonly number[];
  /** The row of clients counts as half a row. */
  readonly rowCount: number;
}

/** A layout with the factor by which it is drawn. */
export interface FittedLayout extends GraphLayout {
  readonly scale: number;
}

/** A larger cluster is drawn as a grid without links. */
export const MAX_LINKED_NODES = 10;

// Lengths, in pixels before scaling.

/** A card grows to `roomy` if there is room, and beyond that only for its text. */
export const CARD_WIDTH = { min: 108, roomy: 168, max: 210 };
/** The gaps between cards grow from `min` to `max` as the frame allows. */
const COLUMN_GAP = { min: 26, max: 150 };
const ROW_GAP = { min: 36, max: 130 };
/** At a picture's preferred height, each gap between rows grows by this, divided by the number of rows. */
const BREATHING_ROOM = 40;
/** Replaces both minimum gaps in a grid, which needs no room for links. */
const GRID_GAP = 14;
/**
 * `gap` separates the clients from the nodes below. Clients are at most `maxSpacing` widths apart. `margin` stays free
 * between them, and `inset` in their region.
 */
const CLIENT = { width: 170, height: 28, gap: 36, maxSpacing: 1.5, margin: 6, inset: 4 };
/** `title` is the height above a region's cards, and `gap` separates regions and bands. */
const REGION = { padding: 10, title: 28, gap: 22 };
/** The same for the single region of a healthy cluster, which has no title. */
const SOLE_REGION = { padding: 4, title: 8 };
/** Room for a link that has to go around a card. */
const DETOUR = 22;
/** A ring of up to this many nodes has at most two cards in a row. A larger one may have three or more. */
const MAX_SMALL_RING = 4;
/** The top and bottom rows of a larger ring span this share of its width. */
const RING_END_SHARE = 0.62;

// Scales.

/** The scales to try, largest first. If the picture is too high at all of them, it gets `MIN_SCALE`. */
const SCALES = [
  2, 1.85, 1.7, 1.6, 1.5, 1.4, 1.3, 1.2, 1.1, 1, 0.95, 0.9, 0.85, 0.8, 0.75, 0.7, 0.65, 0.6, 0.55, 0.5, 0.45,
];
const MIN_SCALE = 0.4;
/** Only a low window makes a picture smaller than this. `graphHeights` relies on its being one of `SCALES`. */
export const READABLE_SCALE = 0.75;
/** A scale above 1 must leave this width to lay out in. A large ring needs more, for the labels between three cards. */
const MIN_MAGNIFIED_WIDTH = { smallRing: 540, largeRing: 740 };
/** Left to choose its height, a picture is magnified in a frame that is wider than `width`, up to `max`. */
const NATURAL_SCALE = { width: 720, max: 1.3 };
/** For its longer arrows, the tall shape may shrink a picture to this `share` of its scale, but not below `min`. */
const TALL_SCALE = { share: 0.7, min: 0.9 };

type Rows = readonly (readonly string[])[];

interface Side {
  readonly side: number;
  /** The names of the upper tier, and then of the lower one if the cluster has both. */
  readonly tiers: readonly (readonly string[])[];
}

/** A side whose tiers are arranged in rows of at most `columns` cards. */
interface ArrangedSide {
  readonly side: number;
  readonly columns: number;
  /** The width that the side needs besides its cards. */
  readonly gaps: number;
  readonly tiers: readonly Rows[];
}

export const placeName = ({ name, side, isFurther }: ClientPlace): string => (isFurther ? `${name} ${side}` : name);

/**
 * The card of a node or client. A client may have several, so `peer` names the other end of its link or message, and
 * selects the card in that peer's region. If the client has none there, its first is used.
 */
export function boxOf({ boxes, regions }: GraphLayout, name: string, peer: string = name): Box {
  const firstOf = (key: string): Box => assertDefined(boxes.get(key), 'every node and client has a place');
  const region = regions.find((box) => distanceToBox(centreOf(firstOf(peer)), box) === 0);
  const further = region && boxes.get(placeName({ name, side: region.side, isFurther: true }));
  return further ?? firstOf(name);
}

/** The height that a picture asks for at a width, and the least at which it is still readable. */
export function graphHeights(
  content: GraphContent,
  width: number,
): { readonly preferred: number; readonly least: number } {
  const heightAt = (shape: GraphContent, scale: number, extraGap: number): number =>
    Math.ceil(layOutGraph(shape, width / scale, extraGap).height * scale);
  const natural = Math.min(Math.max(1, width / NATURAL_SCALE.width), NATURAL_SCALE.max);
  // Slightly smaller cards are better than another row.
  const scale = cheapest(
    [natural, 0.92 * natural, 0.85 * natural],
    (option) => layOutGraph(content, width / option).rowCount,
  );
  return {
    preferred: heightAt(content, scale, BREATHING_ROOM / layOutGraph(content, width / scale).rowCount),
    least: heightAt({ ...content, isFlat: true }, READABLE_SCALE, 0),
  };
}

/** The largest picture that fits a frame, with its rows spread over the remaining height. */
export function fitGraph(content: GraphContent, width: number, height: number): FittedLayout {
  const { shape, scale } = chooseShape(content, width, height);
  const tight = layOutGraph(shape, width / scale);
  const sparePerGap = Math.max(0, height / scale - tight.height) / Math.max(1, tight.rowCount - 1);
  return { ...layOutGraph(shape, width / scale, Math.min(sparePerGap, ROW_GAP.max - ROW_GAP.min)), scale };
}

/** A shape is the content with a choice of `isTall` and `isFlat`. */
interface ScaledShape {
  readonly shape: GraphContent;
  readonly scale: number;
}

function chooseShape(content: GraphContent, width: number, height: number): ScaledShape {
  const withScale = (shape: GraphContent): ScaledShape => ({ shape, scale: chooseScale(shape, width, height) });
  const ring = withScale(content);
  const low = ring.scale < 1 ? withScale({ ...content, isFlat: true }) : ring;
  const tall = withScale({ ...content, isTall: true });
  // If `low` has a scale of 2, `tall` needs 1.4. At 1 it needs 0.9, and at 0.8, which is already small, the same 0.8.
  const smallestAllowed = Math.min(low.scale, TALL_SCALE.min);
  const leastTallScale = Math.max(smallestAllowed, TALL_SCALE.share * low.scale);
  return tall.scale >= leastTallScale ? tall : low;
}

/** The largest readable scale at which the shape fits in one band, or else the largest at which it fits at all. */
function chooseScale(shape: GraphContent, width: number, height: number): number {
  const { smallRing, largeRing } = MIN_MAGNIFIED_WIDTH;
  const minWidth = shape.nodes.length > MAX_SMALL_RING ? largeRing : smallRing;
  const scales = SCALES.filter((scale) => scale <= 1 || width / scale >= minWidth);

  // An overflow of one pixel is tolerated.
  const overflows = (layout: GraphLayout, scale: number): boolean => layout.height * scale > height + 1;
  const fits = (scale: number): boolean => !overflows(layOutGraph(shape, width / scale), scale);
  const fitsInOneBand = (scale: number): boolean => {
    const layout = layOutGraph(shape, width / scale);
    return !overflows(layout, scale) && layout.regions.every(({ y }) => y === 0);
  };
  const readable = scales.filter((scale) => scale >= READABLE_SCALE);
  return readable.find(fitsInOneBand) ?? scales.find(fits) ?? MIN_SCALE;
}

/**
 * Puts as many sides into each band as fit. It gives each side its own band instead if that saves height, as it can
 * when narrow regions force the cards into long columns. That choice is not open to two tiers, nor to a tall shape
 * whose sides fit in one band. `extraGap` is added between rows of cards.
 */
export function layOutGraph(content: GraphContent, width: number, extraGap = 0): GraphLayout {
  const { nodes, clients } = content;
  const tiers = tiersOf(content);
  const sides = [...new Set([...nodes, ...clients].map(({ side }) => side))].map((side) => ({
    side,
    tiers: tiers.map((tier) => tier.filter((node) => node.side === side).map(({ name }) => name)),
  }));
  const place = (perBand: number, gap: number): GraphLayout => placeBands(content, chunk(sides, perBand), width, gap);

  const leastRegionWidth = leastCardWidth(content) + 2 * REGION.padding;
  const maxPerBand = Math.max(1, Math.floor((width + REGION.gap) / (leastRegionWidth + REGION.gap)));
  const staysAbreast = content.isTall === true && maxPerBand >= sides.length;
  // With two tiers, stacking could put a worker above a control-plane node.
  const canStack = tiers.length <= 1 && !staysAbreast;
  const hasChoice = canStack && maxPerBand > 1 && sides.length > 1;
  const perBand = hasChoice ? cheapest([maxPerBand, 1], (count) => place(count, 0).height) : maxPerBand;
  return place(perBand, extraGap);
}

/** The nodes of the upper and the lower tier, as far as these exist. */
const tiersOf = ({ nodes }: GraphContent): readonly GraphContent['nodes'][] =>
  [nodes.filter(({ isLower }) => !isLower), nodes.filter(({ isLower }) => isLower)].filter((tier) => tier.length > 0);

const leastCardWidth = ({ cardWidth = 0 }: GraphContent): number =>
  Math.min(Math.max(cardWidth, CARD_WIDTH.min), CARD_WIDTH.max);

const clientWidthOf = ({ clientWidth = 0 }: GraphContent): number => Math.max(clientWidth, CLIENT.width);

/** Every side then has the row, so that no node moves when a client changes sides. */
const hasClientRow = ({ clients, awaitsClients = false }: GraphContent): boolean => awaitsClients || clients.length > 0;

const chunk = <T>(items: readonly T[], size: number): readonly (readonly T[])[] =>
  Array.from({ length: Math.ceil(items.length / size) }, (_, i) => items.slice(i * size, (i + 1) * size));

/** Stacks the bands, each of which is a row of regions. */
function placeBands(
  content: GraphContent,
  bands: readonly (readonly Side[])[],
  width: number,
  extraGap: number,
): GraphLayout {
  const isSplit = bands.flat().length > 1;
  let top = 0;
  const placed = bands.map((band) => {
    const layout = placeBand(content, band, { top, width, extraGap, isSplit });
    top = layout.bottom + REGION.gap;
    return layout;
  });
  const between = placed
    .slice(0, -1)
    .map(({ bottom }): Box => ({ x: 0, y: bottom + REGION.gap / 2, width, height: 0 }));
  return {
    width,
    height: top - REGION.gap,
    boxes: new Map(placed.flatMap(({ boxes }) => [...boxes])),
    regions: placed.flatMap(({ regions }) => regions),
    dividers: [...between, ...placed.flatMap(({ dividers }) => dividers)],
    tierTops: placed.length === 1 ? placed.flatMap(({ tierTops }) => tierTops) : [],
    rowCount: sum(placed.map(({ rowCount }) => rowCount)),
  };
}

interface BandFrame {
  readonly top: number;
  readonly width: number;
  readonly extraGap: number;
  /** True if the picture has several regions, which then need padding and titles. */
  readonly isSplit: boolean;
}

/** The lengths that all regions of a band share. */
interface BandMetrics {
  readonly isGrid: boolean;
  readonly columnWidth: number;
  readonly cardWidth: number;
  readonly rowGap: number;
  /** A tier has as many rows as its tallest side needs. */
  readonly tiers: readonly { readonly top: number; readonly cardHeight: number; readonly rowCount: number }[];
}

/** One band, in the coordinates of the whole picture. */
interface BandLayout extends Omit<GraphLayout, 'width' | 'height'> {
  readonly bottom: number;
}

function placeBand(
  content: GraphContent,
  band: readonly Side[],
  { top, width, extraGap, isSplit }: BandFrame,
): BandLayout {
  const isGrid = content.nodes.length > MAX_LINKED_NODES;
  const { padding, title } = isSplit ? REGION : SOLE_REGION;
  // The width that is left for the cards and the gaps between them.
  const room = width - (band.length - 1) * REGION.gap - band.length * 2 * padding;
  const rules: RowRules = {
    isGrid,
    isFlat: content.isFlat === true,
    stacksPairs: band.length > 1 && content.isTall === true,
    hasClientRow: hasClientRow(content),
  };
  const sides = narrowSides(band, widenSides(band, room, leastCardWidth(content), rules), rules);

  // From top to bottom: the title, the clients and the tiers.
  const hasTiers = band.some(({ tiers }) => tiers.length > 1);
  const clientTop = top + title;
  const clientRow = hasClientRow(content) ? CLIENT.height + CLIENT.gap + Math.min(extraGap / 2, CLIENT.gap) : 0;
  const rowGap = (isGrid ? GRID_GAP : ROW_GAP.min) + extraGap;
  let bottom = clientTop + clientRow + (hasTiers ? DETOUR : 0);
  const tiers = (hasTiers ? tiersOf(content) : [content.nodes]).map((nodes, i) => {
    const tier = { top: bottom, cardHeight: maxOf(nodes.map(({ height }) => height)), rowCount: rowCountOf(sides, i) };
    bottom += tier.rowCount * (tier.cardHeight + rowGap);
    return tier;
  });
  bottom += REGION.padding - rowGap; // The last row has padding in place of a gap.

  // From left to right: the regions.
  const metrics: BandMetrics = { isGrid, rowGap, tiers, ...shareWidth(content, sides, room) };
  const boxes = new Map<string, Box>();
  let left = 0;
  const regions = sides.map((side) => {
    const innerWidth = side.columns * metrics.columnWidth + side.gaps;
    const region = { side: side.side, x: left, y: top, width: innerWidth + 2 * padding, height: bottom - top };
    placeCards(side, left + region.width / 2, innerWidth, metrics, boxes);
    placeClients(content, region, clientTop, boxes);
    left += region.width + REGION.gap;
    return region;
  });
  return {
    bottom,
    boxes,
    regions,
    dividers: regions.slice(1).map(({ x, y, height }) => ({ x: x - REGION.gap / 2, y, width: 0, height })),
    tierTops: hasTiers ? tiers.map((tier) => tier.top) : [],
    rowCount: sum(tiers.map(({ rowCount }) => rowCount)) + (hasClientRow(content) ? 0.5 : 0),
  };
}

/** Divides the room evenly among the columns of all sides, and sizes the cards in them. */
function shareWidth(
  content: GraphContent,
  sides: readonly ArrangedSide[],
  room: number,
): Pick<BandMetrics, 'columnWidth' | 'cardWidth'> {
  const columns = sum(sides.map((side) => side.columns));
  const columnWidth = (room - sum(sides.map(({ gaps }) => gaps))) / columns;
  // Cards that are side by side take only part of any surplus, because messages need room between them.
  const partialShare = content.nodes.length > MAX_SMALL_RING ? 0.45 : 0.65;
  const share = columns === sides.length ? 1 : partialShare;
  const least = leastCardWidth(content);
  const grownWidth = least + (columnWidth - least) * share;
  return { columnWidth, cardWidth: Math.min(Math.max(least, CARD_WIDTH.roomy), columnWidth, grownWidth) };
}

/** Adds a side's cards to `boxes`. Each row is centred on `centreX`, and the rows are centred in their tier. */
function placeCards(
  side: ArrangedSide,
  centreX: number,
  innerWidth: number,
  metrics: BandMetrics,
  boxes: Map<string, Box>,
): void {
  for (const [t, { top, cardHeight, rowCount }] of metrics.tiers.entries()) {
    const rows = side.tiers[t] ?? [];
    const emptyRowsAbove = (rowCount - rows.length) / 2;
    for (const [r, row] of rows.entries()) {
      const y = top + (r + emptyRowsAbove) * (cardHeight + metrics.rowGap) + cardHeight / 2;
      const spacing = cardSpacing(rows, r, innerWidth, metrics);
      for (const [i, name] of row.entries())
        boxes.set(name, boxAround([centreX + (i - (row.length - 1) / 2) * spacing, y], metrics.cardWidth, cardHeight));
    }
  }
}

/** Adds a region's clients to `boxes`, in a centred row. */
function placeClients(
  content: GraphContent,
  region: GraphLayout['regions'][number],
  top: number,
  boxes: Map<string, Box>,
): void {
  const clients = content.clients.filter(({ side }) => side === region.side);
  const spacing = Math.min((region.width - CLIENT.inset) / clients.length, CLIENT.maxSpacing * clientWidthOf(content));
  const width = Math.min(clientWidthOf(content), spacing - CLIENT.margin);
  for (const [i, client] of clients.entries()) {
    const x = region.x + region.width / 2 + (i - (clients.length - 1) / 2) * spacing;
    boxes.set(placeName(client), boxAround([x, top + CLIENT.height / 2], width, CLIENT.height));
  }
}

const rowCountOf = (sides: readonly ArrangedSide[], tier: number): number =>
  Math.max(...sides.map(({ tiers }) => tiers[tier]?.length ?? 0));

/** In a single column of three or more rows, the link from the first to the last has to go around the others. */
function gapsOf(columns: number, rowCount: number, isGrid: boolean): number {
  if (isGrid) return (columns - 1) * GRID_GAP;
  return columns === 1 && rowCount > 2 ? DETOUR : (columns - 1) * COLUMN_GAP.min;
}

/** What decides the rows of the sides in one band, besides their width. */
interface RowRules {
  readonly isGrid: boolean;
  readonly isFlat: boolean;
  /** True to put a ring of two nodes into one column. */
  readonly stacksPairs: boolean;
  readonly hasClientRow: boolean;
}

/** Arranges a side in rows of at most `maxColumns` cards. It may use fewer: a ring of four never has more than two. */
function arrangeSide({ side, tiers }: Side, maxColumns: number, rules: RowRules): ArrangedSide {
  const isRing = !rules.isGrid && tiers.length === 1;
  const rows = tiers.map((names) => {
    if (!isRing) return chunk(names, maxColumns);
    const isStackedPair = rules.stacksPairs && names.length === 2;
    return ringRows(names, isStackedPair ? 1 : maxColumns, rules.isFlat);
  });
  const columns = Math.max(1, ...rows.flat().map((row) => row.length));
  const rowCount = rows.flat().length + (rules.hasClientRow ? 1 : 0);
  return { side, tiers: rows, columns, gaps: gapsOf(columns, rowCount, rules.isGrid) };
}

/**
 * Makes a band as low as `room` allows. Each side starts with one column. Each round then offers the sides one more,
 * the tallest side first, and a side takes it if the band still fits.
 */
function widenSides(band: readonly Side[], room: number, cardWidth: number, rules: RowRules): readonly ArrangedSide[] {
  const fits = (sides: readonly ArrangedSide[]): boolean =>
    sum(sides.map((side) => side.columns * cardWidth + side.gaps)) <= room;

  let sides = band.map((side) => arrangeSide(side, 1, rules));
  const longestTier = Math.max(...band.flatMap(({ tiers }) => tiers.map((names) => names.length)));
  for (let maxColumns = 2; maxColumns <= longestTier && maxColumns * cardWidth <= room; maxColumns++) {
    const heights = sides.map(({ tiers }) => tiers.flat().length);
    const tallestFirst = [...band.entries()].sort(([a], [b]) => (heights[b] ?? 0) - (heights[a] ?? 0));
    for (const [i, side] of tallestFirst) {
      const wider = sides.with(i, arrangeSide(side, maxColumns, rules));
      if (fits(wider)) sides = wider;
    }
  }
  return sides;
}

/**
 * Takes back the columns that do not make the band lower. Beside a ring of three nodes, which has two rows anyway, a
 * side of two nodes needs only one column.
 */
function narrowSides(
  band: readonly Side[],
  widened: readonly ArrangedSide[],
  rules: RowRules,
): readonly ArrangedSide[] {
  const isLowEnough = ({ tiers }: ArrangedSide): boolean =>
    tiers.every((rows, tier) => rows.length <= rowCountOf(widened, tier));
  return band.map((side, i) => {
    const length = widened[i]?.columns ?? 1;
    const narrowestFirst = Array.from({ length }, (_, index) => arrangeSide(side, index + 1, rules));
    return narrowestFirst.find(isLowEnough) ?? arrangeSide(side, length, rules);
  });
}

/**
 * A clockwise ring: a top row, rows with one node on either side, and a bottom row. Seven nodes in two columns:
 *
 *        a
 *     g     b
 *     f     c
 *      e   d
 */
function ringRows(names: readonly string[], columns: number, isFlat: boolean): Rows {
  const count = names.length;
  if (columns === 1 || count <= 2) return chunk(names, columns);
  const half = Math.ceil(count / 2);
  if (count <= MAX_SMALL_RING || (isFlat && half <= columns))
    return [names.slice(0, half), names.slice(half).reverse()];

  // At least two nodes are kept for a middle row, and the bottom row gets up to half of the rest. There are just enough
  // middle rows to leave a top row that is no longer than the bottom one. Above, these three numbers are 2, 2 and 1.
  const bottomLength = Math.min(columns, Math.ceil((count - 2) / 2));
  const middleRowCount = Math.ceil((count - 2 * bottomLength) / 2);
  const topLength = count - 2 * middleRowCount - bottomLength;

  const remaining = [...names];
  const top = remaining.splice(0, topLength);
  const rightEdge = remaining.splice(0, middleRowCount);
  const bottom = remaining.splice(0, bottomLength).reverse();
  const leftEdge = remaining.reverse();
  return [top, ...leftEdge.map((name, i) => [name, rightEdge[i] as string]), bottom];
}

/** The distance between the centres of the cards in the row at `index`. */
function cardSpacing(rows: Rows, index: number, innerWidth: number, { cardWidth, isGrid }: BandMetrics): number {
  const longestRow = Math.max(2, ...rows.map((row) => row.length));
  // The outermost cards touch the sides of the region if their centres are this far apart.
  const maxSpan = innerWidth - cardWidth;
  const fullSpacing = maxSpan / (longestRow - 1);

  // In a grid, or with no middle row, the cards spread out until their gaps reach a limit.
  if (isGrid) return Math.min(fullSpacing, cardWidth + 2 * GRID_GAP);
  if (rows.length < 3) return Math.min(fullSpacing, cardWidth + COLUMN_GAP.max);

  // The middle rows span the ring. In a wide region, it stops at a card and half the largest gap for each column.
  const ringWidth = Math.min(maxSpan, longestRow * (cardWidth + COLUMN_GAP.max / 2));
  const isMiddleRow = index > 0 && index < rows.length - 1;
  if (isMiddleRow) return ringWidth / Math.max(1, (rows[index]?.length ?? 0) - 1);

  // The top and bottom rows are narrower, which rounds the ring, but their cards keep the least gap.
  const endRowSpan = ringWidth * RING_END_SHARE;
  return Math.max(cardWidth + COLUMN_GAP.min, endRowSpan / (longestRow - 1));
}
