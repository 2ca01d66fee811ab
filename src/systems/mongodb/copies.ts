import type { OpId } from '../../core/ids.ts';
import { createCopyLookup } from '../../protocols/log-shipping/copies.ts';
import type { CopyState, ReadSource } from '../../sim/copy-state.ts';
import type { Machine } from '../../sim/entities.ts';
import type { MemberState, MongoEnv, OplogOperation } from './types.ts';

const findCopy = createCopyLookup<OplogOperation>((change) =>
  'noop' in change ? [] : [{ key: change.key, accumulates: typeof change.value === 'number' }],
);

/** A member applies each entry as it arrives. */
export function probeCopy(machine: Machine, key: string, version: OpId): CopyState | undefined {
  const log =
    (machine.process('mongod').memory as MemberState | undefined)?.log.items ??
    (machine.process('mongod').disk as MongoEnv['disk']).records;
  return findCopy(log, key, version, () => true);
}

/** A member's data as of an oplog position. */
export function dataAsOf({ log }: MemberState, key: string, position: number): ReadSource {
  return { stateOf: (version: OpId) => findCopy(log.items, key, version, ({ at }) => at <= position) };
}
