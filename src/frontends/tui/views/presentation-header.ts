import { currentChapter } from '../../../reader/controller/book-state.ts';
import { stageSnapshot } from '../../../reader/presentation/selectors.ts';
import { currentScene, type Presenting } from '../../../reader/presentation/state.ts';
import { diagramOptions, hiddenClusterNote } from '../../../reader/wording/header.ts';
import { positionLabel } from '../../../reader/wording/presentation.ts';
import { type Line, styled } from '../../../view/block.ts';
import { drawStage } from '../../../view/cluster/stage.ts';
import { buildStageModel } from '../../../view/cluster/stage-model.ts';
import { lineWidth, wrapLine } from '../../../view/line-layout.ts';
import { renderLine } from '../../../view/render.ts';
import type { TuiState } from '../state/tui-state.ts';
import { centreVertically, justifyRow } from './header.ts';

/** Renders the title row and the cluster diagram in exactly `height` rows. */
export function renderPresentationHeader(state: Presenting<TuiState>, width: number, height: number): readonly string[] {
  const { presentation, look } = state;
  const title: Line = [
    styled(`${presentation.scene + 1}/${presentation.scenes.length} `, 'dim'),
    styled(currentScene(presentation).title, 'strong'),
  ];
  const stage = stageLines(state, Math.max(2, width - 2), height - 1);
  return [
    justifyRow(title, positionLabel(state), width, look),
    ...centreVertically(
      stage.map((line) => ` ${renderLine(line, look)}`),
      height - 1,
    ),
  ];
}

/** The chapter's title takes the place of the diagram until there is a cluster. */
function stageLines(state: Presenting<TuiState>, width: number, height: number): readonly Line[] {
  const snapshot = stageSnapshot(state);
  if (snapshot !== undefined) return drawStage(buildStageModel(snapshot.overview, diagramOptions(state, snapshot)), width, height);
  return wrapLine([styled(hiddenClusterNote(state) ?? currentChapter(state).title, 'accent')], width, 0).map((line) => [
    ' '.repeat(Math.max(0, Math.floor((width - lineWidth(line)) / 2))),
    ...line,
  ]);
}
