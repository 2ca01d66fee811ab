import { SharedMap } from '../../../core/copy.ts';
import type { OpId } from '../../../core/ids.ts';

// Serializable snapshot isolation (SSI), as in PostgreSQL's predicate.c. See Ports and Grittner, Serializable Snapshot
// Isolation in PostgreSQL, VLDB 2012; Cahill, Röhm and Fekete, SIGMOD 2008.
//
// An rw-conflict T1 → T2 means that T1 read a row without seeing T2's write to it, so T1 must come first in a serial
// order. Every snapshot isolation anomaly has a pivot: a transaction with an incoming and an outgoing rw-conflict,
// where the target of the outgoing one commits first. SSI aborts the pivot or a neighbour, even if no anomaly would
// have occurred.
//
// For example, T1 and T2 both read x and y. T1 writes x, which gives T2 → T1, and T2 writes y, which gives T1 → T2.
// When T1 commits, T2 becomes a pivot and is doomed.

interface SerializableTxn {
  readonly id: OpId;
  /** The number of serializable commits before this transaction took its snapshot. */
  readonly snapshotSeq: number;
  readonly reads: SharedMap<string, true>;
  /** Transactions that read a version which this one overwrote. */
  readonly inConflicts: Set<OpId>;
  /** Transactions that overwrote a version which this one read, each with the first such row. */
  readonly outConflicts: Map<OpId, string>;
  /** The transaction's place among the serializable commits, from 1, or 0 if it has not committed. */
  commitSeq: number;
  wrote: boolean;
  /** True if another transaction found this one to be a pivot. It aborts at its next check. */
  doomed: boolean;
}

export interface SsiState {
  readonly txns: Map<OpId, SerializableTxn>;
  commits: number;
}

export function newSsiState(): SsiState {
  return { txns: new Map(), commits: 0 };
}

/** Whether the transaction that is executing may go on. After `abort`, the caller must roll it back. */
type Verdict = 'proceed' | 'abort';

const hasCommitted = (txn: SerializableTxn): boolean => txn.commitSeq > 0;

/** Until a transaction has committed, it may still write. */
const isReadOnly = (txn: SerializableTxn): boolean => hasCommitted(txn) && !txn.wrote;

export function beginSerializable(ssi: SsiState, id: OpId): void {
  ssi.txns.set(id, {
    id,
    snapshotSeq: ssi.commits,
    reads: new SharedMap(),
    inConflicts: new Set(),
    outConflicts: new Map(),
    commitSeq: 0,
    wrote: false,
    doomed: false,
  });
}

/** Records a read and its rw-conflicts with `writers`, whose versions of the row it cannot see. */
export function checkReadConflicts(ssi: SsiState, id: OpId, key: string, writers: readonly OpId[]): Verdict {
  const reader = ssi.txns.get(id);
  if (reader === undefined) return 'proceed';
  if (reader.doomed) return 'abort';

  reader.reads.set(key, true);
  for (const writerId of writers) {
    const writer = ssi.txns.get(writerId);
    if (writer === undefined || writer.doomed || writer === reader) continue;
    const createsPivot = addRwConflict(ssi, reader, writer, key);
    if (!createsPivot) continue;
    // The writer is the one to abort, unless it is too late for that.
    if (hasCommitted(writer)) return 'abort';
    writer.doomed = true;
  }
  return 'proceed';
}

/** Records a write's rw-conflicts with concurrent readers of the row. */
export function checkWriteConflicts(ssi: SsiState, id: OpId, key: string): Verdict {
  const writer = ssi.txns.get(id);
  if (writer === undefined) return 'proceed';
  if (writer.doomed) return 'abort';

  writer.wrote = true;
  for (const reader of ssi.txns.values()) {
    const isConcurrent = !hasCommitted(reader) || reader.commitSeq > writer.snapshotSeq;
    if (reader === writer || reader.doomed || !isConcurrent || !reader.reads.has(key)) continue;
    const createsPivot = addRwConflict(ssi, reader, writer, key);
    if (createsPivot) return 'abort';
  }
  return 'proceed';
}

