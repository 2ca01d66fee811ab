import { type MachineId, NO_OP, type OpId } from '../../core/ids.ts';
import { majoritySize } from '../../core/majority.ts';
import { compareNumbers } from '../../core/order.ts';
import { nodeReference } from '../../core/references.ts';
import { applyUpTo, onSynced } from './apply-transactions.ts';
import { ownerSessionsOf } from './data-tree.ts';
import { lookForLeader } from './election.ts';
import { zkRules } from './rules.ts';
import { attachSession, detachSession, expireSessions, trackOwners } from './session-tracker.ts';
import {
  formatZxid,
  type LoggedWrite,
  type ZkTxn,
  type ZnodeChange,
  ZXIDS_PER_EPOCH,
  type Zxid,
} from './transaction.ts';
import {
  EPOCHS_FILE,
  type LeaderState,
  type Learner,
  lastZxid,
  type MessageToLeader,
  type ZkEffects,
  type ZkEnv,
  type ZkState,
} from './types.ts';

/**
 * Starts Zab's phases (Leader.java): discovery (a quorum accepts a new epoch), synchronisation (a
 * quorum has the leader's history) and broadcast.
 */
export function startLeading(env: ZkEnv, zk: ZkState, effects: ZkEffects): void {
  zk.state = 'leading';
  zk.leading = createLeaderState(env);
  chooseEpoch(env, zk, effects, zk.leading);
}

export function createLeaderState(env: ZkEnv): LeaderState {
  return {
    epoch: 0,
    promised: false,
    syncStarted: false,
    serving: false,
    sinceUs: env.activeUs(),
    loggedZxid: -1,
    knownCommitted: 0,
    learners: new Map(),
    syncs: [],
    sessions: new Map(),
    ticks: 0,
  };
}

export function onFollowerInfo(
  env: ZkEnv,
  zk: ZkState,
  effects: ZkEffects,
  leading: LeaderState,
  call: OpId,
  { at, accepted }: Extract<MessageToLeader, { kind: 'join' }>,
): void {
  // A reconnecting follower has abandoned its old connection, even if the leader has not noticed
  // yet.
  for (const [old, learner] of leading.learners) if (learner.at === at) removeLearner(env, effects, leading, old, true);
  leading.learners.set(call, {
    at,
    accepted,
    stage: 'knocks',
    ackedZxid: -1,
    lastContactUs: env.activeUs(),
    awaitedZxid: 0,
    awaitedSinceUs: 0,
  });
  if (leading.epoch === 0) chooseEpoch(env, zk, effects, leading);
  else effects.sendOnCall(call, { kind: 'epoch', epoch: leading.epoch });
}

function chooseEpoch(env: ZkEnv, zk: ZkState, effects: ZkEffects, leading: LeaderState): void {
  const { learners } = leading;
  if (learners.size + 1 < majoritySize(env.size)) return;
  leading.epoch = Math.max(zk.epochs.accepted, ...[...learners.values()].map(({ accepted }) => accepted)) + 1;
  zk.epochs = { ...zk.epochs, accepted: leading.epoch };
  env.disk.save(EPOCHS_FILE, zk.epochs);
  for (const call of learners.keys()) effects.sendOnCall(call, { kind: 'epoch', epoch: leading.epoch });
  effects.flush();
  effects.send(env.self, { kind: 'promised', epoch: leading.epoch });
}

export function onEpochPersisted(
  env: ZkEnv,
  zk: ZkState,
  effects: ZkEffects,
  leading: LeaderState,
  epoch: number,
): void {
  if (leading.epoch !== epoch) return;
  leading.promised = true;
  startSynchronization(env, zk, effects, leading);
}

