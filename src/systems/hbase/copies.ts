import type { OpId } from '../../core/ids.ts';
import { type AppliedWrites, createLogReplayer } from '../../protocols/applied-writes.ts';
import type { CopyState } from '../../sim/copy-state.ts';
import type { Disk } from '../../sim/disk.ts';
import type { Machine } from '../../sim/entities.ts';
import type { WalPacket } from './hdfs.ts';
import { processNameOn } from './options.ts';
import type { RegionServerState, WalEdit } from './types.ts';

/** A write's version is its request id. */
export function probeCopy(machine: Machine, _key: string, version: unknown, config: object): CopyState | undefined {
  const id = version as OpId;
  const process = processNameOn(machine.self, config);
  const { memory, disk } = machine.process(process);
  if (process === 'datanode') return probeDataNode(disk as Disk<WalPacket>, id);
  if (process === 'regionserver' && memory !== undefined) return probeRegionServer(memory as RegionServerState, id);
  return undefined;
}

/**
 * A DataNode has a write while it is in the node's newest WAL file. It serves no reads, so nothing is `visible` there.
 */
function probeDataNode(disk: Disk<WalPacket>, id: OpId): CopyState | undefined {
  const packets = disk.records;
  const { state: fileByEdit, writes } = replayPackets(disk, packets, packets.length);
  const file = fileByEdit.get(id);
  if (file === undefined || file !== packets.at(-1)?.file) return undefined;
  return writes.stateOf(id) === 'visible' ? 'stored' : 'superseded';
}

function probeRegionServer({ region, wal }: RegionServerState, id: OpId): CopyState | undefined {
  const applied = region && replayEdits(region, region.edits.items, region.edits.length).writes.stateOf(id);
  if (applied !== undefined) return applied;

  const isWrite = (pending: { readonly id: OpId }): boolean => pending.id === id;
  const awaitsLog = wal !== undefined && (wal.queue.some(isWrite) || wal.edits.some(isWrite));
  return awaitsLog ? 'stored' : undefined;
}

/** Finds the last file to which each edit was written. */
const replayPackets = createLogReplayer<WalPacket, Map<OpId, number>>(
  () => new Map(),
  (files, writes, { file, edits }) => {
    for (const edit of edits) {
      files.set(edit.id, file);
      recordEdit(writes, edit);
    }
  },
);

const replayEdits = createLogReplayer<WalEdit, null>(
  () => null,
  (_state, writes, edit) => recordEdit(writes, edit),
);

function recordEdit(writes: AppliedWrites, { id, key, value }: WalEdit): void {
  // Only an increment stores a number.
  if (typeof value === 'number') writes.extend(key, id);
  else writes.replace(key, id);
}
