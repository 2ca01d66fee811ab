import { probeCopy as probeEtcd, revisionWrittenBy } from '../../protocols/etcd/copies.ts';
import type { EtcdWriteCommand } from '../../protocols/etcd/types.ts';
import type { RaftEntry } from '../../protocols/raft/types.ts';
import type { CopyState, ReadSource } from '../../sim/copy-state.ts';
import type { Machine } from '../../sim/entities.ts';
import type { ReplicaState, StoreRecord, StoreWrite } from './eventual-store/types.ts';
import { supersedes } from './eventual-store/writes.ts';
import type { StoredObject } from './objects.ts';
import type { KubeConfig } from './types.ts';

/** Follows the spec of a workload, but not the Service that the same command writes. */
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
  if (held?.row === write.row) return 'visible';
  return supersedes(held, write) ? 'superseded' : undefined;
}

/** A watch cache at revision `rv`, which can lag behind the node's etcd member. */
export function cacheAsOf(rv: number, items: readonly StoredObject[]): ReadSource {
  return {
    stateOf(entry: RaftEntry, current) {
      const revision = revisionWrittenBy(entry);
      if (current === undefined || current === 'stored' || revision === undefined) return current;
      if (revision > rv) return 'stored';
      return items.some((item) => item.rv === revision) ? 'visible' : current;
    },
  };
}
