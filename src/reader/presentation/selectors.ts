import type { Play } from '../../view/view-model.ts';
import { disclosureOf } from '../controller/disclosure.ts';
import type { ClusterSnapshot } from '../playback/record-run.ts';
import { finishPlayback, playOf, revealedParts, runAtPlay, runStateOf, withRunState } from '../state/reader-state.ts';
import { type CommandRow, commandRowAt, commandRows } from '../state/selectors.ts';
import { headerSnapshot } from '../wording/header.ts';
import {
  currentScene,
  currentStep,
  type PresentationPosition,
  type PresentationState,
  type Presenting,
  pendingPart,
  positionOf,
} from './state.ts';

/** What the speaker sees and the audience does not. */
export interface SpeakerView {
  readonly title: string;
  readonly position: PresentationPosition;
  readonly sceneCount: number;
  readonly stepCount: number;
  readonly notes: readonly string[];
  /** The command that the next key runs. Its result is empty until it has been simulated. */
  readonly next: CommandRow | undefined;
  /** What the next key runs instead, if a task is open. */
  readonly solution?: readonly CommandRow[];
  /** The correct choice, if the current run has a question. */
  readonly correctChoice: string | undefined;
  readonly isExerciseOpen: boolean;
  /** The player's steps, and how many it has shown: 0 if the next key opens it. */
  readonly replay: { readonly play: Play; readonly shown: number } | undefined;
}

export function speakerView({ presentation, reading, player }: Presenting): SpeakerView {
  const { title, steps } = currentScene(presentation);
  const { pending } = currentStep(presentation);
  const part = pendingPart(presentation);
  const blockPlay = playOf(reading, runAtPlay(reading));
  const play = player?.play ?? blockPlay;
  const view = {
    title,
    position: positionOf(presentation),
    sceneCount: presentation.scenes.length,
    stepCount: steps.length,
    notes: currentNotes(presentation, player !== undefined && play === blockPlay),
    isExerciseOpen: part?.kind === 'exercise',
    replay: play && { play, shown: player === undefined ? 0 : player.step + 1 },
  };
  if (pending === undefined || part?.kind !== 'run') return { ...view, next: undefined, correctChoice: undefined };
  if (part.isTry === true) {
    const solved = finishPlayback(reading, part);
    const solution = commandRows(solved, part).slice(commandRows(reading, part).length);
    return { ...view, solution, next: undefined, correctChoice: undefined };
  }
  const { recording } = runStateOf(reading, part);
  // The speaker sees the result in advance, so the row is computed as if the pending line had run.
  const shownSteps = recording?.steps.filter(({ line }) => line <= pending.line).length ?? 0;
  return {
    ...view,
    next: commandRowAt(withRunState(reading, part, { state: 'new', shownSteps }), part, pending.line, true),
    correctChoice: part.prediction?.choices[recording?.correctChoices[0] ?? -1]?.text,
  };
}

/**
 * A note appears with the content that follows it, and stays until the scene's next note. A block's
 * replay counts as content after the notes that directly follow the block.
 */
function currentNotes(presentation: PresentationState, isReplaying: boolean): readonly string[] {
  const { notes, steps } = currentScene(presentation);
  // For each step, the line of the chapter's file that it has reached.
  const lines = steps.map(({ sourceLine, lineAfterPlay = sourceLine }, i) =>
    isReplaying && i === presentation.step ? lineAfterPlay : sourceLine,
  );
  // A note after all the content belongs to the last step.
  const stepOfLine = (line: number): number =>
    lines.findIndex((stepLine, i) => stepLine >= line || i === steps.length - 1);
  const reached = notes
    .map(({ text, line }) => ({ text, step: stepOfLine(line) }))
    .filter(({ step }) => step <= presentation.step);
  const latestStep = reached.at(-1)?.step;
  return reached.filter(({ step }) => step === latestStep).map(({ text }) => text);
}

/**
 * The cluster to draw. Before a scene's first command, it is the one that the scene continues
 * or is about to create.
 */
export function stageSnapshot(state: Presenting): ClusterSnapshot | undefined {
  if (disclosureOf(state).hidesCluster) return undefined;
  const first = revealedParts(state.reading).find((part) => part.kind === 'run' && !part.standalone);
  const recording = first?.kind === 'run' ? runStateOf(state.reading, first).recording : undefined;
  const created = recording?.steps[0]?.statement.verb === 'use' ? recording.steps[0].after : undefined;
  return headerSnapshot(state).snapshot ?? created ?? recording?.start;
}
