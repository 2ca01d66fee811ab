import { type MachineId, NO_MACHINE, NO_OP } from '../../core/ids.ts';
import { commandReference } from '../../core/references.ts';
import { otherVoters } from '../raft/follower-progress.ts';
import { entriesFrom, lastIndex, truncateLog } from '../raft/log.ts';
import { traceForOp } from '../raft/trace.ts';
import type { RaftState } from '../raft/types.ts';
import { etcdRules as rules } from './rules.ts';
import type { EtcdEffects, EtcdEnv, EtcdMemberChange, EtcdState, ForcedRecovery } from './types.ts';

// `--force-new-cluster` revives a cluster that has lost its quorum for good, by making one member a cluster of its own.
// If a has five entries and knows three to be committed, it discards entries 4 and 5, even if b and c committed them.
// In their place it appends the removals of b and c, and treats these as committed without a vote.

/** `command` is the number of the command that started the member. The caller applies and persists the log. */
export function forceNewCluster(env: EtcdEnv, { raft }: EtcdState, effects: EtcdEffects, command: number): void {
  const recovery: ForcedRecovery = {
    command,
    survivor: env.self,
    removed: env.peers.filter((peer) => peer !== env.self),
  };
  discardUncommitted(env, raft, effects, command);

  // A member that never received the log is missing from its own configuration.
  if (!raft.voters.includes(env.self)) appendCommitted(raft, { kind: 'add-member', member: env.self, recovery });
  for (const member of otherVoters(raft, env.self)) appendCommitted(raft, { kind: 'remove-member', member, recovery });
  traceRecovery(effects, recovery);
}

function discardUncommitted(env: EtcdEnv, raft: RaftState, effects: EtcdEffects, command: number): void {
  const first = raft.commit + 1;
  for (const { op } of entriesFrom(raft.log, first, lastIndex(raft.log)))
    if (op !== NO_OP)
      traceForOp(effects, op, rules.discardedByRecovery, { node: env.self, restart: commandReference(command) });
  truncateLog(raft.log, first);
  // This makes `persistAndSend` write the entries that follow, which replace the discarded ones on disk.
  raft.savedIndex = raft.commit;
}

/** The log must end at the commit index. */
function appendCommitted(raft: RaftState, change: EtcdMemberChange): void {
  const index = raft.commit + 1;
  raft.log.entries.push({ kind: 'entry', index, term: raft.term, op: NO_OP, from: NO_MACHINE, command: change });
  raft.commit = index;
}

export function traceRecovery(effects: EtcdEffects, { survivor, command }: ForcedRecovery): void {
  effects.because?.(rules.forcedNewCluster, { node: survivor, restart: commandReference(command) });
}

/** True if the peer is outside the recovered cluster, so its log may have diverged. */
export function isOutsideCluster(env: EtcdEnv, { store, raft }: EtcdState, peer: MachineId): boolean {
  return store.recovery !== undefined && raft.voters.includes(env.self) && !raft.voters.includes(peer);
}
