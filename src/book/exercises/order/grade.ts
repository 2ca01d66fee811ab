import { checkOperations, findModel } from '../../../checkers/index.ts';
import { compareNumbers } from '../../../core/order.ts';
import type { Problem } from '../../../core/problem.ts';
import { hash32 } from '../../../core/random.ts';
import { assertDefined } from '../../../core/unreachable.ts';
import type { Operation } from '../../../history/operation.ts';
import type { SessionApi } from '../../../session/types.ts';
import { displayValue } from '../../../view/operation-result.ts';
import { statementsOf, visibleCommandsOf } from '../../command-lines.ts';
import { RunCache } from '../../run/cache.ts';
import { runAndPoll } from '../../run/run-and-poll.ts';
import { expectationResults, firstRejection, runLines } from '../../run/statements.ts';
import type { ExpectationResult, SessionFactory, Task } from '../../types.ts';
import type { PuzzleChoices, PuzzleOption, PuzzleRules } from '../puzzle/rules.ts';
import { toPuzzleResult } from '../puzzle/rules.ts';
import type { OrderExercise } from './parse.ts';

// An order exercise has one of two forms, and an answer is a list of ids:
//
// - With `items`, the reader orders events, such as "c has stored the write". Each has a `when` condition, which is
//   polled while the exercise's `command` runs. An id is an item's number in the file, from 1.
// - With `legal`, which names a consistency model, the reader orders the operations of a history so that the model
//   is satisfied. An id is an operation's id.

/** The search budget of the consistency checker. */
const CHECKER_STEPS = 100_000;

export const orderRules: PuzzleRules<OrderExercise> = {
  picksEachOnce: true,
  listChoices: (order, open) => (order.legal === undefined ? listEvents(order, open) : listOperations(order, open)),
  *grade(order, answer, open) {
    const results =
      order.legal === undefined
        ? yield* checkEventOrder(order, answer, open)
        : [yield* checkOperationOrder(order, answer, open)];
    return toPuzzleResult(order, answer, results);
  },
  solve: findCorrectOrder,
};

/** The events are shuffled, and reversed if that happens to leave them in a correct order. */
function* listEvents(order: OrderExercise, open: SessionFactory): Task<PuzzleChoices> {
  const numbered = order.items.map(({ text }, i) => ({ id: String(i + 1), text }));
  const shown = shuffle(numbered, order.slug);
  const isAlreadySorted = (yield* orderRules.grade(order, idsOf(shown), open)).correct;
  return { steps: orderingSteps(isAlreadySorted ? shown.toReversed() : shown) };
}

function* listOperations(order: OrderExercise, open: SessionFactory): Task<PuzzleChoices> {
  const { operations, problem } = yield* runExerciseHistory(order, open);
  const steps = orderingSteps(
    operations.map((operation) => ({ id: String(operation.id), text: describeHistoryOperation(operation) })),
  );
  return problem === undefined ? { steps } : { steps, problem };
}

/** Ordering n items takes n picks from the same list. */
const orderingSteps = (options: readonly PuzzleOption[]): PuzzleChoices['steps'] =>
  options.map((_, i) => ({ name: String(i + 1), options }));

const idsOf = (options: readonly PuzzleOption[]): readonly string[] => options.map(({ id }) => id);

/** Shuffles by sorting on a hash of the slug and each index. Other constants would change the order shown. */
function shuffle(options: readonly PuzzleOption[], slug: string): readonly PuzzleOption[] {
  const seed = [...slug].reduce((sum, letter) => (sum * 31 + letter.charCodeAt(0)) | 0, 7);
  const keyed = options.map((option, i) => ({ option, at: hash32(seed, 1, i, 0, 0) >>> 0 }));
  return keyed.sort((a, b) => compareNumbers(a.at, b.at)).map(({ option }) => option);
}

interface ItemMeasurements {
  /** When each item first became true, in virtual microseconds after the setup, if it ever did. */
  readonly times: (number | undefined)[];
  /** The error of each item's condition, if it was rejected when it was last polled. */
  readonly rejections: (Problem | undefined)[];
}

const cache = new RunCache<OrderExercise, ItemMeasurements>();

export const measureItems = (order: OrderExercise, open: SessionFactory): Task<ItemMeasurements> =>
  cache.getOrRun(open, order, () => runAndMeasureItems(order, open));

function* runAndMeasureItems(order: OrderExercise, open: SessionFactory): Task<ItemMeasurements> {
  // Use a forked session, which does not explain failed expectations. They are polled hundreds of
  // times, and explanations are slow.
  const session = open({}).fork();
  const measured: ItemMeasurements = { times: order.items.map(() => undefined), rejections: [] };
  yield* runLines(session, order.setup);
  const startUs = session.nowUs;
  const statements = statementsOf(order.command);
  for (const [i, statement] of statements.entries()) {
    const sinceUs = session.nowUs - startUs;
    // Only the last statement is polled; earlier ones run normally.
    if (i < statements.length - 1)
      yield* runLines(session, [{ source: statement.text, statements: [statement], line: 1, column: 0 }]);
    else yield* runAndPoll(session, statement, (afterUs) => pollItems(session, order, measured, sinceUs + afterUs));
  }
  return measured;
}