/** A row of which a transaction missed a committed change. Every transaction that SSI aborts has one. */
export function findMissedRow({ txns }: SsiState, id: OpId): string {
  for (const [writerId, key] of txns.get(id)?.outConflicts ?? []) {
    const writer = txns.get(writerId);
    // A writer that is no longer tracked has committed, since an abort also removes the conflict.
    if (writer === undefined || hasCommitted(writer)) return key;
  }
  return 'a row';
}

/**
 * Records the rw-conflict reader → writer. Returns true if it is new and makes one of the two a pivot among the
 * transactions that are still tracked (OnConflict_CheckForSerializationFailure).
 */
function addRwConflict(ssi: SsiState, reader: SerializableTxn, writer: SerializableTxn, key: string): boolean {
  if (reader.outConflicts.has(writer.id)) return false;
  reader.outConflicts.set(writer.id, key);
  writer.inConflicts.add(reader.id);
  return writerIsPivot(ssi, reader, writer) || readerIsPivot(ssi, reader, writer);
}

/** Whether there are rw-conflicts reader → writer → third, where `third` committed first and is still tracked. */
function writerIsPivot({ txns }: SsiState, reader: SerializableTxn, writer: SerializableTxn): boolean {
  return [...writer.outConflicts.keys()].some((id) => {
    const third = txns.get(id);
    if (third === undefined || !hasCommitted(third)) return false;
    return !committedBefore(reader, third) && !committedBefore(writer, third) && !isSafeReader(reader, third);
  });
}

/** Whether there are rw-conflicts first → reader → writer, where `writer` committed before the others. */
function readerIsPivot({ txns }: SsiState, reader: SerializableTxn, writer: SerializableTxn): boolean {
  if (!hasCommitted(writer) || isReadOnly(reader)) return false;
  return [...reader.inConflicts].some((id) => {
    const first = txns.get(id);
    if (first === undefined || first.doomed) return false;
    return !committedBefore(first, writer) && !isSafeReader(first, writer);
  });
}

function committedBefore(txn: SerializableTxn, committed: SerializableTxn): boolean {
  return hasCommitted(txn) && txn.commitSeq < committed.commitSeq;
}

/** In first → pivot → last, a read-only `first` causes no anomaly if it took its snapshot before `last` committed. */
function isSafeReader(first: SerializableTxn, last: SerializableTxn): boolean {
  return isReadOnly(first) && first.snapshotSeq < last.commitSeq;
}

/**
 * Commits a transaction unless it is doomed, and dooms the transactions that its commit turns into pivots
 * (PreCommit_CheckForSerializationFailure).
 */
export function commitSerializable(ssi: SsiState, id: OpId): Verdict {
  const committing = ssi.txns.get(id);
  if (committing === undefined) return 'proceed';
  if (committing.doomed) return 'abort';

  // Look for first → pivot → committing, where neither of the others has committed. `first` may be `committing` itself.
  const isActive = (txn: SerializableTxn | undefined): txn is SerializableTxn =>
    txn !== undefined && !hasCommitted(txn) && !txn.doomed;
  for (const pivotId of committing.inConflicts) {
    const pivot = ssi.txns.get(pivotId);
    if (!isActive(pivot)) continue;
    if ([...pivot.inConflicts].some((first) => first === id || isActive(ssi.txns.get(first)))) pivot.doomed = true;
  }

  committing.commitSeq = ++ssi.commits;
  pruneCommitted(ssi);
  return 'proceed';
}

export function abortSerializable(ssi: SsiState, id: OpId): void {
  if (!ssi.txns.delete(id)) return;
  for (const txn of ssi.txns.values()) {
    txn.inConflicts.delete(id);
    txn.outConflicts.delete(id);
  }
  pruneCommitted(ssi);
}

/**
 * Drops transactions that committed before every active one began, since they can cause no new conflicts. Their old
 * conflicts then stop counting too, so `writerIsPivot` misses a committed pivot whose `third` has been dropped.
 */
function pruneCommitted({ txns, commits }: SsiState): void {
  let oldest = commits;
  for (const txn of txns.values()) if (!hasCommitted(txn)) oldest = Math.min(oldest, txn.snapshotSeq);
  for (const txn of [...txns.values()]) if (hasCommitted(txn) && txn.commitSeq <= oldest) txns.delete(txn.id);
}
