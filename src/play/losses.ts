import { deepEqual } from '../core/copy.ts';
import type { MachineId, OpId } from '../core/ids.ts';
import type { ReplicatedLog } from '../core/replicated-log.ts';
import { type ClusterOverview, isDown, type NodeOverview, type ResultRecord } from '../view/view-model.ts';
import type { Sentence } from './sentence.ts';

type Values = NodeOverview['values'];
type Results = Pick<ReadonlyMap<OpId, ResultRecord>, 'get'>;

interface Step {
  readonly cluster: ClusterOverview;
  readonly isConclusion?: boolean;
  readonly sentences: readonly Sentence[];
}

/** Adds to each node what it has lost since `before`, until it has that again. An overwrite or deletion is no loss. */
export function markLosses<S extends Step>(before: ClusterOverview, steps: readonly S[], results: Results): readonly S[] {
  let previous = before.nodes;
  return steps.map((step) => {
    const nodes = step.cluster.nodes.map((node, i) => {
      const old = previous[i] ?? node;
      // A conclusion may follow overwrites that no step has shown.
      const volatile = step.isConclusion ? [] : findVolatileValues(old, node);
      return withLosses(old, node, [...volatile, ...findConflictLosers(step, i, results)]);
    });
    previous = nodes;
    return { ...step, cluster: { ...step.cluster, nodes } };
  });
}

function withLosses(old: NodeOverview, node: NodeOverview, suspects: Values): NodeOverview {
  const entries = old.log && node.log && findLostEntries(old.log, node.log);
  const candidates = [...(old.lostValues ?? []), ...(entries ? writtenBy(entries, old) : []), ...suspects];
  const lostEntries = entries ?? old.lostEntries;
  if (candidates.length === 0 && lostEntries === undefined) return node;
  const [stored, pending] = [node.values, node.unread ?? []].map((values) => new Map(values.map(({ key, value }) => [key, value])));
  const isHeld = ({ key, value }: Values[number]): boolean => deepEqual(stored?.get(key), value) || deepEqual(pending?.get(key), value);
  const lostValues = latestByKey(candidates.filter((entry) => entry.value !== null && !isHeld(entry)));
  return { ...node, lostValues, lostEntries };
}

const latestByKey = (values: Values): Values => [...new Map(values.map((entry) => [entry.key, entry])).values()];

/** The end of `old` that `log` has replaced or lacks. Compacted entries are not lost. */
function findLostEntries(old: ReplicatedLog, log: ReplicatedLog): NodeOverview['lostEntries'] {
  const from = Math.max(old.first, Math.min(old.findConflict(log), log.last + 1));
  return from <= old.last ? { log: old, from } : undefined;
}

/** If a lost entry wrote a key, the node's newest value for that key came from a lost entry. */
function writtenBy({ log, from }: NonNullable<NodeOverview['lostEntries']>, { values, unread = [] }: NodeOverview): Values {
  const keys = new Set<string>();
  for (let position = from; position <= log.last; position++) for (const key of log.at(position)?.keys ?? []) keys.add(key);
  return latestByKey([...values, ...unread]).filter(({ key }) => keys.has(key));
}

/** The values that must be on the disk of a node that has just gone down, or else are lost. */
function findVolatileValues(old: NodeOverview, node: NodeOverview): Values {
  if (!isDown(node) || node.condition === old.condition || node.condition === 'removed' || old.isView || old.part !== undefined) return [];
  // While a node is down, it may not know how much of its log is committed.
  return node.log === undefined || node.condition === 'wiped' ? old.values : [];
}

/** The writes that the caption says the node discarded by last-write-wins. Only a conflict has a `winningTimestamp`. */
function findConflictLosers({ sentences }: Step, node: MachineId, results: Results): Values {
  return sentences.flatMap(({ rule, facts }) => {
    if (rule?.effect !== 'dropped' || !('winningTimestamp' in facts) || ![facts['node']].flat().includes(node)) return [];
    const { key, value, answered } = results.get(facts['op'] as OpId) ?? {};
    return key === undefined || value === undefined || answered ? [] : [{ key, value }];
  });
}