/** Records `afterUs` for each item whose condition holds for the first time. Returns true once all have happened. */
function* pollItems(
  session: SessionApi,
  { items }: OrderExercise,
  { times, rejections }: ItemMeasurements,
  afterUs: number,
): Task<boolean> {
  for (const [i, { when }] of items.entries()) {
    if (times[i] !== undefined) continue;
    // A condition that includes a command runs on a fork, so it cannot affect the cluster.
    const hasCommand = visibleCommandsOf(when).length > 0;
    const ran = yield* runLines(hasCommand ? session.fork() : session, when);
    rejections[i] = firstRejection(ran);
    if (expectationResults(ran).every(({ held }) => held)) times[i] = afterUs;
  }
  return times.every((at) => at !== undefined);
}

/** Checks that no item in the answer happened before an item listed ahead of it. */
function* checkEventOrder(
  order: OrderExercise,
  answer: readonly string[],
  open: SessionFactory,
): Task<readonly ExpectationResult[]> {
  const { times } = yield* measureItems(order, open);
  let latestUs = 0;
  return answer.map((id) => {
    const { text } = assertDefined(order.items[Number(id) - 1], 'the answer lists only known items');
    const afterUs = times[Number(id) - 1];
    if (afterUs === undefined) return { text, held: false, actual: 'it never happened' };
    const held = afterUs >= latestUs;
    latestUs = Math.max(latestUs, afterUs);
    return { text, held, afterUs };
  });
}

/** Returns the order observed in the simulation, or the one found by the consistency checker. */
function* findCorrectOrder(order: OrderExercise, open: SessionFactory): Task<readonly string[] | undefined> {
  if (order.legal === undefined) {
    const { times } = yield* measureItems(order, open);
    if (times.some((at) => at === undefined)) return undefined;
    const ids = times.map((at = 0, i) => ({ at, id: String(i + 1) }));
    return ids.sort((a, b) => a.at - b.at).map(({ id }) => id);
  }
  const { operations } = yield* runExerciseHistory(order, open);
  // The checker's order consists of indexes into `operations`. One that leaves an operation out is no answer.
  const { order: rows } = checkOperations(
    assertDefined(findModel(order.legal), 'the parser validated the model name'),
    operations,
    {
      steps: CHECKER_STEPS,
      order: true,
    },
  );
  return rows?.length === operations.length ? rows.map((row) => String(operations[row]?.id)) : undefined;
}

function* runExerciseHistory(
  { setup, command }: OrderExercise,
  open: SessionFactory,
): Task<{ readonly operations: readonly Operation[]; readonly problem: Problem | undefined }> {
  const session = open({});
  const problem = firstRejection(yield* runLines(session, [...setup, ...command]));
  return { operations: session.operations(), problem };
}

function describeHistoryOperation({ client, effect, key, value, status }: Operation): string {
  if (effect === 'read') return `${client} reads ${key}: ${status === 'ok' ? displayValue(value, 16) : 'no response'}`;
  return `${client} writes ${key}: ${displayValue(value, 16)}${status === 'ok' ? '' : ', not acknowledged'}`;
}

/**
 * Checks that the model permits this order and that executing it serially gives the observed
 * results.
 */
function* checkOperationOrder(
  order: OrderExercise,
  answer: readonly string[],
  open: SessionFactory,
): Task<ExpectationResult> {
  const { operations } = yield* runExerciseHistory(order, open);
  const chosen = answer.map((id) =>
    assertDefined(
      operations.find((operation) => operation.id === Number(id)),
      'the answer lists only known operations',
    ),
  );
  const text = 'the order explains every result';

  const early = chosen.find((operation, i) =>
    chosen.slice(i + 1).some((later) => precedes(later, operation, order.legal)),
  );
  if (early !== undefined) return { text, held: false, actual: `${early.client}'s operations are out of order` };

  // Ranks are positions in the history. If each operation returns before the next is called, the chosen order is the
  // only linearization, so the checker tests just that order.
  const serialHistory = chosen.map((operation, i) => ({ ...operation, callRank: 2 * i, returnRank: 2 * i + 1 }));
  const verdict = checkOperations(
    assertDefined(findModel('linearizable'), 'linearizable is a known model'),
    serialHistory,
    {
      steps: CHECKER_STEPS,
    },
  );
  // `unplaced` holds the indexes of operations that the checker could not fit in.
  const unexplained = serialHistory[verdict.unplaced?.[0] ?? -1];
  return {
    text,
    held: verdict.valid === true,
    ...(unexplained === undefined ? {} : { actual: `it does not explain "${describeHistoryOperation(unexplained)}"` }),
  };
}

/**
 * The order that the model must preserve: real-time order for linearizability, otherwise program
 * order.
 */
function precedes(first: Operation, second: Operation, legal: OrderExercise['legal']): boolean {
  return legal === 'linearizable'
    ? first.returnRank < second.callRank
    : first.process === second.process && first.callRank < second.callRank;
}
