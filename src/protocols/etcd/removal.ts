import type { MachineId } from '../../core/ids.ts';
import { commandReference } from '../../core/references.ts';
import { etcdRules as rules } from './rules.ts';
import type { EtcdEffects, EtcdEnv, EtcdState, RemovalNotice } from './types.ts';

// A removed member runs until it applies its own removal, or reaches a member that has applied it.

export function isRemoved({ store }: EtcdState, peer: MachineId): boolean {
  return store.removals.length > 0 && store.removals.some(({ member }) => member === peer);
}

/** Former members keep dialling their peers. This sends the rejection that each attempt gets. */
export function rejectRemovedMembers(
  env: EtcdEnv,
  { store: { removals, recovery } }: EtcdState,
  effects: EtcdEffects,
): void {
  for (const { member, command } of removals) {
    if (member === env.self) exitAsRemoved(env, effects, command);
    else reject(env, effects, member, command);
  }
  if (recovery?.survivor === env.self)
    for (const member of recovery.removed) reject(env, effects, member, recovery.command);
}

function reject(env: EtcdEnv, effects: EtcdEffects, member: MachineId, command: number): void {
  if (env.connected(member)) effects.heartbeat(member, { kind: 'member-removed', command });
}

export function onRemovalNotice(
  env: EtcdEnv,
  { raft }: EtcdState,
  effects: EtcdEffects,
  from: MachineId,
  notice: RemovalNotice,
): void {
  // A member dials only its own peers. One that has no log yet takes them from its flags.
  if (raft.voters.length === 0 || raft.voters.includes(from)) exitAsRemoved(env, effects, notice.command);
}

function exitAsRemoved(env: EtcdEnv, effects: EtcdEffects, command: number): void {
  effects.because?.(rules.removedMemberExited, { node: env.self, change: commandReference(command) });
  effects.exit(command);
}
