import { NO_MACHINE, NO_OP } from '../../core/ids.ts';
import type { ClusterBootOptions } from '../../sim/process.ts';
import { createRaftState } from './durability.ts';
import { initLeaderProgress, randomElectionTimeout } from './election.ts';
import { becomeReplicate, setVoters } from './follower-progress.ts';
import { lastIndex } from './log.ts';
import type { RaftEffects, RaftEntry, RaftEnv, RaftState } from './types.ts';

/**
 * Creates a node of a new cluster. In a cold start, every log has the same initial entries in
 * `term` and there is no leader. In a warm start, the chosen node has also won the next term, and
 * its empty entry is committed everywhere.
 */
export function bootstrapRaft(
  env: RaftEnv,
  effects: RaftEffects,
  start: ClusterBootOptions,
  initialCommands: readonly object[],
  term: number,
): RaftState {
  const raft = createRaftState();
  for (const [i, command] of initialCommands.entries()) raft.log.entries.push(internalEntry(i + 1, term, command));
  setVoters(raft, env.peers);
  raft.applied = initialCommands.length;
  raft.term = term;
  if (!start.cold) {
    raft.term = term + 1;
    raft.log.entries.push(internalEntry(initialCommands.length + 1, raft.term, null));
    raft.vote = start.leader;
    raft.lead = start.leader;
  }
  raft.commit = lastIndex(raft.log);
  raft.timeoutTicks = randomElectionTimeout(env.config, effects);
  raft.savedIndex = raft.commit;
  raft.savedTerm = raft.term;
  raft.savedVote = raft.vote;
  raft.savedCommit = raft.commit;
  env.disk.rewrite([
    ...raft.log.entries.items,
    { kind: 'state', term: raft.term, vote: raft.vote, commit: raft.commit },
  ]);
  raft.syncAt = env.disk.length;
  if (raft.lead !== env.self) return raft;
  raft.role = 'leader';
  initLeaderProgress(env, raft);
  for (const p of raft.progress) {
    p.match = raft.commit;
    p.sentCommit = raft.commit;
    p.active = true;
    becomeReplicate(p);
  }
  return raft;
}

/** An entry that belongs to no client operation. */
function internalEntry(index: number, term: number, command: object | null): RaftEntry {
  return { kind: 'entry', index, term, op: NO_OP, from: NO_MACHINE, command };
}
