import type { MachineId } from '../core/ids.ts';
import { joinWithAnd } from '../core/text.ts';
import { formatStoredValue } from '../view/cluster/node-state.ts';
import { displayValue } from '../view/operation-result.ts';
import type { ClusterOverview, NodeOverview } from '../view/view-model.ts';
import type { Sentence } from './sentence.ts';

const MAX_VALUE_WIDTH = 40;
/** A caption names at most this many of a node's changed keys. */
const MAX_NAMED_KEYS = 3;

/**
 * Changes whenever the node's picture does. Counters such as log positions are left out, because
 * they also advance when nothing of interest happens.
 */
export const pictureOf = ({ condition, role, leads, values, unread, hints }: NodeOverview): string =>
  JSON.stringify([
    condition,
    role,
    leads,
    [values, unread ?? [], hints ?? []].map((entries) => entries.map(({ key, value }) => [key, value])),
  ]);

export interface PictureChanges {
  readonly roles: readonly Sentence[];
  readonly data: readonly Sentence[];
}

/** Describes how the nodes differ. Of a node that went down or came back, only that is said. */
export function describeChanges(before: ClusterOverview, after: ClusterOverview): PictureChanges {
  const roles: Sentence[] = [];
  const data: Sentence[] = [];
  for (const [machine, node] of after.nodes.entries()) {
    const old = before.nodes[machine];
    if (old === undefined || old === node) continue;
    if (old.condition !== node.condition) {
      roles.push([
        [machine],
        node.condition === 'up' ? ' is running again' : ` is ${node.condition === 'crashed' ? 'down' : node.condition}`,
      ]);
      continue;
    }
    if (old.role !== node.role) roles.push([[machine], ` changed from "${old.role}" to "${node.role}"`]);
    data.push(...describeData(machine, old, node));
  }
  return { roles, data };
}

type Entries = NodeOverview['values'];

const textOf = (entry: Entries[number]): string => `${displayValue(entry.key)} = ${formatStoredValue(entry, MAX_VALUE_WIDTH)}`;

/** The entries of `after` that `before` lacks. */
function addedEntries(before: Entries = [], after: Entries = []): Entries {
  const known = new Set(before.map(({ key, value }) => JSON.stringify([key, value])));
  return after.filter(({ key, value }) => !known.has(JSON.stringify([key, value])));
}

function list(texts: readonly string[]): string {
  return joinWithAnd(
    texts.length > MAX_NAMED_KEYS ? [...texts.slice(0, MAX_NAMED_KEYS - 1), `${texts.length - MAX_NAMED_KEYS + 1} more keys`] : texts,
  );
}

/** The values, pending values and hints that a node has gained, and its deletions. May be empty. */
export function listStoredData(old: NodeOverview, node: NodeOverview): string {
  const keys = new Set(node.values.map(({ key }) => key));
  const added = (['values', 'unread', 'hints'] as const).flatMap((part) => addedEntries(old[part], node[part]));
  const removed = old.values.flatMap(({ key }) => (keys.has(key) ? [] : [{ key, value: null }]));
  const texts = [...added, ...removed].map((entry) =>
    entry.value === null ? `the deletion of ${displayValue(entry.key)}` : textOf(entry),
  );
  return texts.length === 0 ? '' : list([...new Set(texts)]);
}

function describeData(machine: MachineId, old: NodeOverview, node: NodeOverview): readonly Sentence[] {
  const keys = new Set(node.values.map(({ key }) => key));
  const stored = addedEntries(old.values, node.values).map(textOf);
  const removed = old.values.flatMap(({ key }) => (keys.has(key) ? [] : [displayValue(key)]));
  const pending = addedEntries(old.unread, node.unread).map(textOf);
  const discarded = stored.length > 0 ? [] : addedEntries([...(node.unread ?? []), ...node.values], old.unread).map(textOf);
  const [held, released] = [addedEntries(old.hints, node.hints).map(textOf), addedEntries(node.hints, old.hints).map(textOf)];
  const predicates = [
    stored.length > 0 && ` now has ${list(stored)}`,
    removed.length > 0 && ` dropped ${list(removed)}`,
    pending.length > 0 && ` now has ${list(pending)} on disk, not yet visible to reads`,
    discarded.length > 0 && ` discarded ${list(discarded)}`,
    held.length > 0 && ` now has a hint with ${list(held)}`,
    released.length > 0 && held.length === 0 && ` deleted the hint with ${list(released)}`,
  ];
  return predicates.flatMap((predicate) => (predicate === false ? [] : [[[machine], predicate]]));
}
