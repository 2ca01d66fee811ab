import { EMPTY_LWW_ROW, type LwwCell, type LwwRow, mergeLwwRows } from '../../protocols/last-write-wins.ts';
import { cachedPerDisk, UpdateLineage, type WriteStatus } from '../../protocols/write-tracking.ts';
import type { CopyState } from '../../sim/copy-state.ts';
import type { Disk } from '../../sim/disk.ts';
import type { Machine } from '../../sim/entities.ts';
import type { CassandraConfig } from './options.ts';
import { COUNTER_SHARD_PREFIX, rowValue } from './row-values.ts';
import { type CommitLogRecord, type DurableState, recoverState } from './state.ts';

const recovered = cachedPerDisk(recoverState);
const shardLineage = new UpdateLineage<LwwCell>(({ ts }) => ts);

/** Notes which shard a counter mutation adds to, and returns the mutation. */
export function trackCounterUpdate(mutation: LwwRow, previous: LwwCell | undefined): LwwRow {
  for (const shard of mutation.cells.values()) shardLineage.link(shard, previous);
  return mutation;
}

/** A write's version is its mutation. */
export function probeCopy(machine: Machine, key: string, version: unknown, config: object): CopyState | undefined {
  const { memory, disk } = machine.process('cassandra');
  const { table, paxos, hints } = (memory as DurableState | undefined) ?? recovered(disk as Disk<CommitLogRecord>);
  const mutation = version as LwwRow;
  if ((config as CassandraConfig).ring.replicas(key).includes(machine.self))
    return (
      statusIn(table.get(key) ?? EMPTY_LWW_ROW, mutation) ??
      (paxos.get(key)?.accepted.row === mutation ? 'stored' : undefined)
    );
  for (const hint of hints.map.values()) if (hint.key === key && hint.row === mutation) return 'hinted';
  return undefined;
}

/** What a row reflects of a mutation that writes a register, a row tombstone or one cell. */
export function statusIn(row: LwwRow, mutation: LwwRow): WriteStatus | undefined {
  const [cell] = mutation.cells.values();
  if (cell !== undefined) return cellStatusIn(row, cell, mutation);
  if (mutation.value !== null) {
    if (row.by === mutation.by) return 'visible';
    return mergeLwwRows(row, mutation) === row ? 'superseded' : undefined;
  }
  if (row.deletedBy === mutation.deletedBy) return rowValue(row) === null ? 'visible' : 'superseded';
  return row.ts > mutation.deletedTs || row.deletedTs >= mutation.deletedTs ? 'superseded' : undefined;
}

function cellStatusIn(row: LwwRow, cell: LwwCell, mutation: LwwRow): WriteStatus | undefined {
  if (cell.ts <= row.deletedTs) return 'superseded';
  const stored = row.cells.get(cell.path);
  if (stored === undefined || stored.ts < cell.ts) return undefined;
  // A register hides the cells of its row.
  const status = row.value === null ? 'visible' : 'superseded';
  if (cell.path.startsWith(COUNTER_SHARD_PREFIX)) return shardLineage.includes(stored, cell) ? status : undefined;
  if (stored.by === cell.by) return status;
  return stored.ts > cell.ts || mergeLwwRows(row, mutation) === row ? 'superseded' : undefined;
}