export function onLearnerMessage(
  env: ZkEnv,
  zk: ZkState,
  effects: ZkEffects,
  leading: LeaderState,
  call: OpId,
  learner: Learner,
  message: MessageToLeader,
): void {
  switch (message.kind) {
    case 'promise':
      // Give up leadership if a follower has a newer log; its vote arrived too late for the
      // election (Leader.waitForEpochAck).
      if (!leading.syncStarted && isAhead(zk, message)) {
        lookForLeader(env, zk, effects);
        return;
      }
      learner.stage = 'promised';
      learner.ackedZxid = message.zxid;
      leading.knownCommitted = Math.max(leading.knownCommitted, message.committed);
      if (leading.syncStarted) sendHistory(zk, effects, leading, call, learner);
      else startSynchronization(env, zk, effects, leading);
      return;
    case 'joined':
      learner.stage = 'follows';
      learner.ackedZxid = message.zxid;
      if (leading.serving) effects.sendOnCall(call, { kind: 'serve', committed: zk.committed });
      else establishLeadership(env, zk, effects, leading);
      commit(env, zk, effects, leading);
      return;
    case 'ack':
      learner.ackedZxid = message.zxid;
      learner.awaitedZxid = message.zxid < lastZxid(zk) ? lastZxid(zk) : 0;
      learner.awaitedSinceUs = env.activeUs();
      commit(env, zk, effects, leading);
      return;
    case 'request':
      if (leading.serving) propose(env, zk, effects, leading, message.op, message.change);
      return;
    case 'sync?':
      onSync(env, zk, effects, leading, message.op, call);
      return;
    case 'attended':
      attachSession(leading, message.session, learner.at);
      return;
    case 'left':
      detachSession(leading, message.session, learner.at, env.activeUs() - message.agoUs);
      return;
    case 'join':
  }
}

function isAhead(zk: ZkState, { epoch, zxid }: Extract<MessageToLeader, { kind: 'promise' }>): boolean {
  return epoch > zk.epochs.current || (epoch === zk.epochs.current && zxid > lastZxid(zk));
}

/**
 * Once a quorum has accepted the epoch, older epochs can no longer commit, so the leader sends out
 * its history.
 */
function startSynchronization(env: ZkEnv, zk: ZkState, effects: ZkEffects, leading: LeaderState): void {
  const promised = [...leading.learners].filter(([, { stage }]) => stage === 'promised');
  if (!leading.promised || promised.length + 1 < majoritySize(env.size)) return;
  leading.syncStarted = true;
  leading.knownCommitted = Math.max(leading.knownCommitted, zk.committed);
  zk.epochs = { accepted: leading.epoch, current: leading.epoch };
  env.disk.save(EPOCHS_FILE, zk.epochs);
  for (const [call, learner] of promised) sendHistory(zk, effects, leading, call, learner);
  effects.flush();
  effects.send(env.self, { kind: 'logged', zxid: lastZxid(zk) });
}

/** Sends the transactions after the last one that the leader and the learner share. */
function sendHistory(zk: ZkState, effects: ZkEffects, leading: LeaderState, call: OpId, learner: Learner): void {
  const { items } = zk.log;
  let common = items.length;
  while (common > 0 && (items[common - 1]?.zxid ?? 0) > learner.ackedZxid) common--;
  learner.stage = 'copies';
  const keep = items[common - 1]?.zxid ?? 0;
  effects.sendOnCall(call, { kind: 'history', epoch: leading.epoch, keep, txns: items.slice(common) });
}

/** The servers, including this one, that have the transaction on disk. */
function nodesWithTxn(env: ZkEnv, { loggedZxid, learners }: LeaderState, zxid: Zxid): readonly MachineId[] {
  const others = [...learners.values()].flatMap(({ at, stage, ackedZxid }) =>
    stage === 'follows' && ackedZxid >= zxid ? [at] : [],
  );
  return (loggedZxid >= zxid ? [env.self, ...others] : others).sort(compareNumbers);
}

