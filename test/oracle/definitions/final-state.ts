import { ADD, APPEND, OK, READ, REMOVE } from '../../../src/history/columns.ts';
import { type History, type Op, type OpValue, valuesEqual } from '../history.ts';
import { processesOf, subsets } from './causal.ts';
import { effectiveOps, keysOf, precedesInRealTime, restrictToKey } from './common.ts';

const isEmpty = (value: OpValue): boolean => value === null || value === '';
const equal = (a: OpValue, b: OpValue): boolean => valuesEqual(a, b) || (isEmpty(a) && isEmpty(b));
const isOkRead = (op: Op): boolean => op.effect === READ && op.status === OK;
const isAdd = ({ effect }: Op): boolean => effect === ADD || effect === APPEND;
const returnedElements = ({ value }: Op): readonly string[] =>
  Array.isArray(value) ? (value as readonly string[]) : [];
const pairs = (ops: readonly Op[]): readonly (readonly [Op, Op])[] =>
  ops.flatMap((a) => ops.map((b) => [a, b] as const));

/** Whether the final reads of one key agree, as the `convergence` model specifies. */
export function hasConverged(history: History): boolean {
  const ops = effectiveOps(history);
  const changes = ops.filter(({ effect }) => effect !== READ);
  const acknowledged = changes.filter(({ status }) => status === OK);
  const indeterminate = changes.filter(({ status }) => status !== OK);
  const readsAfterWrites = ops.filter(
    (op) => isOkRead(op) && acknowledged.every((change) => precedesInRealTime(change, op)),
  );
  const finalReads = processesOf(readsAfterWrites).map(
    (process) => readsAfterWrites.findLast((op) => op.process === process) as Op,
  );
  if (finalReads.length === 0) return true;
  if (history.type === 'counter') return sumsAgree(acknowledged, indeterminate, finalReads);
  if (history.type === 'set' || history.type === 'list')
    return elementsAgree(history.type, acknowledged, indeterminate, finalReads);
  if (history.ops.some(({ effect }) => effect === APPEND))
    return indeterminate.length > 0 || pairs(finalReads).every(([a, b]) => equal(a.value, b.value));
  return valuesAgree(acknowledged, indeterminate, finalReads);
}

function valuesAgree(acknowledged: readonly Op[], indeterminate: readonly Op[], finalReads: readonly Op[]): boolean {
  const isFinalValue = ({ value }: Op): boolean =>
    acknowledged.length === 0
      ? isEmpty(value)
      : acknowledged.some((w) => equal(w.value, value) && !acknowledged.some((other) => precedesInRealTime(w, other)));
  const isIndeterminateValue = ({ value }: Op): boolean => indeterminate.some((w) => equal(w.value, value));
  if (finalReads.some((read) => !isFinalValue(read) && !isIndeterminateValue(read))) return false;
  return pairs(finalReads).every(
    ([a, b]) => equal(a.value, b.value) || isIndeterminateValue(a) || isIndeterminateValue(b),
  );
}

function sumsAgree(acknowledged: readonly Op[], indeterminate: readonly Op[], finalReads: readonly Op[]): boolean {
  const sum = (ops: readonly Op[]): number => ops.reduce((total, { value }) => total + Number(value), 0);
  const possible = subsets(indeterminate).map((subset) => sum(acknowledged) + sum(subset));
  if (indeterminate.length === 0 && pairs(finalReads).some(([a, b]) => Number(a.value) !== Number(b.value)))
    return false;
  return finalReads.every(({ value }) => possible.includes(Number(value)));
}

function elementsAgree(
  type: string,
  acknowledged: readonly Op[],
  indeterminate: readonly Op[],
  finalReads: readonly Op[],
): boolean {
  const all = [...acknowledged, ...indeterminate];
  const added = (element: string): boolean => all.some((op) => isAdd(op) && op.value === element);
  const removed = (element: OpValue): boolean => all.some((op) => op.effect === REMOVE && op.value === element);
  if (finalReads.some((read) => returnedElements(read).some((element) => !added(element)))) return false;
  const required = acknowledged.filter((op) => isAdd(op) && !removed(op.value)).map(({ value }) => value as string);
  if (finalReads.some((read) => required.some((element) => !returnedElements(read).includes(element)))) return false;
  const definiteElements = (read: Op): readonly string[] =>
    returnedElements(read).filter((element) => !indeterminate.some(({ value }) => value === element));
  const canonicalForm = (read: Op): string =>
    (type === 'list' ? definiteElements(read) : [...new Set(definiteElements(read))].sort()).join(' ');
  return new Set(finalReads.map(canonicalForm)).size === 1;
}

/**
 * Counts one key's acknowledged writes or elements that are permanently lost, as the
 * `no-lost-write` model specifies.
 */
export function countLostWrites(history: History): number {
  const ops = effectiveOps(history);
  return history.type === 'set' || history.type === 'list' ? countLostElements(ops) : countLostValues(ops);
}

function countLostValues(ops: readonly Op[]): number {
  const writes = ops.filter(({ effect }) => effect !== READ);
  const reads = ops.filter(isOkRead);
  const latest = reads.at(-1);
  if (latest === undefined) return 0;
  const tail = reads.filter((read) => read.ret > latest.call);
  const shows = (read: Op, w: Op): boolean =>
    writes.some((v) => equal(v.value, read.value) && v.call < read.ret && !precedesInRealTime(v, w));
  return writes.filter((w) => w.status === OK && precedesInRealTime(w, latest) && !tail.some((read) => shows(read, w)))
    .length;
}

function countLostElements(ops: readonly Op[]): number {
  const reads = ops.filter(isOkRead);
  const removed = (element: OpValue): boolean => ops.some((op) => op.effect === REMOVE && op.value === element);
  const added = ops.filter((op) => isAdd(op) && op.status === OK && !removed(op.value));
  const lost = (element: string): boolean => {
    const knownAt = Math.min(...added.filter(({ value }) => value === element).map(({ ret }) => ret));
    const later = (read: Op): boolean =>
      reads.some((other) => other.call > read.call && returnedElements(other).includes(element));
    return reads.some((read) => read.call > knownAt && !returnedElements(read).includes(element) && !later(read));
  };
  return [...new Set(added.map(({ value }) => value as string))].filter(lost).length;
}

export const hasNoLostWrites = (history: History): boolean => countLostWrites(history) === 0;

export function lostWriteMetrics(history: History): ReadonlyMap<string, number> {
  return new Map([
    ['lost', keysOf(history).reduce((sum, key) => sum + countLostWrites(restrictToKey(history, key)), 0)],
  ]);
}
