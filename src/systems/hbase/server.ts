import { NO_MACHINE, NO_OP, type OpId } from '../../core/ids.ts';
import { zkErrors } from '../../protocols/zookeeper/errors.ts';
import { connectSession, zkCallTimeouts } from '../../protocols/zookeeper/session-connection.ts';
import type { ZnodeChange } from '../../protocols/zookeeper/transaction.ts';
import type { ZkReply } from '../../protocols/zookeeper/types.ts';
import type { Effects, Process } from '../../sim/process.ts';
import { initialAssignment } from './master.ts';
import { applyEdits, regionFromEdits } from './region.ts';
import { rules } from './rules.ts';
import {
  type HBaseConfig,
  type HBaseEffects,
  type HBaseMessage,
  type HBaseQuery,
  hostOfProcess,
  NOT_SERVING_ERROR,
  RETRY_DELAY_US,
  type RegionAssignment,
  type RegionServerState,
  RPC_TIMEOUTS,
  regionServerTimers,
  type ServerEnv,
  serverZnodePath,
  type Wal,
  zkSessionId,
} from './types.ts';
import {
  closeWal,
  newWal,
  onWalConnectionClosed,
  onWalResponse,
  openInitialWal,
  recordWait,
  requestWalLease,
  shipEdits,
  writeWalBatch,
} from './wal.ts';

/**
 * hbase.lease.recovery.first.timeout: roughly how long HDFS takes to close a dead writer's file.
 */
const LEASE_RECOVERY_US = 4_000_000;

/** hbase.regionserver.wal.sync.timeout: a server aborts if a write waits this long for its WAL. */
const WAL_SYNC_TIMEOUT_US = 300_000_000;

/** The ZooKeeper request that creates the ephemeral znode marking a region server as alive. */
export const createServerZnode = (session: number): ZnodeChange => ({
  kind: 'create',
  key: serverZnodePath(session),
  value: '',
  ephemeral: true,
  session,
});

/**
 * A region server. It stores no data locally, and assumes that it owns the region until it is told
 * otherwise.
 */
export const regionServer: Process<RegionServerState, number, HBaseMessage, HBaseConfig> = {
  boot(env, effects, start) {
    const server = newIncarnation(env);
    if (start !== undefined && !start.cold) {
      const wal = start.leader === env.self ? newWal(1) : undefined;
      Object.assign(server, {
        registered: true,
        assignment: initialAssignment(start.leader),
        region: regionFromEdits([]),
        wal,
      });
      if (wal !== undefined) openInitialWal(env, effects, wal);
    }
    connect(env, server, effects);
    return server;
  },

  onCall(env, server, effects, call, message) {
    const { assignment, wal, region } = server;
    if (effects.because !== undefined && message.kind === 'owner?') traceBlockedReassignment(env, server, effects);
    if (message.kind === 'query') onQuery(env, server, effects, message.id, message.query);
    else if (message.kind === 'owner?' && assignment !== undefined)
      effects.reply(call, { kind: 'owner', at: assignment.at, epoch: assignment.epoch });
    else if (message.kind === 'tail' && wal?.online === true && wal.epoch === message.epoch) {
      wal.secondaries.add(call);
      effects.sendOnCall(call, { kind: 'edits', edits: region?.edits.items.slice(0, wal.shipped) ?? [] });
    } else effects.close(call);
  },

  onResponse(env, server, effects, call, response) {
    const message = response as HBaseMessage;
    const { wal, region } = server;
    if (call === server.zk.call) onZooKeeperReply(env, server, effects, response as ZkReply);
    else if (call === server.master && message.kind === 'assigned') onAssigned(env, server, effects, message);
    else if (call === server.primary && message.kind === 'edits') {
      if (server.awaitsSnapshot || region === undefined) server.region = regionFromEdits(message.edits);
      else applyEdits(region, message.edits);
      effects.because?.(rules.copied, { node: env.self });
      server.awaitsSnapshot = false;
    } else if (wal?.calls.has(call) === true) {
      if (message.kind === 'lease lost')
        abort(env, server, effects, 'another server had taken over its write-ahead log');
      else onWalResponse(env, server, effects, wal, call, message);
    }
  },

  onClose(env, server, effects, call) {
    const { wal, zk } = server;
    if (wal?.calls.has(call) === true && !onWalConnectionClosed(env, server, effects, wal, call))
      abort(env, server, effects, 'no DataNode accepted its new write-ahead log file');
    wal?.secondaries.delete(call);
    if (call === zk.call) zk.call = NO_OP;
    else if (call === server.master) {
      server.master = NO_OP;
      server.masterLost = true;
    } else if (call === server.primary) server.primary = NO_OP;
    else return;
    effects.timer(regionServerTimers.reconnect, 0, RETRY_DELAY_US, RETRY_DELAY_US);
  },

  onTimer(env, server, effects, kind) {
    if (kind === regionServerTimers.reconnect) connect(env, server, effects);
    else if (server.wal === undefined) return;
    else if (kind === regionServerTimers.logSyncTimeout) checkWalSyncTimeout(env, server, effects, server.wal);
    else if (kind === regionServerTimers.logPoll) shipEdits(server, effects, server.wal);
    else requestWalLease(env, effects, server.wal);
  },

  scheduledWork(_env, { wal, region }) {
    const hasUnshipped = wal?.online === true && wal.shipped < (region?.edits.length ?? 0);
    return hasUnshipped ? 'replication to the secondary replicas' : undefined;
  },

  pendingWork(env, { wal, assignment, awaitsSnapshot }, reach) {
    if (wal?.stage === 'create' && wal.online) return 'a new WAL file';
    const at = assignment?.at ?? NO_MACHINE;
    // Without HDFS, the master or ZooKeeper, the region may never make progress.
    const isReachable = (process: string): boolean => env.machinesRunning(process).some((node) => reach(node, at));
    if (at === NO_MACHINE || !reach(at) || !['namenode', 'datanode', 'master', 'zookeeper'].every(isReachable))
      return undefined;
    if (wal !== undefined) return wal.stage === 'write' ? undefined : 'a new WAL file';
    return awaitsSnapshot && reach(hostOfProcess(env, 'master')) ? 'catch-up of a secondary replica' : undefined;
  },
};

