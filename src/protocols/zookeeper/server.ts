import { SharedList } from '../../core/copy.ts';
import { type MachineId, NO_MACHINE, NO_OP, type OpId } from '../../core/ids.ts';
import { majoritySize } from '../../core/majority.ts';
import { commandReference } from '../../core/references.ts';
import type { Disk } from '../../sim/disk.ts';
import type { Process } from '../../sim/process.ts';
import { applyWholeLog } from './apply-transactions.ts';
import { onClientDisconnect, onClientRequest } from './client-requests.ts';
import { emptyDataTree } from './data-tree.ts';
import { lacksDatabase, lookForLeader, onEndOfElection, onNotification, onNotificationTimer } from './election.ts';
import {
  followLeader,
  onFollowerTick,
  onLeaderDisconnect,
  onLeaderMessage,
  onLeaderTimeout,
  onReconnectTimer,
} from './follower.ts';
import {
  createLeaderState,
  isQuorumWithLeader,
  onEpochPersisted,
  onFollowerInfo,
  onLeaderTick,
  onLearnerMessage,
  onTxnLogged,
  proposeExpiries,
  removeLearner,
  startLeading,
} from './leader.ts';
import { zkRules } from './rules.ts';
import { type ZkTxn, type ZnodeChange, ZXIDS_PER_EPOCH } from './transaction.ts';
import {
  EPOCHS_FILE,
  type LeaderState,
  lastZxid,
  type MessageToFollower,
  type MessageToLeader,
  type PersistedEpochs,
  syncLimitUs,
  type ZkClientMessage,
  type ZkConfig,
  type ZkEffects,
  type ZkEnv,
  type ZkMessage,
  type ZkState,
  zkTimers,
} from './types.ts';

// A ZooKeeper server (QuorumPeer.java). This file starts it, and routes each event to the code for its current state:
//
//   looking    It has no leader, and takes part in an election (election.ts).
//   following  It has a connection to the leader, whose transactions it logs and applies (follower.ts).
//   leading    It orders the writes, and replicates them to its followers, or *learners* (leader.ts).
//
// A follower that loses its leader, and a leader that loses its quorum, go back to looking. Clients
// (client-requests.ts) and followers use calls. Votes and pings are plain messages.

/**
 * Used to ignore delayed follower messages, which can reach a server long after it has stopped
 * leading.
 */
const CLIENT_MESSAGE_KINDS: ReadonlySet<ZkMessage['kind']> = new Set<ZkClientMessage['kind']>([
  'get',
  'change',
  'sync',
  'attend',
  'watch',
  'ping',
]);

const handlers: Omit<Process<ZkState, ZkTxn, ZkMessage, ZkConfig>, 'boot'> = {
  onCall(env, zk, effects, call, message) {
    const { leading } = zk;
    const learner = leading?.learners.get(call);
    // The connection determines whether a message comes from a follower or a client.
    if (leading !== undefined && learner !== undefined) {
      onLearnerMessage(env, zk, effects, leading, call, learner, message as MessageToLeader);
    } else if (message.kind === 'join') {
      if (leading !== undefined) onFollowerInfo(env, zk, effects, leading, call, message);
      else effects.close(call);
    } else if (CLIENT_MESSAGE_KINDS.has(message.kind)) {
      onClientRequest(env, zk, effects, call, message as ZkClientMessage);
    }
  },

  onResponse(env, zk, effects, call, message) {
    const { following } = zk;
    if (following?.call === call) onLeaderMessage(env, zk, effects, following, message as MessageToFollower);
  },

  onClose(env, zk, effects, call, reason) {
    const { following, leading } = zk;
    if (following?.call === call) onLeaderDisconnect(env, zk, effects, following, reason);
    else if (leading?.learners.has(call) === true) removeLearner(env, leading, call);
    else onClientDisconnect(env, zk, effects, call, reason);
  },

  onMessage(env, zk, effects, from, message) {
    const { leading, following } = zk;
    switch (message.kind) {
      case 'vote':
        applyElectionResult(env, zk, effects, onNotification(env, zk, effects, from, message));
        return;
      // The leader's ping, and a follower's response.
      case 'alive?':
        if (following?.leader !== from) return;
        following.lastContactUs = env.activeUs();
        effects.heartbeat(from, { kind: 'alive' });
        return;
      case 'alive':
        for (const learner of leading?.learners.values() ?? [])
          if (learner.at === from) learner.lastContactUs = env.activeUs();
        return;
      // From the leader to itself, when its new epoch or a transaction is on disk.
      case 'promised':
        if (leading !== undefined) onEpochPersisted(env, zk, effects, leading, message.epoch);
        return;
      case 'logged':
        if (leading !== undefined) onTxnLogged(env, zk, effects, leading, message.zxid);
        return;
      default:
        throw new Error(`a server sent ${message.kind}, which belongs on a connection`);
    }
  },

  onTimer(env, zk, effects, kind) {
    switch (kind) {
      case zkTimers.tick:
        onHalfTick(env, zk, effects);
        return;
      case zkTimers.leaderTimeout:
        onLeaderTimeout(env, zk, effects);
        return;
      case zkTimers.notification:
        onNotificationTimer(env, zk, effects);
        return;
      case zkTimers.endOfElection:
        applyElectionResult(env, zk, effects, onEndOfElection(env, zk, effects));
        return;
      case zkTimers.reconnect:
        onReconnectTimer(env, zk, effects);
        return;
    }
  },

  pendingWork: pendingZkWork,
  busy: isZkBusy,
};

