import { type ReactElement, useMemo } from 'react';
import type { Block } from '../../../view/block.ts';
import { type Figure, isFigureBlock } from '../../../view/diagram/figure.ts';
import { sequenceChart, spaceTimeChart } from '../../../view/diagram/lane-chart.ts';
import { LaneFigure } from './lane-figure.tsx';
import { LogListingFigure } from './log-grid-figure.tsx';
import { TimelineFigure } from './timeline-figure.tsx';

/** The block's figure, unless it is empty or is a play, which has its own view. */
function figureOf(block: Block): Exclude<Figure, { kind: 'play' }> | undefined {
  const figure = isFigureBlock(block) ? block.figure : undefined;
  if (figure?.kind === 'play') return undefined;
  if (figure?.kind === 'logs' && figure.data.columns.length === 0) return undefined;
  if (figure?.kind === 'timeline' && figure.data.operations.length === 0) return undefined;
  return figure;
}

export const hasFigure = (block: Block): boolean => figureOf(block) !== undefined;

/** Draws a block as a figure, or nothing unless `hasFigure(block)`. */
export function BlockFigure({ block }: { readonly block: Block }): ReactElement | null {
  const figure = figureOf(block);
  return useMemo(() => {
    if (figure === undefined) return null;
    if (figure.kind === 'logs') return <LogListingFigure grid={figure.data} />;
    if (figure.kind === 'timeline') return <TimelineFigure data={figure.data} />;
    return <LaneFigure chart={figure.kind === 'sequence' ? sequenceChart(figure.data) : spaceTimeChart(figure.data)} />;
  }, [figure]);
}
