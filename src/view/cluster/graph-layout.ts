import { sum } from '../../core/arrays.ts';
import { assertDefined } from '../../core/unreachable.ts';
import { type Box, boxAround, centreOf, cheapest, distanceToBox } from './graph-geometry.ts';

// Places the nodes of the graphical cluster diagram. Each side of a partition is a region. Its
// members form a ring or, if there is a lower tier such as workers, rows above that tier. Its
// clients are in a row above them.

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
    readonly isLower: boolean;
    readonly height: number;
  }[];
  readonly clients: readonly ClientPlace[];
  /** True to leave room for clients even if there are none. */
  readonly awaitsClients?: boolean;
  /** The widths at which no text of a card, or of a client, is cut off. */
  readonly cardWidth?: number;
  readonly clientWidth?: number;
  /** True to put a side's two nodes above each other, which uses height and leaves longer arrows. */
  readonly isTall?: boolean;
  /** True to flatten a ring into two rows, for a frame that is wide and low. */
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

/** A card grows to `roomy` if there is room, and beyond that only for its text. */
export const CARD_WIDTH = { min: 108, roomy: 168, max: 210 };
const COLUMN_GAP = { min: 26, max: 150 };
const ROW_GAP = { min: 36, max: 130 };
/** The height that a picture would like to add to its gaps. */
const BREATHING_ROOM = 40;
const GRID_GAP = 14;
const CLIENT = { width: 170, height: 28, gap: 36 };
const REGION = { padding: 10, title: 28, gap: 22 };
/** Room for a link that has to go around a card. */
const DETOUR = 22;
const SCALES = [
  2, 1.85, 1.7, 1.6, 1.5, 1.4, 1.3, 1.2, 1.1, 1, 0.95, 0.9, 0.85, 0.8, 0.75, 0.7, 0.65, 0.6, 0.55, 0.5, 0.45,
];
/** Only a low window makes a picture smaller than this. */
export const READABLE_SCALE = 0.75;
const MIN_SCALE = 0.4;
/** A picture is magnified only as far as it keeps this width. */
const ROOMY_WIDTH = 540;
/** The same for three cards in a row, between which the labels of messages must fit. */
const ROOMY_WIDTH_OF_THREE = 740;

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

/** The card of a node or client. Of a client's cards, it is the one on the side of `peer`. */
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
  const natural = Math.min(Math.max(1, width / 720), 1.3);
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
  const roomyWidth = content.nodes.length > 4 ? ROOMY_WIDTH_OF_THREE : ROOMY_WIDTH;
  const scales = SCALES.filter((scale) => scale <= 1 || width / scale >= roomyWidth);
  const scaleOf = (shape: GraphContent): number => {
    let largest: number | undefined;
    for (const scale of scales) {
      if (largest !== undefined && scale < READABLE_SCALE) break;
      const layout = layOutGraph(shape, width / scale);
      if (layout.height * scale > height + 1) continue;
      // Sides next to each other are worth smaller cards.
      if (scale >= READABLE_SCALE && layout.regions.every(({ y }) => y === 0)) return scale;
      largest ??= scale;
    }
    return largest ?? MIN_SCALE;
  };
  const tall = { ...content, isTall: true };
  const ringScale = scaleOf(content);
  const low = ringScale < 1 ? { ...content, isFlat: true } : content;
  const lowScale = low === content ? ringScale : scaleOf(low);
  const tallScale = scaleOf(tall);
  // Longer arrows are worth somewhat smaller cards.
  const [shape, scale] =
    tallScale >= Math.max(Math.min(lowScale, 0.9), 0.7 * lowScale) ? [tall, tallScale] : [low, lowScale];
  const tight = layOutGraph(shape, width / scale);
  const spare = Math.max(0, height / scale - tight.height) / Math.max(1, tight.rowCount - 1);
  return { ...layOutGraph(shape, width / scale, Math.min(spare, ROW_GAP.max - ROW_GAP.min)), scale };
}

