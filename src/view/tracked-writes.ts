import { deepEqual } from '../core/copy.ts';
import { capitalize, joinWithAnd } from '../core/text.ts';
import { displayValue } from './operation-result.ts';
import type { ClusterOverview, NodeOverview, ResultRecord } from './view-model.ts';

/**
 * A write that a character in a chapter relies on, with a label such as `Ana paid`. The value
 * `not parking` means that `parking` was removed; `once` means that the key may be written only
 * once.
 */
export interface TrackedWrite {
  readonly key: string;
  readonly value: string;
  readonly text: string;
}

/** The current status of a tracked write that was acknowledged. */
export interface TrackedWriteStatus extends TrackedWrite {
  /** The result of the acknowledged write. */
  readonly write: ResultRecord;
  /** The running nodes whose visible data reflects the write. */
  readonly retainedBy: readonly string[];
  /** Those nodes, and the running nodes that have the value pending or as a hint. */
  readonly storedOn: readonly string[];
  /** True if no running node stores the value or, for `once`, if a second write was acknowledged. */
  readonly isBroken: boolean;
  /** If `retainedBy` is empty, what the running nodes have instead. It never names a cause. */
  readonly instead: string;
}

export const REMOVAL_PREFIX = 'not ';
export const ONCE = 'once';

/**
 * Reports the status of each tracked write that was acknowledged to any client. A write survives
 * while a running replica has it. `rows` holds the results since the last `use`.
 */
export function checkTrackedWrites(
  { nodes, sides }: Pick<ClusterOverview, 'nodes' | 'sides'>,
  rows: Iterable<ResultRecord>,
  trackedWrites: readonly TrackedWrite[],
): readonly TrackedWriteStatus[] {
  if (trackedWrites.length === 0) return [];
  const results = findAcknowledged([...rows]);
  const running = nodes.filter(({ condition }) => condition === 'up');
  return trackedWrites.flatMap((tracked): readonly TrackedWriteStatus[] => {
    const write = results.findLast((row) => isMatchingWrite(row, tracked));
    if (write === undefined) return [];
    if (tracked.value === ONCE && results.find((row) => isMatchingWrite(row, tracked)) !== write)
      return [{ ...tracked, write, retainedBy: [], storedOn: [], isBroken: true, instead: 'it happened again' }];
    // A node that does not store the key must agree with all running nodes that it can reach.
    const reachableNodes = (node: NodeOverview): readonly NodeOverview[] =>
      node.values.some(({ key }) => key === tracked.key)
        ? []
        : running.filter(({ name }) => sides.some((side) => side.includes(name) && side.includes(node.name)));
    const retainedBy = running
      .filter(
        (node) => retainsWrite(node, tracked) && reachableNodes(node).every((other) => retainsWrite(other, tracked)),
      )
      .map(({ name }) => name);
    const storedOn = running
      .filter((node) => retainedBy.includes(node.name) || holdsInvisibly(node, tracked))
      .map(({ name }) => name);
    const isBroken = tracked.value !== ONCE && storedOn.length === 0;
    return [
      {
        ...tracked,
        write,
        retainedBy,
        storedOn,
        isBroken,
        instead: retainedBy.length > 0 ? '' : describeLoss(nodes, tracked, write, trackedWrites),
      },
    ];
  });
}

/** A statement in a transaction is acknowledged only by the commit. */
function findAcknowledged(rows: readonly ResultRecord[]): readonly ResultRecord[] {
  const succeeded = rows.filter(({ outcome }) => outcome === 'ok');
  const committed = new Set(succeeded.filter(({ kind }) => kind === 'commit').map(({ txn }) => txn));
  return succeeded.filter(({ txn }) => txn === undefined || committed.has(txn));
}

export function isMatchingWrite(row: ResultRecord, { key, value }: TrackedWrite): boolean {
  if (row.key !== key || row.kind === 'read' || row.kind === 'get' || row.answered === true) return false;
  if (value === ONCE) return row.value !== undefined;
  if (value.startsWith(REMOVAL_PREFIX))
    return row.kind === 'remove' && valueStrings(row.value).includes(value.slice(REMOVAL_PREFIX.length));
  return row.kind !== 'remove' && valueStrings(row.value).includes(value);
}

function holdsInvisibly({ unread = [], hints = [] }: NodeOverview, tracked: TrackedWrite): boolean {
  return [...unread, ...hints].some(
    ({ key, value }) => key === tracked.key && valueStrings(value).includes(tracked.value),
  );
}

function retainsWrite({ values }: NodeOverview, { key, value }: TrackedWrite): boolean {
  if (value === ONCE) return values.some((entry) => entry.key === key);
  const stored = valueStrings(values.find((entry) => entry.key === key)?.value);
  return value.startsWith(REMOVAL_PREFIX)
    ? !stored.includes(value.slice(REMOVAL_PREFIX.length))
    : stored.includes(value);
}

/** Lists a scalar, or the elements of a collection, as strings. An absent value is `none`. */
const valueStrings = (value: ResultRecord['value']): readonly string[] =>
  Array.isArray(value) ? value.flat() : [String(value ?? 'none')];

/** Describes what the running nodes have in place of a write, such as `Ben has the seat`. */
function describeLoss(
  nodes: readonly NodeOverview[],
  tracked: TrackedWrite,
  write: ResultRecord,
  trackedWrites: readonly TrackedWrite[],
): string {
  const { key, value } = tracked;
  const running = nodes.filter(({ condition }) => condition === 'up');
  if (running.every(({ auxiliary }) => auxiliary === true)) return 'no node is running';
  if (value.startsWith(REMOVAL_PREFIX)) {
    const element = value.slice(REMOVAL_PREFIX.length);
    const holders = running.filter((node) => !retainsWrite(node, tracked)).map(({ name }) => name);
    // Any node but the one that took the removal may simply not have received it yet.
    return holders.includes(write.node ?? '') ? `${element} is back` : `${element} is on ${joinWithAnd(holders)}`;
  }
  const held = running.flatMap(({ values }) => values.filter((entry) => entry.key === key && entry.value !== null));
  const current = held[0]?.value;
  // A stopped node may still have the key, and the write may still be on its way.
  if (current === undefined)
    return running.length === nodes.length ? `no node has the ${key}` : `no running node has the ${key}`;
  if (held.some((entry) => !deepEqual(entry.value, current))) return 'the running nodes have other values';
  const isPersonName = trackedWrites.some(
    (entry) => entry.key === key && entry.value === String(current) && entry.text.startsWith(capitalize(entry.value)),
  );
  if (isPersonName) return `${capitalize(String(current))} has the ${key}`;
  const shown = displayValue(current, 16);
  return `the ${key} is ${typeof current === 'string' && !shown.startsWith('"') ? `"${shown}"` : shown}`;
}
