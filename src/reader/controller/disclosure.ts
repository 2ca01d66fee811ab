import type { Statement } from '../../lang/statement.ts';
import type { StageContent } from '../../view/cluster/stage-model.ts';
import type { ClusterOverview } from '../../view/view-model.ts';
import { isTimeLapse } from '../playback/animation.ts';
import { animationOf, type RunRecording } from '../playback/record-run.ts';
import type { SearchHit } from '../reference/search.ts';
import {
  choiceExpectationsOf,
  type InteractivePart,
  isInteractivePart,
  type RunPart,
  takesCommands,
} from '../state/page-parts.ts';
import {
  currentExercise,
  currentInteractivePart,
  exerciseStateOf,
  isPartFinished,
  playingRun,
  type ReaderState,
  type RunState,
  runAwaitingAnswer,
  runStateOf,
  withRunState,
} from '../state/reader-state.ts';
import { isAnswerShown, visibleSnapshot } from '../state/selectors.ts';
import { type BookState, practiceRoundOf } from './book-state.ts';

// A question is either an exercise, or the prediction of a run (an example). Each choice of a prediction has `expect`
// statements, which show what it is about: `expect took …` is about latency, and `expect check …` about a consistency
// model. A generated question is drawn at random, as for practice, so no author has checked what its page gives away.

/**
 * What the page withholds so as not to answer a question. Every front end asks here. The fields are
 * independent: they do not form levels.
 */
export interface Disclosure {
  /** No view shows the cluster, and typed lines go to a client of it. */
  readonly hidesCluster: boolean;
  /** The values that the page's cluster shows as `?`. */
  readonly mask: Mask;
  /** A newly elected leader would show which side of a partition still works. */
  readonly hidesRoles: boolean;
  /** The header does not say whether the history so far is consistent. */
  readonly hidesVerdict: boolean;
  /** A click on the diagram lets no time pass after its fault. */
  readonly holdsTime: boolean;
  /** Nothing that could answer the question on the page runs unasked. */
  readonly withholdsSpoilers: boolean;
  /** A practice question has no sandbox until it is answered. */
  readonly refusesSandbox: boolean;
}

/** `hidden` names the nodes whose values are masked. With `hiddenKey`, only that key is. */
type Mask = Required<Pick<StageContent, 'hidden'>> & Pick<StageContent, 'hiddenKey'>;
const NO_MASK: Mask = { hidden: new Set() };

/** A question about latency alone does not require hiding stored values. */
const asksOnlyLatency = (run: RunPart): boolean =>
  choiceExpectationsOf(run).every(({ words }) => words[0]?.text === 'took');

export function disclosureOf(state: BookState): Disclosure {
  const { reading } = state;
  const part = currentInteractivePart(reading);
  // The page's current question has not finished. The example of an answered prediction may still be playing.
  const isUnfinished =
    part !== undefined && !isPartFinished(reading, part) && (part.kind === 'exercise' || part.prediction !== undefined);
  const practised = practiceRoundOf(state)?.current;
  return {
    hidesCluster: isClusterHidden(reading),
    mask: questionMask(state),
    hidesRoles: isGeneratedQuestionOpen(reading),
    hidesVerdict: (isUnfinished && !takesCommands(part)) || asksAboutModelNext(reading),
    holdsTime: isUnfinished,
    // False once a prediction is answered, and while an earlier example is selected.
    withholdsSpoilers: isUnfinished && (runAwaitingAnswer(reading) ?? currentExercise(reading)) !== undefined,
    refusesSandbox: practised !== undefined && practised.isCorrect === undefined,
  };
}

/** The question or exercise that waits for the reader's answer. */
export const openQuestionOf = (state: BookState): InteractivePart | undefined =>
  disclosureOf(state).withholdsSpoilers ? currentInteractivePart(state.reading) : undefined;

/** A hit in the text after the page's unanswered question quotes nothing, and leads to the question. */
export function withoutHiddenText(
  { reading }: Pick<BookState, 'reading'>,
  hits: readonly SearchHit[],
): readonly SearchHit[] {
  const { parts = [], number } = reading.scenes[reading.scene] ?? {};
  const question = parts
    .filter(isInteractivePart)
    .find((part) => (part.kind === 'exercise' || part.prediction !== undefined) && !isPartFinished(reading, part));
  if (question === undefined) return hits;

  // A missed question that is asked again is explained in its original section.
  const section = question.repeats?.section.number ?? number;
  const part = question.repeats?.index ?? parts.indexOf(question);
  const text = 'The match follows a question that you have yet to answer.';
  return hits.map((hit) => (hit.number === section && hit.part > part ? { ...hit, part, paragraph: text, text } : hit));
}

/**
 * For a search that the reader did not start with `find`. Any section might state the answer to an
 * open question, so none is quoted. An exercise that takes commands still has to be carried out.
 */
export function withoutUnaskedText(state: BookState, hits: readonly SearchHit[]): readonly SearchHit[] {
  const question = openQuestionOf(state);
  const visible = withoutHiddenText(state, hits);
  if (question === undefined || takesCommands(question)) return visible;
  const text = 'Not quoted, because it could give away the open question.';
  return visible.map((hit) => ({ ...hit, text }));
}

