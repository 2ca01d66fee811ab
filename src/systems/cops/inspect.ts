import { compareCodeUnits } from '../../core/order.ts';
import { nodeReference } from '../../core/references.ts';
import type { Machine } from '../../sim/entities.ts';
import type { KeyFilter, NodeState } from '../system.ts';
import { recoverState } from './server.ts';
import { type CopsMessage, type CopsState, type CopsWrite, lamportTimeOf, originNodeOf, SERVER } from './types.ts';

/** Describes a data centre's visible and pending writes, recovered from disk if it is down. */
export function inspect(
  machine: Machine,
  _config: object,
  _all: readonly Machine[],
  _nowUs: number,
  filter: KeyFilter,
): NodeState {
  const { memory, disk } = machine.process(SERVER);
  const records = disk.records as readonly CopsWrite[];
  const state = (memory as CopsState | undefined) ?? recoverState(machine.self, records);
  const role = memory === undefined ? 'down' : 'data centre';
  const visible = [...filter(state.visible.map).values()].sort((a, b) => compareCodeUnits(a.key, b.key));
  const { pending } = state;
  return {
    role,
    stats: [
      ['time', String(state.time), 'Lamport time'],
      ...(pending.length === 0 ? [] : [['holds back', pending.map(({ key }) => key).join(' ')] as const]),
    ],
    entries: visible.map(({ key, value, version }) => ({
      key,
      value,
      version: `@${lamportTimeOf(version)}`,
      ...(value === null ? { hidden: true } : {}),
    })),
    internals: { topic: 'logical clock', lines: [`Lamport time ${state.time}`] },
    protocolLines: [
      ...(pending.length === 0
        ? []
        : [
            `holds back ${pending
              .slice(0, 3)
              .map(({ key }) => key)
              .join(' ')}`,
          ]),
    ],
    details: [
      ['role', role],
      ['Lamport time', String(state.time)],
      ...visible.map((write) => [`key ${write.key}`, formatWrite(write)] as const),
      ...pending.map(
        (write) =>
          [`not yet visible: ${write.key}`, `${formatWrite(write)}, depends on ${formatDependencies(write)}`] as const,
      ),
    ],
    json: {
      role,
      time: state.time,
      keys: Object.fromEntries(visible.map(toJsonEntry)),
      held: Object.fromEntries(pending.map(toJsonEntry)),
    },
    log: () => ({
      columns: [
        { title: 'time', kind: 'number' },
        { title: 'from', kind: 'text' },
        { title: 'write', kind: 'text' },
        { title: 'depends on', kind: 'text' },
      ],
      rows: records.map((write) => [
        String(lamportTimeOf(write.version)),
        nodeReference(originNodeOf(write.version)),
        `${write.key}=${write.value ?? 'none'}`,
        formatDependencies(write),
      ]),
    }),
  };
}

function formatWrite({ value, version }: CopsWrite): string {
  return `${value ?? 'none'} (time ${lamportTimeOf(version)}, from ${nodeReference(originNodeOf(version))})`;
}

function formatDependencies({ dependencies }: CopsWrite): string {
  return dependencies.length === 0
    ? 'nothing'
    : dependencies.map(({ key, version }) => `${key} (time ${lamportTimeOf(version)})`).join(', ');
}

function toJsonEntry({ key, value, version }: CopsWrite): [string, { value: string | null; time: number }] {
  return [key, { value, time: lamportTimeOf(version) }];
}

/** Returns a short message label for diagrams and logs. */
export function describeMessage(message: CopsMessage): string {
  switch (message.kind) {
    case 'get':
      return `read ${message.key}`;
    case 'put':
      return `set ${message.key} ${message.value ?? 'none'}`;
    case 'got':
      return message.value ?? 'no value';
    case 'put done':
      return 'ok';
    case 'follow':
      return 'request writes';
    default:
      return `${message.write.key}=${message.write.value ?? 'none'}`;
  }
}
