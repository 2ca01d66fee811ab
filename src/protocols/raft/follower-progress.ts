import { type MachineId, NO_MACHINE } from '../../core/ids.ts';
import { lastIndex } from './log.ts';
import { type FollowerProgress, NO_ANSWER, type RaftState, type VoteResponse } from './types.ts';

// What a leader knows of each follower's log (etcd-io/raft's tracker package), and the list of voters. A follower's
// log is known to agree with the leader's up to `match`, and `next` is the entry to send next. There are three states:
//
//   probe      The leader is looking for the point where the logs diverge. It sends one append, then waits (`paused`).
//   replicate  An append was accepted. The leader pipelines entries, and advances `next` as it sends them.
//   snapshot   The follower needs compacted entries. The leader has sent a snapshot, and sends no appends for now.
//
// A new leader with 7 entries starts each follower in `probe`, with match 0 and next 8, and sends it entry 8. If the
// follower acknowledges that, it moves to `replicate`, with match 8 and next 9.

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

/** Gives up on the snapshot in flight. The follower's next response to a heartbeat restarts probing. */
export function abortSnapshot(p: FollowerProgress): void {
  p.state = 'probe';
  p.pendingSnapshot = 0;
  p.next = p.match + 1;
  p.paused = true;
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
 * Moves `next` back after the follower has rejected an append whose previous index was `rejected`. `hint` is the last
 * index at which the logs may still agree. Returns false if the rejection is stale.
 */
export function decrementNextIndex(p: FollowerProgress, rejected: number, hint: number): boolean {
  if (p.state === 'replicate') {
    if (rejected <= p.match) return false;
    p.next = p.match + 1;
  } else {
    // Only the answer to the latest probe counts.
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
 * on its own disk. The result is never below the current commit index.
 */
export function majorityIndex(
  raft: { readonly commit: number; readonly progress: readonly Pick<FollowerProgress, 'match'>[] },
  self: MachineId,
  quorum: number,
): number {
  const { progress } = raft;
  const ownMatch = progress[self]?.match ?? 0;
  let highestWithQuorum = raft.commit;
  let lowestWithoutQuorum = ownMatch + 1;
  // Clusters are small, so a quadratic scan is cheaper than sorting the match indexes.
  for (let i = 0; i < progress.length; i++) {
    const index = Math.min((progress[i] as FollowerProgress).match, ownMatch);
    if (index <= highestWithQuorum || index >= lowestWithoutQuorum) continue;
    if (countNodesWithEntry(progress, index) >= quorum) highestWithQuorum = index;
    else lowestWithoutQuorum = index;
  }
  return highestWithQuorum;
}

function countNodesWithEntry(progress: readonly Pick<FollowerProgress, 'match'>[], index: number): number {
  let count = 0;
  for (let i = 0; i < progress.length; i++) if ((progress[i] as FollowerProgress).match >= index) count++;
  return count;
}

/** The nodes known to have the entry at `index` on disk. */
export function nodesWithEntry({ progress }: RaftState, index: number): MachineId[] {
  // Allocate the exact size: tracing calls this for every acknowledgement, and `push` would reserve 17 slots.
  const nodes = new Array<MachineId>(countNodesWithEntry(progress, index));
  let filled = 0;
  for (let node = 0; node < progress.length; node++)
    if ((progress[node] as FollowerProgress).match >= index) nodes[filled++] = node;
  return nodes;
}

/** `voters` must be sorted. Extends `raft.votes`, which is indexed by node id, to cover all of them. */
export function setVoters(raft: RaftState, voters: readonly MachineId[]): void {
  raft.voters = voters;
  const highestId = voters[voters.length - 1] ?? NO_MACHINE;
  while (raft.votes.length <= highestId) raft.votes.push(NO_ANSWER);
}

/** Starts to probe every node. Like `votes`, `progress` is indexed by node id, with unused slots for non-voters. */
export function resetProgress(raft: RaftState): void {
  const next = lastIndex(raft.log) + 1;
  raft.progress = raft.votes.map(() => newProgress(next));
}

/** The nodes that gave this response in the current election or pre-vote. */
export function nodesThatVoted({ votes }: RaftState, response: VoteResponse): MachineId[] {
  return votes.flatMap((vote, node) => (vote === response ? [node] : []));
}

export function otherVoters(raft: RaftState, self: MachineId): MachineId[] {
  return raft.voters.filter((voter) => voter !== self);
}

export function votersSelfFirst(raft: RaftState, self: MachineId): readonly MachineId[] {
  return [self, ...otherVoters(raft, self)];
}