/** `hidesCluster` for any exercise, by default the current one. */
export const isClusterHidden = (reading: ReaderState, part = currentExercise(reading)): boolean =>
  part?.interaction.cluster?.hiding?.isHidden(exerciseStateOf(reading, part)) === true;

const isGeneratedQuestionOpen = (reading: ReaderState): boolean =>
  runAwaitingAnswer(reading)?.firstHiddenLine !== undefined;

/**
 * The values that would reveal the answer: those of the key in question on the same side of the
 * partition as the queried node, or all values in a generated question.
 */
function questionMask({ reading, presentation }: BookState): Mask {
  const run = runAwaitingAnswer(reading) ?? playingRun(reading) ?? runBeforeQuestion(reading);
  const visible = visibleSnapshot(reading)?.overview;
  if (isGeneratedQuestionOpen(reading)) return { hidden: new Set(visible?.nodes.map(({ name }) => name)) };

  // A question that shows its whole history first has nothing to hide.
  if (run?.prediction === undefined || run.showsHistory === true || asksOnlyLatency(run)) return NO_MASK;
  const runState = runStateOf(reading, run);
  if (isAnswerShown(runState) || isRevealedByTimeLapse(runState)) return NO_MASK;

  // `sides` groups the nodes that can reach each other. Until the run is simulated, any of them may be the queried one.
  const { recording } = runState;
  if (recording === undefined) return { hidden: new Set(visible?.sides.flat()) };

  // A presentation has one mask for the whole example, so that no step shows what a later one hides.
  const stops = presentation === undefined ? [] : clustersUnderQuestion(reading, run, recording);
  const clusters = stops.length === 0 && visible !== undefined ? [visible] : stops;
  const hidden = clusters.flatMap((cluster) => nodesInQuestion(run, recording.subject, cluster));
  return clusters.length === 0 ? NO_MASK : { hidden: new Set(hidden), hiddenKey: recording.questionKey };
}

function nodesInQuestion(run: RunPart, subject: Statement | undefined, cluster: ClusterOverview): readonly string[] {
  const queried = [nodeAddressedBy(subject, cluster), ...choiceExpectationsOf(run).map(({ at }) => at?.text)];
  // An auxiliary machine is a separate store, so the other nodes say nothing about its value.
  const isSeparate = queried.every(
    (name) => name === undefined || cluster.nodes.some((node) => node.name === name && node.auxiliary === true),
  );
  const sameSide = cluster.sides.filter((side) => side.some((name) => queried.includes(name))).flat();
  return isSeparate ? sameSide.filter((name) => queried.includes(name)) : sameSide;
}

/** The cluster before each line at which a presentation waits with the question on the screen. */
function clustersUnderQuestion(
  reading: ReaderState,
  run: RunPart,
  recording: RunRecording,
): readonly ClusterOverview[] {
  const { steps, firstHiddenStep, answerStep } = recording;
  const start = recording.start ?? visibleSnapshot(withRunState(reading, run, { state: 'new', shownSteps: 0 }));
  const questionLine = steps[firstHiddenStep]?.line ?? Infinity;
  return steps.slice(0, answerStep + 1).flatMap(({ line }, i) => {
    const isStop = line >= questionLine && line !== steps[i - 1]?.line;
    return isStop ? ((steps[i - 1]?.after ?? start)?.overview ?? []) : [];
  });
}

/** A presentation runs an example line by line, and asks its question only when it reaches it. */
function runBeforeQuestion(reading: ReaderState): RunPart | undefined {
  const part = currentInteractivePart(reading);
  return part?.kind === 'run' && runStateOf(reading, part).state === 'new' ? part : undefined;
}

/** The node that a command names, as in `read x@c`, or else the one to which its client is connected (its `home`). */
function nodeAddressedBy(
  command: Statement | undefined,
  { nodes, clients, client }: ClusterOverview,
): string | undefined {
  const clientName = command?.client?.name.text ?? client;
  const home = command?.client?.home?.text ?? clients.find(({ name }) => name === clientName)?.home ?? nodes[0]?.name;
  return command?.at?.text ?? home;
}

/** A time-lapse, the animation of a long `wait`, shows the answer as it plays, so values need no longer be hidden. */
function isRevealedByTimeLapse({ state, recording, shownSteps, keepsQuestionOpen }: RunState): boolean {
  if (state !== 'playing' || keepsQuestionOpen === true || recording === undefined) return false;
  return recording.steps
    .slice(recording.firstHiddenStep, shownSteps + 1)
    .some((step) => isTimeLapse(animationOf(step)));
}

/** True if the scene's next prediction is about a consistency model on the same cluster. */
function asksAboutModelNext(reading: ReaderState): boolean {
  const next = reading.scenes[reading.scene]?.parts.find(
    (candidate) =>
      candidate.kind === 'run' && candidate.prediction !== undefined && !isPartFinished(reading, candidate),
  );
  return (
    next?.kind === 'run' &&
    !next.standalone &&
    choiceExpectationsOf(next).some(({ words }) => words.some(({ text }) => text === 'check'))
  );
}
