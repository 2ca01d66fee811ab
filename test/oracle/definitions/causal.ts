import { CAS, CAS_MISMATCH, READ, UNKNOWN } from '../../../src/history/columns.ts';
import { type History, type Op, type OpValue, valuesEqual } from '../history.ts';
import {
  effectiveOps,
  hasKnownOutcome,
  type PrecedenceRelation,
  precedesInSession,
  transitiveClosure,
} from './common.ts';

/**
 * A register history with a source write for each read (Bouajjani, Enea, Guerraoui & Hamza, On
 * verifying causal consistency, POPL 2017, section 3). A successful compare-and-set both reads and
 * writes. Any subset of the operations with unknown outcomes may have taken effect.
 */
interface ReadsFrom {
  /** The operations that took effect. */
  readonly ops: readonly Op[];
  /** The write that each read observed, or undefined for the initial value. */
  readonly source: ReadonlyMap<Op, Op | undefined>;
}

export const writesValue = (op: Op): boolean => op.effect !== READ && op.status !== CAS_MISMATCH;
export const readsValue = (op: Op): boolean => op.effect === READ || op.effect === CAS;

const isEmpty = (value: OpValue): boolean => value === null || value === '';
const equal = (a: OpValue, b: OpValue): boolean => valuesEqual(a, b) || (isEmpty(a) && isEmpty(b));

export const observedValue = (op: Op): OpValue => (op.effect === CAS ? op.expected : op.value);

/** Returns the writes that a read may have observed. Undefined represents the initial value. */
export function possibleSourceWrites(ops: readonly Op[], read: Op): readonly (Op | undefined)[] {
  const written = ops.filter(
    (op) => op !== read && writesValue(op) && op.key === read.key && equal(op.value, observedValue(read)),
  );
  return isEmpty(observedValue(read)) ? [undefined, ...written] : written;
}

/** Whether some reads-from relation satisfies `holds`. */
export function existsReadsFrom(history: History, holds: (readsFrom: ReadsFrom) => boolean): boolean {
  const ops = effectiveOps(history);
  const choose = (unassigned: readonly Op[], source: ReadonlyMap<Op, Op | undefined>): boolean => {
    const [read, ...rest] = unassigned;
    if (read === undefined) {
      const used = new Set(source.values());
      return holds({ ops: ops.filter((op) => hasKnownOutcome(op) || used.has(op)), source });
    }
    return possibleSourceWrites(ops, read).some((from) => {
      // If a compare-and-set with an unknown outcome was observed, it took effect and needs a
      // source too.
      const more =
        from?.status === UNKNOWN && from.effect === CAS && !source.has(from) && !unassigned.includes(from)
          ? [from]
          : [];
      return choose([...rest, ...more], new Map([...source, [read, from]]));
    });
  };
  return choose(
    ops.filter((op) => hasKnownOutcome(op) && readsValue(op)),
    new Map(),
  );
}

/** Returns the transitive closure of session order and reads-from, or undefined if it is cyclic. */
function causalOrder({ ops, source }: ReadsFrom): PrecedenceRelation | undefined {
  const before = transitiveClosure(ops, (a, b) => precedesInSession(a, b) || source.get(b) === a);
  return ops.some((op) => before(op, op)) ? undefined : before;
}

/**
 * Whether some total order respects `before` and satisfies `fits` for each operation and its
 * predecessors.
 */
export function existsView(
  ops: readonly Op[],
  before: PrecedenceRelation,
  fits: (op: Op, past: readonly Op[]) => boolean,
  past: readonly Op[] = [],
): boolean {
  if (ops.length === 0) return true;
  return ops.some((op) => {
    if (ops.some((other) => before(other, op)) || !fits(op, past)) return false;
    const rest = ops.filter((other) => other !== op);
    return existsView(rest, before, fits, [...past, op]);
  });
}

const lastWrite = (past: readonly Op[], key: number): Op | undefined =>
  past.findLast((op) => writesValue(op) && op.key === key);

/**
 * Weak causal consistency (CC): each read's causal past can be ordered so that its source is the
 * last write to the key.
 */
export function isWeaklyCausal(history: History): boolean {
  return existsReadsFrom(history, (readsFrom) => {
    const before = causalOrder(readsFrom);
    if (before === undefined) return false;
    return [...readsFrom.source].every(([read, from]) => {
      const past = readsFrom.ops.filter((op) => op === read || before(op, read));
      return existsView(past, before, (op, earlier) => op !== read || lastWrite(earlier, read.key) === from);
    });
  });
}

/**
 * Causal convergence (CCv): in one total order of all operations, each read's source is the last
 * write to the key in its causal past.
 */
export function isCausallyConvergent(history: History): boolean {
  return existsReadsFrom(history, (readsFrom) => {
    const before = causalOrder(readsFrom);
    if (before === undefined) return false;
    const fits = (op: Op, earlier: readonly Op[]): boolean => {
      const past = earlier.filter((other) => before(other, op));
      return !readsFrom.source.has(op) || lastWrite(past, op.key) === readsFrom.source.get(op);
    };
    return existsView(readsFrom.ops, before, fits);
  });
}

/**
 * Whether `op` is `reader` or precedes it in session order. An operation with an unknown outcome
 * precedes nothing, so it does not constrain later reads.
 */
const isInSessionPast = (reader: Op, op: Op): boolean => op === reader || precedesInSession(op, reader);

/**
 * Causal memory (CM): for each read, all writes and the session's reads so far have an order that
 * respects causality, and in which each of those reads observes the latest write.
 */
export function isCausalMemory(history: History): boolean {
  return existsReadsFrom(history, (readsFrom) => {
    const before = causalOrder(readsFrom);
    if (before === undefined) return false;
    return [...readsFrom.source.keys()].every((reader) => {
      const fits = (op: Op, past: readonly Op[]): boolean =>
        !isInSessionPast(reader, op) ||
        !readsFrom.source.has(op) ||
        lastWrite(past, op.key) === readsFrom.source.get(op);
      return existsView(
        readsFrom.ops.filter((op) => writesValue(op) || isInSessionPast(reader, op)),
        before,
        fits,
      );
    });
  });
}

export const processesOf = (ops: readonly Op[]): readonly number[] => [...new Set(ops.map(({ process }) => process))];

export function subsets(ops: readonly Op[]): readonly (readonly Op[])[] {
  const [first, ...rest] = ops;
  return first === undefined ? [[]] : subsets(rest).flatMap((subset) => [subset, [first, ...subset]]);
}

/**
 * PRAM (Lipton & Sandberg 1988): like causal memory, but each process's view has to respect only
 * session order.
 */
export function isPramConsistent(history: History): boolean {
  const ops = effectiveOps(history);
  return subsets(ops.filter((op) => !hasKnownOutcome(op))).some((happened) => {
    const all = ops.filter((op) => hasKnownOutcome(op) || happened.includes(op));
    return all.filter(readsValue).every((reader) => {
      const fits = (op: Op, past: readonly Op[]): boolean =>
        !isInSessionPast(reader, op) ||
        !readsValue(op) ||
        equal(lastWrite(past, op.key)?.value ?? null, observedValue(op));
      return existsView(
        all.filter((op) => writesValue(op) || isInSessionPast(reader, op)),
        precedesInSession,
        fits,
      );
    });
  });
}
