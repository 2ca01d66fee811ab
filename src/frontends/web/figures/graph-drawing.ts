import type { CSSProperties } from 'react';
import type { Box, Path, Point } from '../../../view/cluster/graph-geometry.ts';
import type { TintOf } from '../../../view/cluster/value-tints.ts';
import type { KeyedValue } from '../../../view/view-model.ts';

// Converts the geometry of the cluster diagram to CSS and SVG. Text is HTML, so that the browser
// truncates it.

export const boxStyle = ({ x, y, width, height }: Box): CSSProperties => ({ left: x, top: y, width, height });

export const pathData = (path: Path): string => `M${path.map(([x, y]) => `${x.toFixed(1)} ${y.toFixed(1)}`).join('L')}`;

/** Moves a shape to a point, and turns its x axis in a direction. */
export const placeAt = (point: Point, [dx, dy]: Point = [1, 0]): string => `matrix(${[dx, dy, -dy, dx, ...point]})`;

/** The attributes of an element that shows these values. Several tints are drawn as bands. */
export function tintProps(values: readonly KeyedValue[], tintOf: TintOf): object {
  const tints = [...new Set(values.flatMap((value) => tintOf(value) ?? []))];
  if (tints.length === 0) return {};
  const colours = tints.map((tint) => `var(--tint-${tint})`);
  const bands = colours.map((colour, i) => `${colour} 0 ${(100 * (i + 1)) / colours.length}%`);
  const fill = colours.length === 1 ? colours[0] : `linear-gradient(to right, ${bands})`;
  return { 'data-tint': tints.join(' '), style: { '--tint': colours.at(-1), '--tint-fill': fill } };
}
