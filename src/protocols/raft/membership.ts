import { type MachineId, NO_MACHINE } from '../../core/ids.ts';
import { compareNumbers } from '../../core/order.ts';
import { becomeFollower } from './election.ts';
import { newProgress, setVoters } from './follower-progress.ts';
import { entryAt, lastIndex, termAt } from './log.ts';
import { maybeCommit, sendAppend } from './replication.ts';
import { NO_ANSWER, type RaftEffects, type RaftEnv, type RaftState } from './types.ts';

/**
 * A log entry that adds or removes one voter. With a single change, every old majority overlaps
 * every new one, so two leaders cannot be elected in one term (Ongaro's dissertation, section 4.1).
 */
export interface MemberChange {
  readonly kind: 'add-member' | 'remove-member';
  readonly member: MachineId;
}

export function isMemberChange(command: object): command is MemberChange {
  return 'member' in command;
}

/**
 * True if the leader has yet to apply an earlier change, or an entry of an earlier term, which could
 * be one (etcd-io/raft: pendingConfIndex).
 */
export function isMemberChangeBlocked({ log, term, applied }: RaftState): boolean {
  for (let i = applied + 1; i <= lastIndex(log); i++)
    if (termAt(log, i) !== term || isMemberChange(entryAt(log, i)?.command ?? {})) return true;
  return false;
}

/**
 * Returns the new number of voters. As in etcd, a change takes effect when applied; in the
 * dissertation it does so when appended.
 */
export function applyMemberChange(
  env: RaftEnv,
  raft: RaftState,
  effects: RaftEffects,
  { kind, member }: MemberChange,
): number {
  const joins = kind === 'add-member';
  const rest = raft.voters.filter((voter) => voter !== member);
  setVoters(raft, joins ? [...rest, member].sort(compareNumbers) : rest);
  raft.votes[member] = NO_ANSWER;
  // A removed leader must not count itself towards a quorum (dissertation, section 4.2.2). etcd exits instead.
  if (raft.role === 'leader' && !joins && member === env.self)
    becomeFollower(env, raft, effects, raft.term, NO_MACHINE);
  if (raft.role === 'leader') {
    const next = lastIndex(raft.log) + 1;
    while (raft.progress.length < member) raft.progress.push(newProgress(next));
    // A new member starts as active, or the quorum check could depose the leader before the member
    // first responds.
    raft.progress[member] = { ...newProgress(next), active: joins };
    // A smaller quorum may allow pending entries to commit.
    if (!maybeCommit(env, raft, effects) && joins) sendAppend(raft, effects, member, 'even-if-empty');
  }
  return raft.voters.length;
}
