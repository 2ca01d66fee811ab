import { type MachineId, NO_MACHINE, NO_OP } from '../../core/ids.ts';
import { commandReference } from '../../core/references.ts';
import { entriesFrom, lastIndex, truncateLog } from '../raft/log.ts';
import { traceForOp } from '../raft/trace.ts';
import { etcdRules as rules } from './rules.ts';
import type { EtcdEffects, EtcdEnv, EtcdMemberChange, EtcdState, ForcedRecovery } from './types.ts';

/**
 * `--force-new-cluster`: discards the entries that this member does not know to be committed, then
 * commits the removal of all other members without a vote. The caller applies and persists the log.
 */
export function forceNewCluster(env: EtcdEnv, { raft }: EtcdState, effects: EtcdEffects, command: number): void {
  const recovery: ForcedRecovery = {
    command,
    survivor: env.self,
    removed: env.peers.filter((peer) => peer !== env.self),
  };
  for (const { op } of entriesFrom(raft.log, raft.commit + 1, lastIndex(raft.log)))
    if (op !== NO_OP)
      traceForOp(effects, op, rules.discardedByRecovery, { node: env.self, restart: commandReference(command) });
  truncateLog(raft.log, raft.commit + 1);
  raft.savedIndex = raft.commit;
  const changes: readonly EtcdMemberChange[] = [
    // A member that never received the log is missing from its own configuration.
    ...(raft.voters.includes(env.self) ? [] : [{ kind: 'add-member', member: env.self, recovery } as const]),
    ...raft.voters
      .filter((member) => member !== env.self)
      .map((member) => ({ kind: 'remove-member', member, recovery }) as const),
  ];
  for (const change of changes)
    raft.log.entries.push({
      kind: 'entry',
      index: ++raft.commit,
      term: raft.term,
      op: NO_OP,
      from: NO_MACHINE,
      command: change,
    });
  traceRecovery(effects, recovery);
}

export function traceRecovery(effects: EtcdEffects, { survivor, command }: ForcedRecovery): void {
  effects.because?.(rules.forcedNewCluster, { node: survivor, restart: commandReference(command) });
}

/** True if the peer is outside the recovered cluster, so its log may have diverged. */
export function isOutsideCluster(env: EtcdEnv, { store, raft }: EtcdState, peer: MachineId): boolean {
  return store.recovery !== undefined && raft.voters.includes(env.self) && !raft.voters.includes(peer);
}
