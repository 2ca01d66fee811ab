import { sum } from '../../core/arrays.ts';
import {
  type Box,
  centreOf,
  cheapest,
  directionAt,
  distance,
  distanceToBox,
  interpolate,
  type Path,
  type Point,
  pointAt,
  samplePath,
  unitVector,
} from './graph-geometry.ts';
import { boxOf, type GraphLayout } from './graph-layout.ts';

// Routes the links of the web page's cluster diagram, in which each node is a card. A link is straight unless a card
// is in its way: if a, b and c are in a row, the link from a to c bends around b. Each link has a handle, the round
// target that the reader clicks to cut or heal it. A parameter `t` runs from 0 to 1 along a curve or path.

export interface GraphLink {
  readonly ends: readonly [string, string];
  readonly path: Path;
  /** The centre of the link's click target, which overlaps no other link's. */
  readonly handle: Point;
  readonly radius: number;
  /** The path's direction at the handle, as a unit vector. */
  readonly direction: Point;
}

/** With more links than this, the diagram is crowded. */
export const MAX_SPARSE_LINKS = 10;
const MAX_HANDLE_RADIUS = 20;
/** A link keeps this distance from the cards that it passes. */
const CLEARANCE = 7;
/** How far the middle of a link may be from the straight line, in order of preference. */
const BENDS = [0, ...Array.from({ length: 14 }, (_, i) => [8 * (i + 1), -8 * (i + 1)]).flat()];
/** Candidate positions of a handle along its path, in order of preference. */
const HANDLE_POSITIONS = [0.5, 0.44, 0.56, 0.38, 0.62, 0.32, 0.68, 0.26, 0.74, 0.2, 0.8, 0.14, 0.86];
/** Each handle reacts to the others, so all are placed several times. */
const PLACEMENT_ROUNDS = 4;

/** The cost of a curve's point near a card is 1. A point outside the frame costs this much. */
const COST_OUTSIDE_FRAME = 100;
/** If every curve has a cost, this many pixels of bend cost as much as one point near a card. */
const BEND_PER_COST = 30;

/** A handle may be this many times closer to a card than to another handle, for the same score. */
const CARD_DISTANCE_WEIGHT = 4;
/** Within this distance of another link, it is unclear which link a handle belongs to, so its score is reduced. */
const CROSSING = { distance: 12, scoreFactor: 0.6 };

/** The straightest path from the edge of one card to another that avoids the other cards. */
export function routeBetween(layout: GraphLayout, from: string, to: string): Path {
  // Both directions take the same path.
  if (from > to) return routeBetween(layout, to, from).toReversed();
  const [a, b] = [boxOf(layout, from, to), boxOf(layout, to, from)];
  const curve = bentCurve(a, b, chooseBend(layout, a, b));

  // The curve joins the centres of the cards, so the parts inside them are cut off.
  const start = exitOf(curve, a);
  const end = 1 - exitOf((t) => curve(1 - t), b);
  return samplePath((t) => curve(start + t * (end - start)));
}

/** The smallest bend that stays in the frame and clear of the other cards, or else the best compromise. */
function chooseBend({ boxes, regions, width, height }: GraphLayout, a: Box, b: Box): number {
  const others = [...boxes.values()].filter((box) => box !== a && box !== b);
  // A link within a side of a partition stays in that side's region.
  const region = regions.find((box) => [a, b].every((card) => distanceToBox(centreOf(card), box) === 0));
  const frame: Box = region ?? { x: 0, y: 0, width, height };
  const costAt = (point: Point): number => {
    if (distanceToBox(point, frame) > 0) return COST_OUTSIDE_FRAME;
    return others.some((box) => distanceToBox(point, box) < CLEARANCE) ? 1 : 0;
  };
  const costOf = (bend: number): number => sum(samplePath(bentCurve(a, b, bend)).map(costAt));

  const freeBend = BENDS.find((bend) => costOf(bend) === 0);
  return freeBend ?? cheapest(BENDS, (bend) => costOf(bend) + Math.abs(bend) / BEND_PER_COST);
}

/** A cubic Bézier curve between the centres of two cards, whose middle is `bend` pixels from the straight line. */
function bentCurve(a: Box, b: Box, bend: number): (t: number) => Point {
  const [start, end] = [centreOf(a), centreOf(b)];
  const [dx, dy] = unitVector(start, end);
  return (t) => {
    // These are the Bézier polynomials, multiplied out, for control points that are at a sixth and five sixths of the
    // way, and equally far to one side.
    const along = t * (0.5 + t * (1.5 - t));
    const aside = 4 * t * (1 - t) * bend;
    const [x, y] = interpolate(start, end, along);
    return [x + dy * aside, y - dx * aside];
  };
}

/** Finds where a curve leaves the card in which it starts, by bisection. */
function exitOf(curve: (t: number) => Point, card: Box): number {
  let [inside, outside] = [0, 0.5];
  while (outside - inside > 0.001) {
    const middle = (inside + outside) / 2;
    if (distanceToBox(curve(middle), card) > 0) outside = middle;
    else inside = middle;
  }
  return outside;
}

/** A link whose handle is still being moved. The handle is at `t` along the path. */
interface MovingLink extends Pick<GraphLink, 'ends' | 'path'> {
  t: number;
  handle: Point;
}

/** Routes the given links, and slides each handle away from the cards and the other links. */
export function layOutLinks(layout: GraphLayout, pairs: readonly GraphLink['ends'][]): readonly GraphLink[] {
  const links = pairs.map((ends): MovingLink => {
    const path = routeBetween(layout, ...ends);
    return { ends, path, t: 0.5, handle: pointAt(path, 0.5) };
  });
  const othersOf = (link: MovingLink): readonly MovingLink[] => links.filter((other) => other !== link);
  const cards = [...layout.boxes.values()];

  for (let round = 0; round < PLACEMENT_ROUNDS; round++)
    for (const link of links) {
      const others = othersOf(link);
      link.t = cheapest(HANDLE_POSITIONS, (t) => -scoreHandle(pointAt(link.path, t), others, cards));
      link.handle = pointAt(link.path, link.t);
    }

  return links.map((link) => {
    const { ends, path, handle, t } = link;
    return { ends, path, handle, radius: handleDiameter(handle, othersOf(link)) / 2, direction: directionAt(path, t) };
  });
}

/** A handle reaches at most halfway to the nearest other one. */
const handleDiameter = (point: Point, others: readonly MovingLink[]): number =>
  Math.min(2 * MAX_HANDLE_RADIUS, ...others.map(({ handle }) => distance(point, handle)));

/** The more room a handle has at a point, the higher its score. A crowded diagram ignores crossings. */
function scoreHandle(point: Point, others: readonly MovingLink[], cards: readonly Box[]): number {
  const cardDistances = cards.map((card) => CARD_DISTANCE_WEIGHT * distanceToBox(point, card));
  const room = Math.min(handleDiameter(point, others), ...cardDistances);
  const isSparse = others.length + 1 <= MAX_SPARSE_LINKS;
  const passesPoint = ({ path }: MovingLink): boolean =>
    path.some((corner) => distance(point, corner) < CROSSING.distance);
  return isSparse && others.some(passesPoint) ? room * CROSSING.scoreFactor : room;
}
