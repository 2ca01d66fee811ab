import { isStep, setupOf, visibleCommandsOf } from '../../book/command-lines.ts';
import { playBlockCommand } from '../../book/run/play.ts';
import { checkChoices, correctChoicesOf, endsSlice } from '../../book/run/statements.ts';
import type { Task } from '../../book/types.ts';
import { partitionPoint } from '../../core/order.ts';
import { isProblem, type Problem } from '../../core/problem.ts';
import type { Operation } from '../../history/operation.ts';
import type { Statement } from '../../lang/statement.ts';
import type { HistoryView, RunHistory, SessionApi } from '../../session/types.ts';
import type { Block } from '../../view/block.ts';
import type { CommandWording } from '../../view/operation-result.ts';
import type { ClusterOverview, Play, ResultRecord, WaitOverview } from '../../view/view-model.ts';
import type { RunPart } from '../state/page-parts.ts';
import { choiceExpectationsOf } from '../state/page-parts.ts';
import { type AnimationFrame, runAndCaptureFrames, type StepAnimation } from './animation.ts';

// Simulates a run, which is an example in the book, and records each command as a step.
//
// If the run has a prediction, the recording also says what to hide until it is answered (`QuestionScope`). Authors do
// not mark that. It follows from the commands and from the `expect` statements of the choices. With the lines `use
// etcd`, `set x 1`, `partition c` and `read x@c`, and choices such as `expect ok`, the first three steps are shown, and
// the question is about the key x at node c.

/** The cluster's current state and its history since `use`. */
export interface ClusterSnapshot extends RunHistory {
  readonly overview: ClusterOverview;
  readonly operations: readonly Operation[];
}

type History = Omit<ClusterSnapshot, 'overview'>;

/** Every step has a snapshot, so keeping all their histories would take quadratic memory. */
const MAX_CACHED_HISTORIES = 16;
const cachedHistories = new Map<HistoryView, History>();

/** A `HistoryView` builds its lists when they are read. This keeps the most recently used ones. */
function readHistory(view: HistoryView): History {
  const history = cachedHistories.get(view) ?? { ...view.runHistory(), operations: view.operations() };
  // A map iterates in insertion order, so inserting the entry again makes it the newest.
  cachedHistories.delete(view);
  cachedHistories.set(view, history);
  const [oldest = view] = cachedHistories.keys();
  if (cachedHistories.size > MAX_CACHED_HISTORIES) cachedHistories.delete(oldest);
  return history;
}

export function takeSnapshot(session: SessionApi, overview: ClusterOverview = session.overview()): ClusterSnapshot {
  const view = session.captureHistory();
  return {
    overview,
    get rows(): History['rows'] {
      return readHistory(view).rows;
    },
    get faults(): History['faults'] {
      return readHistory(view).faults;
    },
    get operations(): History['operations'] {
      return readHistory(view).operations;
    },
  };
}

/** One command of a run and its result. */
export interface RecordedStep {
  /** The command's number in its session, as in `why 3`. */
  readonly n: number;
  readonly statement: Statement;
  /** Index of its line in the run. Commands on the same line share a row on the page. */
  readonly line: number;
  readonly row?: ResultRecord;
  /** The short form of the result. */
  readonly wording?: CommandWording | undefined;
  readonly blocks: readonly Block[];
  readonly problem?: Problem;
  /** The actual result, if an `expect` after this command failed. */
  readonly failedExpectation?: string;
  readonly after: ClusterSnapshot;
  /** For an operation that blocked, the first thing that it was seen to wait for. */
  readonly wait?: WaitOverview | undefined;
  /** For a `wait`, the cluster states captured during it. */
  readonly frames: readonly AnimationFrame[];
}

export const animationOf = ({ row, frames }: RecordedStep): StepAnimation => ({ tookUs: row?.tookUs ?? 0, frames });

/**
 * The complete result of a run. It does not depend on reader input, so it is simulated once in
 * advance and revealed step by step.
 */
export interface RunRecording extends QuestionScope {
  /** The state before the first step, if hidden commands set it up. */
  readonly start?: ClusterSnapshot;
  readonly steps: readonly RecordedStep[];
  /** Indexes of the choices that the run confirmed. A valid prediction has exactly one. */
  readonly correctChoices: readonly number[];
  /** The steps of a `cap play` block, unless it has nothing to play. */
  readonly play?: Play;
  /** The result of the run's `meetsGoal`, if it has one. */
  readonly meetsGoal?: boolean | undefined;
}

