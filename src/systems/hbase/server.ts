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
  type Mutation,
  NOT_SERVING_ERROR,
  RETRY_DELAY_US,
  type Region,
  type RegionAssignment,
  type RegionServerState,
  RPC_TIMEOUTS,
  regionServerTimers,
  type ServerEnv,
  serverZnodePath,
  type Wal,
  type WalEdit,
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
  waitingMutations,
  writeWalBatch,
} from './wal.ts';

// A region server first creates its ephemeral znode in ZooKeeper, and then reports to the master, which tells it the
// region's assignment. If that names this server, it is the owner (the primary): it recovers the write-ahead log, or
// WAL (wal.ts), and then serves reads and writes. Otherwise it is a secondary: it tails the primary's log, and serves
// only timeline reads, which may be stale.
//
// The calls to ZooKeeper, the master and the primary stay open. If one breaks, `connect` reopens it after a delay.
//
// `server.wal` gives the role. It is undefined on a secondary, and `wal.online` is false while a new owner recovers the
// log. An assignment's `epoch` rises with each reassignment. A *roll* is the primary's move to a new WAL file after it
// has lost a DataNode; it passes through the stages of a recovery except `recover`, and ends in the stage `write`.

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
      // A new cluster is already running (a warm start): the znode exists and the region is open.
      server.registered = true;
      server.assignment = initialAssignment(start.leader);
      server.region = regionFromEdits([]);
      if (start.leader === env.self) {
        server.wal = newWal(server.assignment.epoch);
        openInitialWal(env, effects, server.wal);
      }
    }
    connect(env, server, effects);
    return server;
  },

  onCall(env, server, effects, call, message) {
    const { assignment, wal, region } = server;
    switch (message.kind) {
      case 'query':
        onQuery(env, server, effects, message.id, message.query);
        return;
      // A client asks where the region is.
      case 'owner?':
        if (effects.because !== undefined) traceBlockedReassignment(env, server, effects);
        if (assignment === undefined) effects.close(call);
        else effects.reply(call, { kind: 'owner', at: assignment.at, epoch: assignment.epoch });
        return;
      // A secondary gets a snapshot of the edits shipped so far, and the later ones on the same call (`shipEdits`).
      case 'tail':
        if (wal?.online === true && wal.epoch === message.epoch) {
          wal.secondaries.add(call);
          effects.sendOnCall(call, { kind: 'edits', edits: region?.edits.items.slice(0, wal.shipped) ?? [] });
        } else effects.close(call);
        return;
      default:
        effects.close(call);
    }
  },

  onResponse(env, server, effects, call, response) {
    const message = response as HBaseMessage;
    const { wal } = server;
    if (call === server.zk.call) onZooKeeperReply(env, server, effects, response as ZkReply);
    else if (call === server.masterCall && message.kind === 'assigned') onAssigned(env, server, effects, message);
    else if (call === server.primaryCall && message.kind === 'edits')
      onPrimaryEdits(env, server, effects, message.edits);
    else if (wal?.calls.has(call) === true) {
      if (message.kind === 'lease lost')
        abort(env, server, effects, 'another server had taken over its write-ahead log');
      else onWalResponse(env, server, effects, wal, call, message);
    }
  },

  onClose(env, server, effects, call) {
    const { wal, zk } = server;
    if (wal?.calls.has(call) === true) {
      const canContinue = onWalConnectionClosed(env, server, effects, wal, call);
      if (!canContinue) abort(env, server, effects, 'no DataNode accepted its new write-ahead log file');
    } else if (call === zk.call) {
      zk.call = NO_OP;
      scheduleReconnect(effects);
    } else if (call === server.masterCall) {
      server.masterCall = NO_OP;
      server.masterLost = true;
      scheduleReconnect(effects);
    } else if (call === server.primaryCall) {
      server.primaryCall = NO_OP;
      scheduleReconnect(effects);
    } else wal?.secondaries.delete(call);
  },

  onTimer(env, server, effects, kind) {
    if (kind === regionServerTimers.reconnect) {
      connect(env, server, effects);
      return;
    }

    const { wal } = server;
    if (wal === undefined) return;
    if (kind === regionServerTimers.logSyncTimeout) checkWalSyncTimeout(env, server, effects, wal);
    else if (kind === regionServerTimers.logPoll) shipEdits(server, effects, wal);
    // The others are `leaseRecovery` and `logRetry`.
    else requestWalLease(env, effects, wal);
  },

  scheduledWork(_env, { wal, region }) {
    const hasUnshipped = wal?.online === true && wal.shipped < (region?.edits.length ?? 0);
    return hasUnshipped ? 'replication to the secondary replicas' : undefined;
  },

  pendingWork(env, { wal, assignment, awaitsSnapshot }, reach) {
    // This stage of a roll ends even if no DataNode is reachable, because the server then aborts.
    if (wal?.stage === 'create' && wal.online) return 'a new WAL file';

    // A restarted server registers with ZooKeeper, and then gets the assignment from the master.
    if (assignment === undefined) {
      const needed = [...env.machinesRunning('zookeeper'), hostOfProcess(env, 'master')];
      const canStart = needed.every((node) => reach(node) && needed.every((other) => reach(node, other)));
      return canStart ? 'the start of a region server' : undefined;
    }

    // Unless the owner can reach HDFS, the master and ZooKeeper, the region may never make progress.
    const owner = assignment.at;
    if (owner === NO_MACHINE || !reach(owner)) return undefined;
    const ownerReaches = (process: string): boolean => env.machinesRunning(process).some((node) => reach(node, owner));
    if (!['namenode', 'datanode', 'master', 'zookeeper'].every(ownerReaches)) return undefined;

    // The owner waits for its log, and a secondary for its snapshot.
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
    masterCall: NO_OP,
    primaryCall: NO_OP,
    masterLost: false,
    awaitsSnapshot: true,
    assignment: undefined,
    region: undefined,
    wal: undefined,
  };
}

