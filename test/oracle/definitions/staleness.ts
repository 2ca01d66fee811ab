import { APPEND, CAS, OK, READ, UNKNOWN, WRITE } from '../../../src/history/columns.ts';
import { type History, type Op, type OpValue, rankToTimeUs, valuesEqual } from '../history.ts';
import {
  effectiveOps,
  existsLegalOrder,
  keysOf,
  type PrecedenceRelation,
  precedesInRealTime,
  restrictToKey,
} from './common.ts';

const isEmpty = (value: OpValue): boolean => value === null || value === '';
const equal = (a: OpValue, b: OpValue): boolean => valuesEqual(a, b) || (isEmpty(a) && isEmpty(b));

/** The weaker models treat a successful compare-and-set as a write of its new value. */
const isWrite = ({ effect }: Op): boolean => effect === WRITE || effect === CAS || effect === APPEND;
const isRead = ({ effect, status }: Op): boolean => effect === READ && status === OK;

/**
 * Weak multi-writer regularity of one key (Shao, Welch, Pierce & Lee, Multiwriter consistency
 * conditions for shared memory registers, SIAM J. Comput. 40, 2011).
 */
export function isRegularRegister(history: History): boolean {
  const ops = effectiveOps(history);
  const writes = ops.filter(isWrite);
  // With string appends, the possible values depend on the order of all writes.
  if (writes.some(({ effect }) => effect === APPEND))
    return ops.filter(isRead).every((read) => isKAtomic([...writes, read], precedesInRealTime, 1));
  const acknowledged = writes.filter(({ status }) => status === OK);
  return ops.filter(isRead).every((read) => {
    const isOverwritten = (w: Op): boolean =>
      acknowledged.some((other) => precedesInRealTime(w, other) && precedesInRealTime(other, read));
    const fromWrite = writes.some((w) => equal(w.value, read.value) && w.call < read.ret && !isOverwritten(w));
    return fromWrite || (isEmpty(read.value) && !acknowledged.some((w) => precedesInRealTime(w, read)));
  });
}

/**
 * Whether some order that respects `before` lets each read return one of the `k` latest values,
 * counting the initial value.
 */
function isKAtomic(ops: readonly Op[], before: PrecedenceRelation, k: number): boolean {
  return existsLegalOrder<readonly OpValue[]>(ops, before, [null], (newest, op) => {
    if (isWrite(op)) return [[op.effect === APPEND ? `${newest[0] ?? ''}${op.value ?? ''}` : op.value, ...newest]];
    return newest.slice(0, k).some((value) => equal(value, op.value)) ? [newest] : [];
  });
}

const readsAndWrites = (history: History): readonly Op[] =>
  effectiveOps(history).filter((op) => isWrite(op) || isRead(op));

/**
 * Returns the smallest k for which one key is k-atomic, or Infinity if there is none (Aiyer, Alvisi
 * & Bazzi, On the availability of non-strict quorum systems, DISC 2005).
 */
export function stalenessInVersions(history: History): number {
  const ops = readsAndWrites(history);
  for (let k = 1; k <= ops.length + 1; k++) if (isKAtomic(ops, precedesInRealTime, k)) return k;
  return Number.POSITIVE_INFINITY;
}

/**
 * Returns the smallest delta such that starting every read that much earlier makes one key atomic,
 * or Infinity if there is none (Golab, Li & Shah, Analyzing consistency properties for fun and
 * profit, PODC 2011, section 3).
 */
export function stalenessUs(history: History): number {
  const ops = readsAndWrites(history);
  const gaps = ops
    .filter(isRead)
    .flatMap((read) =>
      ops.filter((op) => op.status !== UNKNOWN).map((op) => rankToTimeUs(read.call) - rankToTimeUs(op.ret)),
    );
  const candidates = [...new Set([0, ...gaps.filter((gap) => gap > 0)])].sort((a, b) => a - b);
  const found = candidates.find((us) => {
    // Ranks tell which of two events with one timestamp came first.
    const endsBefore = (a: Op, b: Op): boolean =>
      isRead(b) ? rankToTimeUs(a.ret) < rankToTimeUs(b.call) - us : a.ret < b.call;
    return isKAtomic(ops, (a, b) => a !== b && a.status !== UNKNOWN && endsBefore(a, b), 1);
  });
  return found ?? Number.POSITIVE_INFINITY;
}

const maxOverKeys = (history: History, measure: (subhistory: History) => number, minimum: number): number =>
  Math.max(minimum, ...keysOf(history).map((key) => measure(restrictToKey(history, key))));

export const kStalenessMetrics = (history: History): ReadonlyMap<string, number> =>
  new Map([['k', maxOverKeys(history, stalenessInVersions, 1)]]);
export const tStalenessMetrics = (history: History): ReadonlyMap<string, number> =>
  new Map([['staleness', maxOverKeys(history, stalenessUs, 0)]]);
export const hasFiniteKStaleness = (history: History): boolean => Number.isFinite(stalenessInVersions(history));
export const hasFiniteTStaleness = (history: History): boolean => Number.isFinite(stalenessUs(history));
