import type { Operation } from '../../../src/history/operation.ts';

/** The source of a read that observed no write. */
export const INITIAL_STATE = -1;

export interface AbstractExecution {
  readonly ops: readonly Operation[];
  /** The index of the write that each operation read from; undefined if it does not read. */
  readonly source: readonly (number | undefined)[];
  /**
   * True if `a` precedes `b` in their process. An operation with an unknown outcome precedes
   * nothing.
   */
  readonly programOrder: (a: number, b: number) => boolean;
  /** The transitive closure of program order and reads-from. */
  readonly causalOrder: (a: number, b: number) => boolean;
}

export type ConsistencyPredicate = (execution: AbstractExecution) => boolean;

export const isWriter = (op: Operation): boolean => op.effect !== 'read';
export const isReader = (op: Operation): boolean => op.effect !== 'write';

/**
 * A brute-force oracle: tries every subset of the operations with unknown outcomes and every
 * reads-from mapping.
 */
export function someExecutionSatisfies(history: readonly Operation[], definition: ConsistencyPredicate): boolean {
  const happened = history.filter((op) => op.status !== 'fail' && (op.status === 'ok' || op.effect !== 'read'));
  const unknown = happened.filter((op) => op.status === 'unknown');
  for (let chosen = 0; chosen < 1 << unknown.length; chosen++) {
    const ops = happened.filter((op) => op.status === 'ok' || (chosen >> unknown.indexOf(op)) % 2 === 1);
    if (someSource(ops, [], definition)) return true;
  }
  return false;
}

function someSource(
  ops: readonly Operation[],
  source: readonly (number | undefined)[],
  definition: ConsistencyPredicate,
): boolean {
  const i = source.length;
  const op = ops[i];
  if (op === undefined) return definition(buildExecution(ops, source));
  if (!isReader(op)) return someSource(ops, [...source, undefined], definition);
  const value = op.effect === 'cas' ? (op.expected ?? null) : op.value;
  const from = ops.flatMap((other, j) =>
    isWriter(other) && j !== i && other.key === op.key && other.value === value ? [j] : [],
  );
  return (value === null ? [...from, INITIAL_STATE] : from).some((j) => someSource(ops, [...source, j], definition));
}

function buildExecution(ops: readonly Operation[], source: readonly (number | undefined)[]): AbstractExecution {
  const programOrder = (a: number, b: number): boolean => {
    const [first, second] = [ops[a] as Operation, ops[b] as Operation];
    return first.process === second.process && first.status === 'ok' && first.callRank < second.callRank;
  };
  const n = ops.length;
  const closure = Array.from({ length: n }, (_, a) =>
    Array.from({ length: n }, (_, b) => programOrder(a, b) || source[b] === a),
  );
  for (let via = 0; via < n; via++)
    for (let a = 0; a < n; a++)
      for (let b = 0; b < n; b++)
        if (closure[a]?.[via] === true && closure[via]?.[b] === true) (closure[a] as boolean[])[b] = true;
  return { ops, source, programOrder, causalOrder: (a, b) => closure[a]?.[b] === true };
}

/** True if some order of `all` respects `before` and has only prefixes that pass `accepts`. */
function someOrder(
  all: readonly number[],
  before: (a: number, b: number) => boolean,
  accepts: (order: readonly number[]) => boolean,
  order: readonly number[] = [],
): boolean {
  if (!accepts(order)) return false;
  if (order.length === all.length) return true;
  return all.some((next) => {
    if (order.includes(next) || all.some((other) => other !== next && !order.includes(other) && before(other, next)))
      return false;
    return someOrder(all, before, accepts, [...order, next]);
  });
}

const isAcyclic = ({ ops, causalOrder }: AbstractExecution): boolean => ops.every((_, i) => !causalOrder(i, i));

function lastWriteTo({ ops }: AbstractExecution, order: readonly number[], key: string): number {
  return order.findLast((i) => isWriter(ops[i] as Operation) && ops[i]?.key === key) ?? INITIAL_STATE;
}

/**
 * Weak causal consistency (CC): each read, taken alone, is explained by some order of the writes in
 * its causal past.
 */
export const weakCausal: ConsistencyPredicate = (execution) =>
  isAcyclic(execution) &&
  execution.ops.every((op, o) => {
    if (!isReader(op)) return true;
    const past = [...execution.ops.keys()].filter(
      (i) => execution.causalOrder(i, o) && isWriter(execution.ops[i] as Operation),
    );
    return someOrder(
      past,
      execution.causalOrder,
      (order) => order.length < past.length || lastWriteTo(execution, order, op.key) === execution.source[o],
    );
  });

/**
 * Causal convergence (CCv): there is one total order in which each read returns the last write in
 * its causal past.
 */
export const causalConvergence: ConsistencyPredicate = (execution) => {
  const all = [...execution.ops.keys()];
  const fits = (order: readonly number[]): boolean => {
    const o = order.at(-1);
    const op = execution.ops[o ?? INITIAL_STATE];
    if (o === undefined || op === undefined || !isReader(op)) return true;
    // The order already contains the operation's whole causal past.
    const past = order.filter((i) => execution.causalOrder(i, o));
    return lastWriteTo(execution, past, op.key) === execution.source[o];
  };
  return isAcyclic(execution) && someOrder(all, execution.causalOrder, fits);
};

/**
 * Causal memory and PRAM: each process has a legal order of all writes and its own reads. A
 * compare-and-set with an unknown outcome precedes nothing, so it gets a separate order that
 * includes only the process's earlier reads.
 */
const hasPerProcessViews =
  (before: (execution: AbstractExecution) => (a: number, b: number) => boolean): ConsistencyPredicate =>
  (execution) => {
    const all = [...execution.ops.keys()];
    const readers = all.filter((o) => isReader(execution.ops[o] as Operation));
    return readers.every((last) => {
      const sees = (i: number): boolean =>
        i === last || (execution.programOrder(i, last) && execution.ops[i]?.status === 'ok');
      const members = all.filter((i) => isWriter(execution.ops[i] as Operation) || sees(i));
      const fits = (order: readonly number[]): boolean => {
        const o = order.at(-1);
        const op = execution.ops[o ?? INITIAL_STATE];
        if (o === undefined || op === undefined || !isReader(op) || !sees(o)) return true;
        return lastWriteTo(execution, order.slice(0, -1), op.key) === execution.source[o];
      };
      return someOrder(members, before(execution), fits);
    });
  };

export const causalMemory: ConsistencyPredicate = (execution) =>
  isAcyclic(execution) && hasPerProcessViews(({ causalOrder }) => causalOrder)(execution);
export const pram: ConsistencyPredicate = hasPerProcessViews(({ programOrder }) => programOrder);
