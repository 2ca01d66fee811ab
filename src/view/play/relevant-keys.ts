import type { NodeOverview, Play } from '../view-model.ts';

/** The keys that a player shows first: the stored ones that the command names, then those that are lost or change. */
export function findRelevantKeys({ command, before, steps }: Play): readonly string[] {
  const laterNodes = steps.flatMap(({ cluster }) => cluster.nodes);
  const storedKeys = [...before.nodes, ...laterNodes].flatMap(listEntries).map(({ key }) => key);
  const words = command.split(/[\s@=]+/);

  const named = storedKeys.filter((key) => words.includes(key));
  const lost = laterNodes.flatMap(({ lostValues = [] }) => lostValues.map(({ key }) => key));
  return [...new Set([...named, ...lost, ...findChangedKeys(before.nodes, laterNodes)])];
}

/** The keys that get a new value on a running node. `later` lists the nodes of all steps, in order. */
function findChangedKeys(before: readonly NodeOverview[], later: readonly NodeOverview[]): ReadonlySet<string> {
  const isUp = ({ condition }: NodeOverview): boolean => condition === 'up';
  const initial = before.filter(isUp).flatMap(listEntries);
  const latestJson = new Map(initial.map(({ slot, json }) => [slot, json]));
  const changed = new Set<string>();
  for (const { slot, key, json } of later.filter(isUp).flatMap(listEntries)) {
    if (latestJson.get(slot) !== json) changed.add(key);
    latestJson.set(slot, json);
  }
  return changed;
}

/** A node's visible, pending and hinted values. `slot` identifies the node, the list and the key. */
function listEntries({
  name,
  values,
  unread = [],
  hints = [],
}: NodeOverview): readonly Record<'slot' | 'key' | 'json', string>[] {
  return [values, unread, hints].flatMap((entries, list) =>
    entries.map(({ key, value }) => ({ slot: `${name} ${list} ${key}`, key, json: JSON.stringify(value) })),
  );
}