/**
 * A start count on disk models the start code that distinguishes a server's incarnations in HBase.
 */
function newIncarnation(env: ServerEnv): RegionServerState {
  const startCount = env.disk.records[0] ?? 0;
  env.disk.rewrite([startCount + 1]);
  const zk = { session: zkSessionId(env.self, startCount), at: hostOfProcess(env, 'zookeeper'), call: NO_OP };
  return {
    zk,
    registered: false,
    master: NO_OP,
    primary: NO_OP,
    masterLost: false,
    awaitsSnapshot: true,
    assignment: undefined,
    region: undefined,
    wal: undefined,
  };
}

/** Opens any missing connections to ZooKeeper, the master and the primary. */
function connect(env: ServerEnv, server: RegionServerState, effects: HBaseEffects): void {
  const { zk, assignment } = server;
  const { session } = zk;
  effects.serving(NO_OP);
  if (!server.registered) {
    const create = { kind: 'change', session, seen: 0, change: createServerZnode(session) };
    if (zk.call === NO_OP) zk.call = effects.call('zookeeper', zk.at, create, zkCallTimeouts(env.config, 1));
    return;
  }
  if (zk.call === NO_OP)
    connectSession(effects as Effects<never>, zk, zkCallTimeouts(env.config, env.machinesRunning('zookeeper').length));
  if (server.master === NO_OP)
    server.master = effects.call(
      'master',
      hostOfProcess(env, 'master'),
      { kind: 'report', at: env.self, session },
      RPC_TIMEOUTS,
    );
  if (
    server.primary !== NO_OP ||
    assignment === undefined ||
    assignment.at === NO_MACHINE ||
    assignment.at === env.self
  )
    return;
  server.awaitsSnapshot = true;
  server.primary = effects.call('regionserver', assignment.at, { kind: 'tail', epoch: assignment.epoch }, RPC_TIMEOUTS);
}

function onZooKeeperReply(env: ServerEnv, server: RegionServerState, effects: HBaseEffects, reply: ZkReply): void {
  server.zk.call = NO_OP;
  server.registered = reply.kind === 'done' || (reply.kind === 'error' && reply.error === zkErrors.nodeExists);
  if (reply.kind === 'expired') abort(env, server, effects, 'its ZooKeeper session had expired');
  else if (server.registered) connect(env, server, effects);
  else effects.timer(regionServerTimers.reconnect, 0, RETRY_DELAY_US, RETRY_DELAY_US);
}

function onAssigned(
  env: ServerEnv,
  server: RegionServerState,
  effects: HBaseEffects,
  assignment: RegionAssignment,
): void {
  server.masterLost = false;
  if (assignment.epoch <= (server.assignment?.epoch ?? 0)) return;
  if (server.wal !== undefined) {
    abort(env, server, effects, 'the master had declared it dead (YouAreDeadException)');
    return;
  }
  server.assignment = assignment;
  if (server.primary !== NO_OP) effects.close(server.primary);
  server.primary = NO_OP;
  connect(env, server, effects);
  if (assignment.session !== server.zk.session) return;
  server.wal = newWal(assignment.epoch);
  effects.because?.(rules.recovering, { server: env.self });
  effects.timer(regionServerTimers.leaseRecovery, 0, LEASE_RECOVERY_US, LEASE_RECOVERY_US);
}

