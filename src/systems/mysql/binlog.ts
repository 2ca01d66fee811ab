import { type MachineId, NO_OP, type OpId } from '../../core/ids.ts';
import { createLogShippingState, LogShipping, type ReplicationLogEntry } from '../../protocols/log-shipping/index.ts';
import { addRowVersion, latestRowVersion, oldestSnapshot } from '../../protocols/mvcc/row-versions.ts';
import { createSqlState } from '../../protocols/mvcc/sql-server.ts';
import { rules } from './rules.ts';
import type {
  BinlogTransaction,
  ErrantTransaction,
  Gtid,
  MysqlConfig,
  MysqlEffects,
  MysqlEnv,
  MysqlMessage,
  MysqlState,
  RowEvent,
} from './types.ts';

// Binlog replication, and how a server's rows follow from its log.
//
// `state.log` is the binlog on a source, and the relay log (what was received from the source) on a replica. Errant
// transactions, which a replica has executed but its source has not, are kept beside it in `state.errants`. If b
// accepts a write after applying 3 transactions, that write has `after: 3`, and a restart replays it after the third.
// It stays in that list even if it later enters the log, as when b is promoted, so that a restart or a clone rebuilds the
// rows in the order of execution. Its log entry is then skipped, as MySQL skips a GTID that it has executed.

const ERRANTS_FILE = 'errants';

/**
 * The stages a commit waits for: the local binlog flush, then optionally a semi-synchronous
 * acknowledgement.
 */
export const WAIT_LOCAL_FLUSH = 'sync_binlog=1';
export const WAIT_SEMI_SYNC = 'semi-synchronous';

/** The default reconnection interval (SOURCE_CONNECT_RETRY). */
export const CONNECT_RETRY_US = 60_000_000;

/** Log shipping configured as MySQL binlog replication. */
export const binlog = new LogShipping<BinlogTransaction, MysqlState, MysqlConfig, MysqlMessage>({
  server: 'mysqld',
  // An idle replica sends nothing. The source sends a heartbeat after half of replica_net_timeout.
  callTimeouts: ({ netTimeoutUs }) => ({
    dialUs: netTimeoutUs,
    silenceUs: netTimeoutUs,
    tcpBackoff: [Number.POSITIVE_INFINITY, netTimeoutUs / 2],
  }),
  reconnectDelayUs: [CONNECT_RETRY_US, CONNECT_RETRY_US],
  reconnectsImmediately: true,
  // With sync_binlog=1, the dump thread sends only transactions that are already flushed
  // (MYSQL_BIN_LOG::ordered_commit).
  eager: false,
  formatPosition: (at) => `transaction ${at}`,
  describeFailoverCondition: () => 'MySQL replication has no automatic failover',
  quorum({ peers, self, config: { requiredAcks } }, state, { level }) {
    if (level === WAIT_LOCAL_FLUSH || !state.semiSyncActive || requiredAcks === 0 || state.source !== self)
      return undefined;
    // A replica acknowledges a transaction once it is in the relay log, flushed or not
    // (sync_relay_log).
    return { need: requiredAcks, of: peers.filter((peer) => peer !== self), stage: 'received' };
  },
  // The server passes `synced` to `onBinlogFlushed`, and `safe` to `onCommitWaitOver`.
  onReplicated: (env, _state, effects, { op, level }) =>
    effects.send(env.self, { kind: level === WAIT_LOCAL_FLUSH ? 'synced' : 'safe', call: op }),
  apply(state, entry, at) {
    if (!wasExecutedAsErrant(state, entry)) applyTransaction(state, entry.op, entry.change);
    for (const errant of state.errants) if (errant.after === at) applyTransaction(state, errant.op, errant.change);
  },
  isReplayPaused: (state) => state.sqlStopped || findConflictingEvent(state) !== undefined,
  onTruncated: keepAsErrant,
  describeHistory: listGtids,
});

/** The transactions that a server has executed or received. */
export function listGtids({ log, errants }: MysqlState): readonly Gtid[] {
  return [...log.items, ...errants].map(({ change }) => change.gtid);
}

type Commit = Pick<ErrantTransaction, 'op' | 'change'>;

/** The GTID alone is not enough, because a server that has lost its data counts from 1 again. */
const idOf = ({ op, change }: Commit): string => `${op}:${change.gtid.number}`;

const wasExecutedAsErrant = ({ errants }: MysqlState, commit: Commit): boolean =>
  errants.some((errant) => errant.op === commit.op && idOf(errant) === idOf(commit));

/** The transactions that are still errant, because they are not in the log. */
export function unloggedErrants({ errants, log }: MysqlState): readonly ErrantTransaction[] {
  if (errants.length === 0) return errants;
  const logged = new Set(log.items.map(idOf));
  return errants.filter((errant) => !logged.has(idOf(errant)));
}