function establishLeadership(env: ZkEnv, zk: ZkState, effects: ZkEffects, leading: LeaderState): void {
  const have = nodesWithTxn(env, leading, lastZxid(zk));
  if (leading.serving || !leading.syncStarted || !have.includes(env.self) || have.length < majoritySize(env.size))
    return;
  effects.announce?.('election', `${nodeReference(env.self)} was elected {leader} for epoch ${leading.epoch}`);
  leading.serving = true;
  zk.serving = true;
  zk.committed = lastZxid(zk);
  effects.serving(NO_OP);
  effects.because?.(zkRules.established, { node: env.self, epoch: leading.epoch, have });
  for (const [call, { stage }] of leading.learners)
    if (stage === 'follows') effects.sendOnCall(call, { kind: 'serve', committed: zk.committed });
  if (env.config.embedded !== true) recordExpiredEphemerals(zk, effects, leading);
  trackOwners(leading, ownerSessionsOf(zk.tree), env.activeUs());
}

/**
 * A previous leader may have expired a session and crashed before recording the deletions in the
 * operation history. Recording the current value of those znodes is correct either way.
 */
function recordExpiredEphemerals({ log, tree }: ZkState, effects: ZkEffects, { knownCommitted }: LeaderState): void {
  const keys = log.items.flatMap(({ zxid, change }) =>
    zxid > knownCommitted && change.kind === 'close' ? change.keys : [],
  );
  for (const key of new Set(keys)) effects.recordSystemWrite(key, tree.nodes.get(key)?.value ?? null);
}

export function propose(
  env: ZkEnv,
  zk: ZkState,
  effects: ZkEffects,
  leading: LeaderState,
  op: OpId,
  change: ZnodeChange,
): void {
  const txn: ZkTxn = { kind: 'txn', zxid: Math.max(lastZxid(zk), leading.epoch * ZXIDS_PER_EPOCH) + 1, op, change };
  zk.log.push(txn);
  env.disk.write(txn);
  if (change.kind !== 'leave' && env.config.embedded !== true)
    effects.wrote?.(op, { position: zk.log.length, op } satisfies LoggedWrite);
  effects.withOp(op, broadcastProposal, env, effects, leading, txn);
}

function broadcastProposal(env: ZkEnv, effects: ZkEffects, leading: LeaderState, txn: ZkTxn): void {
  const to = [...leading.learners].filter(([, { stage }]) => stage === 'copies' || stage === 'follows');
  const others = to.map(([, { at }]) => at);
  effects.because?.(others.length > 0 ? zkRules.proposed : zkRules.proposedAlone, {
    leader: env.self,
    zxid: formatZxid(txn.zxid),
  });
  traceAckWait(env, effects, leading, txn);
  for (const [call, learner] of to) {
    effects.sendOnCall(call, { kind: 'propose', txn });
    if (learner.awaitedZxid !== 0) continue;
    learner.awaitedZxid = txn.zxid;
    learner.awaitedSinceUs = env.activeUs();
  }
  effects.flush();
  effects.send(env.self, { kind: 'logged', zxid: txn.zxid });
}

function traceAckWait(env: ZkEnv, effects: ZkEffects, leading: LeaderState, { op, zxid }: ZkTxn): void {
  if (op === NO_OP) return;
  effects.awaits?.(op, {
    need: majoritySize(env.size),
    of: env.peers,
    have: nodesWithTxn(env, leading, zxid),
    what: 'acknowledgement of the write',
  });
}

export function onTxnLogged(env: ZkEnv, zk: ZkState, effects: ZkEffects, leading: LeaderState, zxid: Zxid): void {
  leading.loggedZxid = Math.max(leading.loggedZxid, zxid);
  establishLeadership(env, zk, effects, leading);
  commit(env, zk, effects, leading);
}

/** Commits, in zxid order, the transactions that are durable on a quorum. */
function commit(env: ZkEnv, zk: ZkState, effects: ZkEffects, leading: LeaderState): void {
  for (let txn = zk.log.at(zk.applied); leading.serving && txn !== undefined; txn = zk.log.at(zk.applied))
    if (!effects.withOp(txn.op, tryCommit, env, zk, effects, leading, txn)) break;
}

