import { type Line, styled } from '../../view/block.ts';
import { disclosureOf } from '../controller/disclosure.ts';
import { stageSnapshot } from '../presentation/selectors.ts';
import { adjacentPosition, currentScene, type Presenting, pendingPart } from '../presentation/state.ts';
import { isPartFinished, runAtPlay, runAwaitingAnswer } from '../state/reader-state.ts';
import { clusterLabel } from './header.ts';

/** The system and the step, for the title row. */
export function positionLabel(state: Presenting): Line {
  const { presentation } = state;
  const snapshot = stageSnapshot(state);
  const step = styled(`step ${presentation.step + 1}/${currentScene(presentation).steps.length}`, 'dim');
  return snapshot === undefined ? [step] : [...clusterLabel(state, snapshot), '  ', step];
}

const hint = (key: string, action: string): Line => [styled(key, 'strong'), ` ${action}   `];

/** Says what the keys do next. `hasMore` is true if the page or the panel continues below. */
export function presentationHint(state: Presenting, hasMore: boolean): Line {
  const { panel } = state;
  if (!panel.open) return [...(hasMore ? hint('→', 'more') : forwardHint(state)), styled('← back   ? keys', 'dim')];
  const save = disclosureOf(state).hidesCluster ? [] : hint('save FILE', 'saves a script');
  return [...(hasMore ? hint('→', 'more') : save), styled('Esc', 'strong'), ' back to the script'];
}

function forwardHint({ presentation, reading }: Presenting): Line {
  const prediction = runAwaitingAnswer(reading)?.prediction;
  if (prediction !== undefined) return [...hint(`1-${prediction.choices.length}`, 'guess'), ...hint('→', 'reveals')];
  if (runAtPlay(reading) !== undefined) return hint('→', 'plays it step by step');
  const next = adjacentPosition(presentation, 1);
  if (next === undefined) return ['The end.   ', ...hint('quit', 'exits')];
  const pending = pendingPart(presentation);
  if (pending?.kind === 'run') return hint('→', pending.isTry === true ? 'shows the solution' : 'runs it');
  if (pending?.kind === 'exercise' && !isPartFinished(reading, pending))
    return pending.interaction
      .instructions(pending.exercise)
      .presenterKeys.flatMap(([key, action]) => hint(key, action));
  return hint('→', next.scene === presentation.scene ? 'continues' : 'next scene');
}
