import { partitionPoint } from '../../../core/order.ts';
import { NEVER } from '../../../history/columns.ts';
import type { CheckProgress } from '../../model.ts';
import { AUX_EDGE, type EdgeList, RW_REAL_TIME, WW_REAL_TIME } from '../graph/dependency-graph.ts';
import { type TransactionHistory, transactionOf } from '../transaction-history.ts';
import type { RegisterVersions } from './edges.ts';
import type { RegisterReadsFrom } from './reads-from.ts';

// `versions` (edges.ts) has linked lists, ended by -1, of each key's versions and each version's reads. For a read `r`,
// `registers.overwrite[r]` is the version that its transaction went on to write to the same key, or -1. An auxiliary
// node is not a transaction: it passes the edges that enter it on to its successors.

/** The most versions that one version is connected to by individual real-time edges. */
const MAX_DIRECT_EDGES = 32;

/**
 * The real-time order of register versions: v precedes w if a transaction that wrote or read v
 * ended before one that wrote or read w began. These are the zones of Gibbons & Korach (SIAM J.
 * Comput. 26(4), 1997) and Elle's "linearizable keys". Strict serializability implies this order;
 * models that ignore real time do not.
 *
 * For example, if a read of x = 1 ends before a write of x = 2 begins, version 1 precedes version 2,
 * so the writer and all readers of 1 precede the writer of 2.
 *
 * A version is a transaction's last write to a key, and is identified by that micro-operation.
 */
export interface VersionSpans {
  /** For each version, the first return and the last call among its writer and readers. 0 for other indices. */
  readonly firstReturn: Int32Array;
  readonly lastCall: Int32Array;
}

function precedes(spans: VersionSpans, earlier: number, later: number): boolean {
  return spans.firstReturn[earlier] < spans.lastCall[later];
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
  const keyCount = registers.includesKey.length;
  const byFirstReturn = yield* sortVersionsByRank(history, spans.firstReturn, keyCount);
  const byLastCall = yield* sortVersionsByRank(history, spans.lastCall, keyCount);
  const builder = new TimeEdgeBuilder(history, registers, versions, spans, edges);
  for (let key = 0; key < keyCount; key++) {
    const keyByLastCall = versionsOfKey(byLastCall, key);
    if (keyByLastCall.length < 2) continue;
    yield* builder.addVersionChain(versionsOfKey(byFirstReturn, key), keyByLastCall);
    yield* builder.addReadModifyWriteEdges(keyByLastCall);
  }
}

/** Versions grouped by key: those of a key range from `start[key]` up to `start[key + 1]`. */
interface VersionsByKey {
  readonly start: Int32Array;
  readonly sorted: Int32Array;
}

function versionsOfKey({ start, sorted }: VersionsByKey, key: number): Int32Array {
  return sorted.subarray(start[key], start[key + 1]);
}

/** Bucket-sorts each key's versions by `rankOf`, skipping entries that are 0 (not a version) or `NEVER`. */
function* sortVersionsByRank(
  { columns, txns }: TransactionHistory,
  rankOf: Int32Array,
  keys: number,
): Generator<CheckProgress, VersionsByKey> {
  // Link the versions of each rank into a list, and count those of each key.
  const firstAtRank = new Int32Array(columns.ranks + 1).fill(-1);
  const next = new Int32Array(rankOf.length);
  const start = new Int32Array(keys + 1);
  for (let m = rankOf.length - 1; m >= 0; m--) {
    if ((m & 0x7fff) === 0) yield { done: 0, of: columns.ranks };
    const rank = rankOf[m];
    if (rank === 0 || rank === NEVER) continue;
    next[m] = firstAtRank[rank];
    firstAtRank[rank] = m;
    start[txns.key[m] + 1]++;
  }
  for (let key = 0; key < keys; key++) start[key + 1] += start[key];

  const sorted = new Int32Array(start[keys]);
  const nextFree = start.slice();
  for (let rank = 1; rank <= columns.ranks; rank++) {
    if ((rank & 0x7fff) === 0) yield { done: rank, of: columns.ranks };
    for (let m = firstAtRank[rank]; m >= 0; m = next[m]) sorted[nextFree[txns.key[m]]++] = m;
  }
  return { start, sorted };
}

/** Adds the edges for the versions of one key at a time. */
class TimeEdgeBuilder {
  private readonly history: TransactionHistory;
  private readonly registers: RegisterReadsFrom;
  private readonly versions: RegisterVersions;
  private readonly spans: VersionSpans;
  private readonly edges: EdgeList;
  /** Each version's index in its key's chain, or -1 if neither its writer nor a reader returned. */
  private readonly chainIndex: Int32Array;

  constructor(
    history: TransactionHistory,
    registers: RegisterReadsFrom,
    versions: RegisterVersions,
    spans: VersionSpans,
    edges: EdgeList,
  ) {
    this.history = history;
    this.registers = registers;
    this.versions = versions;
    this.spans = spans;
    this.edges = edges;
    this.chainIndex = new Int32Array(history.txns.f.length).fill(-1);
  }

