import { type MachineId, NO_MACHINE } from '../../core/ids.ts';
import { majoritySize } from '../../core/majority.ts';
import { lastIndex } from './log.ts';
import type { RaftEnv, RaftState } from './types.ts';

// A host's `pendingWork` and `busy`, by which `settle` knows when to stop and the simulator when it may skip idle time.
// A node is *quiescent* if it has no work left that it could finish with the peers that it reaches. After a partition
// of a from b and c, the leader a has a `step-down` pending, and b and c have an `election`. Once a has stepped down
// it is quiescent, although it keeps campaigning, since it cannot win.

type CanReach = (peer: MachineId) => boolean;

/** The state of a server that embeds Raft, with the `activeUs` time of each peer's last message. */
interface RaftHost {
  readonly raft: RaftState;
  readonly lastContactUs: readonly number[];
}

/**
 * After this many unanswered elections, a node that reaches a majority but not all peers is
 * quiescent: the others must have a leader.
 */
const MAX_UNANSWERED_ELECTIONS = 3;

/** A leader sends a heartbeat on every tick, so a silence of more than this many ticks means that contact was lost. */
const MAX_SILENT_TICKS = 2;

/** Names the work that this node has yet to finish, or returns undefined if it is quiescent. */
export function pendingRaftWork(env: RaftEnv, memory: RaftHost, canReach: CanReach): string | undefined {
  const { raft } = memory;
  let reached = 0;
  for (const peer of raft.voters) if (peer === env.self || canReach(peer)) reached++;

  if (raft.role !== 'leader') {
    if (awaitsElection(env, raft, canReach, reached)) return 'election';
    // The leader knows only that it has sent its commit index, not that the index has arrived.
    const followsLeader = raft.lead !== NO_MACHINE && raft.voters.includes(env.self);
    return followsLeader && raft.commit < lastIndex(raft.log) ? 'commit' : undefined;
  }
  if (reached < majoritySize(raft.voters.length)) return 'step-down';
  if (raft.commit < lastIndex(raft.log)) return 'commit';
  return hasLaggingFollower(env, memory, canReach) ? 'replication' : undefined;
}

/** For a node that is not the leader. `reached` is the number of voters that it can reach, including itself. */
function awaitsElection(env: RaftEnv, raft: RaftState, canReach: CanReach, reached: number): boolean {
  const { voters } = raft;
  // A node that is missing from its own configuration never campaigns.
  if (!voters.includes(env.self)) return false;
  // A leader that is reachable but silent has stepped down.
  if (raft.lead !== NO_MACHINE) return !canReach(raft.lead) || raft.elapsed > MAX_SILENT_TICKS;

  if (reached < majoritySize(voters.length)) return false;
  return reached === voters.length || raft.unansweredElections < MAX_UNANSWERED_ELECTIONS;
}

/** True if a reachable follower lacks entries or the commit index, or has not responded lately. */
function hasLaggingFollower(env: RaftEnv, { raft, lastContactUs }: RaftHost, canReach: CanReach): boolean {
  const last = lastIndex(raft.log);
  const nowUs = env.activeUs();
  for (const peer of raft.voters) {
    const p = raft.progress[peer];
    if (peer === env.self || p === undefined || !canReach(peer)) continue;
    if (p.match < last || p.sentCommit < raft.commit) return true;
    const silenceUs = nowUs - (lastContactUs[peer] ?? 0);
    if (silenceUs > MAX_SILENT_TICKS * env.config.tickUs) return true;
  }
  return false;
}

/**
 * Without pre-vote, a leaderless node raises its term with every election and can later depose a
 * leader, so this time must not be skipped.
 */
export function isRaftBusy(env: RaftEnv, { raft }: RaftHost): boolean {
  return raft.lead === NO_MACHINE && !env.config.preVote;
}
