import { assertDefined } from '../../core/unreachable.ts';

// Points, boxes and paths of the graphical cluster diagram, in pixels before scaling.

export type Point = readonly [x: number, y: number];

/** `x` and `y` are the top left corner. */
export interface Box {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

/** A curve, as the corners of a polyline. All paths have the same number of points. */
export type Path = readonly Point[];

const SEGMENTS = 24;

/** Turns a function of `t`, which runs from 0 to 1, into a path. */
export const samplePath = (curve: (t: number) => Point): Path =>
  Array.from({ length: SEGMENTS + 1 }, (_, i) => curve(i / SEGMENTS));

export const interpolate = ([ax, ay]: Point, [bx, by]: Point, t: number): Point => [
  ax + (bx - ax) * t,
  ay + (by - ay) * t,
];

export const distance = ([ax, ay]: Point, [bx, by]: Point): number =>
  Math.sqrt((ax - bx) * (ax - bx) + (ay - by) * (ay - by));

export function pointAt(path: Path, t: number): Point {
  const i = Math.min(SEGMENTS - 1, Math.floor(t * SEGMENTS));
  const corner = (index: number): Point => assertDefined(path[index], 't is between 0 and 1');
  return interpolate(corner(i), corner(i + 1), t * SEGMENTS - i);
}

export function unitVector(from: Point, to: Point): Point {
  const length = distance(from, to) || 1;
  return [(to[0] - from[0]) / length, (to[1] - from[1]) / length];
}

export const directionAt = (path: Path, t: number): Point =>
  unitVector(pointAt(path, Math.max(0, t - 0.02)), pointAt(path, Math.min(1, t + 0.02)));

/** The part of a path up to `end`. */
export const shortenPath = (path: Path, end: number): Path => samplePath((t) => pointAt(path, t * end));

export const centreOf = ({ x, y, width, height }: Box): Point => [x + width / 2, y + height / 2];

export const boxAround = ([x, y]: Point, width: number, height: number): Box => ({
  x: x - width / 2,
  y: y - height / 2,
  width,
  height,
});

/** Zero for a point inside the box. */
export const distanceToBox = ([px, py]: Point, { x, y, width, height }: Box): number =>
  Math.max(x - px, px - x - width, y - py, py - y - height, 0);

export const overlapArea = (a: Box, b: Box): number =>
  Math.max(0, Math.min(a.x + a.width, b.x + b.width) - Math.max(a.x, b.x)) *
  Math.max(0, Math.min(a.y + a.height, b.y + b.height) - Math.max(a.y, b.y));

/** The first of the candidates with the lowest cost. */
export function cheapest<T>(candidates: readonly T[], costOf: (candidate: T) => number): T {
  const costs = candidates.map(costOf);
  return assertDefined(candidates[costs.indexOf(Math.min(...costs))], 'there is a candidate');
}