function tryCommit(env: ZkEnv, zk: ZkState, effects: ZkEffects, leading: LeaderState, txn: ZkTxn): boolean {
  const need = majoritySize(env.size);
  const { zxid } = txn;
  const have = nodesWithTxn(env, leading, zxid);
  traceAckWait(env, effects, leading, txn);
  if (have.length < need) return false;
  effects.because?.(zkRules.committed, { leader: env.self, zxid: formatZxid(zxid), have, need });
  for (const [call, { stage }] of leading.learners)
    if (stage === 'copies' || stage === 'follows') effects.sendOnCall(call, { kind: 'commit', zxid });
  applyUpTo(env, zk, effects, zxid);
  const due = leading.syncs.filter((sync) => sync.zxid <= zxid);
  if (due.length === 0) return true;
  leading.syncs = leading.syncs.filter((sync) => sync.zxid > zxid);
  for (const sync of due) answerSync(env, zk, effects, sync.op, sync.learner);
  return true;
}

/**
 * Leader.processSync: replies once all outstanding proposals have committed. It does not confirm
 * leadership with a quorum.
 */
export function onSync(
  env: ZkEnv,
  zk: ZkState,
  effects: ZkEffects,
  leading: LeaderState,
  op: OpId,
  learner: OpId,
): void {
  if (zk.applied === zk.log.length) answerSync(env, zk, effects, op, learner);
  else leading.syncs.push({ zxid: lastZxid(zk), op, learner });
}

function answerSync(env: ZkEnv, zk: ZkState, effects: ZkEffects, op: OpId, learner: OpId): void {
  if (learner === NO_OP) onSynced(env, zk, effects, op, env.self);
  else effects.sendOnCall(learner, { kind: 'synced', op });
}

/** Drops a learner and detaches its sessions. The next tick checks whether a quorum remains. */
export function removeLearner(
  env: ZkEnv,
  effects: ZkEffects,
  leading: LeaderState,
  call: OpId,
  shouldClose: boolean,
): void {
  const learner = leading.learners.get(call);
  if (learner === undefined) return;
  if (shouldClose) effects.close(call);
  leading.learners.delete(call);
  for (const [session, { servers }] of leading.sessions)
    for (const at of servers)
      if (at === learner.at) detachSession(leading, session, at, Math.min(learner.lastContactUs, env.activeUs()));
}

/**
 * Pings the followers every half tick, and expires sessions and checks the quorum every full tick.
 */
export function onLeaderTick(env: ZkEnv, zk: ZkState, effects: ZkEffects, leading: LeaderState): void {
  const { tickUs, syncLimit, initLimit } = env.config;
  const nowUs = env.activeUs();
  for (const [call, { at, awaitedZxid, awaitedSinceUs }] of leading.learners) {
    // Disconnect a follower that has not acknowledged a proposal within syncLimit (ZooKeeper's
    // SyncLimitCheck).
    if (awaitedZxid !== 0 && nowUs - awaitedSinceUs >= syncLimit * tickUs)
      removeLearner(env, effects, leading, call, true);
    else effects.heartbeat(at, { kind: 'alive?' });
  }
  if (++leading.ticks % 2 !== 0) return;
  proposeExpiries(env, zk, effects, leading);
  const synced = [
    env.self,
    ...[...leading.learners.values()].flatMap(({ at, stage }) => (stage === 'follows' ? [at] : [])),
  ];
  const need = majoritySize(env.size);
  if (leading.serving ? synced.length < need : nowUs - leading.sinceUs >= initLimit * tickUs) {
    lookForLeader(env, zk, effects, zkRules.quorumLost, { node: env.self, synced, need });
  }
}

export function proposeExpiries(env: ZkEnv, zk: ZkState, effects: ZkEffects, leading: LeaderState): void {
  if (leading.serving)
    for (const change of expireSessions(env, zk, effects, leading)) propose(env, zk, effects, leading, NO_OP, change);
}
