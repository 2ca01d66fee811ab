import { currentChapter } from '../../../reader/controller/book-state.ts';
import { stageSnapshot } from '../../../reader/presentation/selectors.ts';
import { currentScene, type Presenting } from '../../../reader/presentation/state.ts';
import { diagramOptions, hiddenClusterNote } from '../../../reader/wording/header.ts';
import { positionLabel } from '../../../reader/wording/presentation.ts';
import { type Line, styled } from '../../../view/block.ts';
import { buildStageModel } from '../../../view/cluster/stage-model.ts';
import { lineWidth, wrapLine } from '../../../view/line-layout.ts';
import { renderLine } from '../../../view/render.ts';
import type { TuiState } from '../state/tui-state.ts';
import { centreVertically, justifyRow, renderStage } from './header.ts';

/** Renders the title row and the cluster diagram in exactly `height` rows. */
export function renderPresentationHeader(
  state: Presenting<TuiState>,
  width: number,
  height: number,
): readonly string[] {
  const { presentation, look } = state;
  const title: Line = [
    styled(`${presentation.scene + 1}/${presentation.scenes.length} `, 'dim'),
    styled(currentScene(presentation).title, 'strong'),
  ];
  const stage = centreVertically(stageRows(state, width, height - 1), height - 1);
  return [justifyRow(title, positionLabel(state), width, look), ...stage];
}

/** The chapter's title takes the place of the diagram until there is a cluster. */
function stageRows(state: Presenting<TuiState>, width: number, height: number): readonly string[] {
  const snapshot = stageSnapshot(state);
  if (snapshot !== undefined)
    return renderStage(buildStageModel(snapshot.overview, diagramOptions(state, snapshot)), state, width, height);
  const title = wrapLine(
    [styled(hiddenClusterNote(state) ?? currentChapter(state).title, 'accent')],
    Math.max(2, width - 2),
    0,
  );
  return title.map((line) =>
    renderLine([' '.repeat(Math.max(1, Math.floor((width - lineWidth(line)) / 2))), ...line], state.look),
  );
}
