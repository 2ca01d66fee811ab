import { createLogReplayer } from '../../protocols/applied-writes.ts';
import { readLog } from '../../protocols/raft/trace.ts';
import type { RaftEntry, RaftRecord } from '../../protocols/raft/types.ts';
import type { CopyState } from '../../sim/copy-state.ts';
import type { Disk } from '../../sim/disk.ts';
import type { Machine } from '../../sim/entities.ts';
import { compareItems, includesWrite } from './global-table-region.ts';
import { evaluateMutation, isException } from './mutations.ts';
import { partitionForKey } from './partitions.ts';
import type { AttributeValue, DdbConfig, ItemMutation, RegionState, ReplicaState, TimestampedItem } from './types.ts';

/** A write's version is its log entry or, in an eventually consistent global table, its item. */
export function probeCopy(machine: Machine, key: string, version: unknown, config: object): CopyState | undefined {
  if ((config as DdbConfig).global === 'MREC') return probeRegion(machine, key, version as TimestampedItem);
  const { index, op } = version as RaftEntry;
  const { memory, disk } = machine.process(partitionForKey(key, config as DdbConfig));
  const { log, commit } = (memory as ReplicaState | undefined)?.raft ?? readLog(disk as Disk<RaftRecord>);
  if (log.entries.at(index - 1)?.op !== op) return undefined;
  return index > commit ? 'stored' : replayLog(disk, log.entries.items, commit).writes.stateOf(op);
}

export const replayLog = createLogReplayer<RaftEntry, Map<string, AttributeValue>>(
  () => new Map(),
  (items, writes, { op, command }) => {
    const change = command as ItemMutation | null;
    if (change === null) return;
    const value = evaluateMutation(items.get(change.key) ?? null, change);
    if (isException(value)) return;
    if (value === null) items.delete(change.key);
    else items.set(change.key, value);
    if (change.kind === 'add') writes.extend(change.key, op);
    else writes.replace(change.key, op);
  },
);

function probeRegion(machine: Machine, key: string, written: TimestampedItem): CopyState | undefined {
  const { memory, disk } = machine.process('region');
  const region = memory as RegionState | undefined;
  const held =
    region === undefined
      ? (disk as Disk<TimestampedItem>).records.findLast((item) => item.key === key)
      : region.items.get(key);
  if (held === undefined) return undefined;
  if (includesWrite(held, written)) return 'visible';
  return compareItems(held, written) >= 0 ? 'superseded' : undefined;
}
