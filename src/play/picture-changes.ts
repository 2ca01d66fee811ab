import { groupBy } from '../core/arrays.ts';
import { deepEqual } from '../core/copy.ts';
import type { MachineId } from '../core/ids.ts';
import { formatStoredValue, replicaCountsOf } from '../view/cluster/node-state.ts';
import { displayValue } from '../view/operation-result.ts';
import type { ClusterOverview, NodeOverview, Pod } from '../view/view-model.ts';
import { clause } from '../why/index.ts';
import type { Sentence } from './sentence.ts';

// Compares two pictures, and words the differences. A node's data is in three lists of keys with values:
//
//   values  What its reads return.
//   unread  What it has logged, but does not return yet.
//   hints   What it keeps for an unreachable replica.
//
// So if x = 1 moves from b's `unread` to its `values`, the sentence is "b made x = 1 visible to reads". A Kubernetes
// worker is compared by its `pods` instead.

const MAX_VALUE_WIDTH = 40;

/**
 * A text that changes whenever the node's picture does. Counters such as log positions are left out, because they also
 * advance when nothing of interest happens.
 */
export function fingerprintOf({ condition, role, leads, values, unread, hints, pods }: NodeOverview): string {
  const pairsOf = (entries: Entries = []): readonly unknown[] => entries.map(({ key, value }) => [key, value]);
  return JSON.stringify([condition, role, leads, pods ?? [pairsOf(values), pairsOf(unread), pairsOf(hints)]]);
}

export interface PictureChanges {
  readonly roles: readonly Sentence[];
  readonly data: readonly Sentence[];
}

/**
 * Describes how the nodes differ. Of a node that went down or came back, only that is said. A rollback has its own
 * wording. After a fault, values are not compared, because a fault in one process may hide them without changing them.
 */
export function describeChanges(
  before: ClusterOverview,
  after: ClusterOverview,
  cause?: 'rollback' | 'fault',
): PictureChanges {
  const roles: Sentence[] = [];
  const data: Sentence[] = [];
  for (const [machine, node] of after.nodes.entries()) {
    const old = before.nodes[machine];
    if (old === undefined || old === node) continue;
    if (old.condition !== node.condition) {
      roles.push(describeCondition(machine, old.condition, node.condition));
      continue;
    }

    if (old.role !== node.role) {
      const facts = { node: machine, old: old.role, role: node.role };
      roles.push(clause('{node:each} changed {node?its|their} role from "{old}" to "{role}"', facts));
    }
    if (node.pods !== undefined) data.push(...describePods(machine, old.pods, node.pods));
    else if (cause !== 'fault') data.push(...describeData(machine, old, node, cause === 'rollback'));
  }
  return { roles, data };
}

function describeCondition(
  node: MachineId,
  before: NodeOverview['condition'],
  after: NodeOverview['condition'],
): Sentence {
  const facts = { node, condition: after === 'crashed' ? 'down' : after };
  if (after !== 'up') return clause('{node:each} {node?was|were} {condition}', facts);
  if (before === 'paused') return clause('{node:each} resumed', facts);
  return clause('{node:each} {node?was|were} running again', facts);
}

function describePods(
  machine: MachineId,
  before: readonly Pod[] = [],
  after: readonly Pod[] = [],
): readonly Sentence[] {
  const oldStatuses = new Map(before.map(({ name, status }) => [name, status]));
  const names = new Set(after.map(({ name }) => name));
  const changedTo = (wanted: Pod['status']): readonly string[] =>
    after.flatMap(({ name, status }) => (status === wanted && oldStatuses.get(name) !== status ? [name] : []));
  return describeItems(machine, [
    ['{node:each} started {items?pod|pods} {items:item}', changedTo('starting')],
    ['{items?pod|pods} {items:item} became ready', changedTo('running')],
    ['{node:each} began to shut down the deleted {items?pod|pods} {items:item}', changedTo('terminating')],
    ['{items?pod|pods} {items:item} stopped', [...oldStatuses.keys()].filter((name) => !names.has(name))],
  ]);
}