export const zkServer: Process<ZkState, ZkTxn, ZkMessage, ZkConfig> = createZkServer(() => []);

/** Creates a server. If the cluster starts with a leader, its log starts with the changes that `history` returns. */
export function createZkServer<C extends ZkConfig>(
  history: (config: C, leader: MachineId) => readonly ZnodeChange[],
): Process<ZkState, ZkTxn, ZkMessage, C> {
  return {
    ...handlers,
    boot(env, effects, start, flags) {
      if (lacksDatabase(env)) startWithoutDatabase(env, effects, flags?.options['initialize'] === 'true');
      const zk = restoreZkState(env.disk);
      zk.tickedUs = env.activeUs();
      effects.timer(zkTimers.tick, 0, 1, env.config.tickUs / 2);

      // `start` is undefined after a crash.
      if (start === undefined || start.cold) lookForLeader(env, zk, effects);
      else warmStart(env, zk, effects, start.leader, history(env.config, start.leader));
      return zk;
    },
  };
}

/**
 * Decides whether to trust an empty data directory (FileTxnSnapLog.restore). `disk.wipedBy` is the command that emptied
 * it. Until that is reset to 0, the server does not vote.
 */
function startWithoutDatabase({ self, config, disk }: ZkEnv, effects: ZkEffects, hasInitializeFile: boolean): void {
  const isTrusted = hasInitializeFile || config.distrustsEmptyDatabase !== true;
  const wipe = commandReference(disk.wipedBy);
  effects.because?.(isTrusted ? zkRules.emptyDatabaseTrusted : zkRules.emptyDatabaseAbstains, {
    node: self,
    wipe,
    causedBy: disk.wipedBy,
  });
  if (isTrusted) disk.wipedBy = 0;
}

/** The periodic timer. A long gap since it last fired, `zk.tickedUs`, shows that the process has been paused. */
function onHalfTick(env: ZkEnv, zk: ZkState, effects: ZkEffects): void {
  const halfTickUs = env.config.tickUs / 2;
  effects.timer(zkTimers.tick, 0, halfTickUs, halfTickUs);

  expireSessionsAfterPause(env, zk, effects);
  if (wasPausedPastSyncLimit(env, zk)) recoverFromPause(env, zk, effects);
  zk.tickedUs = env.activeUs();

  if (zk.leading !== undefined) onLeaderTick(env, zk, effects, zk.leading);
  else if (zk.following !== undefined && zk.serving) onFollowerTick(env, effects, zk.following);
}

/**
 * A leader's session timers run on during a pause, and usually fire before it reads a heartbeat or
 * notices a lost quorum. The expiries take effect unless the others have elected a new leader.
 */
function expireSessionsAfterPause(env: ZkEnv, zk: ZkState, effects: ZkEffects): void {
  if (zk.leading !== undefined && env.activeUs() - zk.tickedUs > env.config.sessionUs)
    proposeExpiries(env, zk, effects, zk.leading);
}

/**
 * A server paused for longer than syncLimit finds its peer connections closed and disconnects its
 * clients before serving them. (On 3.8, a read that had waited 14 s at a paused follower failed
 * with ConnectionLoss on resume.)
 */
function wasPausedPastSyncLimit(env: ZkEnv, { state, tickedUs }: ZkState): boolean {
  return state !== 'looking' && env.activeUs() - tickedUs > syncLimitUs(env.config);
}

function recoverFromPause(env: ZkEnv, zk: ZkState, effects: ZkEffects): void {
  const node = env.self;
  if (zk.following === undefined)
    lookForLeader(env, zk, effects, zkRules.quorumLost, {
      node,
      title: env.leaderTitle,
      synced: [node],
      need: majoritySize(env.size),
    });
  else
    lookForLeader(env, zk, effects, zkRules.leaderLost, {
      node,
      leader: zk.following.leader,
      why: 'had dropped it during the pause',
    });
}

