import { NO_MACHINE, NO_OP, type OpId } from '../../core/ids.ts';
import { nodeReference } from '../../core/references.ts';
import type { LogShippingMessage, ReplicationLogEntry } from '../../protocols/log-shipping/index.ts';
import { encodeTerm, termNumberOf } from '../../protocols/log-shipping/log.ts';
import { sqlRules } from '../../protocols/mvcc/rules.ts';
import { attachSession, findAbandonedTxn, sendResult } from '../../protocols/mvcc/sql-server.ts';
import type { Process } from '../../sim/process.ts';
import {
  binlog,
  findConflictCause,
  findReplicationConflict,
  loadErrantTransactions,
  recoverState,
  saveErrantTransactions,
} from './binlog.ts';
import { replicaStatus } from './replication-status.ts';
import { rules } from './rules.ts';
import { executeStatement, killStatement, onLockTimeout, resumeStatement } from './statements.ts';
import { abort, beginTxn, commit, onBinlogFlushed, onCommitWaitOver, onSemiSyncTimeout } from './transactions.ts';
import {
  type AdminCommand,
  type BinlogTransaction,
  type MysqlConfig,
  type MysqlEffects,
  type MysqlEnv,
  type MysqlMessage,
  type MysqlState,
  mysqlTimers,
  type Query,
  SERVER_GONE_ERROR,
} from './types.ts';

/** A MySQL server, source or replica. */
export const mysqlServer: Process<MysqlState, ReplicationLogEntry<BinlogTransaction>, MysqlMessage, MysqlConfig> = {
  boot(env, effects, start) {
    const source = start === undefined || start.leader < 0 ? (env.peers[0] ?? env.self) : start.leader;
    const replication = binlog.loadSource(env, { source, term: encodeTerm(1, source) });
    const state = recoverState(env.disk.records, replication.source, replication.term, loadErrantTransactions(env.disk), env.self);
    binlog.start(env, state, effects);
    if (start !== undefined) binlog.saveSource(env, effects, replication);
    else effects.because?.(rules.recovered, { node: env.self });
    return state;
  },

  onCall(env, state, effects, call, message) {
    switch (message.kind) {
      case 'query':
        onQuery(env, state, effects, call, message);
        return;
      case 'session':
        attachSession(state, effects, message.txn, call);
        return;
      case 'cancel':
        onKill(env, state, effects, call);
        return;
      case 'promote':
      case 'replica':
      case 'clone':
      case 'threads':
      case 'status':
        onAdmin(env, state, effects, call, message);
        return;
      default:
        binlog.onCall(env, state, effects, call, message as LogShippingMessage<BinlogTransaction>);
        tryResumeSemiSync(env, state, effects);
    }
  },

  onResponse(env, state, effects, call, message) {
    if (call === state.stream && call !== state.confirmedStream) {
      state.confirmedStream = call;
      state.failedConnects = 0;
      effects.because?.(rules.ioThreadConnected, { node: env.self });
    }
    binlog.onResponse(env, state, effects, call, message as LogShippingMessage<BinlogTransaction>);
  },

  onMessage(env, state, effects, _from, message) {
    if (message.kind === 'logged') {
      binlog.onLogged(env, state, effects, message.length);
      reportConflict(env, state, effects);
    } else if (message.kind === 'synced') onBinlogFlushed(env, state, effects, message.call);
    else if (message.kind === 'safe') {
      onCommitWaitOver(env, state, effects, message.call);
    } else if (message.kind === 'free') resumeStatement(env, state, effects, message.txn);
  },

  onClose(env, state, effects, call, reason) {
    const wasConnecting = call === state.stream && call !== state.confirmedStream;
    if (binlog.onClose(env, state, effects, call, reason)) {
      if (wasConnecting) onConnectFailed(env, state, effects);
      return;
    }
    const txn = findAbandonedTxn(state, call);
    if (txn !== undefined) abort(env, state, effects, txn);
  },

  onTimer(env, state, effects, kind, tag) {
    if (kind === mysqlTimers.semiSync) onSemiSyncTimeout(env, state, effects, tag);
    else if (kind === mysqlTimers.lockWait) onLockTimeout(env, state, effects, tag);
    else binlog.onTimer(env, state, effects, kind, tag);
  },

  onConfig(env, state, effects) {
    // Disabling and re-enabling semi-synchronous replication cancels an earlier fallback to
    // asynchronous mode (ReplSemiSyncMaster::enableMaster).
    if (env.config.requiredAcks === 0) state.semiSyncActive = true;
    binlog.onQuorumChanged(env, state, effects);
  },

  // Skipping idle time would skip connection attempts that count towards the limit.
  busy: ({ self, config }, { source, ioStopped, stream, confirmedStream }) =>
    config.retryCount > 0 && source !== self && !ioStopped && (stream === NO_OP || stream !== confirmedStream),

  pendingWork: (env, state, isReachable) => (state.ioStopped ? undefined : binlog.pendingWork(env, state, isReachable)),
};

