import { parseTitle } from '../../../book/markdown/fragment.ts';
import { buildBookClusterModel, drawHeaderCluster } from '../../../reader/format/cluster-model.ts';
import {
  clusterLabel,
  diagramOptions,
  formatChapterProgress,
  headerSnapshot,
  headerSummary,
  hiddenClusterNote,
} from '../../../reader/wording/header.ts';
import { type Line, styled } from '../../../view/block.ts';
import { drawStage } from '../../../view/cluster/stage.ts';
import type { StageModel } from '../../../view/cluster/stage-model.ts';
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

/** Renders the labelled cluster diagram in at most `height` rows. Shows the chapter summary until a cluster exists. */
export function renderCompactCluster(state: TuiState, width: number, height: number): readonly string[] {
  const { snapshot } = headerSnapshot(state);
  if (snapshot === undefined) return renderPlaceholder(state, width);
  const label = clusterLabel(state, snapshot);
  // The diagram aims for the column's width with room for the label, and may extend to the window's.
  const space = {
    width: width - 3,
    maxWidth: state.size.columns - 2,
    maxHeight: height,
    reserved: lineWidth(label) + 1,
  };
  const [cluster = [], ...more] = drawHeaderCluster(snapshot.overview, diagramOptions(state, snapshot), space);
  // `justifyRow` needs three cells for the margins and the gap, and one more is left between the two.
  const hasLabel = lineWidth(cluster) + lineWidth(label) + 4 <= width;
  const first = hasLabel ? justifyRow(cluster, label, width, state.look) : renderLine([' ', ...cluster], state.look);
  return [first, ...more.map((line) => renderLine([' ', ...line], state.look))];
}

/** Renders the large picture in exactly `height` rows. Shows the chapter summary until a cluster exists. */
export function renderLargeCluster(state: TuiState, width: number, height: number): readonly string[] {
  const { snapshot } = headerSnapshot(state);
  const model = snapshot && buildBookClusterModel(snapshot.overview, diagramOptions(state, snapshot));
  const rows = model ? renderStage(model, state, width, height) : renderPlaceholder(state, width);
  return centreVertically(rows, height);
}

/** The rows span the window, so that the picture can be wider than the column. */
export function renderStage(
  model: StageModel,
  { size, look }: TuiState,
  width: number,
  height: number,
): readonly string[] {
  const lines = drawStage(model, Math.max(2, width - 2), height, Math.max(2, size.columns - 2));
  return lines.map((line) => fitToWidth(` ${renderLine(line, look)}`, size.columns));
}

export function centreVertically(rows: readonly string[], height: number): readonly string[] {
  const top = Math.max(0, Math.ceil((height - rows.length) / 2));
  return Array.from({ length: height }, (_, i) => rows[i - top] ?? '');
}

function renderPlaceholder(state: TuiState, width: number): readonly string[] {
  const text =
    hiddenClusterNote(state) ?? (state.activity.kind === 'practice' ? undefined : parseTitle(headerSummary(state)));
  return text === undefined
    ? []
    : createRowRenderer(width, state.look).indent(1, (draw) => draw.wrap([{ text, style: 'dim' }]));
}

/** Puts `left` and `right` at opposite ends of a row, truncating `left` if necessary. */
export function justifyRow(left: Line, right: Line, width: number, look: TuiState['look']): string {
  const leftWidth = Math.max(0, width - lineWidth(right) - 2);
  return `${fitToWidth(` ${renderLine(left, look)}`, leftWidth, '…')} ${renderLine(right, look)} `;
}
