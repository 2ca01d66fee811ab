import {
  ACQUIRE,
  CAS,
  CAS_MISMATCH,
  DEQUEUE,
  FAIL,
  GENERATE,
  NEVER,
  OK,
  READ,
  RELEASE,
  TXN,
  UNKNOWN,
} from '../../../src/history/columns.ts';
import { type History, type MicroOp, normalizeRanks, type Op, type OpValue, valuesEqual } from '../history.ts';
import type { Random } from '../random.ts';
import type { RequestGenerator } from './requests.ts';
import { shuffled } from './state-machine.ts';

/** Applies random changes that make results stale, lost, duplicated, swapped or reordered. */
export function mutateHistory(history: History, random: Random, times: number, requests: RequestGenerator): History {
  let ops = history.ops;
  for (let i = 0; i < times; i++) {
    const kind = random.below(10);
    if (kind < 6) ops = changeResult(history.type, ops, random, requests);
    else if (kind === 6) ops = swapValues(ops, random);
    else if (kind === 7) ops = changeStatus(ops, random);
    else ops = shortenInterval(ops, random);
    if (kind >= 7) ops = normalizeRanks(ops);
  }
  return { type: history.type, ops, knownValid: history.knownValid && times === 0 };
}

const hasResult = ({ effect, status }: Op): boolean =>
  status === OK &&
  (effect === READ ||
    effect === DEQUEUE ||
    effect === ACQUIRE ||
    effect === RELEASE ||
    effect === GENERATE ||
    effect === TXN);

function changeResult(type: string, ops: readonly Op[], random: Random, requests: RequestGenerator): readonly Op[] {
  const candidates = ops.filter(hasResult);
  if (candidates.length === 0) return ops;
  const chosen = random.pick(candidates);
  const lists = type === 'set' || type === 'list' || type === 'list-append';
  const fresh = (key: number, current: OpValue): OpValue =>
    otherValue(type, ops, key, lists ? (current ?? []) : current, random, requests);
  const change = (op: Op): Op => {
    if (op.effect !== TXN) return { ...op, value: fresh(op.key, op.value) };
    const reads = op.micro.filter(({ f }) => f === READ);
    if (reads.length === 0) return op;
    const read = random.pick(reads);
    return {
      ...op,
      micro: op.micro.map((microOp) =>
        microOp === read ? { ...microOp, value: fresh(microOp.key, microOp.value) } : microOp,
      ),
    };
  };
  return ops.map((op) => (op === chosen ? change(op) : op));
}

/** Picks a different, usually plausible, result for an operation on a key. */
function otherValue(
  type: string,
  ops: readonly Op[],
  key: number,
  current: OpValue,
  random: Random,
  requests: RequestGenerator,
): OpValue {
  const seen = ops.flatMap((op): OpValue[] => [
    ...(op.effect !== TXN && op.key === key && op.status !== FAIL ? [op.value] : []),
    ...op.micro
      .filter((microOp: MicroOp) => microOp.key === key && Array.isArray(microOp.value) === Array.isArray(current))
      .map(({ value }) => value),
  ]);
  const ofKind = seen.filter(
    (value) => Array.isArray(value) === Array.isArray(current) && !valuesEqual(value, current),
  );
  const pickKnownValue = (): string => requests.pickKnownValue(key);
  if (Array.isArray(current)) return otherCollection(current as readonly string[], ofKind, random, pickKnownValue);
  if (type === 'kv') return otherText(String(current ?? ''), ofKind, random, pickKnownValue);
  if (type === 'counter') return String(Math.max(0, Number(current) + random.pick([-2, -1, 1, 2])));
  if (type === 'lock')
    return random.chance(30) ? null : String(Math.max(0, Number(current ?? 1) + random.pick([-1, -1, 1, 2])));
  if (random.chance(5)) return '99';
  if (random.chance(12)) return null;
  return ofKind.length > 0 ? random.pick(ofKind) : pickKnownValue();
}

function otherCollection(
  current: readonly string[],
  seen: readonly OpValue[],
  random: Random,
  pickKnownValue: () => string,
): OpValue {
  switch (random.below(5)) {
    case 0:
      return shuffled(current, random);
    case 1:
      return current.toSpliced(random.below(current.length + 1), 1);
    case 2:
      return current.slice(0, random.below(current.length + 1));
    case 3:
      return current.toSpliced(random.below(current.length + 1), 0, pickKnownValue());
    default:
      return seen.length > 0 ? random.pick(seen) : [pickKnownValue()];
  }
}

function otherText(current: string, seen: readonly OpValue[], random: Random, pickKnownValue: () => string): OpValue {
  switch (random.below(4)) {
    case 0:
      return current.slice(0, random.below(current.length + 1));
    case 1:
      return `${current}${pickKnownValue()}`;
    case 2:
      return `${pickKnownValue()}${current}`;
    default:
      return seen.length > 0 ? (random.pick(seen) ?? '') : pickKnownValue();
  }
}

/** Swaps the results or written values of two operations of the same kind on the same key. */
function swapValues(ops: readonly Op[], random: Random): readonly Op[] {
  const a = random.pick(ops);
  const others = ops.filter(
    (op) => op !== a && op.effect === a.effect && op.key === a.key && a.status === OK && op.status === OK,
  );
  if (others.length === 0) return ops;
  const b = random.pick(others);
  const withValueOf = (op: Op, { value, micro }: Op): Op => ({ ...op, value, micro });
  return ops.map((op) => (op === a ? withValueOf(a, b) : op === b ? withValueOf(b, a) : op));
}

function changeStatus(ops: readonly Op[], random: Random): readonly Op[] {
  const chosen = random.pick(ops);
  const to = random.pick(
    chosen.effect === CAS ? [OK, FAIL, UNKNOWN, CAS_MISMATCH, CAS_MISMATCH] : [FAIL, UNKNOWN, UNKNOWN],
  );
  if (chosen.status === UNKNOWN || (to === OK && chosen.effect !== CAS)) return ops;
  const micro =
    to === OK
      ? chosen.micro
      : chosen.micro.map((microOp) => (microOp.f === READ ? { ...microOp, value: null } : microOp));
  const isResult =
    chosen.effect === READ || chosen.effect === DEQUEUE || chosen.effect === ACQUIRE || chosen.effect === GENERATE;
  const value = isResult && to !== OK ? null : chosen.value;
  return ops.map((op) =>
    op === chosen ? { ...op, status: to, value, micro, ret: to === UNKNOWN ? NEVER : op.ret } : op,
  );
}

/**
 * Shortens an operation, which adds real-time constraints while keeping each process sequential.
 */
function shortenInterval(ops: readonly Op[], random: Random): readonly Op[] {
  const chosen = random.pick(ops);
  if (chosen.ret === NEVER) return ops;
  const shorter = random.chance(50) ? { call: chosen.ret - 0.5 } : { ret: chosen.call + 0.5 };
  return ops.map((op) => (op === chosen ? { ...op, ...shorter } : op));
}