/** The workloads that have come to run more pods than are desired. */
export function describeSurplusPods(before: ClusterOverview, after: ClusterOverview): readonly Sentence[] {
  const earlier = new Map(replicaCountsOf(before).map(({ key, running }) => [key, running]));
  return replicaCountsOf(after)
    .filter(({ key, wanted, running }) => running > Math.max(wanted, earlier.get(key) ?? 0))
    .map((count) =>
      clause('that left {running} pods of {key} running, although the desired count was {wanted}', { ...count }),
    );
}

/** One sentence for each template that has any items. */
const describeItems = (
  node: MachineId,
  templates: readonly (readonly [string, readonly string[]])[],
): readonly Sentence[] =>
  templates.flatMap(([template, items]) => (items.length === 0 ? [] : [clause(template, { node, items })]));

type Entries = NodeOverview['values'];

const textOf = (entry: Entries[number]): string =>
  entry.value === null
    ? `the deletion of ${displayValue(entry.key)}`
    : `${displayValue(entry.key)} = ${formatStoredValue(entry, MAX_VALUE_WIDTH)}`;

/** The `entries` whose key and value are not among the `others`. */
function difference(entries: Entries = [], others: Entries = []): Entries {
  if (entries.length === 0) return entries;
  const known = groupBy(others, ({ key }) => key);
  return entries.filter(({ key, value }) => known.get(key)?.some((other) => deepEqual(other.value, value)) !== true);
}

function findDeletions(old: NodeOverview, node: NodeOverview): Entries {
  const remaining = new Set(node.values.map(({ key }) => key));
  return old.values.filter(({ key }) => !remaining.has(key)).map(({ key }) => ({ key, value: null }));
}

/** The values, pending values and hints that a node has gained, and its deletions. May be empty. */
export function listStoredData(old: NodeOverview, node: NodeOverview): readonly string[] {
  const added = (['values', 'unread', 'hints'] as const).flatMap((list) => difference(node[list], old[list]));
  return [...new Set([...added, ...findDeletions(old, node)].map(textOf))];
}

function describeData(
  machine: MachineId,
  old: NodeOverview,
  node: NodeOverview,
  isRollback: boolean,
): readonly Sentence[] {
  const newValues = difference(node.values, old.values);
  const storedDirectly = difference(newValues, old.unread);
  const madeVisible = difference(newValues, storedDirectly);
  const deletions = findDeletions(old, node);
  const removedKeys = deletions.map(({ key }) => displayValue(key));

  const logged = difference(node.unread, old.unread);
  const tellsDiscarded = isRollback && newValues.length === 0;
  const discarded = tellsDiscarded
    ? difference(old.unread, [...(node.unread ?? []), ...node.values, ...deletions])
    : [];

  const newHints = difference(node.hints, old.hints);
  const deletedHints = newHints.length > 0 ? [] : difference(old.hints, node.hints);

  const usualVerb = node.part === 'desired' ? 'stored the desired state' : 'stored';
  const storedVerb = isRollback ? '{node?was|were} left with' : usualVerb;
  const removedVerb = isRollback ? '{node?was|were} left with no copy of' : 'removed';
  return describeItems(machine, [
    [`{node:each} ${storedVerb} {items:item}`, storedDirectly.map(textOf)],
    ['{node:each} made {items:item} visible to reads', madeVisible.map(textOf)],
    [`{node:each} ${removedVerb} {items:item}`, removedKeys],
    ['{node:each} logged {items:item}, not yet visible to reads', logged.map(textOf)],
    ['{node:each} no longer had {items:item}', discarded.map(textOf)],
    ['{node:each} stored a hint with {items:item}', newHints.map(textOf)],
    ['{node:each} deleted the hint with {items:item}', deletedHints.map(textOf)],
  ]);
}
