import type { NodeOverview, Play } from '../view-model.ts';

/** The keys that a player shows first: the stored ones that the command names, then those that are lost or change. */
export function findRelevantKeys({ command, before, steps }: Play): readonly string[] {
  const stored = new Set<string>();
  const changed = new Set<string>();
  const latest = new Map<string, string>();
  for (const [i, { nodes }] of [before, ...steps.map(({ cluster }) => cluster)].entries())
    for (const node of nodes)
      for (const { id, key, text } of describeEntries(node)) {
        stored.add(key);
        if (node.condition !== 'up') continue;
        if (i > 0 && latest.get(id) !== text) changed.add(key);
        latest.set(id, text);
      }
  const lost = steps.flatMap(({ cluster }) =>
    cluster.nodes.flatMap(({ lostValues = [] }) => lostValues.map(({ key }) => key)),
  );
  const words = command.split(/[\s@=]+/);
  return [...new Set([...[...stored].filter((key) => words.includes(key)), ...lost, ...changed])];
}

function describeEntries({
  name,
  values,
  unread = [],
  hints = [],
}: NodeOverview): readonly Record<'id' | 'key' | 'text', string>[] {
  return [values, unread, hints].flatMap((entries, kind) =>
    entries.map(({ key, value }) => ({ id: `${name} ${kind} ${key}`, key, text: JSON.stringify(value) })),
  );
}
