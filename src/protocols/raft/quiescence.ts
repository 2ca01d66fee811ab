import { type MachineId, NO_MACHINE } from '../../core/ids.ts';
import { majoritySize } from '../../core/majority.ts';
import { lastIndex } from './log.ts';
import type { RaftEnv, RaftState } from './types.ts';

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

/** Names the work that this node has yet to finish, or returns undefined if it is quiescent. */
export function pendingRaftWork(env: RaftEnv, memory: RaftHost, canReach: CanReach): string | undefined {
  const { raft } = memory;
  const { voters } = raft;
  const quorum = majoritySize(voters.length);
  let reached = 0;
  for (const peer of voters) if (peer === env.self || canReach(peer)) reached++;
  if (raft.role === 'leader') return reached < quorum ? 'step-down' : pendingLeaderWork(env, memory, canReach);
  // A node that is missing from its own configuration never campaigns.
  if (!voters.includes(env.self)) return undefined;
  if (raft.lead !== NO_MACHINE) {
    // A reachable leader that has sent no heartbeat for two ticks has stepped down.
    return !canReach(raft.lead) || raft.elapsed > 2 ? 'election' : undefined;
  }
  if (reached < quorum) return undefined;
  return reached === voters.length || raft.unansweredElections < MAX_UNANSWERED_ELECTIONS ? 'election' : undefined;
}

function pendingLeaderWork(env: RaftEnv, memory: RaftHost, canReach: CanReach): string | undefined {
  const { raft } = memory;
  const last = lastIndex(raft.log);
  if (raft.commit < last) return 'commit';
  const nowUs = env.activeUs();
  for (const peer of raft.voters) {
    const p = raft.progress[peer];
    if (peer === env.self || p === undefined || !canReach(peer)) continue;
    if (
      p.match < last ||
      p.sentCommit < raft.commit ||
      nowUs - (memory.lastContactUs[peer] ?? 0) > 2 * env.config.tickUs
    )
      return 'replication';
  }
  return undefined;
}

/**
 * Without pre-vote, a leaderless node raises its term with every election and can later depose a
 * leader, so this time must not be skipped.
 */
export function isRaftBusy(env: RaftEnv, { raft }: RaftHost): boolean {
  return raft.lead === NO_MACHINE && !env.config.preVote;
}
