import type { SessionApi } from '../../session/types.ts';
import { type Block, type Line, styled, textBlock, toPlainText } from '../../view/block.ts';
import { drawStage } from '../../view/cluster/stage.ts';
import { buildStageModel } from '../../view/cluster/stage-model.ts';
import { clipLine } from '../../view/line-layout.ts';

/** A smaller window gets the picture on one line. */
const MIN_COLUMNS_FOR_BOXES = 50;
const MIN_ROWS_FOR_BOXES = 18;
const MAX_HEIGHT = 12;
/** The picture leaves a margin, so that it seldom wraps when the window narrows. */
const MAX_WIDTH = 74;
const MARGIN = 2;

export const PICTURE_HELP: Block = textBlock([
  styled('picture off', 'command'),
  ' hides the cluster above the prompt · ',
  styled('picture on', 'command'),
  ' shows it',
]);

/** Draws the cluster for a window of this size, in at most a third of its rows. To fit `freeRows`, it shrinks to one line or none. */
export function drawLivePicture(
  session: SessionApi,
  columns: number,
  rows: number,
  freeRows: number = rows,
): readonly Line[] {
  if (rows < 3 || freeRows < 1) return [];
  const { overview, recentKeys } = session.briefOverview();
  const width = Math.min(MAX_WIDTH, columns - MARGIN);
  const isSmall = columns < MIN_COLUMNS_FOR_BOXES || rows < MIN_ROWS_FOR_BOXES;
  const height = isSmall ? 1 : Math.min(MAX_HEIGHT, Math.floor(rows / 3));
  // With no explained terms there are no logs, which would take the rows of the values.
  const model = buildStageModel(overview, { keys: recentKeys, explainedTerms: new Set() });
  const draw = (limit: number): readonly Line[] =>
    drawStage(model, width, limit).filter((line) => toPlainText(line).trim() !== '');
  const full = draw(height);
  return (full.length <= freeRows ? full : draw(1)).map((line) => clipLine(line, width));
}
