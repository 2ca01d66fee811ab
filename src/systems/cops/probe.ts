import { NO_MACHINE } from '../../core/ids.ts';
import { cachedPerDisk } from '../../protocols/write-tracking.ts';
import type { CopyState } from '../../sim/copy-state.ts';
import type { Disk } from '../../sim/disk.ts';
import type { Machine } from '../../sim/entities.ts';
import { recoverState } from './server.ts';
import type { CopsState, CopsWrite } from './types.ts';
import { SERVER } from './types.ts';

/**
 * The state that a restart would find. With `NO_MACHINE` as the node, all writes are recovered as if they were remote.
 * The same ones become visible, because the dependencies of a local write are always satisfied.
 */
const recovered = cachedPerDisk((records: readonly CopsWrite[]) => recoverState(NO_MACHINE, records));

/**
 * What a data centre has of one write (`System.probeCopy`). `version` is the `CopsWrite` itself, which is compared by
 * identity, because a Lamport time can be reused after a power loss.
 */
export function probeCopy(machine: Machine, key: string, version: unknown): CopyState | undefined {
  const process = machine.process(SERVER);
  const disk = process.disk as Disk<CopsWrite>;
  const { visible, pending, appliedVersions } = (process.memory as CopsState | undefined) ?? recovered(disk);
  const write = version as CopsWrite;
  const current = visible.get(key);
  if (current === write) return 'visible';
  if (current !== undefined && current.version > write.version) return 'superseded';

  // A write is `stored` while it is being flushed, or held back for its dependencies. Those being flushed are at the
  // end of the log, so the search can stop at the last applied write.
  const stoppedAt = disk.records.findLast((record) => record === write || appliedVersions.has(record.version));
  const isAtEndOfLog = stoppedAt === write;
  return isAtEndOfLog || pending.includes(write) ? 'stored' : undefined;
}