/** Puts the sides next to each other, unless stacking them saves height. */
export function layOutGraph(content: GraphContent, width: number, extraGap = 0): GraphLayout {
  const { nodes, clients } = content;
  const kinds = [false, true].filter((kind) => nodes.some(({ isLower }) => isLower === kind));
  const sides = [...new Set([...nodes, ...clients].map(({ side }) => side))].map((side) => ({
    side,
    tiers: kinds.map((kind) =>
      nodes.filter((node) => node.side === side && node.isLower === kind).map(({ name }) => name),
    ),
  }));
  const abreast = Math.max(
    1,
    Math.floor((width + REGION.gap) / (leastCardWidth(content) + 2 * REGION.padding + REGION.gap)),
  );
  // Stacking could put a worker above a control-plane node.
  const canStack = kinds.length <= 1 && !(content.isTall === true && abreast >= sides.length);
  const hasChoice = canStack && abreast > 1 && sides.length > 1;
  const place = (perBand: number, gap: number): GraphLayout => placeBands(content, chunk(sides, perBand), width, gap);
  return place(hasChoice ? cheapest([abreast, 1], (count) => place(count, 0).height) : abreast, extraGap);
}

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
    top = layout.height + REGION.gap;
    return layout;
  });
  const between = placed
    .slice(0, -1)
    .map(({ height }): Box => ({ x: 0, y: height + REGION.gap / 2, width, height: 0 }));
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

/** Lays out the picture from `top` down to the end of one band. */
function placeBand(
  content: GraphContent,
  band: readonly Side[],
  { top, width, extraGap, isSplit }: BandFrame,
): GraphLayout {
  const { nodes } = content;
  const least = leastCardWidth(content);
  const isGrid = nodes.length > MAX_LINKED_NODES;
  const padding = isSplit ? REGION.padding : 4;
  const rowGap = (isGrid ? GRID_GAP : ROW_GAP.min) + extraGap;
  const room = width - (band.length - 1) * REGION.gap - band.length * 2 * padding;
  const sides = shareColumns(band, room, least, isGrid, {
    ...content,
    isTall: band.length > 1 && content.isTall === true,
  });
  const columns = sum(sides.map((side) => side.columns));
  const columnWidth = (room - sum(sides.map(({ gaps }) => gaps))) / columns;
  // Cards take only part of any surplus, because messages need room between them.
  const partialShare = nodes.length > 4 ? 0.45 : 0.65;
  const share = columns === sides.length ? 1 : partialShare;
  const cardWidth = Math.min(Math.max(least, CARD_WIDTH.roomy), columnWidth, least + (columnWidth - least) * share);

  const hasTiers = band.some(({ tiers }) => tiers.length > 1);
  const firstTop = top + (isSplit ? REGION.title : 8);
  const clientRow = hasClientRow(content) ? CLIENT.height + CLIENT.gap + Math.min(extraGap / 2, CLIENT.gap) : 0;
  let bottom = firstTop + clientRow + (hasTiers ? DETOUR : 0);
  const tiers = (hasTiers ? [false, true] : [nodes[0]?.isLower]).map((kind, i) => {
    const cardHeight = Math.max(...nodes.map(({ isLower, height }) => (isLower === kind ? height : 0)));
    const tier = { top: bottom, cardHeight, rowCount: rowCountOf(sides, i) };
    bottom += tier.rowCount * (cardHeight + rowGap);
    return tier;
  });
  bottom += REGION.padding - rowGap;

  const boxes = new Map<string, Box>();
  let left = 0;
  const regions = sides.map((side) => {
    const inner = side.columns * columnWidth + side.gaps;
    const region = { side: side.side, x: left, y: top, width: inner + 2 * padding, height: bottom - top };
    for (const [t, tier] of tiers.entries()) {
      const rows = side.tiers[t] ?? [];
      for (const [r, row] of rows.entries()) {
        const y = tier.top + (r + (tier.rowCount - rows.length) / 2) * (tier.cardHeight + rowGap) + tier.cardHeight / 2;
        for (const [i, name] of row.entries()) {
          const x = left + region.width / 2 + (i - (row.length - 1) / 2) * stepOf(rows, r, inner, cardWidth, isGrid);
          boxes.set(name, boxAround([x, y], cardWidth, tier.cardHeight));
        }
      }
    }
    const clients = content.clients.filter((client) => client.side === side.side);
    const step = Math.min((region.width - 4) / clients.length, 1.5 * clientWidthOf(content));
    for (const [i, client] of clients.entries()) {
      const x = left + region.width / 2 + (i - (clients.length - 1) / 2) * step;
      const pillWidth = Math.min(clientWidthOf(content), step - 6);
      boxes.set(placeName(client), boxAround([x, firstTop + CLIENT.height / 2], pillWidth, CLIENT.height));
    }
    left += region.width + REGION.gap;
    return region;
  });
  return {
    width,
    height: bottom,
    boxes,
    regions,
    dividers: regions.slice(1).map(({ x, y, height }) => ({ x: x - REGION.gap / 2, y, width: 0, height })),
    tierTops: hasTiers ? tiers.map((tier) => tier.top) : [],
    rowCount: sum(tiers.map(({ rowCount }) => rowCount)) + (hasClientRow(content) ? 0.5 : 0),
  };
}

