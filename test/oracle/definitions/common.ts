import { CAS, CAS_MISMATCH, FAIL, OK, READ, UNKNOWN, WRITE } from '../../../src/history/columns.ts';
import { type History, KEYS, type Op } from '../history.ts';

/** Drops the operations that constrain nothing: failed ones, and reads with an unknown outcome. */
export const relevantOps = ({ ops }: History): readonly Op[] =>
  ops.filter((op) => op.status !== FAIL && !(op.status === UNKNOWN && op.effect === READ));

/**
 * Like `relevantOps`, but also drops compare-and-sets that did not match, which the weaker models
 * ignore.
 */
export const effectiveOps = (history: History): readonly Op[] =>
  relevantOps(history).filter(({ status }) => status !== CAS_MISMATCH);

export const hasKnownOutcome = (op: Op): boolean => op.status !== UNKNOWN;
export const isRead = (op: Op): boolean => op.status === OK && (op.effect === READ || op.effect === CAS);
export const isWrite = (op: Op): boolean => op.effect === WRITE || op.effect === CAS;

/**
 * Session order. An operation with an unknown outcome precedes nothing, because it may take effect
 * arbitrarily late.
 */
export const precedesInSession = (a: Op, b: Op): boolean =>
  a !== b && hasKnownOutcome(a) && a.process === b.process && a.call < b.call;

/** Real-time order: `a` returned before `b` was invoked. */
export const precedesInRealTime = (a: Op, b: Op): boolean => a !== b && hasKnownOutcome(a) && a.ret < b.call;

export const keysOf = ({ ops }: History): readonly number[] =>
  KEYS.map((_, key) => key).filter((key) => ops.some((op) => op.key === key));

export const restrictToKey = (history: History, key: number): History => ({
  ...history,
  ops: history.ops.filter((op) => op.key === key),
});

export type PrecedenceRelation = (a: Op, b: Op) => boolean;

/**
 * Whether some total order consistent with `before` is legal. `visit` returns the states that can
 * follow an operation, or none if it is illegal in that state. Operations with an unknown outcome
 * may be omitted.
 */
export function existsLegalOrder<S>(
  ops: readonly Op[],
  before: PrecedenceRelation,
  state: S,
  visit: (state: S, op: Op) => readonly S[],
): boolean {
  if (!ops.some(hasKnownOutcome)) return true;
  return ops.some((op) => {
    if (ops.some((other) => before(other, op))) return false;
    const rest = ops.filter((other) => other !== op);
    return visit(state, op).some((after) => existsLegalOrder(rest, before, after, visit));
  });
}

export function transitiveClosure(ops: readonly Op[], before: PrecedenceRelation): PrecedenceRelation {
  const after = new Map(ops.map((op) => [op, new Set(ops.filter((other) => before(op, other)))]));
  for (let changed = true; changed; ) {
    changed = false;
    for (const set of after.values()) {
      for (const middle of [...set]) {
        for (const successor of after.get(middle) ?? []) {
          if (!set.has(successor)) {
            set.add(successor);
            changed = true;
          }
        }
      }
    }
  }
  return (a, b) => after.get(a)?.has(b) === true;
}
