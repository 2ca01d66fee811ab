import type { CSSProperties } from 'react';
import type { Box, Path, Point } from '../../../view/cluster/graph-geometry.ts';

// Converts the geometry of the cluster diagram to CSS and SVG. Text is HTML, so that the browser
// truncates it.

export const boxStyle = ({ x, y, width, height }: Box): CSSProperties => ({ left: x, top: y, width, height });

export const pathData = (path: Path): string => `M${path.map(([x, y]) => `${x.toFixed(1)} ${y.toFixed(1)}`).join('L')}`;

/** Moves a shape to a point, and turns its x axis in a direction. */
export const placeAt = (point: Point, [dx, dy]: Point = [1, 0]): string => `matrix(${[dx, dy, -dy, dx, ...point]})`;