/**
 * Turns the entries that a new source lacks into errant transactions, since MySQL does not undo them. If the log is cut
 * from 5 entries to 3, then entries 4 and 5, and the errant transactions that followed each, all get `after: 3`. They
 * stay in the order in which they were executed.
 */
function keepAsErrant(
  env: MysqlEnv,
  state: MysqlState,
  _effects: MysqlEffects,
  removed: readonly ReplicationLogEntry<BinlogTransaction>[],
): void {
  const after = state.log.length;
  const errants = state.errants.filter((errant) => errant.after <= after);
  for (const [i, { op, change }] of removed.entries()) {
    const oldPosition = after + i + 1;
    if (!wasExecutedAsErrant(state, { op, change })) errants.push({ after, op, change });
    for (const errant of state.errants) if (errant.after === oldPosition) errants.push({ ...errant, after });
  }
  replaceErrantTransactions(env, state, errants);
}

/** Call this when the log is rewritten. Each `after` is a position in the log, so both must become durable together. */
export function replaceErrantTransactions(
  env: MysqlEnv,
  state: MysqlState,
  errants: readonly ErrantTransaction[],
): void {
  state.errants = errants;
  env.disk.saveAndSync(ERRANTS_FILE, errants);
}

export function saveErrantTransactions(
  env: MysqlEnv,
  state: MysqlState,
  effects: MysqlEffects,
  errants: readonly ErrantTransaction[],
): void {
  state.errants = errants;
  env.disk.save(ERRANTS_FILE, errants);
  effects.flush();
}

function applyTransaction(state: MysqlState, op: OpId, { events }: BinlogTransaction): void {
  state.clock++;
  for (const { key, value } of events)
    addRowVersion(state.rows, key, { value, since: state.clock, by: op }, oldestSnapshot(state));
}

/**
 * Stops the SQL thread if it has reached a transaction that does not fit this replica's rows. Call
 * it after every replay: repairing the rows later does not restart the thread.
 */
export function stopOnApplyError(env: MysqlEnv, state: MysqlState, effects: MysqlEffects): void {
  if (state.source === env.self || state.sqlStopped || state.applied >= state.flushed) return;
  const next = state.log.at(state.applied);
  const event = findConflictingEvent(state);
  if (next === undefined || event === undefined) return;
  state.sqlStopped = true;
  state.applyError = { gtid: next.change.gtid, message: formatApplyError(event) };
  // The cause is the errant write that made the row diverge, if there is one.
  const errant = state.errants.findLast(({ change }) => change.events.some(({ key }) => key === event.key));
  effects.because?.(rules.conflict, { node: env.self, text: state.applyError.message, causedBy: (errant ?? next).op });
}

/** Finds an insert of an existing row, or a change to a missing one, in the next transaction to apply. */
function findConflictingEvent(state: MysqlState): RowEvent | undefined {
  const next = state.log.at(state.applied);
  if (next === undefined || wasExecutedAsErrant(state, next)) return undefined;
  return next.change.events.find(({ kind, key }) => {
    const exists = latestRowVersion(state.rows, key).value !== null;
    return kind === 'insert' ? exists : !exists;
  });
}

/** Formats an applier worker's error for a row event that cannot be applied (rpl_reporting). */
function formatApplyError({ kind, key }: RowEvent): string {
  const event = { insert: 'Write_rows', update: 'Update_rows', delete: 'Delete_rows' }[kind];
  const detail =
    kind === 'insert'
      ? `Duplicate entry '${key}' for key 'kv.PRIMARY', Error_code: 1062`
      : "Can't find record in 'kv', Error_code: 1032";
  return `Could not execute ${event} event on table shop.kv; ${detail}`;
}

/** Builds a server's startup state. It applies the errant transactions that precede the log, but not the log itself. */
export function recoverState(
  log: readonly ReplicationLogEntry<BinlogTransaction>[],
  source: MachineId,
  term: number,
  errants: readonly ErrantTransaction[],
  self: MachineId,
): MysqlState {
  const gtids = [...log, ...errants].map(({ change }) => change.gtid);
  const state: MysqlState = {
    ...createLogShippingState(log, source, term),
    ...createSqlState(),
    committing: new Map(),
    semiSyncActive: true,
    ackedCommits: 0,
    unackedCommits: 0,
    errants,
    ioStopped: false,
    sqlStopped: false,
    applyError: undefined,
    sourceError: undefined,
    clones: new Map(),
    confirmedStream: NO_OP,
    failedConnects: 0,
    lastGtidNumber: gtids.reduce((max, { server, number }) => (server === self ? Math.max(max, number) : max), 0),
  };
  for (const errant of errants) if (errant.after === 0) applyTransaction(state, errant.op, errant.change);
  return state;
}

export function loadErrantTransactions(disk: MysqlEnv['disk']): readonly ErrantTransaction[] {
  return disk.read<readonly ErrantTransaction[]>(ERRANTS_FILE) ?? [];
}
