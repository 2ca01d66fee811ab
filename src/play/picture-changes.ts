import { groupBy } from '../core/arrays.ts';
import { deepEqual } from '../core/copy.ts';
import type { MachineId } from '../core/ids.ts';
import { formatStoredValue, replicaCountsOf } from '../view/cluster/node-state.ts';
import { displayValue } from '../view/operation-result.ts';
import type { ClusterOverview, NodeOverview, Pod } from '../view/view-model.ts';
import { clause } from '../why/index.ts';
import type { Sentence } from './sentence.ts';

const MAX_VALUE_WIDTH = 40;

/**
 * Changes whenever the node's picture does. Counters such as log positions are left out, because
 * they also advance when nothing of interest happens.
 */
export const pictureOf = ({ condition, role, leads, values, unread, hints, pods }: NodeOverview): string =>
  JSON.stringify([
    condition,
    role,
    leads,
    pods ?? [values, unread ?? [], hints ?? []].map((entries) => entries.map(({ key, value }) => [key, value])),
  ]);

export interface PictureChanges {
  readonly roles: readonly Sentence[];
  readonly data: readonly Sentence[];
}

/**
 * Describes how the nodes differ. Of a node that went down or came back, only that is said.
 * A rollback has its own wording. A fault in one process may hide values without changing them.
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

const describeItems = (
  node: MachineId,
  templates: readonly (readonly [string, readonly string[]])[],
): readonly Sentence[] =>
  templates.flatMap(([template, items]) => (items.length === 0 ? [] : [clause(template, { node, items })]));

type Entries = NodeOverview['values'];

const textOf = (entry: Entries[number]): string =>
  `${displayValue(entry.key)} = ${formatStoredValue(entry, MAX_VALUE_WIDTH)}`;

/** The entries of `after` that `before` lacks. */
function addedEntries(before: Entries = [], after: Entries = []): Entries {
  if (after.length === 0) return after;
  const known = groupBy(before, ({ key }) => key);
  return after.filter(({ key, value }) => known.get(key)?.some((entry) => deepEqual(entry.value, value)) !== true);
}

/** The values, pending values and hints that a node has gained, and its deletions. May be empty. */
export function listStoredData(old: NodeOverview, node: NodeOverview): readonly string[] {
  const keys = new Set(node.values.map(({ key }) => key));
  const added = (['values', 'unread', 'hints'] as const).flatMap((part) => addedEntries(old[part], node[part]));
  const removed = old.values.flatMap(({ key }) => (keys.has(key) ? [] : [{ key, value: null }]));
  const texts = [...added, ...removed].map((entry) =>
    entry.value === null ? `the deletion of ${displayValue(entry.key)}` : textOf(entry),
  );
  return [...new Set(texts)];
}

function describeData(
  machine: MachineId,
  old: NodeOverview,
  node: NodeOverview,
  isRollback: boolean,
): readonly Sentence[] {
  const keys = new Set(node.values.map(({ key }) => key));
  const added = addedEntries(old.values, node.values);
  const stored = addedEntries(old.unread, added);
  const removed = old.values.flatMap(({ key }) => (keys.has(key) ? [] : [displayValue(key)]));
  const discarded =
    isRollback && added.length === 0 ? addedEntries([...(node.unread ?? []), ...node.values], old.unread) : [];
  const [held, released] = [addedEntries(old.hints, node.hints), addedEntries(node.hints, old.hints)];
  const usualVerb = node.part === 'desired' ? 'stored the desired state' : 'stored';
  const storedVerb = isRollback ? '{node?was|were} left with' : usualVerb;
  return describeItems(machine, [
    [`{node:each} ${storedVerb} {items:item}`, stored.map(textOf)],
    ['{node:each} made {items:item} visible to reads', addedEntries(stored, added).map(textOf)],
    [
      isRollback ? '{node:each} {node?was|were} left with no copy of {items:item}' : '{node:each} removed {items:item}',
      removed,
    ],
    ['{node:each} logged {items:item}, not yet visible to reads', addedEntries(old.unread, node.unread).map(textOf)],
    ['{node:each} no longer had {items:item}', discarded.map(textOf)],
    ['{node:each} stored a hint with {items:item}', held.map(textOf)],
    ['{node:each} deleted the hint with {items:item}', held.length > 0 ? [] : released.map(textOf)],
  ]);
}
