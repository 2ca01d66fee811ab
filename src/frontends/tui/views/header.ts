import { parseTitle } from '../../../book/markdown/fragment.ts';
import { currentChapter } from '../../../reader/controller/book-state.ts';
import { buildBookClusterModel, drawHeaderCluster } from '../../../reader/format/cluster-model.ts';
import { clusterLabel, diagramOptions, formatChapterProgress, headerSnapshot, hiddenClusterNote } from '../../../reader/wording/header.ts';
import { type Line, styled } from '../../../view/block.ts';
import { drawCluster, drawStage } from '../../../view/cluster/stage.ts';
import { layOutCaption } from '../../../view/cluster/stage-caption.ts';
import { lineWidth } from '../../../view/line-layout.ts';
import { renderLine } from '../../../view/render.ts';
import { fitToWidth } from '../markdown/ansi-width.ts';
import type { TuiState } from '../state/tui-state.ts';
import { createRowRenderer } from './renderer.ts';

/** Renders the section title and the number of exercises done in the chapter. */
export function renderTitleRow(state: TuiState, width: number): string {
  const { reading, look } = state;
  const scene = reading.scenes[reading.scene];
  const title: Line = [styled(scene?.number ? `${scene.number} ` : '', 'dim'), styled(scene?.title ?? '', 'strong')];
  return justifyRow(title, [{ text: formatChapterProgress(state), style: 'dim' }], width, look);
}

/**
 * Renders the labelled cluster diagram, in one row, or two if it has workers. Shows the chapter summary until
 * a cluster exists.
 */
export function renderCompactCluster(state: TuiState, width: number): readonly string[] {
  const { snapshot } = headerSnapshot(state);
  if (snapshot === undefined) return renderPlaceholder(state, width);
  const label = clusterLabel(state, snapshot);
  const [cluster = [], ...more] = drawHeaderCluster(snapshot.overview, diagramOptions(state, snapshot), width - 3, lineWidth(label) + 1);
  const first = justifyRow(cluster, lineWidth(cluster) + lineWidth(label) + 4 > width ? [] : label, width, state.look);
  return [first, ...more.map((line) => renderLine([' ', ...line], state.look))];
}

/** Renders the large picture in exactly `height` rows. Shows the chapter summary until a cluster exists. */
export function renderLargeCluster(state: TuiState, width: number, height: number): readonly string[] {
  const { snapshot } = headerSnapshot(state);
  const model = snapshot && buildBookClusterModel(snapshot.overview, diagramOptions(state, snapshot));
  const rows = model
    ? drawStage(model, width - 2, height).map((line) => ` ${renderLine(line, state.look)}`)
    : renderPlaceholder(state, width);
  return centreVertically(rows, height);
}

export function centreVertically(rows: readonly string[], height: number): readonly string[] {
  const top = Math.max(0, Math.ceil((height - rows.length) / 2));
  return Array.from({ length: height }, (_, i) => rows[i - top] ?? '');
}

const MAX_NOTE_LINES = 4;

/** Renders the larger cluster diagram for the sidebar of a wide screen. */
export function renderSidebarCluster(state: TuiState, width: number): readonly string[] {
  const { snapshot } = headerSnapshot(state);
  if (snapshot === undefined) return renderPlaceholder(state, width);
  const model = buildBookClusterModel(snapshot.overview, diagramOptions(state, snapshot));
  const { lines, notes } = drawCluster(model, { width: width - 1, height: Math.floor(state.size.rows * 0.4) });
  const caption = layOutCaption(notes, width - 1, MAX_NOTE_LINES).filter((line) => lineWidth(line) > 0);
  return createRowRenderer(width, state.look).indent(1, (draw) =>
    [clusterLabel(state, snapshot), [], ...lines, ...caption].flatMap((line) =>
      lineWidth(line) <= draw.width ? [draw.line(line)] : draw.wrap(line, 2),
    ),
  );
}

function renderPlaceholder(state: TuiState, width: number): readonly string[] {
  const text = hiddenClusterNote(state) ?? (state.activity.kind === 'practice' ? undefined : parseTitle(currentChapter(state).summary));
  return text === undefined ? [] : createRowRenderer(width, state.look).indent(1, (draw) => draw.wrap([{ text, style: 'dim' }]));
}

/** Puts `left` and `right` at opposite ends of a row, truncating `left` if necessary. */
export function justifyRow(left: Line, right: Line, width: number, look: TuiState['look']): string {
  const leftWidth = Math.max(0, width - lineWidth(right) - 2);
  return `${fitToWidth(` ${renderLine(left, look)}`, leftWidth, '…')} ${renderLine(right, look)} `;
}
