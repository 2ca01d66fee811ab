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

// Routes the links of the graphical cluster diagram, and places their click targets.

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
const PLACEMENT_ROUNDS = 4;

/** The straightest path from the edge of one card to another that avoids the other cards. */
export function routeBetween(layout: GraphLayout, from: string, to: string): Path {
  // Both directions take the same path.
  if (from > to) return routeBetween(layout, to, from).toReversed();
  const { boxes, regions, width, height } = layout;
  const [a, b] = [boxOf(layout, from, to), boxOf(layout, to, from)];
  const others = [...boxes.values()].filter((box) => box !== a && box !== b);
  // A link within a side of a partition stays in that side's region.
  const region = regions.find((box) => [a, b].every((card) => distanceToBox(centreOf(card), box) === 0));
  const frame: Box = region ?? { x: 0, y: 0, width, height };
  const costAt = (point: Point): number => {
    const isOutside = distanceToBox(point, frame) > 0;
    if (isOutside) return 100;
    return others.some((box) => distanceToBox(point, box) < CLEARANCE) ? 1 : 0;
  };
  const costOf = (bend: number): number =>
    samplePath(bentCurve(a, b, bend)).reduce((total, point) => total + costAt(point), 0);
  const curve = bentCurve(
    a,
    b,
    BENDS.find((bend) => costOf(bend) === 0) ?? cheapest(BENDS, (bend) => costOf(bend) + Math.abs(bend) / 30),
  );
  const [start, end] = [exitOf(curve, a), 1 - exitOf((t) => curve(1 - t), b)];
  return samplePath((t) => curve(start + t * (end - start)));
}

/** A cubic Bézier curve between the centres of two cards. */
function bentCurve(a: Box, b: Box, bend: number): (t: number) => Point {
  const [start, end] = [centreOf(a), centreOf(b)];
  const [dx, dy] = unitVector(start, end);
  return (t) => {
    // The control points are at a sixth and five sixths of the way, and equally far to one side.
    const [x, y] = interpolate(start, end, t * (0.5 + t * (1.5 - t)));
    const aside = 4 * t * (1 - t) * bend;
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

/** Routes the given links, and slides each handle away from the cards and the other links. */
export function layOutLinks(layout: GraphLayout, pairs: readonly GraphLink['ends'][]): readonly GraphLink[] {
  const links = pairs.map((ends) => {
    const path = routeBetween(layout, ...ends);
    return { ends, path, t: 0.5, handle: pointAt(path, 0.5) };
  });
  type Link = (typeof links)[number];
  const cards = [...layout.boxes.values()];
  const clearance = (link: Link, point: Point): number =>
    Math.min(
      2 * MAX_HANDLE_RADIUS,
      ...links.map((other) => (other === link ? Infinity : distance(point, other.handle))),
    );
  const isAtCrossing = (link: Link, point: Point): boolean =>
    links.length <= MAX_SPARSE_LINKS &&
    links.some((other) => other !== link && other.path.some((corner) => distance(point, corner) < 12));
  const scoreAt = (link: Link, point: Point): number =>
    Math.min(clearance(link, point), ...cards.map((card) => 4 * distanceToBox(point, card))) *
    (isAtCrossing(link, point) ? 0.6 : 1);
  for (let round = 0; round < PLACEMENT_ROUNDS; round++)
    for (const link of links) {
      link.t = cheapest(HANDLE_POSITIONS, (t) => -scoreAt(link, pointAt(link.path, t)));
      link.handle = pointAt(link.path, link.t);
    }
  return links.map((link) => {
    const { ends, path, handle, t } = link;
    return { ends, path, handle, radius: clearance(link, handle) / 2, direction: directionAt(path, t) };
  });
}
