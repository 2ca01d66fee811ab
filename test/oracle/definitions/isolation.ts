import { APPEND, OK, READ } from '../../../src/history/columns.ts';
import { type History, KEYS, type MicroOp, type Op, type OpValue, valuesEqual } from '../history.ts';
import { existsLegalOrder, type PrecedenceRelation, precedesInSession, relevantOps } from './common.ts';
import { asList, type DatabaseState, executeTransaction, readMatches } from './serializability.ts';

// Isolation levels are defined operationally here, by trying every commit order. No dependency
// graph is used.

const unordered: PrecedenceRelation = () => false;
const writesOf = (op: Op): readonly MicroOp[] => op.micro.filter(({ f }) => f !== READ);
const valuesOf = (op: Op, key: number): readonly OpValue[] =>
  writesOf(op).flatMap((item) => (item.key === key ? [item.value] : []));

function apply(store: DatabaseState, { f, key, value }: MicroOp): DatabaseState {
  return new Map([...store, [key, f === APPEND ? [...asList(store.get(key)), value as string] : value]]);
}

const stateAfter = (log: readonly Op[]): DatabaseState => log.flatMap(writesOf).reduce(apply, new Map());
const prefixesOf = <T>(list: readonly T[]): readonly (readonly T[])[] => [
  [],
  ...list.map((_, i) => list.slice(0, i + 1)),
];

function existsCommitOrder(
  history: History,
  before: PrecedenceRelation,
  mayCommit: (log: readonly Op[], op: Op) => boolean,
): boolean {
  return existsLegalOrder<readonly Op[]>(relevantOps(history), before, [], (log, op) =>
    mayCommit(log, op) ? [[...log, op]] : [],
  );
}

/**
 * Each transaction runs on a prefix of the log, which holds its predecessors and all earlier
 * writers of its keys.
 */
function existsSnapshotExecution(history: History, before: PrecedenceRelation): boolean {
  return existsCommitOrder(history, before, (log, op) => {
    const mustSee = (other: Op): boolean =>
      before(other, op) || writesOf(op).some(({ key }) => valuesOf(other, key).length > 0);
    return prefixesOf(log).some(
      (seen) =>
        !log.slice(seen.length).some(mustSee) && executeTransaction(history.type, stateAfter(seen), op).length > 0,
    );
  });
}

export const satisfiesSnapshotIsolation = (history: History): boolean => existsSnapshotExecution(history, unordered);
export const satisfiesStrongSessionSnapshotIsolation = (history: History): boolean =>
  existsSnapshotExecution(history, precedesInSession);

/**
 * Each read returns some earlier committed state, or a state that its own transaction has produced.
 */
export function satisfiesReadCommitted(history: History): boolean {
  return existsCommitOrder(history, unordered, (log, op) => {
    const states = prefixesOf(log).map(stateAfter);
    return op.micro.every((microOp) => {
      if (microOp.f === READ)
        return (
          op.status !== OK || states.some((state) => readMatches(history.type, state.get(microOp.key) ?? null, microOp))
        );
      states.push(apply(states.at(-1) as DatabaseState, microOp));
      return true;
    });
  });
}

/**
 * Reads return only written values, and some order of the transactions agrees with the write order
 * of every key.
 */
export function satisfiesReadUncommitted(history: History): boolean {
  if (!KEYS.every((_, key) => readsOnlyWrittenValues(history, key))) return false;
  const ops = relevantOps(history);
  if (history.type === 'rw-register')
    return existsCommitOrder(history, unordered, (log, op) =>
      writesOf(op).every(({ key }) => overwritesEarlier(ops, log, op, key)),
    );
  const tests = KEYS.map((_, key) => appendOrderTest(history, key));
  const writers = ops.filter((op) => writesOf(op).length > 0);
  return somePermutation(writers, (order) => tests.every((test) => test(order)));
}

function readsOf({ ops }: History, key: number): readonly (readonly OpValue[])[] {
  const reads = ops.flatMap((op) => op.micro.filter((item) => op.status === OK && item.f === READ && item.key === key));
  return reads.map(({ value }) => (typeof value === 'string' ? [value] : asList(value)));
}

function readsOnlyWrittenValues(history: History, key: number): boolean {
  const count = (list: readonly OpValue[], value: OpValue): number => list.filter((item) => item === value).length;
  const [live = [], all = []] = [relevantOps(history), history.ops].map((ops) =>
    ops.flatMap((op) => valuesOf(op, key)),
  );
  return readsOf(history, key).every((read) =>
    read.every((value) => count(read, value) <= (count(live, value) || count(all, value))),
  );
}

/**
 * A transaction that starts by reading another's final value of a register, and then writes it,
 * commits after the other.
 */
function overwritesEarlier(ops: readonly Op[], log: readonly Op[], op: Op, key: number): boolean {
  const { f, value } = op.micro.find((item) => item.key === key) as MicroOp;
  if (op.status !== OK || f !== READ || value === null) return true;
  const writers = ops.filter((other) => valuesOf(other, key).some((item) => valuesEqual(item, value)));
  return (
    writers.length === 0 ||
    writers.some(
      (writer) => writer === op || log.includes(writer) || valuesOf(writer, key).slice(0, -1).includes(value),
    )
  );
}

/**
 * Tests a commit order: ignoring aborted elements, the longest read must consist of one contiguous
 * run per transaction. If all reads agree, it may not skip an append.
 */
function appendOrderTest(history: History, key: number): (order: readonly Op[]) => boolean {
  const live = relevantOps(history).flatMap((op) => valuesOf(op, key));
  const reads = readsOf(history, key).map((read) => read.filter((value) => live.includes(value)));
  const longest = reads.reduce((best, read) => (read.length > best.length ? read : best), []);
  const maySkip = reads.some((read) => read.some((value, i) => longest[i] !== value));
  const matches = (rest: readonly OpValue[], [op, ...later]: readonly Op[]): boolean => {
    if (rest.length === 0 || op === undefined) return rest.length === 0;
    return somePermutation(valuesOf(op, key), (own) =>
      (maySkip ? prefixesOf(own) : [own.slice(0, rest.length)]).some(
        (run) => run.every((value, i) => rest[i] === value) && matches(rest.slice(run.length), later),
      ),
    );
  };
  return (order) => matches(longest, order);
}

function somePermutation<T>(
  rest: readonly T[],
  test: (order: readonly T[]) => boolean,
  chosen: readonly T[] = [],
): boolean {
  return rest.length === 0
    ? test(chosen)
    : rest.some((item, i) => somePermutation(rest.toSpliced(i, 1), test, [...chosen, item]));
}
