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

export function probeCopy(machine: Machine, key: string, version: unknown): CopyState | undefined {
  const { memory, disk } = machine.process('redis');
  const crdt = ((memory as InstanceState | undefined) ?? recovered(disk as Disk<ReplicatedUpdate>)).keys.get(key);
  const { name, write } = version as TrackedCommand;
  const status = crdt === undefined ? undefined : crdtWriteStatus(crdt, write, true);
  if (crdt === undefined || status !== 'visible' || name === 'SREM') return status;
  if (name === 'INCRBY' && isIncrementReset(crdt, write.dot)) return 'superseded';
  const writtenType = name === 'DEL' ? 'none' : name === 'SADD' ? 'set' : 'string';
  return redisTypeOf(crdt) === writtenType ? 'visible' : 'superseded';
}
