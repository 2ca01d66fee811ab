import { OK, READ } from '../../../src/history/columns.ts';
import type { History, Op, OpValue } from '../history.ts';
import {
  hasKnownOutcome,
  type PrecedenceRelation,
  precedesInRealTime,
  relevantOps,
  transitiveClosure,
} from './common.ts';

/**
 * The direct dependencies between transactions that can be inferred from reads (Adya, Weak
 * Consistency, MIT 1999, section 4.4.1).
 */
interface DependencyEdges {
  readonly ww: Set<string>;
  readonly wr: Set<string>;
  readonly rw: Set<string>;
}

const listOf = (value: OpValue): readonly string[] => (Array.isArray(value) ? (value as readonly string[]) : []);
const edgeKey = (a: Op, b: Op): string => `${a.id} ${b.id}`;

/**
 * Names the simplest dependency cycle in a history without non-cyclic anomalies. Returns undefined
 * if there is none, or if written values are not unique. Real-time cycles are classified only for
 * lists, because real time also affects the version order of registers.
 */
export function simplestCycleAnomaly(history: History, withRealTime: boolean): string | undefined {
  const lists = history.type === 'list-append';
  const edges: DependencyEdges = { ww: new Set(), wr: new Set(), rw: new Set() };
  const ops = committedTransactions(history);
  for (const key of [0, 1, 2]) {
    const written = relevantOps(history).flatMap(({ micro }) =>
      micro.filter((item) => item.key === key && item.f !== READ).map(({ value }) => value),
    );
    if (written.includes(null) || new Set(written).size < written.length) return undefined;
    (lists ? addListEdges : addRegisterEdges)(ops, key, edges);
  }
  const anomaly = classifyCycle(ops, edges, () => false);
  if (anomaly !== undefined || !withRealTime || !lists) return anomaly;
  const timed = classifyCycle(ops, edges, precedesInRealTime);
  return timed === undefined ? undefined : `${timed}-realtime`;
}

function classifyCycle(
  ops: readonly Op[],
  { ww, wr, rw }: DependencyEdges,
  before: PrecedenceRelation,
): string | undefined {
  const cyclic = (...kinds: readonly ReadonlySet<string>[]): boolean => {
    const after = transitiveClosure(ops, (a, b) => before(a, b) || kinds.some((kind) => kind.has(edgeKey(a, b))));
    return ops.some((op) => after(op, op));
  };
  if (cyclic(ww)) return 'G0';
  if (cyclic(ww, wr)) return 'G1c';
  if ([...rw].some((item) => cyclic(ww, wr, new Set([item])))) return 'G-single';
  return cyclic(ww, wr, rw) ? 'G2-item' : undefined;
}

/**
 * Returns the transactions known to have committed: those that succeeded, and those whose writes
 * were read.
 */
function committedTransactions(history: History): readonly Op[] {
  const ops = relevantOps(history);
  const isSeen = (key: number, value: OpValue): boolean =>
    ops.some(
      (op) =>
        op.status === OK &&
        op.micro.some(
          (item) =>
            item.f === READ &&
            item.key === key &&
            (Array.isArray(item.value) ? item.value : [item.value]).includes(value as string),
        ),
    );
  return ops.filter(
    (op) => hasKnownOutcome(op) || op.micro.some(({ f, key, value }) => f !== READ && isSeen(key, value)),
  );
}

function addEdge(kind: Set<string>, a: Op | undefined, b: Op | undefined): void {
  if (a !== undefined && b !== undefined && a !== b) kind.add(edgeKey(a, b));
}

function addListEdges(ops: readonly Op[], key: number, { ww, wr, rw }: DependencyEdges): void {
  const all = ops.flatMap((op) => op.micro.filter((item) => item.key === key).map((item) => ({ ...item, op })));
  const reads = all.filter(({ f, op }) => f === READ && op.status === OK);
  const appends = all.filter(({ f }) => f !== READ);
  const longest = reads
    .map(({ value }) => listOf(value))
    .reduce((best, item) => (item.length > best.length ? item : best), []);
  const writerOf = (element: string | undefined): Op | undefined => appends.find(({ value }) => value === element)?.op;
  const unseen = appends.filter(({ value }) => !longest.includes(value as string)).map(({ op }) => op);
  for (const [i, element] of longest.entries()) addEdge(ww, writerOf(longest[i - 1]), writerOf(element));
  for (const op of unseen) addEdge(ww, writerOf(longest.at(-1)), op);
  for (const { op, value } of reads) {
    const list = listOf(value);
    addEdge(wr, writerOf(list.at(-1)), op);
    // If the read ends with the transaction's own append, a ww edge already orders the next append
    // after it.
    if (writerOf(list.at(-1)) === op) continue;
    for (const next of list.length < longest.length ? [writerOf(longest[list.length])] : unseen) addEdge(rw, op, next);
  }
}

function addRegisterEdges(ops: readonly Op[], key: number, { ww, wr, rw }: DependencyEdges): void {
  const initialReads = ops.filter(hasKnownOutcome).flatMap((op) => {
    const accesses = op.micro.filter((item) => item.key === key);
    return accesses[0]?.f === READ
      ? [{ op, value: accesses[0].value, writes: accesses.some(({ f }) => f !== READ) }]
      : [];
  });
  const writers = ops.filter(({ micro }) => micro.some((item) => item.key === key && item.f !== READ));
  const writerOf = (value: OpValue): Op | undefined =>
    writers.find(({ micro }) => micro.some((item) => item.key === key && item.f !== READ && item.value === value));
  for (const { op, value, writes } of initialReads) {
    if (value === null) for (const writer of writers) addEdge(rw, op, writer);
    else {
      addEdge(wr, writerOf(value), op);
      if (writes) addEdge(ww, writerOf(value), op);
      for (const other of initialReads) if (other.writes && other.value === value) addEdge(rw, op, other.op);
    }
  }
}
