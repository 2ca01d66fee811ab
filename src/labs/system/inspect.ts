import { sortedByKey } from '../../core/order.ts';
import type { CopyState } from '../../sim/copy-state.ts';
import type { Machine } from '../../sim/entities.ts';
import type { NodeState, StoredEntry } from '../../systems/system.ts';
import type { Defect, DiskRecord, Input } from '../runtime/types.ts';
import { labelOf } from './messages.ts';
import type { Journal, NodeMemory } from './node-memory.ts';

// What `show`, `why` and the grader can see of a learner's node. Its disk is an append-only list of records,
// each a key and JSON text; the latest record of a key counts. Its journal lists its inputs since it started,
// latest first. A defect is an error in the code, which has stopped the node.

export const PROCESS = 'node';

const memoryOf = (machine: Machine): NodeMemory | undefined =>
  machine.process(PROCESS).memory as NodeMemory | undefined;
export const recordsOf = (machine: Machine): readonly DiskRecord[] =>
  machine.process(PROCESS).disk.records as readonly DiskRecord[];

export const defectOf = (machine: Machine): Defect | undefined => memoryOf(machine)?.defect;

/** Shows the disk. The code's memory cannot be seen. */
export function inspect(machine: Machine): NodeState {
  const { disk } = machine.process(PROCESS);
  const stored = sortedByKey(new Map(recordsOf(machine)));
  const note = defectOf(machine)?.text;
  const roleIfUp = note === undefined ? 'node' : 'stopped';
  const role = memoryOf(machine) === undefined ? 'down' : roleIfUp;
  return {
    role,
    stats: disk.length > disk.durable ? [['unflushed', String(disk.length - disk.durable)]] : [],
    entries: stored.map(toEntry),
    details: [['role', role], ...stored],
    json: { role, disk: Object.fromEntries(stored.map(([key, json]) => [key, JSON.parse(json)])) },
    ...(note === undefined ? {} : { note }),
  };
}

/** Equal objects then look equal on every node. */
const withSortedKeys = (_: string, part: unknown): unknown =>
  typeof part === 'object' && part !== null && !Array.isArray(part)
    ? Object.fromEntries(sortedByKey(Object.entries(part)))
    : part;

/**
 * An object with a plain `value` is shown as that value, with its other fields as the version:
 * `{value:'x',time:3,by:'a'}` has `@3.a`.
 */
function toEntry([key, json]: DiskRecord): StoredEntry {
  const data: unknown = JSON.parse(json);
  if (typeof data !== 'object' || data === null) return { key, value: data === null ? null : String(data) };
  if (!('value' in data) || typeof data.value === 'object') return { key, value: JSON.stringify(data, withSortedKeys) };
  const { value, ...others } = data;
  const version =
    Object.keys(others).length === 0 ? {} : { version: `@${labelOf(JSON.stringify(others)).replaceAll(' ', '.')}` };
  return { key, value: String(value), ...version };
}

/**
 * Says whether a node has a write: `visible` in a current record, `superseded` in a replaced one, or `stored`
 * if it was only received. The code's own versions are unknown, so `version` is the written value as JSON.
 * A node has the write if that text is on its disk, or in anything that it has received since it started.
 */
export function probeCopy(machine: Machine, _key: string, version: unknown): CopyState | undefined {
  const value = version as string;
  const records = recordsOf(machine);
  const last = records.findLast(([, json]) => json.includes(value));
  if (last !== undefined) return records.findLast(([key]) => key === last[0]) === last ? 'visible' : 'superseded';
  return hasReceived(memoryOf(machine)?.journal, value) ? 'stored' : undefined;
}

/**
 * For a journal entry, whether it or an earlier one has a value. The probe runs after every event, so a
 * search stops at the entry where the last one began.
 */
const searched = new WeakMap<Journal, Map<string, boolean>>();

/** A message's body, or the value of a request, which is its last argument after the key. A read has none. */
function carriedTextOf(input: Input): string | undefined {
  if (input.kind === 'message') return input.message.body;
  return input.kind === 'request' ? JSON.stringify(input.args.slice(1).at(-1)) : '';
}

function hasReceived(journal: Journal | undefined, value: string): boolean {
  if (journal === undefined) return false;
  let found: boolean | undefined;
  for (let entry: Journal | undefined = journal; entry !== undefined && found === undefined; entry = entry.previous) {
    const text = carriedTextOf(entry.input);
    found = text?.includes(value) ? true : searched.get(entry)?.get(value);
  }
  searched.set(journal, (searched.get(journal) ?? new Map()).set(value, found ?? false));
  return found ?? false;
}
