import { SharedMap } from '../../../core/copy.ts';
import type { OpId } from '../../../core/ids.ts';

/**
 * A transaction tracked by serializable snapshot isolation (SSI), as in PostgreSQL's predicate.c.
 * Every snapshot isolation anomaly has a pivot: a transaction with an incoming and an outgoing
 * rw-conflict, where the target of the outgoing one commits first. SSI aborts the pivot or a
 * neighbour, even if no anomaly would have occurred.
 *
 * See Ports and Grittner, Serializable Snapshot Isolation in PostgreSQL, VLDB 2012; Cahill, Röhm
 * and Fekete, SIGMOD 2008.
 */
interface SerializableTxn {
  readonly id: OpId;
  /** The number of serializable commits before this transaction took its snapshot. */
  readonly snapshotSeq: number;
  readonly reads: SharedMap<string, true>;
  /** Transactions that read a version which this one overwrote. */
  readonly inConflicts: Set<OpId>;
  /** Transactions that overwrote a version which this one read, each with the first such row. */
  readonly outConflicts: Map<OpId, string>;
  /** The commit sequence number, or 0 if the transaction has not committed. */
  commitSeq: number;
  wrote: boolean;
  doomed: boolean;
}

export interface SsiState {
  readonly txns: Map<OpId, SerializableTxn>;
  commits: number;
}

export function newSsiState(): SsiState {
  return { txns: new Map(), commits: 0 };
}

/** The DETAIL text of a serialization failure. */
export type SerializationFailure = string;
const pivotFailure = (when: string): SerializationFailure =>
  `Reason code: Canceled on identification as a pivot, ${when}.`;

export function beginSerializable(ssi: SsiState, id: OpId): void {
  const base = {
    id,
    snapshotSeq: ssi.commits,
    reads: new SharedMap<string, true>(),
    inConflicts: new Set<OpId>(),
    outConflicts: new Map<OpId, string>(),
  };
  ssi.txns.set(id, { ...base, commitSeq: 0, wrote: false, doomed: false });
}

/**
 * Records a read and its rw-conflicts with `writers`, whose versions of the row it cannot see.
 * Returns a failure if the reader must abort.
 */
export function checkReadConflicts(
  ssi: SsiState,
  id: OpId,
  key: string,
  writers: readonly OpId[],
): SerializationFailure | undefined {
  const current = ssi.txns.get(id);
  if (current === undefined) return undefined;
  if (current.doomed) return pivotFailure('during conflict out checking');
  current.reads.set(key, true);
  for (const writer of writers) {
    const other = ssi.txns.get(writer);
    if (other === undefined || other.doomed || other === current) continue;
    const reason = flagRwConflict(ssi, current, other, current, key);
    if (reason !== undefined) return reason;
  }
  return undefined;
}

/**
 * Records a write's rw-conflicts with concurrent readers of the row. Returns a failure if the
 * writer must abort.
 */
export function checkWriteConflicts(ssi: SsiState, id: OpId, key: string): SerializationFailure | undefined {
  const current = ssi.txns.get(id);
  if (current === undefined) return undefined;
  if (current.doomed) return pivotFailure('during conflict in checking');
  current.wrote = true;
  for (const other of ssi.txns.values()) {
    const concurrent = other.commitSeq === 0 || other.commitSeq > current.snapshotSeq;
    if (other === current || other.doomed || !concurrent || !other.reads.has(key)) continue;
    const reason = flagRwConflict(ssi, other, current, current, key);
    if (reason !== undefined) return reason;
  }
  return undefined;
}

/** A row of which a transaction missed a committed change. Every transaction that SSI aborts has one. */
export function findMissedRow({ txns }: SsiState, id: OpId): string {
  const conflicts = [...(txns.get(id)?.outConflicts ?? [])];
  return conflicts.find(([writer]) => txns.get(writer)?.commitSeq !== 0)?.[1] ?? 'a row';
}

const isReadOnly = (txn: SerializableTxn): boolean => txn.commitSeq > 0 && !txn.wrote;

/**
 * Records that `reader` missed a write by `writer`, and checks for a pivot
 * (OnConflict_CheckForSerializationFailure). `current` is whichever of the two is executing.
 */
function flagRwConflict(
  ssi: SsiState,
  reader: SerializableTxn,
  writer: SerializableTxn,
  current: SerializableTxn,
  key: string,
): SerializationFailure | undefined {
  if (reader.outConflicts.has(writer.id)) return undefined;
  reader.outConflicts.set(writer.id, key);
  writer.inConflicts.add(reader.id);
  const dangerous = writerIsPivot(ssi, reader, writer) || readerIsPivot(ssi, reader, writer);
  if (!dangerous) return undefined;
  if (current === writer) return pivotFailure('during write');
  if (writer.commitSeq > 0) return `Reason code: Canceled on conflict out to pivot ${writer.id}, during read.`;
  writer.doomed = true;
  return undefined;
}

/** Whether there are rw-conflicts reader → writer → third, where `third` committed first. */
function writerIsPivot({ txns }: SsiState, reader: SerializableTxn, writer: SerializableTxn): boolean {
  return [...writer.outConflicts.keys()].some((id) => {
    const third = txns.get(id);
    if (third === undefined || third.commitSeq === 0) return false;
    const commitsBefore = (txn: SerializableTxn): boolean => txn.commitSeq === 0 || third.commitSeq <= txn.commitSeq;
    const isSafeReader = isReadOnly(reader) && third.commitSeq > reader.snapshotSeq;
    return commitsBefore(reader) && commitsBefore(writer) && !isSafeReader;
  });
}

/**
 * Whether there are rw-conflicts first → reader → writer, where `writer` committed before the
 * others.
 */
function readerIsPivot({ txns }: SsiState, reader: SerializableTxn, writer: SerializableTxn): boolean {
  if (writer.commitSeq === 0 || isReadOnly(reader)) return false;
  return [...reader.inConflicts].some((id) => {
    const first = txns.get(id);
    if (first === undefined || first.doomed) return false;
    const committedEarlier = first.commitSeq !== 0 && first.commitSeq < writer.commitSeq;
    const isSafeReader = isReadOnly(first) && first.snapshotSeq < writer.commitSeq;
    return !committedEarlier && !isSafeReader;
  });
}

/**
 * Commits a transaction unless it is doomed, and dooms any uncommitted pivot that conflicts with it
 * (PreCommit_CheckForSerializationFailure).
 */
export function commitSerializable(ssi: SsiState, id: OpId): SerializationFailure | undefined {
  const current = ssi.txns.get(id);
  if (current === undefined) return undefined;
  if (current.doomed) return pivotFailure('during commit attempt');
  const isActive = (txn: SerializableTxn | undefined): txn is SerializableTxn =>
    txn !== undefined && txn.commitSeq === 0 && !txn.doomed;
  for (const nearId of current.inConflicts) {
    const near = ssi.txns.get(nearId);
    if (isActive(near) && [...near.inConflicts].some((farId) => farId === id || isActive(ssi.txns.get(farId))))
      near.doomed = true;
  }
  current.commitSeq = ++ssi.commits;
  pruneCommitted(ssi);
  return undefined;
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
 * Drops transactions that committed before every active one began, since they can cause no new
 * conflicts.
 */
function pruneCommitted({ txns, commits }: SsiState): void {
  let oldest = commits;
  for (const txn of txns.values()) if (txn.commitSeq === 0) oldest = Math.min(oldest, txn.snapshotSeq);
  for (const txn of [...txns.values()]) if (txn.commitSeq > 0 && txn.commitSeq <= oldest) txns.delete(txn.id);
}
