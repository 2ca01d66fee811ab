import { type MachineId, NO_MACHINE } from '../../core/ids.ts';
import { lastIndex, lastTerm, termAt } from './log.ts';
import type { RaftConfig, RaftState } from './types.ts';

/**
 * The five rules on which Raft's safety depends. `config.bug` disables one of them, so that
 * property tests can prove that they detect it.
 */

/**
 * Election safety: at most one vote per term. Pre-votes are not binding, so several may be granted
 * (dissertation, section 9.6).
 */
export function mayVote(
  config: RaftConfig,
  raft: RaftState,
  candidate: MachineId,
  term: number,
  pre: boolean,
): boolean {
  if (config.bug === 'vote-twice') return true;
  return raft.vote === candidate || (raft.vote === NO_MACHINE && raft.lead === NO_MACHINE) || (pre && term > raft.term);
}

/**
 * The vote to persist. A server that forgot its vote could vote twice in one term after a restart
 * (section 3.8).
 */
export function voteOnDisk(config: RaftConfig, raft: RaftState): MachineId {
  return config.bug === 'forget-vote' ? NO_MACHINE : raft.vote;
}

/**
 * A leader commits by counting replicas only for entries of its own term, because an older entry on
 * a majority can still be overwritten (section 5.4.2 and figure 8 of the paper). Older entries
 * commit along with the first entry of the new term.
 */
export function mayCommitByCounting(
  config: Pick<RaftConfig, 'bug'>,
  raft: Pick<RaftState, 'log' | 'term'>,
  index: number,
): boolean {
  return config.bug === 'commit-old-term' || termAt(raft.log, index) === raft.term;
}

/**
 * A new leader appends an empty entry, so that entries of earlier terms get committed. The
 * `commit-old-term` bug makes this unnecessary.
 */
export function beginsWithEmptyEntry(config: RaftConfig): boolean {
  return config.bug !== 'commit-old-term';
}

/** Leader completeness: no vote for a candidate whose log is behind (section 5.4.1). */
export function isLogUpToDate(
  config: Pick<RaftConfig, 'bug'>,
  raft: Pick<RaftState, 'log'>,
  theirIndex: number,
  theirTerm: number,
): boolean {
  if (config.bug === 'skip-log-check') return true;
  const ours = lastTerm(raft.log);
  return theirTerm > ours || (theirTerm === ours && theirIndex >= lastIndex(raft.log));
}

/** A linearizable read must not be served from local state alone (dissertation, section 6.4). */
export function needsReadIndex(config: RaftConfig): boolean {
  return config.bug !== 'local-read';
}
