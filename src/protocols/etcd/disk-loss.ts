import type { MachineId } from '../../core/ids.ts';
import { commandReference } from '../../core/references.ts';
import { lastIndex } from '../raft/log.ts';
import { etcdRules as rules } from './rules.ts';
import type { EtcdConfig, EtcdEffects, EtcdEnv, EtcdMessage, EtcdState } from './types.ts';

/**
 * The members in `--initial-cluster` if a node with an empty data directory bootstraps a cluster
 * (`--initial-cluster-state=new`), or undefined if it joins one. By default a node has the flags of
 * its first start.
 */
export function initialCluster(
  self: MachineId,
  { initialSize = 0 }: EtcdConfig,
  options: Readonly<Record<string, string>> = {},
): readonly MachineId[] | undefined {
  if (self >= initialSize || options['initial-cluster-state'] === 'existing') return undefined;
  return Array.from({ length: initialSize }, (_, member) => member);
}

/**
 * A heartbeat commits only entries that the follower has acknowledged. If it no longer has them, it
 * panics (raftLog.commitTo). Returns true if it did.
 */
export function panicIfLogLost(env: EtcdEnv, { raft }: EtcdState, effects: EtcdEffects, message: EtcdMessage): boolean {
  if (message.kind !== 'heartbeat' || message.term < raft.term || message.commit <= lastIndex(raft.log)) return false;
  const wipedBy = env.diskLostBy(env.self);
  if (wipedBy === 0) return false;
  const facts = {
    node: env.self,
    commit: message.commit,
    last: lastIndex(raft.log),
    wipe: commandReference(wipedBy),
    causedBy: wipedBy,
  };
  effects.because?.(rules.commitOutOfRange, facts);
  effects.exit(wipedBy);
  return true;
}
