import { SharedMap } from '../../core/copy.ts';
import type { Disk } from '../../sim/disk.ts';
import type { Machine } from '../../sim/entities.ts';
import { cachedPerDisk, type WriteStatus } from '../write-tracking.ts';
import { isCart } from './shopping-cart.ts';
import { readWithHints, restoreFromDisk, type StoredState } from './storage.ts';
import type { QuorumDialect, QuorumLogRecord, TrackedWrite } from './types.ts';

function recoverState<K>(records: readonly QuorumLogRecord<K>[]): StoredState<K> {
  const state: StoredState<K> = {
    data: new SharedMap(),
    hints: new SharedMap(),
    hintHomes: new SharedMap(),
    dotCounters: new SharedMap(),
  };
  restoreFromDisk(state, records);
  return state;
}

/** The tombstones that a node has removed since it last compacted its log, by key, latest first. */
function reapedTombstones<K>(records: readonly QuorumLogRecord<K>[]): ReadonlyMap<string, readonly K[]> {
  const reaped = new Map<string, K[]>();
  const awaitingTombstone = new Map<string, K[]>();
  for (const record of records.toReversed()) {
    const { key } = record;
    if (record.kind === 'reaped') {
      if (!reaped.has(key)) reaped.set(key, []);
      awaitingTombstone.set(key, reaped.get(key) ?? []);
    } else if (record.kind === 'copy') {
      awaitingTombstone.get(key)?.push(record.copy);
      awaitingTombstone.delete(key);
    }
  }
  return reaped;
}

/** Builds `System.probeCopy` for a Dynamo-style store. */
export function createQuorumProbe<K, W, C>(
  dialect: QuorumDialect<K, W, C>,
): (machine: Machine, key: string, version: unknown, config: object) => WriteStatus | 'hinted' | undefined {
  const recovered = cachedPerDisk(recoverState<K>);
  const reaped = cachedPerDisk(reapedTombstones<K>);

  return (machine, key, version, options) => {
    const [write, config] = [version as TrackedWrite, options as C];
    const process = machine.process(dialect.process);
    const disk = process.disk as Disk<QuorumLogRecord<K>>;
    const state = (process.memory as StoredState<K> | undefined) ?? recovered(disk);
    const copy = state.data.get(key);
    const status = copy === undefined ? undefined : statusIn(dialect, copy, write, config);
    if (status !== undefined) return status;
    if (
      state.hintHomes.has(key) &&
      statusIn(dialect, readWithHints(dialect.store, state, key), write, config) !== undefined
    )
      return 'hinted';
    if (dialect.settings(config).reapDelayUs === undefined) return undefined;
    // Removing a tombstone does not undo the delete.
    const statuses = (reaped(disk).get(key) ?? []).map((tombstone) => statusIn(dialect, tombstone, write, config));
    if (copy === undefined && statuses[0] === 'visible') return 'visible';
    return statuses.some((earlier) => earlier !== undefined) ? 'superseded' : undefined;
  };
}

/** An edit of a cart stays visible in the later carts that preserve it. */
export function statusIn<K, W, C>(
  dialect: QuorumDialect<K, W, C>,
  copy: K,
  { write, cart }: TrackedWrite,
  config: C,
): WriteStatus | undefined {
  const status = dialect.statusOf(copy, write, config);
  if (status === undefined || cart === undefined) return status;
  const hasItem = dialect.siblingsOf(copy, config).some(({ value }) => isCart(value) && value.has(cart.item));
  return hasItem === (cart.action === 'add') ? 'visible' : 'superseded';
}
