import type { CheckProgress } from '../../model.ts';
import { connectAllPairs, type EdgeList, RW, WR, WW } from '../graph/dependency-graph.ts';
import { isUpdate, type TransactionHistory, transactionOf } from '../transaction-history.ts';
import type { WriterIndex } from '../writer-index.ts';
import { INITIAL_VERSION, type RegisterReadsFrom } from './reads-from.ts';

// `m` is a micro-operation: one read or write of a transaction. For a read that is its transaction's first access to a
// key, `source` (reads-from.ts) is the write that it saw, or `INITIAL_VERSION`, and `overwrite` is that transaction's
// own last write to the key. Each is negative if there is no such write, and `source` also if the read is an anomaly.
// `writers.next` is a transaction's next write to the same key, or -1.

/**
 * The versions of each register and their readers. A version is a transaction's last write to a key,
 * and is identified by that micro-operation.
 */
export interface RegisterVersions {
  /**
   * A linked list of each key's versions, terminated by -1. The list order is not the version
   * order.
   */
  readonly firstVersion: Int32Array;
  readonly nextVersion: Int32Array;
  /**
   * Linked lists of reads: the head for each version, the head for each key's initial state, and
   * each read's successor.
   */
  readonly firstRead: Int32Array;
  readonly firstInitialRead: Int32Array;
  readonly nextRead: Int32Array;
}

/** The parts of a transaction analysis that concern registers. */
export interface RegisterAnalysis {
  readonly history: TransactionHistory;
  readonly registers: RegisterReadsFrom;
  readonly versions: RegisterVersions;
  readonly writers: WriterIndex;
}

/** True if `m` is its transaction's last write to a register whose values are distinct. */
export function installsVersion({ history, registers, writers }: RegisterAnalysis, m: number): boolean {
  return registers.includesKey[history.txns.key[m]] === 1 && isUpdate(history, m) && writers.next[m] < 0;
}

export function* indexRegisterVersions(
  history: TransactionHistory,
  { includesKey, source }: RegisterReadsFrom,
  writers: WriterIndex,
): Generator<CheckProgress, RegisterVersions> {
  const { txns } = history;
  const microOpCount = txns.f.length;
  const firstVersion = new Int32Array(includesKey.length).fill(-1);
  const nextVersion = new Int32Array(microOpCount).fill(-1);
  const firstRead = new Int32Array(microOpCount).fill(-1);
  const firstInitialRead = new Int32Array(includesKey.length).fill(-1);
  const nextRead = new Int32Array(microOpCount).fill(-1);
  // Iterate backwards, so that the lists end up in ascending order.
  for (let m = microOpCount - 1; m >= 0; m--) {
    if ((m & 0x7fff) === 0) yield { done: microOpCount - m, of: microOpCount };
    const key = txns.key[m];
    if (includesKey[key] === 0 || transactionOf(history, m) < 0) continue;
    const from = source[m];
    if (isUpdate(history, m)) {
      if (writers.next[m] >= 0) continue;
      nextVersion[m] = firstVersion[key];
      firstVersion[key] = m;
    } else if (from >= 0) {
      nextRead[m] = firstRead[from];
      firstRead[from] = m;
    } else if (from === INITIAL_VERSION) {
      nextRead[m] = firstInitialRead[key];
      firstInitialRead[key] = m;
    }
  }
  return { firstVersion, nextVersion, firstRead, firstInitialRead, nextRead };
}

/**
 * Adds the register dependencies that hold in every serial order. A read follows its source (wr).
 * Readers of the initial state precede all writers (rw). A transaction that reads a version and
 * then writes the key installs the next version (ww), so all other readers precede it (rw). Elle
 * calls the last rule "writes follow reads" (Kingsbury & Alvaro, section 5.2); in a serial
 * execution it always holds.
 *
 * For example, if T writes x = 1, R reads 1, and U reads 1 and writes 2, the edges are T -wr-> R,
 * T -wr,ww-> U and R -rw-> U.
 */
export function* addRegisterEdges(
  history: TransactionHistory,
  registers: RegisterReadsFrom,
  versions: RegisterVersions,
  edges: EdgeList,
): Generator<CheckProgress, void> {
  const { includesKey, source, overwrite } = registers;
  const { firstVersion, nextVersion, firstInitialRead, nextRead } = versions;
  const initialReaders: number[] = [];
  const writers: number[] = [];
  for (let key = 0; key < includesKey.length; key++) {
    if ((key & 0xff) === 0) yield { done: key, of: includesKey.length };
    initialReaders.length = 0;
    writers.length = 0;
    for (let r = firstInitialRead[key]; r >= 0; r = nextRead[r]) initialReaders.push(transactionOf(history, r));
    for (let v = firstVersion[key], i = 0; v >= 0; v = nextVersion[v], i++) {
      if ((i & 0xfff) === 0) yield { done: key, of: includesKey.length };
      // The writers are needed only as targets for the readers of the initial state.
      if (initialReaders.length > 0) writers.push(transactionOf(history, v));
      addOverwriteEdges(history, registers, versions, edges, v);
    }
    connectAllPairs(edges, initialReaders, writers, RW);
  }

  for (let m = 0; m < source.length; m++) {
    if ((m & 0x7fff) === 0) yield { done: m, of: source.length };
    const from = source[m];
    if (from < 0) continue;
    edges.add(transactionOf(history, from), transactionOf(history, m), WR);
    if (overwrite[m] >= 0) edges.add(transactionOf(history, from), transactionOf(history, m), WW);
  }
}

/** Orders the readers of a version before the transactions that read and then overwrote it. */
function addOverwriteEdges(
  history: TransactionHistory,
  { overwrite }: RegisterReadsFrom,
  { firstRead, nextRead }: RegisterVersions,
  edges: EdgeList,
  version: number,
): void {
  const readers: number[] = [];
  const overwriters: number[] = [];
  for (let r = firstRead[version]; r >= 0; r = nextRead[r]) {
    readers.push(transactionOf(history, r));
    if (overwrite[r] >= 0) overwriters.push(transactionOf(history, r));
  }
  connectAllPairs(edges, readers, overwriters, RW);
}