/**
 * Resumes semi-synchronous replication once enough replicas have acknowledged the latest
 * transaction (ReplSemiSyncMaster::try_switch_on).
 */
function tryResumeSemiSync(env: MysqlEnv, state: MysqlState, effects: MysqlEffects): void {
  if (
    state.semiSyncActive ||
    [...state.replicas.values()].filter(({ received }) => received >= state.log.length).length < env.config.requiredAcks
  )
    return;
  state.semiSyncActive = true;
  effects.because?.(rules.semiSyncResumed, { node: env.self });
}

function reportConflict(env: MysqlEnv, state: MysqlState, effects: MysqlEffects): void {
  const text = state.source === env.self ? undefined : findReplicationConflict(state);
  if (text !== undefined) effects.because?.(rules.conflict, { node: env.self, text, causedBy: findConflictCause(state) });
}

function onQuery(env: MysqlEnv, state: MysqlState, effects: MysqlEffects, call: OpId, query: Query): void {
  const { statement } = query;
  const openTxn = query.txn === NO_OP ? undefined : state.txns.get(query.txn);
  if (openTxn !== undefined) openTxn.latestOp = query.op;
  if (openTxn === undefined && query.txn !== NO_OP) {
    // The transaction was lost with its connection, for example in a server restart.
    effects.because?.(sqlRules.connectionGone, { node: env.self });
    sendResult(effects, call, { status: 'fail', error: SERVER_GONE_ERROR, transactionEnded: true });
    return;
  }
  if (openTxn !== undefined && (statement.kind === 'commit' || statement.kind === 'rollback')) effects.close(openTxn.session);
  switch (statement.kind) {
    case 'begin':
      effects.because?.(sqlRules.began, { node: env.self, isolation: query.isolation });
      // START TRANSACTION implicitly commits the open transaction.
      if (openTxn !== undefined) commit(env, state, effects, openTxn, call, { status: 'ok', txn: beginTxn(state, call, query).id });
      else sendResult(effects, call, { status: 'ok', txn: beginTxn(state, call, query).id });
      return;
    case 'commit':
      if (openTxn === undefined) sendResult(effects, call, { status: 'ok' });
      else commit(env, state, effects, openTxn, call, { status: 'ok' });
      return;
    case 'rollback':
      if (openTxn !== undefined) effects.because?.(sqlRules.rolledBack, { node: env.self });
      if (openTxn !== undefined) abort(env, state, effects, openTxn);
      sendResult(effects, call, { status: 'ok' });
      return;
    default:
      executeStatement(env, state, effects, openTxn ?? beginTxn(state, call, query), call, query);
  }
}

/** Handles KILL QUERY, which ends a lock wait but not a semi-synchronous wait (commitTrx). */
function onKill(env: MysqlEnv, state: MysqlState, effects: MysqlEffects, call: OpId): void {
  if (!killStatement(env, state, effects, call) && state.committing.has(call)) effects.because?.(rules.killIgnored, { node: env.self });
}

/** Stops the I/O thread once SOURCE_RETRY_COUNT attempts in a row have failed. */
function onConnectFailed(env: MysqlEnv, state: MysqlState, effects: MysqlEffects): void {
  const { retryCount } = env.config;
  state.failedConnects++;
  state.ioStopped = retryCount > 0 && state.failedConnects >= retryCount;
  effects.because?.(state.ioStopped ? rules.retriesExhausted : rules.connectFailed, {
    node: env.self,
    attempts: state.failedConnects,
    unreachable: state.source,
  });
  if (state.ioStopped) effects.cancel(mysqlTimers.replicaReconnect, 0);
}

function onAdmin(env: MysqlEnv, state: MysqlState, effects: MysqlEffects, call: OpId, admin: AdminCommand): void {
  switch (admin.kind) {
    case 'promote':
      sendResult(effects, call, { status: 'ok', ...promote(env, state, effects, admin.issuedBy ?? NO_OP) });
      return;
    case 'replica':
    case 'clone':
      changeSource(env, state, effects, admin.source, admin.kind === 'clone');
      effects.flush();
      sendResult(effects, call, { status: 'ok' });
      return;
    case 'status': {
      if (state.source === env.self) {
        const note = `Empty set (${env.config.names[env.self]} is a source; to ask a replica, type replica_status NODE)`;
        effects.because?.(rules.notReplica, { node: env.self });
        sendResult(effects, call, { status: 'ok', table: [], note });
        return;
      }
      const fields = Object.entries(replicaStatus(state, env.config, env.monotonicUs()));
      effects.because?.(rules.status, { node: env.self });
      sendResult(effects, call, { status: 'ok', table: fields.map(([field, value]) => ({ field, value: value ?? 'NULL' })) });
      return;
    }
    case 'threads':
      sendResult(effects, call, controlReplicaThreads(env, state, effects, admin));
  }
}

