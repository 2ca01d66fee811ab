import { partitionPoint } from '../../../core/order.ts';
import { NEVER } from '../../../history/columns.ts';
import type { CheckProgress } from '../../model.ts';
import { AUX_EDGE, type EdgeList, RW_REAL_TIME, WW_REAL_TIME } from '../graph/dependency-graph.ts';
import { type TransactionHistory, transactionOf } from '../transaction-history.ts';
import type { RegisterVersions } from './edges.ts';
import type { RegisterReadsFrom } from './reads-from.ts';

/** The most versions that one version is connected to by individual real-time edges. */
const MAX_DIRECT_EDGES = 32;

/**
 * The real-time order of register versions: v precedes w if a transaction that wrote or read v
 * ended before one that wrote or read w began. These are the zones of Gibbons & Korach (SIAM J.
 * Comput. 26(4), 1997) and Elle's "linearizable keys". Strict serializability implies this order;
 * models that ignore real time do not.
 */
export interface VersionSpans {
  /** For each version, the first return and the last call among its writer and readers. */
  readonly firstReturn: Int32Array;
  readonly lastCall: Int32Array;
}

export function* computeVersionSpans(
  history: TransactionHistory,
  includesKey: Uint8Array,
  versions: RegisterVersions,
): Generator<CheckProgress, VersionSpans> {
  const microOpCount = history.txns.f.length;
  const spans: VersionSpans = { firstReturn: new Int32Array(microOpCount), lastCall: new Int32Array(microOpCount) };
  let scanned = 0;
  for (let key = 0; key < includesKey.length; key++) {
    for (let v = versions.firstVersion[key]; v >= 0; v = versions.nextVersion[v]) {
      if ((++scanned & 0x3fff) === 0) yield { done: key, of: includesKey.length };
      const t = transactionOf(history, v);
      let first = history.ret[t];
      let last = history.call[t];
      for (let r = versions.firstRead[v]; r >= 0; r = versions.nextRead[r]) {
        const reader = transactionOf(history, r);
        if (history.ret[reader] < first) first = history.ret[reader];
        if (history.call[reader] > last) last = history.call[reader];
      }
      spans.firstReturn[v] = first;
      spans.lastCall[v] = last;
    }
  }
  return spans;
}

/**
 * Orders the writer and readers of each version before the writers of versions that are later in
 * real time.
 */
export function* addRegisterTimeEdges(
  history: TransactionHistory,
  registers: RegisterReadsFrom,
  versions: RegisterVersions,
  spans: VersionSpans,
  edges: EdgeList,
): Generator<CheckProgress, void> {
  const firsts = yield* sortVersionsByRank(history, spans.firstReturn, registers.includesKey.length);
  const lasts = yield* sortVersionsByRank(history, spans.lastCall, registers.includesKey.length);
  const position = new Int32Array(history.txns.f.length).fill(-1);
  for (let key = 0; key < registers.includesKey.length; key++) {
    const byLast = lasts.of.subarray(lasts.start[key], lasts.start[key + 1]);
    if (byLast.length < 2) continue;
    const byFirst = firsts.of.subarray(firsts.start[key], firsts.start[key + 1]);
    yield* addVersionChain(history, registers, versions, spans, edges, byFirst, byLast, position);
    yield* addReadModifyWriteEdges(history, registers, versions, spans, edges, byLast);
  }
}

/** Bucket-sorts each key's versions by `rankOf`, skipping entries that are 0 or `NEVER`. */
function* sortVersionsByRank(
  { columns, txns }: TransactionHistory,
  rankOf: Int32Array,
  keys: number,
): Generator<CheckProgress, { readonly start: Int32Array; readonly of: Int32Array }> {
  const at = new Int32Array(columns.ranks + 1).fill(-1);
  const next = new Int32Array(rankOf.length);
  const start = new Int32Array(keys + 1);
  for (let m = rankOf.length - 1; m >= 0; m--) {
    if ((m & 0x7fff) === 0) yield { done: 0, of: columns.ranks };
    const rank = rankOf[m];
    if (rank === 0 || rank === NEVER) continue;
    next[m] = at[rank];
    at[rank] = m;
    const after = txns.key[m] + 1;
    start[after]++;
  }
  for (let key = 0; key < keys; key++) start[key + 1] += start[key];
  const of = new Int32Array(start[keys]);
  const free = start.slice();
  for (let rank = 1; rank <= columns.ranks; rank++) {
    if ((rank & 0x7fff) === 0) yield { done: rank, of: columns.ranks };
    for (let m = at[rank]; m >= 0; m = next[m]) {
      const key = txns.key[m];
      of[free[key]] = m;
      free[key]++;
    }
  }
  return { start, of };
}

/**
 * Builds a chain of auxiliary nodes, one per version in order of first return. The writer and
 * readers of version i point to node i. A version's writer follows the last node whose first return
 * precedes that version's last call. To avoid a self-cycle, it attaches before its own node, and
 * the versions in between get direct edges. There are few of those unless there is a contradiction,
 * and then the first suffices.
 */
