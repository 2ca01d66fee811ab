import { ADD, APPEND, GENERATE, OK, READ, REMOVE } from '../../../src/history/columns.ts';
import type { History, Op } from '../history.ts';
import { keysOf, relevantOps, restrictToKey } from './common.ts';

/** The number of elements in each category of the `set-full` model. */
export interface ElementCounts {
  readonly elements: number;
  readonly lost: number;
  readonly stable: number;
  readonly stale: number;
  readonly neverRead: number;
  readonly duplicated: number;
  readonly unexpected: number;
}

const isAdd = (op: Op): boolean => op.effect === ADD || op.effect === APPEND;
const returnedElements = (op: Op): readonly string[] =>
  Array.isArray(op.value) ? (op.value as readonly string[]) : [];
const latest = (ops: readonly Op[]): Op | undefined => ops.toSorted((a, b) => a.call - b.call).at(-1);

type ElementStatus = 'lost' | 'stable' | 'stale' | 'never read' | 'unknown to all';

function classifyElement(element: string, adds: readonly Op[], reads: readonly Op[]): ElementStatus {
  const containing = reads.filter((read) => returnedElements(read).includes(element));
  const acknowledged = adds.filter((op) => op.status === OK && op.value === element);
  const knownAt = Math.min(...[...acknowledged, ...containing].map(({ ret }) => ret));
  const missed = latest(reads.filter((read) => read.call > knownAt && !containing.includes(read)));
  const last = latest(containing);
  if (missed !== undefined && (last === undefined || last.call < missed.call)) return 'lost';
  if (last === undefined) return 'never read';
  return missed === undefined ? 'stable' : 'stale';
}

/** Classifies and counts one key's elements as the `set-full` model specifies. */
export function countElements(history: History): ElementCounts {
  const ops = relevantOps(history);
  const adds = ops.filter(isAdd);
  const reads = ops.filter((op) => op.effect === READ && op.status === OK);
  const removed = new Set(ops.filter(({ effect }) => effect === REMOVE).map(({ value }) => value));
  const elements = [...new Set(adds.map(({ value }) => value as string))];
  const statuses = elements
    .filter((element) => !removed.has(element))
    .map((element) => classifyElement(element, adds, reads));
  const count = (...wanted: ElementStatus[]): number => statuses.filter((status) => wanted.includes(status)).length;
  // A list may contain an element as many times as it was appended.
  const maxOccurrences = (element: string): number =>
    history.type === 'list' ? adds.filter(({ value }) => value === element).length : 1;
  const isDuplicated = (element: string): boolean =>
    reads.some((read) => returnedElements(read).filter((other) => other === element).length > maxOccurrences(element));
  const unexpectedIn = (read: Op): readonly string[] =>
    [...new Set(returnedElements(read))].filter(
      (element) => !adds.some((op) => op.value === element && op.call < read.ret),
    );
  return {
    elements: statuses.length,
    lost: count('lost'),
    stable: count('stable', 'stale'),
    stale: count('stale'),
    neverRead: count('never read'),
    duplicated: elements.filter(isDuplicated).length,
    unexpected: reads.flatMap(unexpectedIn).length,
  };
}

/**
 * A key is valid if no element is lost, duplicated or unexpected, and undecided if none of its
 * elements is known to be stable.
 */
export function setFullVerdict(history: History): boolean | 'undecided' {
  const { lost, duplicated, unexpected, elements, stable } = countElements(history);
  if (lost + duplicated + unexpected > 0) return false;
  return elements > 0 && stable === 0 ? 'undecided' : true;
}

export function setFullMetrics(history: History): ReadonlyMap<string, number> {
  const all = keysOf(history).map((key) => countElements(restrictToKey(history, key)));
  const total = (field: keyof ElementCounts): number => all.reduce((sum, counts) => sum + counts[field], 0);
  const names = ['lost', 'stale', 'stable', 'duplicated', 'unexpected'] as const;
  return new Map([...names.map((name) => [name, total(name)] as const), ['never-read', total('neverRead')]]);
}

/** Counts the successful operations that return an id which was already issued. */
function countDuplicateIds({ ops }: History): number {
  const ids = ops.filter((op) => op.effect === GENERATE && op.status === OK).map(({ value }) => value);
  return ids.length - new Set(ids).size;
}

export const hasUniqueIds = (history: History): boolean => countDuplicateIds(history) === 0;
export const uniqueIdMetrics = (history: History): ReadonlyMap<string, number> =>
  new Map([['duplicated', countDuplicateIds(history)]]);