/** `leader` is undefined if the election goes on. */
function applyElectionResult(env: ZkEnv, zk: ZkState, effects: ZkEffects, leader: MachineId | undefined): void {
  if (leader === env.self) startLeading(env, zk, effects);
  else if (leader !== undefined) followLeader(env, zk, effects, leader);
}

/**
 * Starts as if the first election were over: one server leads epoch 1, and the others connect with
 * up-to-date logs.
 */
function warmStart(
  env: ZkEnv,
  zk: ZkState,
  effects: ZkEffects,
  chosen: MachineId,
  history: readonly ZnodeChange[],
): void {
  // If ZooKeeper is embedded in another system, that system's leader may not run a ZooKeeper
  // server.
  const leader = env.peers.includes(chosen) ? chosen : (env.peers[0] as MachineId);
  zk.epochs = { accepted: 1, current: 1 };
  zk.serving = true;

  for (const [i, change] of history.entries()) {
    const txn: ZkTxn = { kind: 'txn', zxid: ZXIDS_PER_EPOCH + i + 1, op: NO_OP, change };
    zk.log.push(txn);
    env.disk.write(txn);
  }
  // This history counts as committed, so it must be durable from the start.
  env.disk.syncInBackground();
  applyWholeLog(zk);
  zk.committed = lastZxid(zk);

  if (leader === env.self) {
    zk.state = 'leading';
    zk.leading = {
      ...createLeaderState(env),
      epoch: 1,
      promised: true,
      syncStarted: true,
      serving: true,
      loggedZxid: lastZxid(zk),
    };
  } else followLeader(env, zk, effects, leader);
  env.disk.save(EPOCHS_FILE, zk.epochs);
  effects.flush();
}

/**
 * Rebuilds a server's state from disk. The whole log counts as applied until a leader truncates it.
 */
export function restoreZkState(disk: Disk<ZkTxn>): ZkState {
  const zk: ZkState = {
    state: 'looking',
    serving: false,
    tickedUs: 0,
    epochs: disk.read<PersistedEpochs>(EPOCHS_FILE) ?? { accepted: 0, current: 0 },
    log: new SharedList(disk.records.slice()),
    applied: 0,
    committed: 0,
    tree: emptyDataTree(),
    election: {
      round: 0,
      vote: { leader: NO_MACHINE, epoch: 0, zxid: 0 },
      votes: [],
      outOfElection: [],
      pauseUs: 0,
      sinceUs: 0,
    },
    following: undefined,
    leading: undefined,
    waiting: new Map<OpId, string>(),
    sessionCalls: new Map<OpId, number>(),
    watching: new Map<OpId, string>(),
  };
  applyWholeLog(zk);
  return zk;
}

type CanReach = (peer: MachineId) => boolean;

/**
 * Once its notification interval is this long, a server that reaches a quorum but not all peers is
 * quiescent: the others have a leader that it cannot reach.
 */
const STALLED_ELECTION_US = 6_400_000;

/** Names the work that this server has yet to finish, or returns undefined if it is quiescent. */
function pendingZkWork(env: ZkEnv, zk: ZkState, canReach: CanReach): string | undefined {
  const { following, leading } = zk;
  if (following !== undefined) {
    if (!canReach(following.leader)) return 'election';
    return zk.serving ? undefined : 'synchronisation';
  }
  if (leading !== undefined) return pendingLeaderWork(env, zk, leading, canReach);
  return canElectionEnd(env, zk, canReach) ? 'election' : undefined;
}

/** True if a server that is looking can still expect to find a leader. */
function canElectionEnd(env: ZkEnv, { election }: ZkState, canReach: CanReach): boolean {
  const reached = env.peers.filter((peer) => peer === env.self || canReach(peer)).length;
  if (reached < majoritySize(env.size)) return false;

  // Reaching every server is not enough if some of them abstain because their disks were wiped.
  const someMayAbstain = env.config.distrustsEmptyDatabase === true && env.diskLostBy() > 0;
  const allVote = reached === env.size && !someMayAbstain;
  return allVote || election.pauseUs < STALLED_ELECTION_US;
}

function pendingLeaderWork(env: ZkEnv, zk: ZkState, leading: LeaderState, canReach: CanReach): string | undefined {
  if (!leading.serving) return 'synchronisation';
  if ([...leading.learners.values()].some(({ at }) => !canReach(at))) return 'a follower timeout';
  if (!isQuorumWithLeader(env, leading.learners.size)) return 'step-down';
  if (zk.applied < zk.log.length) return 'commit';
  // A disconnected session has yet to expire.
  return [...leading.sessions.values()].some(({ servers }) => servers.length === 0) ? 'session timeout' : undefined;
}

/**
 * Time cannot be skipped during an election: the notification backoff grows to a minute and
 * determines how soon the server rejoins.
 */
function isZkBusy(_env: ZkEnv, { state }: ZkState): boolean {
  return state === 'looking';
}
