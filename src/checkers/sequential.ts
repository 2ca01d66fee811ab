import { clipInput } from '../core/text.ts';
import { type HistoryColumns, READ } from '../history/columns.ts';
import type { DataType } from './data-types.ts';
import { acceptsInitialValues } from './initial-values.ts';
import { isEasilyLinearizable } from './linearizable-fallback.ts';
import type { CheckerOptions, CheckProgress, ConsistencyModel, Verdict } from './model.ts';
import { counterAmountsOf } from './objects/data-types/counters.ts';
import { formatOperationIds } from './objects/describe-violation.ts';
import { buildSequentialProblem, type SequentialProblem } from './sequential/checker-input.ts';
import { decideSequential } from './sequential/decide.ts';
import { describeOppositeOrders } from './sequential/opposite-orders.ts';
import { shrinkSequentialWitness } from './sequential/shrink.ts';
import type { Explanation } from './shared/explanation.ts';
import { formatRowValue } from './shared/format.ts';
import { withEmptyStringAsNil } from './shared/reads-from.ts';
import { limitOf, type StepBudget, undecidedAt } from './shared/search-limits.ts';

/** The step budget for shrinking a counterexample. */
const SHRINK_STEPS_PER_OPERATION = 200;
const MIN_SHRINK_STEPS = 2_000_000;

/**
 * Sequential consistency (Lamport 1979): a total order of all operations on all objects that
 * respects program order. Unlike linearizability it is not compositional, so keys cannot be checked
 * independently. Deciding it is NP-complete even if every value is written once (Gibbons & Korach
 * 1997). The orderings forced by reads are found in polynomial time and settle most histories; a
 * bounded search handles the rest.
 */
export const sequential: ConsistencyModel = {
  name: 'sequential',
  aliases: ['sequential-consistency', 'sc'],
  says:
    'all operations, on all objects, appear to run in one total order that preserves the order of each ' +
    'process; real-time order is not required',
  source:
    'Lamport, How to make a multiprocessor computer that correctly executes multiprocess programs, IEEE Trans. Computers C-28(9), 1979',
  implies: ['causal', 'causal-convergent'],
  dataTypes: ['register', 'cas-register', 'kv', 'counter', 'set', 'list', 'queue'],
  *check(recorded, options): Generator<CheckProgress, Verdict> {
    const { columns: given, types } = recorded;
    yield { done: 0, of: 1 };
    // A linearizable history is also sequential, and is often quicker to recognise. That shortcut gives no order.
    if (options.order !== true && (yield* isEasilyLinearizable(recorded, options))) return { valid: true };
    const columns = withEmptyStringAsNil(given, types);
    const problem = buildSequentialProblem(
      columns,
      types,
      Int32Array.from({ length: columns.count }, (_, row) => row),
    );
    return yield* checkProblem(problem, types, options);
  },
};

function* checkProblem(
  problem: SequentialProblem,
  types: readonly DataType[],
  { steps, order = false, verdictOnly = false }: CheckerOptions,
): Generator<CheckProgress, Verdict> {
  const { columns, rows } = problem;
  const inexactOp = findInexactIncrement(problem);
  if (inexactOp !== undefined)
    return {
      valid: 'undecided',
      reason: `#${columns.id[inexactOp]} adds a value that cannot be summed exactly: only integers below 2^53 are supported`,
    };
  const budget: StepBudget = { steps };
  const decision = yield* decideSequential(problem, budget);
  const toRows = (ops: readonly number[] = []): readonly number[] => ops.map((i) => rows[i]);
  if (decision.valid === undefined) return undecidedAt(limitOf(budget));
  if (decision.valid) return { valid: true, ...(order ? { order: toRows(decision.order) } : {}) };
  if (verdictOnly) return { valid: false };
  const shrinkBudget = { steps: Math.max(MIN_SHRINK_STEPS, SHRINK_STEPS_PER_OPERATION * problem.count) };
  const witness = yield* shrinkSequentialWitness(
    columns,
    types,
    Array.from(rows),
    toRows(decision.proof),
    shrinkBudget,
  );
  return {
    valid: false,
    witness,
    ...describeSequentialViolation(columns, types, witness),
  };
}

/** The row of a counter increment that cannot be summed exactly as an integer, if any. */
function findInexactIncrement({ objects, rows }: SequentialProblem): number | undefined {
  for (const { type, operations, ops } of objects) {
    if (type.name !== 'counter') continue;
    const { inexactOp } = counterAmountsOf(operations);
    if (inexactOp >= 0) return rows[ops[inexactOp]];
  }
  return undefined;
}

/**
 * Explains in one sentence why the witness has no valid order. `#n` refers to the operation with id
 * n.
 */
function describeSequentialViolation(
  columns: HistoryColumns,
  types: readonly DataType[],
  witness: readonly number[],
): Explanation {
  const isRegisters = acceptsInitialValues({ columns, types });
  const [only, more] = witness;
  if (only !== undefined && more === undefined && columns.effect[only] === READ) {
    const id = columns.id[only];
    const value = clipInput(formatRowValue(columns, only), 24);
    const clause = `#${id} read ${value}`;
    if (columns.dictionary.isCollection(columns.value[only]))
      return { reason: `${clause}, which no order of the updates produces` };
    return {
      reason: `${clause}, which was never written`,
      unsourcedRead: { id, value, clause, suggestsInitial: false },
    };
  }
  const general = `no order of ${formatOperationIds(columns, witness)} is consistent with both their results and the order of each process`;
  return { reason: (isRegisters ? describeOppositeOrders(columns, witness) : undefined) ?? general };
}