function scheduleReconnect(effects: HBaseEffects): void {
  effects.timer(regionServerTimers.reconnect, 0, RETRY_DELAY_US, RETRY_DELAY_US);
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

  if (server.masterCall === NO_OP) {
    const report = { kind: 'report', at: env.self, session };
    server.masterCall = effects.call('master', hostOfProcess(env, 'master'), report, RPC_TIMEOUTS);
  }

  const isSecondary = assignment !== undefined && assignment.at !== NO_MACHINE && assignment.at !== env.self;
  if (isSecondary && server.primaryCall === NO_OP) {
    const tail = { kind: 'tail', epoch: assignment.epoch };
    server.awaitsSnapshot = true;
    server.primaryCall = effects.call('regionserver', assignment.at, tail, RPC_TIMEOUTS);
  }
}

function onZooKeeperReply(env: ServerEnv, server: RegionServerState, effects: HBaseEffects, reply: ZkReply): void {
  server.zk.call = NO_OP;
  // If the znode exists, an earlier attempt has created it.
  server.registered = reply.kind === 'done' || (reply.kind === 'error' && reply.error === zkErrors.nodeExists);
  if (reply.kind === 'expired') abort(env, server, effects, 'its ZooKeeper session had expired');
  else if (server.registered) connect(env, server, effects);
  else scheduleReconnect(effects);
}

/** On a secondary. The first message of a `tail` call replaces the region, and the later ones add to it. */
function onPrimaryEdits(
  env: ServerEnv,
  server: RegionServerState,
  effects: HBaseEffects,
  edits: readonly WalEdit[],
): void {
  if (server.awaitsSnapshot || server.region === undefined) server.region = regionFromEdits(edits);
  else applyEdits(server.region, edits);
  effects.because?.(rules.copied, { node: env.self });
  server.awaitsSnapshot = false;
}

/** The master sends the assignment in answer to each report, and again whenever it changes. */
function onAssigned(
  env: ServerEnv,
  server: RegionServerState,
  effects: HBaseEffects,
  assignment: RegionAssignment,
): void {
  server.masterLost = false;
  if (assignment.epoch <= (server.assignment?.epoch ?? 0)) return;
  // The master replaces an owner only if it considers it dead.
  if (server.wal !== undefined) {
    abort(env, server, effects, 'the master had declared it dead (YouAreDeadException)');
    return;
  }

  server.assignment = assignment;
  if (server.primaryCall !== NO_OP) effects.close(server.primaryCall);
  server.primaryCall = NO_OP;
  connect(env, server, effects);

  const isNewOwner = assignment.session === server.zk.session;
  if (!isNewOwner) return;
  server.wal = newWal(assignment.epoch);
  effects.because?.(rules.recovering, { server: env.self });
  effects.timer(regionServerTimers.leaseRecovery, 0, LEASE_RECOVERY_US, LEASE_RECOVERY_US);
}

/**
 * A region server does not recover in place: it aborts, and its supervisor restarts it with empty
 * state.
 */
