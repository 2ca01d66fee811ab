import { SharedMap } from '../../core/copy.ts';
import { type MachineId, NO_OP, type OpId } from '../../core/ids.ts';
import type { Effects, Outcome } from '../../sim/process.ts';
import { createLockTable, type LockTable } from './locks.ts';
import {
  addRowVersion,
  createVersionedRows,
  oldestSnapshot,
  type RowValue,
  type VersionedRows,
  versionAtSnapshot,
  writersSince,
} from './row-versions.ts';
import { sqlRules } from './rules.ts';
import { describeSqlStatement, type SqlStatement } from './sql-statement.ts';

// The messages, transactions and connection handling that the MySQL and PostgreSQL servers share.

export interface SqlQuery<Isolation> {
  readonly kind: 'query';
  readonly statement: SqlStatement;
  /** The client's operation, for explanations. */
  readonly op: OpId;
  /** The enclosing transaction, or NO_OP for autocommit. */
  readonly txn: OpId;
  readonly client: MachineId;
  readonly isolation: Isolation;
}

/** A statement's result. `txn` is set if the statement began a transaction. */
export interface StatementResult extends Omit<Outcome, 'node'> {
  readonly txn?: OpId;
}

export interface QueryResult extends StatementResult {
  readonly kind: 'result';
}

export type SqlMessage<Query> =
  | Query
  | QueryResult
  /** Opens the connection that a transaction is tied to; closing it aborts the transaction. */
  | { readonly kind: 'session'; readonly txn: OpId }
  | { readonly kind: 'cancel' }
  /** From a server to itself: a commit may be acknowledged. */
  | { readonly kind: 'safe'; readonly call: OpId }
  /** From a server to itself: a transaction was granted the lock that it waited for. */
  | { readonly kind: 'free'; readonly txn: OpId };

type SqlEffects = Pick<Effects<SqlMessage<never>>, 'reply' | 'send' | 'close'>;

/** An open transaction. */
export interface SqlTxn<Isolation = unknown> {
  readonly id: OpId;
  readonly client: MachineId;
  readonly isolation: Isolation;
  /** True if the transaction was started by `begin`, false for autocommit. */
  readonly explicit: boolean;
  /** The operation of its latest statement, for explanations. */
  latestOp: OpId;
  /** The latest commit visible to the transaction; undefined until it takes a snapshot. */
  snapshot: number | undefined;
  readonly writes: SharedMap<string, RowValue>;
  /** True once the transaction is in the log and can no longer be rolled back. */
  committing: boolean;
  /** The client's connection, or NO_OP if the transaction has no dedicated one. */
  session: OpId;
}

/** The rows, transactions and locks of a server. A restart rebuilds only the rows. */
export interface SqlState<Txn, Query = unknown> {
  rows: VersionedRows;
  /** The sequence number of the latest visible commit. */
  clock: number;
  readonly txns: Map<OpId, Txn>;
  readonly locks: LockTable;
  /** The statements that are waiting for a row lock. */
  blocked: readonly { readonly txn: OpId; readonly call: OpId; readonly query: Query }[];
}

export function createSqlState<Txn, Query>(): SqlState<Txn, Query> {
  return { rows: createVersionedRows(), clock: 0, txns: new Map(), locks: createLockTable(), blocked: [] };
}

export function createTxn<Isolation>(
  id: OpId,
  { op, client, isolation, statement }: SqlQuery<Isolation>,
): SqlTxn<Isolation> {
  const explicit = statement.kind === 'begin';
  return {
    id,
    client,
    isolation,
    explicit,
    latestOp: op,
    snapshot: undefined,
    writes: new SharedMap(),
    committing: false,
    session: NO_OP,
  };
}

/** Ties a transaction to the connection `call`, or closes it if the transaction has ended. */
export function attachSession(state: SqlState<SqlTxn>, effects: SqlEffects, id: OpId, call: OpId): void {
  const txn = state.txns.get(id);
  if (txn === undefined) effects.close(call);
  else txn.session = call;
}

/** The transaction to roll back when the connection `call` closes, if there is one. */
export function findAbandonedTxn<Txn extends SqlTxn>(state: SqlState<Txn>, call: OpId): Txn | undefined {
  return [...state.txns.values()].find(({ session, committing }) => session === call && !committing);
}

/** Ends a transaction and makes its writes visible. It still holds its locks. */
export function publishWrites(state: SqlState<SqlTxn>, txn: SqlTxn): void {
  state.txns.delete(txn.id);
  state.clock++;
  for (const [key, value] of txn.writes.map)
    addRowVersion(state.rows, key, { value, since: state.clock, by: txn.id }, oldestSnapshot(state));
}

/** The commit that has logged a write to the key which is not visible yet, as its call and its operation. */
export function findPendingCommit(
  { txns, committing }: SqlState<SqlTxn> & { readonly committing: ReadonlyMap<OpId, { readonly txn: OpId }> },
  key: string,
): { readonly call: OpId; readonly op: OpId } | undefined {
  for (const [call, commit] of committing) {
    const txn = txns.get(commit.txn);
    if (txn?.writes.has(key) === true) return { call, op: txn.latestOp };
  }
  return undefined;
}

/** Identifies a commit. A row names its writer by `txn` where it was written, and by `op` elsewhere. */
export interface CommitId {
  readonly op: OpId;
  readonly txn: OpId;
}

/** Records that a transaction read a row as of a snapshot, unless it saw its own write. */
export function recordRowRead(
  { rows, txns }: SqlState<SqlTxn>,
  effects: Pick<Effects<never>, 'op' | 'read' | 'because'>,
  reader: SqlTxn,
  key: string,
  snapshot: number,
): void {
  if (effects.read === undefined) return;
  const writer = [...txns.values()].find(({ writes, committing }) => writes.has(key) && !committing);
  if (writer !== undefined)
    effects.because?.(writer === reader ? sqlRules.ownWriteRead : sqlRules.uncommittedHidden, {
      key,
      owner: writer.client,
    });
  if (writer === reader) return;
  const later = writersSince(rows, key, snapshot);
  const { by } = versionAtSnapshot(rows, key, snapshot);
  effects.read(effects.op, {
    stateOf({ op, txn }: CommitId, current) {
      if (later.includes(op) || later.includes(txn)) return 'stored';
      return by === op || by === txn ? 'visible' : current;
    },
  });
}

/** Wakes the transactions that were just granted a lock. */
export function wakeLockWaiters(
  { self }: { readonly self: MachineId },
  effects: SqlEffects,
  txns: readonly OpId[],
): void {
  for (const txn of txns) effects.send(self, { kind: 'free', txn });
}

export function sendResult(effects: SqlEffects, call: OpId, result: StatementResult): void {
  effects.reply(call, { kind: 'result', ...result });
}

/** A short label for diagrams and logs. `shortenError` abbreviates the server's error texts. */
export function describeSqlMessage(
  message: SqlMessage<SqlQuery<unknown>>,
  shortenError: (error: string) => string,
): string {
  switch (message.kind) {
    case 'query':
      return describeSqlStatement(message.statement);
    case 'result':
      if (message.error !== undefined) return shortenError(message.error);
      return message.value === undefined ? 'ok' : String(message.value ?? 'no value');
    case 'session':
      return 'connection';
    case 'safe':
      return 'commit complete';
    case 'free':
      return 'lock released';
    default:
      return message.kind;
  }
}
