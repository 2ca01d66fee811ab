import { deepEqual } from '../core/copy.ts';
import { capitalize, joinWithAnd } from '../core/text.ts';
import { displayValue } from './operation-result.ts';
import type { ClusterOverview, NodeOverview, ResultRecord } from './view-model.ts';

// Tells whether the writes that a chapter's story depends on have survived. A chapter declares them like this:
//
//     promises:
//       seat: { ana: Ana paid, ben: Ben paid }
//
// Once `set seat ana` has been acknowledged, the first of these is tracked. If all running nodes then come to store
// `ben`, it is broken, and its status says that instead "Ben has the seat".

/**
 * A write with its label, such as `Ana paid`. `value` is usually the written value or element, and has two special
 * forms: `not parking` means that `parking` was removed, and `once` that the key may be written only once.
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

type Cluster = Pick<ClusterOverview, 'nodes' | 'sides'>;

const MAX_VALUE_WIDTH = 16;

const isUp = ({ condition }: NodeOverview): boolean => condition === 'up';
const nameOf = ({ name }: NodeOverview): string => name;

/** `parking` for the value `not parking`. Undefined unless the write is a removal. */
const removedElementOf = ({ value }: TrackedWrite): string | undefined =>
  value.startsWith(REMOVAL_PREFIX) ? value.slice(REMOVAL_PREFIX.length) : undefined;

/**
 * Reports the status of each tracked write that was acknowledged to any client. A write survives
 * while a running replica has it. `rows` holds the results since the last `use`.
 */
export function checkTrackedWrites(
  cluster: Cluster,
  rows: Iterable<ResultRecord>,
  trackedWrites: readonly TrackedWrite[],
): readonly TrackedWriteStatus[] {
  if (trackedWrites.length === 0) return [];
  const acknowledged = findAcknowledged([...rows]);
  const running = cluster.nodes.filter(isUp);

  return trackedWrites.flatMap((tracked): readonly TrackedWriteStatus[] => {
    const writes = acknowledged.filter((row) => isMatchingWrite(row, tracked));
    const write = writes.at(-1);
    if (write === undefined) return [];
    if (tracked.value === ONCE && writes[0] !== write)
      return [{ ...tracked, write, retainedBy: [], storedOn: [], isBroken: true, instead: 'it happened again' }];

    const retainedBy = running.filter((node) => retainsWrite(node, tracked, cluster)).map(nameOf);
    const storedOn = running
      .filter((node) => retainedBy.includes(node.name) || holdsInvisibly(node, tracked))
      .map(nameOf);
    const isBroken = tracked.value !== ONCE && storedOn.length === 0;
    const instead = retainedBy.length > 0 ? '' : describeLoss(cluster.nodes, tracked, write, trackedWrites);
    return [{ ...tracked, write, retainedBy, storedOn, isBroken, instead }];
  });
}

/** A statement in a transaction is acknowledged only by the commit. */
function findAcknowledged(rows: readonly ResultRecord[]): readonly ResultRecord[] {
  const succeeded = rows.filter(({ outcome }) => outcome === 'ok');
  const committed = new Set(succeeded.filter(({ kind }) => kind === 'commit').map(({ txn }) => txn));
  return succeeded.filter(({ txn }) => txn === undefined || committed.has(txn));
}

/** True if the command made the tracked write, whatever its outcome. */
export function isMatchingWrite(row: ResultRecord, tracked: TrackedWrite): boolean {
  const returnsValue = row.kind === 'read' || row.kind === 'get' || row.answered === true;
  if (row.key !== tracked.key || returnsValue) return false;
  if (tracked.value === ONCE) return row.value !== undefined;
  const removed = removedElementOf(tracked);
  if (removed !== undefined) return row.kind === 'remove' && valueStrings(row.value).includes(removed);
  return row.kind !== 'remove' && valueStrings(row.value).includes(tracked.value);
}

/** True if the node has the value pending, or as a hint for another node. */
function holdsInvisibly({ unread = [], hints = [] }: NodeOverview, tracked: TrackedWrite): boolean {
  return [...unread, ...hints].some(
    ({ key, value }) => key === tracked.key && valueStrings(value).includes(tracked.value),
  );
}

/**
 * A node that lacks the key would seem to reflect any removal or deletion. It therefore counts only if all running
 * nodes on its side of the partition reflect the write too.
 */
function retainsWrite(node: NodeOverview, tracked: TrackedWrite, { nodes, sides }: Cluster): boolean {
  if (!reflectsWrite(node, tracked)) return false;
  if (node.values.some(({ key }) => key === tracked.key)) return true;
  const isOnSameSide = ({ name }: NodeOverview): boolean =>
    sides.some((side) => side.includes(name) && side.includes(node.name));
  return nodes.filter((other) => isUp(other) && isOnSameSide(other)).every((other) => reflectsWrite(other, tracked));
}

/** True if the node's visible data is as the write left it. */
function reflectsWrite({ values }: NodeOverview, tracked: TrackedWrite): boolean {
  const entry = values.find(({ key }) => key === tracked.key);
  if (tracked.value === ONCE) return entry !== undefined;
  const stored = valueStrings(entry?.value);
  const removed = removedElementOf(tracked);
  return removed === undefined ? stored.includes(tracked.value) : !stored.includes(removed);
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
  const { key } = tracked;
  const running = nodes.filter(isUp);
  if (running.every(({ auxiliary }) => auxiliary === true)) return 'no node is running';

  const removed = removedElementOf(tracked);
  if (removed !== undefined) {
    const holders = running.filter((node) => !reflectsWrite(node, tracked)).map(nameOf);
    // Any node but the one that took the removal may simply not have received it yet.
    return holders.includes(write.node ?? '') ? `${removed} is back` : `${removed} is on ${joinWithAnd(holders)}`;
  }

  const held = running.flatMap(({ values }) => values.filter((entry) => entry.key === key && entry.value !== null));
  const current = held[0]?.value;
  // A stopped node may still have the key, and the write may still be on its way.
  if (current === undefined)
    return running.length === nodes.length ? `no node has the ${key}` : `no running node has the ${key}`;
  if (held.some((entry) => !deepEqual(entry.value, current))) return 'the running nodes have other values';

  // A value is taken for a person's name if its own label starts with it, as in `ben: Ben paid`.
  const isPersonName = trackedWrites.some(
    (entry) => entry.key === key && entry.value === String(current) && entry.text.startsWith(capitalize(entry.value)),
  );
  if (isPersonName) return `${capitalize(String(current))} has the ${key}`;
  const shown = displayValue(current, MAX_VALUE_WIDTH);
  const needsQuotes = typeof current === 'string' && !shown.startsWith('"');
  return needsQuotes ? `the ${key} is "${shown}"` : `the ${key} is ${shown}`;
}
