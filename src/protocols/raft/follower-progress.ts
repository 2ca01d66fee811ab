import { type MachineId, NO_MACHINE } from '../../core/ids.ts';
import { lastIndex } from './log.ts';
import type { FollowerProgress, RaftState } from './types.ts';

/**
 * The maximum number of entries in flight to one follower. etcd allows 512 messages of at least one
 * entry each, so this limit is at least as strict.
 */
export const MAX_INFLIGHT = 512;

export function newProgress(next: number): FollowerProgress {
  return {
    match: 0,
    next,
    state: 'probe',
    paused: false,
    active: false,
    sentCommit: 0,
    pendingSnapshot: 0,
    pendingTicks: 0,
  };
}

export function becomeProbe(p: FollowerProgress): void {
  p.next = p.state === 'snapshot' ? Math.max(p.match + 1, p.pendingSnapshot + 1) : p.match + 1;
  p.state = 'probe';
  p.paused = false;
  p.pendingSnapshot = 0;
  p.sentCommit = Math.min(p.sentCommit, p.next - 1);
}

export function becomeReplicate(p: FollowerProgress): void {
  p.state = 'replicate';
  p.paused = false;
  p.pendingSnapshot = 0;
  p.next = p.match + 1;
}

export function becomeSnapshot(p: FollowerProgress, index: number): void {
  p.state = 'snapshot';
  p.paused = true;
  p.pendingSnapshot = index;
  p.pendingTicks = 0;
  p.next = index + 1;
  p.sentCommit = index;
}

/** True while a probe or a snapshot is outstanding. */
export function isReplicationPaused(p: FollowerProgress): boolean {
  return p.paused || p.state === 'snapshot';
}

/** Handles an acknowledgement. Returns false if it is stale. */
export function updateMatchIndex(p: FollowerProgress, index: number): boolean {
  if (index <= p.match) return false;
  p.match = index;
  p.next = Math.max(p.next, index + 1);
  if (p.state !== 'snapshot') p.paused = false;
  return true;
}

/**
 * Handles a rejected append whose previous index was `rejected`. Returns false if the rejection is
 * stale.
 */
export function decrementNextIndex(p: FollowerProgress, rejected: number, hint: number): boolean {
  if (p.state === 'replicate') {
    if (rejected <= p.match) return false;
    p.next = p.match + 1;
  } else {
    if (p.next - 1 !== rejected) return false;
    p.next = Math.max(Math.min(rejected, hint + 1), p.match + 1);
    p.paused = false;
  }
  p.sentCommit = Math.min(p.sentCommit, p.next - 1);
  return true;
}

/**
 * The highest index that is durable on a majority that includes the leader. Raft allows a leader to
 * commit before its own flush (dissertation, section 10.2.1), but etcd applies no entry that is not
 * on its own disk.
 */
export function majorityIndex(
  raft: { readonly commit: number; readonly progress: readonly Pick<FollowerProgress, 'match'>[] },
  self: MachineId,
  quorum: number,
): number {
  const { progress } = raft;
  const own = progress[self]?.match ?? 0;
  let best = raft.commit;
  let beyond = own + 1;
  // Clusters are small, so a quadratic scan is cheaper than sorting the match indexes.
  for (let i = 0; i < progress.length; i++) {
    const index = Math.min((progress[i] as FollowerProgress).match, own);
    if (index <= best || index >= beyond) continue;
    let reached = 0;
    for (let k = 0; k < progress.length; k++) if ((progress[k] as FollowerProgress).match >= index) reached++;
    if (reached >= quorum) best = index;
    else beyond = index;
  }
  return best;
}

/** The nodes known to have the entry at `index` on disk. */
export function nodesWithEntry(raft: RaftState, index: number): MachineId[] {
  const { progress } = raft;
  let count = 0;
  for (let machineId = 0; machineId < progress.length; machineId++)
    if ((progress[machineId] as FollowerProgress).match >= index) count++;
  // Allocate the exact size: tracing calls this for every acknowledgement, and `push` would reserve
  // 17 slots.
  const out = new Array<MachineId>(count);
  let at = 0;
  for (let machineId = 0; machineId < progress.length; machineId++)
    if ((progress[machineId] as FollowerProgress).match >= index) out[at++] = machineId;
  return out;
}

export function setVoters(raft: RaftState, voters: readonly MachineId[]): void {
  raft.voters = voters;
  const last = voters[voters.length - 1] ?? NO_MACHINE;
  while (raft.votes.length <= last) raft.votes.push(0);
}

/** Progress is indexed by node id, with unused entries for non-voters. */
export function resetProgress(raft: RaftState): void {
  const next = lastIndex(raft.log) + 1;
  raft.progress = raft.votes.map(() => newProgress(next));
}

export function otherVoters(raft: RaftState, self: MachineId): MachineId[] {
  return raft.voters.filter((voter) => voter !== self);
}

export function votersSelfFirst(raft: RaftState, self: MachineId): readonly MachineId[] {
  return [self, ...otherVoters(raft, self)];
}
