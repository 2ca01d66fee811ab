import type { Block } from '../block.ts';
import type { LogGrid } from '../cluster/log-grid.ts';
import type { Play } from '../view-model.ts';
import type { FoldedDiagram } from './fold-repeats.ts';
import type { SequenceDiagram } from './sequence-diagram.ts';
import type { TimelineData } from './timeline.ts';

/** The plain data behind a drawing, for front ends that can display graphics. */
export type Figure =
  | { readonly kind: 'timeline'; readonly data: TimelineData }
  | { readonly kind: 'space-time'; readonly data: FoldedDiagram }
  | { readonly kind: 'sequence'; readonly data: SequenceDiagram }
  | { readonly kind: 'logs'; readonly data: LogGrid }
  | { readonly kind: 'play'; readonly data: Play };

type FigureBlock = Extract<Block, { kind: 'drawing' }> & { readonly figure: Figure };

/** A drawing that also carries its data. */
export const figureBlock = (figure: Figure, draw: FigureBlock['draw']): FigureBlock => ({
  kind: 'drawing',
  draw,
  figure,
});

export const isFigureBlock = (block: Block): block is FigureBlock => 'figure' in block;

/** True if the block's first row names its lanes, and should be repeated on each page. */
export const hasLaneHeadings = (block: Block): boolean =>
  isFigureBlock(block) && (block.figure.kind === 'space-time' || block.figure.kind === 'sequence');
