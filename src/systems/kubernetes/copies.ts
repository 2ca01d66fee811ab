import { probeCopy as probeEtcd, revisionWrittenBy } from '../../protocols/etcd/copies.ts';
import type { EtcdWriteCommand } from '../../protocols/etcd/types.ts';
import type { RaftEntry } from '../../protocols/raft/types.ts';
import type { CopyState, ReadSource } from '../../sim/copy-state.ts';
import type { Machine } from '../../sim/entities.ts';
import type { ReplicaState, StoreRecord, StoreWrite } from './eventual-store/types.ts';
import { supersedes } from './eventual-store/writes.ts';
import type { StoredObject } from './objects.ts';
import type { KubeConfig } from './types.ts';

/**
 * What a node's store has of one write to the workload `name`. `version` identifies the write: by its log entry in
 * etcd, or as itself in the eventual store. The Service that the same command writes is not followed.
 */
export function probeCopy(
  machine: Machine,
  name: string,
  version: RaftEntry | StoreWrite,
  config: KubeConfig,
): CopyState | undefined {
  const isRaftEntry = 'term' in version;
  const { key } = isRaftEntry ? (version.command as EtcdWriteCommand) : version;
  const isWorkloadSpec = key === `deployments/${name}` || key === `statefulsets/${name}`;
  if (machine.self >= config.controlPlaneSize || !isWorkloadSpec) return undefined;
  return isRaftEntry ? probeEtcd(machine, key, version, config.etcd) : probeEventualStore(machine, version);
}

function probeEventualStore(machine: Machine, write: StoreWrite): CopyState | undefined {
  const { memory, disk } = machine.process('etcd');
  const held =
    memory === undefined
      ? (disk.records as readonly StoreRecord[]).findLast((record) => record.write.key === write.key)?.write
      : (memory as ReplicaState).writes.get(write.key);
  // A write is copied when a conflict is noted on it, but the copies share their `row`.
  if (held?.row === write.row) return 'visible';
  return supersedes(held, write) ? 'superseded' : undefined;
}

/**
 * Describes a read that returned `items` from a watch cache at revision `rv`. The cache can lag behind the node's etcd
 * member: at revision 7, it does not show the write of revision 8, and may still show the value that this replaced.
 */
export function cacheAsOf(rv: number, items: readonly StoredObject[]): ReadSource {
  return {
    stateOf(entry: RaftEntry, stateInEtcd) {
      const revision = revisionWrittenBy(entry);
      const isAppliedInEtcd = stateInEtcd !== undefined && stateInEtcd !== 'stored';
      if (!isAppliedInEtcd || revision === undefined) return stateInEtcd;
      if (revision > rv) return 'stored';
      const wasReturned = items.some((item) => item.rv === revision);
      return wasReturned ? 'visible' : stateInEtcd;
    },
  };
}