function* addVersionChain(
  history: TransactionHistory,
  registers: RegisterReadsFrom,
  versions: RegisterVersions,
  spans: VersionSpans,
  edges: EdgeList,
  byFirst: Int32Array,
  byLast: Int32Array,
  position: Int32Array,
): Generator<CheckProgress, void> {
  const first = edges.nodes;
  for (let i = 0; i < byFirst.length; i++) {
    if ((i & 0xfff) === 0) yield { done: i, of: byFirst.length };
    const v = byFirst[i];
    position[v] = i;
    const auxNode = edges.addAuxNode();
    if (i > 0) edges.add(auxNode - 1, auxNode, AUX_EDGE);
    addAccessorEdges(history, registers, versions, edges, v, auxNode);
  }
  let end = 0;
  for (let j = 0; j < byLast.length; j++) {
    if ((j & 0xfff) === 0) yield { done: j, of: byLast.length };
    const w = byLast[j];
    const last = spans.lastCall[w];
    while (end < byFirst.length && spans.firstReturn[byFirst[end]] < last) end++;
    const own = position[w] < 0 ? end : position[w];
    const exit = Math.min(own, end) - 1;
    if (exit >= 0) edges.add(first + exit, transactionOf(history, w), AUX_EDGE);
    for (let i = own + 1; i < end && i <= own + MAX_DIRECT_EDGES; i++) {
      const v = byFirst[i];
      addAccessorEdges(history, registers, versions, edges, v, transactionOf(history, w));
      if (spans.firstReturn[w] < spans.lastCall[v]) break;
    }
  }
}

/**
 * Orders a version's writer and readers before `node`. A reader that overwrote it is covered by its
 * own version, and is skipped to avoid a self-cycle.
 */
function addAccessorEdges(
  history: TransactionHistory,
  { overwrite }: RegisterReadsFrom,
  { firstRead, nextRead }: RegisterVersions,
  edges: EdgeList,
  version: number,
  node: number,
): void {
  edges.add(transactionOf(history, version), node, WW_REAL_TIME);
  for (let r = firstRead[version]; r >= 0; r = nextRead[r]) {
    if (overwrite[r] < 0) edges.add(transactionOf(history, r), node, RW_REAL_TIME);
  }
}

/**
 * A version that directly overwrote v precedes every other successor of v. Adds the cases that the
 * chain misses: successors whose last call precedes the new version's first return.
 */
function* addReadModifyWriteEdges(
  history: TransactionHistory,
  { overwrite }: RegisterReadsFrom,
  { firstRead, nextRead }: RegisterVersions,
  spans: VersionSpans,
  edges: EdgeList,
  byLast: Int32Array,
): Generator<CheckProgress, void> {
  for (let i = 0; i < byLast.length; i++) {
    if ((i & 0xfff) === 0) yield { done: i, of: byLast.length };
    const v = byLast[i];
    for (let r = firstRead[v]; r >= 0; r = nextRead[r]) {
      const own = overwrite[r];
      if (own < 0) continue;
      const t = transactionOf(history, r);
      let at = partitionPoint(0, byLast.length, (i) => spans.lastCall[byLast[i]] <= spans.firstReturn[v]);
      for (let scanned = 0; at < byLast.length && scanned < MAX_DIRECT_EDGES; at++, scanned++) {
        const w = byLast[at];
        if (spans.lastCall[w] > spans.firstReturn[own]) break;
        if (w === own || w === v) continue;
        edges.add(t, transactionOf(history, w), WW_REAL_TIME);
        if (spans.firstReturn[w] < spans.lastCall[v]) break;
      }
    }
  }
}

/**
 * Evidence for a version order: transaction `ended` accessed `earlier` and returned before the call
 * of `began`, which accessed `later`.
 */
export interface RealTimeEvidence {
  readonly earlier: number;
  readonly later: number;
  readonly ended: number;
  readonly began: number;
}

/** Returns evidence that real time orders one version before another, if it does. */
export function findRealTimeEvidence(
  history: TransactionHistory,
  { firstRead, nextRead }: RegisterVersions,
  spans: VersionSpans,
  earlier: number,
  later: number,
): RealTimeEvidence | undefined {
  if (spans.firstReturn[earlier] >= spans.lastCall[later]) return undefined;
  const accessors = function* (v: number): Generator<number> {
    yield transactionOf(history, v);
    for (let r = firstRead[v]; r >= 0; r = nextRead[r]) yield transactionOf(history, r);
  };
  const ended = [...accessors(earlier)].find((t) => history.ret[t] === spans.firstReturn[earlier]);
  const began = [...accessors(later)].find((t) => history.call[t] === spans.lastCall[later]);
  return ended === undefined || began === undefined ? undefined : { earlier, later, ended, began };
}