/**
 * Makes this replica a source: STOP REPLICA; RESET REPLICA ALL; SET GLOBAL super_read_only = OFF.
 */
function promote(env: MysqlEnv, state: MysqlState, effects: MysqlEffects, causedBy: OpId): { readonly note?: string } {
  if (state.source === env.self) return { note: "Replication thread(s) for channel '' are already stopped." };
  const { source } = state;
  discardRelayLog(env, state);
  state.sqlStopped = false;
  binlog.becomePrimary(
    env,
    state,
    effects,
    encodeTerm(termNumberOf(Math.max(state.term, state.log.items.at(-1)?.term ?? 0)) + 1, env.self),
  );
  effects.because?.(rules.promoted, { node: env.self, causedBy });
  if (source !== NO_MACHINE) effects.because?.(rules.secondSource, { node: env.self, source, causedBy });
  effects.announce?.('failover', `${nodeReference(env.self)} was promoted to source`);
  const { errants } = state;
  if (errants.length === 0) return {};
  // Errant transactions are in this server's binlog, and with GTIDs its replicas fetch every
  // transaction they lack.
  effects.because?.(rules.errantTransactions, { node: env.self });
  const previousOp = effects.op;
  for (const { op, change } of errants) {
    effects.serving(op);
    binlog.append(env, state, effects, change);
  }
  effects.serving(previousOp);
  saveErrantTransactions(env, state, effects, []);
  return {};
}

/**
 * Lets the SQL thread catch up, then discards the transactions that were received but not applied.
 */
function discardRelayLog(env: MysqlEnv, state: MysqlState): void {
  binlog.applyAll(state);
  if (state.applied === state.log.length) return;
  state.log.truncate(state.applied);
  state.flushed = Math.min(state.flushed, state.applied);
  env.disk.rewrite(state.log.items.slice());
}

/**
 * Runs CHANGE REPLICATION SOURCE TO … SOURCE_AUTO_POSITION=1; START REPLICA. With `clone`, erases
 * the local data first.
 */
function changeSource(env: MysqlEnv, state: MysqlState, effects: MysqlEffects, source: number, clone: boolean): void {
  if (state.source === env.self) state.applied = state.log.length;
  else discardRelayLog(env, state);
  if (clone) {
    const { stream, replicas } = state;
    for (const call of [...state.committing.keys(), ...state.blocked.map((blocked) => blocked.call)]) effects.close(call);
    for (const { session } of state.txns.values()) if (session !== NO_OP) effects.close(session);
    env.disk.rewrite([]);
    Object.assign(state, recoverState([], state.source, state.term, [], env.self), {
      stream,
      replicas,
      lastGtidNumber: state.lastGtidNumber,
    });
    saveErrantTransactions(env, state, effects, []);
  }
  state.ioStopped = false;
  state.failedConnects = 0;
  state.sqlStopped = false;
  effects.because?.(rules.sqlThreadStarted, { node: env.self });
  effects.because?.(clone ? rules.cloned : rules.sourceChanged, { node: env.self, source });
  binlog.follow(env, state, effects, source);
  binlog.releaseWaiters(env, state, effects);
}

function controlReplicaThreads(
  env: MysqlEnv,
  state: MysqlState,
  effects: MysqlEffects,
  { which, run: start, issuedBy: causedBy = NO_OP }: Extract<AdminCommand, { readonly kind: 'threads' }>,
): { readonly status: 'ok' | 'fail'; readonly error?: string } {
  if (state.source === env.self && start) effects.because?.(rules.notReplica, { node: env.self });
  if (state.source === env.self)
    return start
      ? {
          status: 'fail',
          error: 'ERROR 1200 (HY000): The server is not configured as replica; fix in config file or with CHANGE REPLICATION SOURCE TO',
        }
      : { status: 'ok' };
  if (which !== 'io') state.sqlStopped = !start;
  if (which !== 'sql' && start && state.ioStopped) {
    state.failedConnects = 0;
    effects.because?.(rules.ioThreadStarted, { node: env.self });
  }
  if (which !== 'sql') state.ioStopped = !start;
  if (which !== 'sql' && !start) effects.because?.(rules.ioThreadStopped, { node: env.self, causedBy });
  if (start ? which !== 'io' : which === 'sql')
    effects.because?.(start ? rules.sqlThreadStarted : rules.sqlThreadStopped, { node: env.self, causedBy });
  if (state.ioStopped) {
    if (state.stream !== NO_OP) effects.close(state.stream);
    state.stream = NO_OP;
    effects.cancel(mysqlTimers.replicaReconnect, 0);
  } else binlog.connect(env, state, effects);
  binlog.replay(env, state, effects);
  reportConflict(env, state, effects);
  return { status: 'ok' };
}