const rowCountOf = (sides: readonly ArrangedSide[], tier: number): number =>
  Math.max(...sides.map(({ tiers }) => tiers[tier]?.length ?? 0));

function gapsOf(columns: number, rowCount: number, isGrid: boolean): number {
  if (isGrid) return (columns - 1) * GRID_GAP;
  return columns === 1 && rowCount > 2 ? DETOUR : (columns - 1) * COLUMN_GAP.min;
}

/** Gives each side one column, and further ones to the tallest side for as long as they fit. */
function shareColumns(
  band: readonly Side[],
  room: number,
  cardWidth: number,
  isGrid: boolean,
  content: GraphContent,
): readonly ArrangedSide[] {
  const { isTall, isFlat = false } = content;
  const arrange = ({ side, tiers }: Side, limit: number): ArrangedSide => {
    const isRing = !isGrid && tiers.length === 1;
    const rows = tiers.map((names) =>
      isRing ? ringRows(names, isTall && names.length === 2 ? 1 : limit, isFlat) : chunk(names, limit),
    );
    const columns = Math.max(1, ...rows.flat().map((row) => row.length));
    const rowCount = rows.flat().length + (hasClientRow(content) ? 1 : 0);
    return { side, tiers: rows, columns, gaps: gapsOf(columns, rowCount, isGrid) };
  };
  const fits = (sides: readonly ArrangedSide[]): boolean =>
    sum(sides.map((side) => side.columns * cardWidth + side.gaps)) <= room;
  let sides = band.map((side) => arrange(side, 1));
  const longestTier = Math.max(...band.flatMap(({ tiers }) => tiers.map((names) => names.length)));
  for (let limit = 2; limit <= longestTier && limit * cardWidth <= room; limit++) {
    const heights = sides.map(({ tiers }) => tiers.flat().length);
    for (const [i, side] of [...band.entries()].sort(([a], [b]) => (heights[b] ?? 0) - (heights[a] ?? 0))) {
      const wider = sides.with(i, arrange(side, limit));
      if (fits(wider)) sides = wider;
    }
  }
  // A side needs no more columns than it takes to be as low as its neighbours.
  const isLowEnough = ({ tiers }: ArrangedSide): boolean =>
    tiers.every((rows, tier) => rows.length <= rowCountOf(sides, tier));
  return band.map((side, i) => {
    const options = Array.from({ length: sides[i]?.columns ?? 1 }, (_, fewer) => arrange(side, fewer + 1));
    return options.find(isLowEnough) ?? arrange(side, options.length);
  });
}

/** A clockwise ring: a top row, rows with one node on either side, and a bottom row. */
function ringRows(names: readonly string[], columns: number, isFlat: boolean): Rows {
  const count = names.length;
  if (columns === 1 || count <= 2) return chunk(names, columns);
  const half = Math.ceil(count / 2);
  if (count <= 4 || (isFlat && half <= columns)) return [names.slice(0, half), names.slice(half).reverse()];
  const bottom = Math.min(columns, Math.ceil((count - 2) / 2));
  const middle = Math.ceil((count - 2 * bottom) / 2);
  const top = count - 2 * middle - bottom;
  return [
    names.slice(0, top),
    ...Array.from({ length: middle }, (_, i) => [
      ...names.slice(count - 1 - i, count - i),
      ...names.slice(top + i, top + i + 1),
    ]),
    names.slice(top + middle, count - middle).reverse(),
  ];
}

/** The distance between the centres of a row's cards. The middle rows of a ring are the widest. */
function stepOf(rows: Rows, index: number, inner: number, cardWidth: number, isGrid: boolean): number {
  const longest = Math.max(2, ...rows.map((row) => row.length));
  const widest = (inner - cardWidth) / (longest - 1);
  if (isGrid) return Math.min(widest, cardWidth + 2 * GRID_GAP);
  if (rows.length < 3) return Math.min(widest, cardWidth + COLUMN_GAP.max);
  const span = Math.min(inner - cardWidth, longest * (cardWidth + COLUMN_GAP.max / 2));
  if (index > 0 && index < rows.length - 1) return span / Math.max(1, (rows[index]?.length ?? 0) - 1);
  return Math.max(cardWidth + COLUMN_GAP.min, (span * 0.62) / (longest - 1));
}