/**
 * A region server does not recover in place: it aborts, and its supervisor restarts it with empty
 * state.
 */
function abort(env: ServerEnv, server: RegionServerState, effects: HBaseEffects, why: string): void {
  const { zk, master, primary, wal } = server;
  effects.because?.(rules.aborted, { server: env.self, why });
  effects.because?.(rules.restarted, { server: env.self, why });
  if (wal !== undefined) closeWal(effects, wal);
  const waiting = [...(wal?.batch.map(([pending]) => pending) ?? []), ...(wal?.queue ?? [])].map(({ call }) => call);
  for (const call of [zk.call, master, primary, ...waiting, ...(wal?.secondaries ?? [])])
    if (call !== NO_OP) effects.close(call);
  for (const kind of Object.values(regionServerTimers)) effects.cancel(kind, 0);
  connect(env, Object.assign(server, newIncarnation(env)), effects);
}

/** Aborts if the oldest unlogged write is overdue, or else sets the timer for its deadline. */
function checkWalSyncTimeout(env: ServerEnv, server: RegionServerState, effects: HBaseEffects, wal: Wal): void {
  const oldest = wal.batch[0]?.[0] ?? wal.queue[0];
  wal.syncTimerSet = oldest !== undefined;
  if (oldest === undefined) return;
  const leftUs = oldest.deadlineUs - env.monotonicUs();
  effects.serving(NO_OP);
  if (leftUs > 0) effects.timer(regionServerTimers.logSyncTimeout, 0, leftUs, leftUs);
  else {
    effects.serving(oldest.call);
    effects.because?.(rules.walSyncTimedOut, {
      server: env.self,
      problem: wal.stage === 'lease' ? 'could not reach HDFS' : 'waited in vain for HDFS',
      limit: WAL_SYNC_TIMEOUT_US,
      unreachable: [...env.machinesRunning('namenode'), ...env.machinesRunning('datanode')],
    });
    effects.serving(NO_OP);
    abort(env, server, effects, 'a sync of its write-ahead log had timed out');
  }
}

/** Records why a server that has lost contact with the region's owner knows of no successor. */
function traceBlockedReassignment(env: ServerEnv, server: RegionServerState, effects: HBaseEffects): void {
  if (server.wal !== undefined || (server.primary !== NO_OP && !server.awaitsSnapshot)) return;
  if (server.masterLost)
    effects.because?.(rules.masterUnreachable, { server: env.self, unreachable: env.machinesRunning('master') });
  else if (server.zk.call === NO_OP)
    effects.because?.(rules.zooKeeperUnreachable, { server: env.self, unreachable: [server.zk.at] });
}

function onQuery(env: ServerEnv, server: RegionServerState, effects: HBaseEffects, id: OpId, query: HBaseQuery): void {
  const { wal, region } = server;
  const call = effects.op;
  const facts = { server: env.self };
  const online = wal?.online === true;
  if (query.verb === 'get' && region !== undefined && (online || query.timeline)) {
    if (online && server.masterLost) effects.because?.(rules.servedWithoutMaster, facts);
    effects.read?.(call);
    effects.because?.(online ? rules.fromMemory : rules.fromSecondary, facts);
    const outcome = { status: 'ok', value: region.rows.get(query.key) ?? null } as const;
    effects.reply(call, {
      kind: 'outcome',
      outcome: online ? outcome : { ...outcome, note: 'a secondary: isStale() = true' },
    });
  } else if (query.verb !== 'get' && online) {
    effects.because?.(rules.walAppendStarted, facts);
    effects.wrote?.(id, id);
    wal.queue = [...wal.queue, { call, id, mutation: query, deadlineUs: env.monotonicUs() + WAL_SYNC_TIMEOUT_US }];
    if (!wal.syncTimerSet) checkWalSyncTimeout(env, server, effects, wal);
    recordWait(effects, wal);
    writeWalBatch(env, server, effects, wal);
  } else {
    effects.because?.(rules.notOnline, {
      ...facts,
      why: wal === undefined ? 'the region was not assigned to it' : 'it had not yet replayed the write-ahead log',
    });
    effects.reply(call, { kind: 'retryable-error', error: NOT_SERVING_ERROR });
  }
}
