import { isIncrementReset } from '../../protocols/crdt.ts';
import { crdtWriteStatus } from '../../protocols/crdt-probe.ts';
import { cachedPerDisk } from '../../protocols/write-tracking.ts';
import type { CopyState } from '../../sim/copy-state.ts';
import type { Disk } from '../../sim/disk.ts';
import type { Machine } from '../../sim/entities.ts';
import { redisTypeOf } from './data-types.ts';
import { recoverState } from './server.ts';
import type { InstanceState, ReplicatedUpdate, TrackedCommand } from './types.ts';

/** An instance's keys do not depend on which of the records are its own. */
const recovered = cachedPerDisk((records: readonly ReplicatedUpdate[]) => recoverState(0, records));

/** Whether an instance shows a write, has superseded it, or has not received it (undefined). */
export function probeCopy(machine: Machine, key: string, version: unknown): CopyState | undefined {
  const { memory, disk } = machine.process('redis');
  const instance = (memory as InstanceState | undefined) ?? recovered(disk as Disk<ReplicatedUpdate>);
  const crdt = instance.keys.get(key);
  if (crdt === undefined) return undefined;

  const { name, write } = version as TrackedCommand;
  const status = crdtWriteStatus(crdt, write, true);
  if (status !== 'visible') return status;

  // The CRDT has the write, but a counter reset or a write of another type may still hide it from readers. A removed
  // element stays absent whatever the key's type is.
  if (name === 'SREM') return 'visible';
  if (name === 'INCRBY' && isIncrementReset(crdt, write.dot)) return 'superseded';
  return redisTypeOf(crdt) === typeAfter(name) ? 'visible' : 'superseded';
}

function typeAfter(name: TrackedCommand['name']): ReturnType<typeof redisTypeOf> {
  if (name === 'DEL') return 'none';
  return name === 'SADD' ? 'set' : 'string';
}
