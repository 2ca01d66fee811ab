import type { OpId } from '../../core/ids.ts';
import { type AppliedWrites, createLogReplayer } from '../../protocols/applied-writes.ts';
import type { CopyState } from '../../sim/copy-state.ts';
import type { Machine } from '../../sim/entities.ts';
import type { WalPacket } from './hdfs.ts';
import { processNameOn } from './options.ts';
import type { RegionServerState, WalEdit } from './types.ts';

/** A write's version is its request id. A DataNode stores it while it is in the node's newest WAL file. */
export function probeCopy(machine: Machine, _key: string, version: unknown, config: object): CopyState | undefined {
  const id = version as OpId;
  const process = processNameOn(machine.self, config);
  const { memory, disk } = machine.process(process);
  if (process === 'datanode') {
    const packets = disk.records as readonly WalPacket[];
    const { state, writes } = replayPackets(disk, packets, packets.length);
    if (!state.has(id) || state.get(id) !== packets.at(-1)?.file) return undefined;
    return writes.stateOf(id) === 'visible' ? 'stored' : 'superseded';
  }
  if (process !== 'regionserver' || memory === undefined) return undefined;
  const { region, wal } = memory as RegionServerState;
  const applied =
    region === undefined ? undefined : replayEdits(region, region.edits.items, region.edits.length).writes.stateOf(id);
  const isWrite = (pending: { readonly id: OpId }): boolean => pending.id === id;
  return applied ?? (wal?.queue.some(isWrite) === true || wal?.edits.some(isWrite) === true ? 'stored' : undefined);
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