  /**
   * Builds a chain of auxiliary nodes, one per version in order of first return. The writer and readers of version i
   * point to node i, which thus follows the writers and readers of versions 0 to i. The versions that precede a given
   * one in real time are a prefix of the chain, and one edge from the end of that prefix orders them before its writer.
   */
  *addVersionChain(byFirstReturn: Int32Array, byLastCall: Int32Array): Generator<CheckProgress, void> {
    const { history, spans, edges, chainIndex } = this;
    const firstNode = edges.nodes;
    for (let i = 0; i < byFirstReturn.length; i++) {
      if ((i & 0xfff) === 0) yield { done: i, of: byFirstReturn.length };
      const version = byFirstReturn[i];
      chainIndex[version] = i;
      const auxNode = edges.addAuxNode();
      if (i > 0) edges.add(auxNode - 1, auxNode, AUX_EDGE);
      this.addAccessorEdges(version, auxNode);
    }

    let prefixLength = 0;
    for (let j = 0; j < byLastCall.length; j++) {
      if ((j & 0xfff) === 0) yield { done: j, of: byLastCall.length };
      const later = byLastCall[j];
      const writer = transactionOf(history, later);
      while (prefixLength < byFirstReturn.length && precedes(spans, byFirstReturn[prefixLength], later)) prefixLength++;

      // The prefix may contain `later` itself. To avoid a self-cycle, leave the chain before its own node.
      const ownIndex = chainIndex[later] < 0 ? prefixLength : chainIndex[later];
      const exitIndex = Math.min(ownIndex, prefixLength) - 1;
      if (exitIndex >= 0) edges.add(firstNode + exitIndex, writer, AUX_EDGE);

      // The rest of the prefix gets direct edges. It is short unless there is a contradiction, and then the first
      // contradiction suffices.
      for (let i = ownIndex + 1; i < prefixLength && i <= ownIndex + MAX_DIRECT_EDGES; i++) {
        const earlier = byFirstReturn[i];
        this.addAccessorEdges(earlier, writer);
        const isContradiction = precedes(spans, later, earlier);
        if (isContradiction) break;
      }
    }
  }

  /**
   * Orders a version's writer and readers before `node`. A reader that overwrote it is covered by its
   * own version, and is skipped to avoid a self-cycle.
   */
  private addAccessorEdges(version: number, node: number): void {
    const { history, registers, versions, edges } = this;
    edges.add(transactionOf(history, version), node, WW_REAL_TIME);
    for (let r = versions.firstRead[version]; r >= 0; r = versions.nextRead[r]) {
      if (registers.overwrite[r] < 0) edges.add(transactionOf(history, r), node, RW_REAL_TIME);
    }
  }

  /**
   * A version that directly overwrote another precedes all other successors of that one. Adds the cases that the chain
   * misses: successors whose last call precedes the new version's first return.
   */
  *addReadModifyWriteEdges(byLastCall: Int32Array): Generator<CheckProgress, void> {
    const { registers, versions } = this;
    for (let i = 0; i < byLastCall.length; i++) {
      if ((i & 0xfff) === 0) yield { done: i, of: byLastCall.length };
      const version = byLastCall[i];
      for (let r = versions.firstRead[version]; r >= 0; r = versions.nextRead[r]) {
        if (registers.overwrite[r] >= 0) this.orderBeforeSuccessors(registers.overwrite[r], version, byLastCall);
      }
    }
  }

  /**
   * Orders `replacement` before the other versions that follow `overwritten` in real time. Those are a suffix of
   * `byLastCall`, and so are the ones that the chain covers. One contradiction suffices, as in `addVersionChain`.
   */
  private orderBeforeSuccessors(replacement: number, overwritten: number, byLastCall: Int32Array): void {
    const { history, spans, edges } = this;
    const writer = transactionOf(history, replacement);
    const firstSuccessor = partitionPoint(0, byLastCall.length, (i) => !precedes(spans, overwritten, byLastCall[i]));
    const end = Math.min(byLastCall.length, firstSuccessor + MAX_DIRECT_EDGES);
    for (let i = firstSuccessor; i < end; i++) {
      const successor = byLastCall[i];
      const isCoveredByChain = precedes(spans, replacement, successor);
      if (isCoveredByChain) break;
      if (successor === replacement || successor === overwritten) continue;

      edges.add(writer, transactionOf(history, successor), WW_REAL_TIME);
      const isContradiction = precedes(spans, successor, overwritten);
      if (isContradiction) break;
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
  if (!precedes(spans, earlier, later)) return undefined;
  const accessors = function* (v: number): Generator<number> {
    yield transactionOf(history, v);
    for (let r = firstRead[v]; r >= 0; r = nextRead[r]) yield transactionOf(history, r);
  };
  const ended = [...accessors(earlier)].find((t) => history.ret[t] === spans.firstReturn[earlier]);
  const began = [...accessors(later)].find((t) => history.call[t] === spans.lastCall[later]);
  return ended === undefined || began === undefined ? undefined : { earlier, later, ended, began };
}