/** The number of steps on the lines before `line`. */
export const countStepsBefore = ({ steps }: RunRecording, line: number): number =>
  partitionPoint(0, steps.length, (i) => (steps[i]?.line ?? line) < line);

/**
 * Simulates a scripted example and records each step. `continues` is true if the session holds the
 * cluster of an earlier section.
 */
export function* recordRun(session: SessionApi, run: RunPart, continues: boolean = false): Task<RunRecording> {
  const startsEmpty = run.setup.length === 0 && !continues;
  const start = startsEmpty ? {} : { start: takeSnapshot(session, session.captureOverview()) };

  const steps: RecordedStep[] = [];
  for (const [line, { statements }] of run.lines.entries()) {
    for (const statement of statements) yield* recordStatement(session, statement, line, steps);
  }

  // A choice is correct if its `expect` statements hold after the run.
  const choices = run.prediction?.choices;
  const correctChoices = choices === undefined ? [] : correctChoicesOf(yield* checkChoices(session, choices));
  const play = run.play === undefined ? undefined : yield* playBlockCommand(session, steps, run.play);
  return {
    ...start,
    ...(play === undefined || isProblem(play) ? {} : { play }),
    steps: withWaits(steps),
    ...findQuestionScope(steps, run),
    correctChoices,
  };
}

/** An operation that was started with `&` blocks during a later step. */
function withWaits(steps: readonly RecordedStep[]): readonly RecordedStep[] {
  const firstWaits = new Map<number, WaitOverview>();
  for (const { after } of steps.toReversed()) for (const wait of after.overview.waits) firstWaits.set(wait.op, wait);
  return steps.map((step) => (firstWaits.has(step.n) ? { ...step, wait: firstWaits.get(step.n) } : step));
}

/** Runs a statement and adds its step. An `expect` only marks the step before it, if it fails. */
function* recordStatement(session: SessionApi, statement: Statement, line: number, steps: RecordedStep[]): Task<void> {
  const { reply, frames } = yield* runAndCaptureFrames(session, statement);
  // Lets the front end handle input during a long list of short commands.
  if (endsSlice(reply)) yield;
  const { n, blocks, wording, problem } = reply;
  const row = reply.rows.find((result) => result.n === n);

  const hasFailed = statement.verb === 'expect' && (row?.held === false || problem !== undefined);
  const failure = hasFailed ? { failedExpectation: problem?.toString() ?? row?.actual ?? statement.text } : {};
  if (!isStep(statement, steps.length)) {
    const previous = steps.at(-1);
    if (hasFailed && previous !== undefined) steps[steps.length - 1] = { ...previous, ...failure };
    return;
  }

  // `captureOverview` is cheaper than `overview` if its nodes are seldom read. That holds for a `wait` and for most
  // client operations, whose summaries need only their `row`. The results of other commands are worded from the nodes,
  // whenever their line is drawn.
  const isWordedFromRow = row?.client === undefined ? statement.verb === 'wait' : row.compared !== true;
  const after = takeSnapshot(session, isWordedFromRow ? session.captureOverview() : session.overview());
  steps.push({
    n,
    statement,
    line,
    blocks,
    wording,
    after,
    frames,
    ...failure,
    ...(row && { row }),
    ...(problem && { problem }),
  });
}

/** The steps and the data that a run's prediction is about. */
interface QuestionScope {
  /** Steps from this index on would reveal the answer to the prediction, or the solution of the task. */
  readonly firstHiddenStep: number;
  /** Once the step with this index has been shown, so has the answer. */
  readonly answerStep: number;
  /** The command whose node the question is about. */
  readonly subject: Statement | undefined;
  /** The only key that the question is about. Undefined if other keys may reveal the answer. */
  readonly questionKey: string | undefined;
}

// A blocked operation has no result yet, but the fact that it blocks is the answer.
const isClientOperation = ({ n, row, after }: RecordedStep): boolean =>
  row?.client !== undefined || after.overview.waits.some(({ op }) => op === n);

/** The words after `expect` that test the cluster or its history, as in `expect no leader`. */
const CLUSTER_ASSERTION = /^(not )?(leader|no leader|check|converged|promises)\b/i;

/**
 * True if an `expect` tests a client's result, and not the cluster at the end of the run. One with `@node` (`at`) tests
 * what that node stores.
 */
