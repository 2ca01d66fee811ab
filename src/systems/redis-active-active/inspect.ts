import type { Json } from '../../core/json-value-type.ts';
import { sortedByKey } from '../../core/order.ts';
import { nodeReference } from '../../core/references.ts';
import { applyCounterResets, type CrdtItem, type DottedCrdt, itemsOfKind, kindOf } from '../../protocols/crdt.ts';
import { formatVersionVector } from '../../protocols/version-vector.ts';
import type { Machine } from '../../sim/entities.ts';
import { describeVersions, formatSiblingRows } from '../helpers.ts';
import type { KeyFilter, NodeState } from '../system.ts';
import { readValue } from './data-types.ts';
import { recoverState } from './server.ts';
import type { ActiveActiveMessage, InstanceState, ReplicatedUpdate } from './types.ts';

/** Describes an instance's keys or, if it is down, those that a restart would recover. */
export function inspect(
  machine: Machine,
  _config: object,
  _all: readonly Machine[],
  _nowUs: number,
  filter: KeyFilter,
): NodeState {
  const { memory, disk } = machine.process('redis');
  const instance =
    (memory as InstanceState | undefined) ?? recoverState(machine.self, disk.records as readonly ReplicatedUpdate[]);
  const role = memory === undefined ? 'down' : 'instance';
  const keys = sortedByKey(filter(instance.keys.map));
  return {
    role,
    stats: [],
    entries: keys.map(([key, crdt]) => {
      const value = readValue(crdt);
      return { key, value, version: formatVersionVector(crdt.clock), ...(value === null ? { hidden: true } : {}) };
    }),
    internals: describeVersions(
      'version vector',
      'version',
      keys.map(([key, { clock }]) => ({ key, version: formatVersionVector(clock) })),
    ),
    details: [
      ['role', role],
      ...keys.flatMap(([key, crdt]) =>
        formatSiblingRows(`key ${key}`, {
          branches: componentRows(applyCounterResets(crdt)),
          heading: `${formatCrdtValue(crdt)}  ${formatVersionVector(crdt.clock)}`,
        }),
      ),
    ],
    json: { role, keys: Object.fromEntries(keys.map(([key, crdt]) => [key, readValue(crdt) as Json])) },
  };
}

function formatCrdtValue(crdt: DottedCrdt): string {
  const value = readValue(crdt);
  if (value === null) return 'deleted';
  return Array.isArray(value) ? `{${value.join(' ')}}` : String(value);
}

/**
 * Lists the items that make up a value, each with the dot of its write: `(b,2)` is the second item that b added to the
 * key. A value with fewer than two items gets one row with its version vector instead.
 */
function componentRows(crdt: DottedCrdt): readonly (readonly [string, string])[] {
  const items = [...itemsOfKind(crdt, 'register'), ...itemsOfKind(crdt, 'counter'), ...itemsOfKind(crdt, 'set')];
  if (items.length < 2) return [[formatCrdtValue(crdt), formatVersionVector(crdt.clock)]];
  return items.map((item) => [formatItem(item), `(${nodeReference(item.dot.server)},${item.dot.count})`]);
}

/** A set element is stored in its item's path, after the letter that gives the kind. */
const formatItem = ({ path, value }: CrdtItem): string => (kindOf(path) === 'set' ? path.slice(1) : String(value));

/** Returns a short message label for diagrams and logs. */
export function describeMessage(payload: unknown): string {
  const message = payload as ActiveActiveMessage;
  switch (message.kind) {
    case 'command':
      return `${message.command.name} ${message.command.key} ${message.command.value}`.trim();
    case 'reply':
      return message.error === undefined ? String(message.value ?? message.integer ?? 'OK') : 'error';
    case 'write':
      return `${message.write.key}=${readValue(message.write.crdt) ?? 'none'}`;
    default:
      return message.kind;
  }
}
