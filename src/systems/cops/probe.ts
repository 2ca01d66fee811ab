import { NO_MACHINE } from '../../core/ids.ts';
import { cachedPerDisk } from '../../protocols/write-tracking.ts';
import type { CopyState } from '../../sim/copy-state.ts';
import type { Disk } from '../../sim/disk.ts';
import type { Machine } from '../../sim/entities.ts';
import { recoverState } from './server.ts';
import type { CopsState, CopsWrite } from './types.ts';
import { SERVER } from './types.ts';

/** The dependencies of a local write are always satisfied, so it can be recovered like any other. */
const recovered = cachedPerDisk((records: readonly CopsWrite[]) => recoverState(NO_MACHINE, records));

/** A write's version is the write itself, because a Lamport time can be reused after a power loss. */
export function probeCopy(machine: Machine, key: string, version: unknown): CopyState | undefined {
  const process = machine.process(SERVER);
  const disk = process.disk as Disk<CopsWrite>;
  const { visible, pending, appliedVersions } = (process.memory as CopsState | undefined) ?? recovered(disk);
  const write = version as CopsWrite;
  const current = visible.get(key);
  if (current === write) return 'visible';
  if (current !== undefined && current.version > write.version) return 'superseded';
  // The writes that are still being flushed are at the end of the log.
  const stoppedAt = disk.records.findLast((record) => record === write || appliedVersions.has(record.version));
  return stoppedAt === write || pending.includes(write) ? 'stored' : undefined;
}