const testsResult = ({ at, words }: Statement): boolean =>
  at === undefined && !CLUSTER_ASSERTION.test(words.map(({ text }) => text).join(' '));

function findQuestionScope(steps: readonly RecordedStep[], run: RunPart): QuestionScope {
  const firstHiddenStep = findFirstHiddenStep(steps, run);
  const expectations = choiceExpectationsOf(run);
  const operation = steps.findLast(isClientOperation);
  const isAboutResults = operation !== undefined && expectations.every(testsResult);
  const answerStep =
    firstHiddenStep === steps.length
      ? firstHiddenStep
      : Math.max(firstHiddenStep, isAboutResults ? findLastResultStep(steps, operation) : steps.length - 1);
  return {
    firstHiddenStep,
    answerStep,
    subject: (isAboutResults ? operation : steps.at(-1))?.statement,
    questionKey: findQuestionKey(steps, firstHiddenStep, expectations),
  };
}

/**
 * The step at which the last client result appears. That may be after the last `operation`, because a background or
 * blocked one gets its result during a later command. If one is still pending at the end, returns the last step.
 */
function findLastResultStep(steps: readonly RecordedStep[], operation: RecordedStep): number {
  const endsPending = steps.at(-1)?.after.operations.some(({ pending }) => pending === true) === true;
  if (endsPending) return steps.length - 1;
  const resultCount = (i: number): number =>
    steps[i]?.after.rows.filter(({ client }) => client !== undefined).length ?? 0;
  return steps.findLastIndex((step, i) => step === operation || resultCount(i) !== resultCount(i - 1));
}

/** Returns `steps.length` if nothing is hidden. */
function findFirstHiddenStep(steps: readonly RecordedStep[], run: RunPart): number {
  const { prediction, showsHistory, firstHiddenLine } = run;
  // A task (`cap try`) shows only the line that starts its cluster, if it has one.
  if (run.isTry === true) return visibleCommandsOf(setupOf(run.lines)).length;
  if (prediction === undefined || showsHistory === true) return steps.length;
  // A generated question names the line itself.
  if (firstHiddenLine !== undefined) return steps.filter(({ line }) => line < firstHiddenLine).length;
  return Math.min(findQuestionStep(steps), findDisputedStep(steps, run));
}

/** Returns the first step on the line of the last client operation, which the question is about. */
function findQuestionStep(steps: readonly RecordedStep[]): number {
  const last = steps.findLast(isClientOperation) ?? steps.at(-1);
  return Math.max(
    0,
    steps.findIndex(({ line }) => line === last?.line),
  );
}

/**
 * Finds an earlier operation on which the choices disagree (`expect op 5 ok`), because its result
 * must be hidden too.
 */
function findDisputedStep(steps: readonly RecordedStep[], run: RunPart): number {
  const expectationsAbout = (n: number): readonly string[] =>
    choiceExpectationsOf(run).flatMap(({ words: [op, number], text }) =>
      op?.text === 'op' && number?.text === String(n) ? [text] : [],
    );
  const at = steps.findIndex(({ n }) => new Set(expectationsAbout(n)).size > 1);
  return at < 0 ? steps.length : at;
}

/** The key of all hidden operations and of all replicas that the choices test, if it is the same. */
function findQuestionKey(
  steps: readonly RecordedStep[],
  firstHiddenStep: number,
  expectations: readonly Statement[],
): string | undefined {
  const operationKeys = steps
    .slice(firstHiddenStep)
    .flatMap((step) => (isClientOperation(step) ? [step.row?.key] : []));
  const keysOf = (expectation: Statement): readonly (string | undefined)[] => {
    const { at, words, options } = expectation;
    if (testsResult(expectation)) return operationKeys;
    // An assertion about the whole cluster has no key, and so any key may reveal the answer.
    if (at === undefined) return [undefined];
    // For a replica, the key is the name in `KEY=VALUE`, or else the first word other than `not`.
    return [options[0]?.written ?? words.find(({ text }) => text !== 'not')?.text];
  };
  const [key, ...others] = new Set(expectations.flatMap(keysOf));
  // An operation such as `get pods` has a key that no node stores.
  const storesKey = ({ after }: RecordedStep): boolean =>
    after.overview.nodes.some(({ values }) => values.some((entry) => entry.key === key));
  return key !== undefined && others.length === 0 && steps.findLast(storesKey) !== undefined ? key : undefined;
}