function abort(env: ServerEnv, server: RegionServerState, effects: HBaseEffects, why: string): void {
  const { zk, masterCall, primaryCall, wal } = server;
  effects.because?.(rules.aborted, { server: env.self, why });
  effects.because?.(rules.restarted, { server: env.self, why });

  const calls = [zk.call, masterCall, primaryCall];
  if (wal !== undefined) {
    closeWal(effects, wal);
    for (const { call } of waitingMutations(wal)) calls.push(call);
    calls.push(...wal.secondaries);
  }
  for (const call of calls) if (call !== NO_OP) effects.close(call);
  for (const kind of Object.values(regionServerTimers)) effects.cancel(kind, 0);

  Object.assign(server, newIncarnation(env));
  connect(env, server, effects);
}

/**
 * Aborts if the oldest unlogged write is overdue, or else sets the timer for its deadline. One timer serves all writes,
 * and is not cancelled when they complete: it runs this check again, and lapses if no write is waiting.
 */
function checkWalSyncTimeout(env: ServerEnv, server: RegionServerState, effects: HBaseEffects, wal: Wal): void {
  // `batch` is being written, and `queue` waits behind it.
  const oldest = wal.batch[0]?.pending ?? wal.queue[0];
  wal.syncTimerSet = oldest !== undefined;
  if (oldest === undefined) return;
  const leftUs = oldest.deadlineUs - env.monotonicUs();
  effects.serving(NO_OP);
  if (leftUs > 0) {
    effects.timer(regionServerTimers.logSyncTimeout, 0, leftUs, leftUs);
    return;
  }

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

/** Records why a server that has lost contact with the region's owner knows of no successor. */
function traceBlockedReassignment(env: ServerEnv, server: RegionServerState, effects: HBaseEffects): void {
  const isTailingOwner = server.primaryCall !== NO_OP && !server.awaitsSnapshot;
  if (server.wal !== undefined || isTailingOwner) return;
  if (server.masterLost)
    effects.because?.(rules.masterUnreachable, { server: env.self, unreachable: env.machinesRunning('master') });
  else if (server.zk.call === NO_OP)
    effects.because?.(rules.zooKeeperUnreachable, { server: env.self, unreachable: [server.zk.at] });
}

/** `id` identifies the client's request across its retries, whereas `effects.op` is the call of this attempt. */
function onQuery(env: ServerEnv, server: RegionServerState, effects: HBaseEffects, id: OpId, query: HBaseQuery): void {
  const { wal, region } = server;
  const isPrimary = wal?.online === true;
  if (query.verb === 'get' && region !== undefined && (isPrimary || query.timeline)) {
    answerRead(env, server, effects, region, query.key);
    return;
  }
  if (query.verb !== 'get' && isPrimary) {
    queueMutation(env, server, effects, wal, id, query);
    return;
  }

  effects.because?.(rules.notOnline, {
    server: env.self,
    why: wal === undefined ? 'the region was not assigned to it' : 'it had not yet replayed the write-ahead log',
  });
  effects.reply(effects.op, { kind: 'retryable-error', error: NOT_SERVING_ERROR });
}

function answerRead(
  env: ServerEnv,
  { wal, masterLost }: RegionServerState,
  effects: HBaseEffects,
  region: Region,
  key: string,
): void {
  const call = effects.op;
  const isPrimary = wal?.online === true;
  if (isPrimary && masterLost) effects.because?.(rules.servedWithoutMaster, { server: env.self });
  effects.read?.(call);
  effects.because?.(isPrimary ? rules.fromMemory : rules.fromSecondary, { server: env.self });
  const outcome = { status: 'ok', value: region.rows.get(key) ?? null } as const;
  effects.reply(call, {
    kind: 'outcome',
    outcome: isPrimary ? outcome : { ...outcome, note: 'a secondary: isStale() = true' },
  });
}

function queueMutation(
  env: ServerEnv,
  server: RegionServerState,
  effects: HBaseEffects,
  wal: Wal,
  id: OpId,
  mutation: Mutation,
): void {
  const call = effects.op;
  effects.because?.(rules.walAppendStarted, { server: env.self });
  // The second argument is the write's version, by which `probeCopy` finds its edit.
  effects.wrote?.(id, id);
  wal.queue = [...wal.queue, { call, id, mutation, deadlineUs: env.monotonicUs() + WAL_SYNC_TIMEOUT_US }];
  if (!wal.syncTimerSet) checkWalSyncTimeout(env, server, effects, wal);
  recordWait(effects, wal);
  writeWalBatch(env, server, effects, wal);
}
