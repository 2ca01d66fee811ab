import { formatCount } from '../../core/text.ts';
import { inspectNode } from '../../session/cluster-overview.ts';
import type { CommandContext, TimelineEntry } from '../../session/command.ts';
import type { SessionState } from '../../session/state.ts';
import { displayValue } from '../../view/operation-result.ts';
import { formatNameList } from '../../why/index.ts';

const MAX_CHANGES = 4;

/**
 * Describes the values that changed during a command, as when a write arrives over a slow link.
 * Nodes with the same change share a line.
 */
export function* describeDataChanges(context: CommandContext, entry: TimelineEntry): Generator<void, readonly string[]> {
  if (entry.prev === undefined) return [];
  const { state: before } = yield* context.session.record({ traceInFull: [], last: entry.prev, maxEvents: 0 }, context);
  const { state: after } = yield* context.session.record({ traceInFull: [], last: entry, maxEvents: 0 }, context);
  const nodesByChange = new Map<string, string[]>();
  for (const [node, name] of before.nodes.entries()) {
    const [old, current] = [valuesOf(before, node), valuesOf(after, node)];
    for (const key of new Set([...old.keys(), ...current.keys()])) {
      const [from = 'none', to = 'none'] = [old.get(key), current.get(key)];
      const change = `${key} changed from ${from} to ${to}`;
      if (from !== to) nodesByChange.set(change, [...(nodesByChange.get(change) ?? []), name]);
    }
  }
  const changes = [...nodesByChange].map(([change, nodes]) => `${change} on ${formatNameList(nodes)}`);
  const more = changes.length - MAX_CHANGES;
  return more > 0 ? [...changes.slice(0, MAX_CHANGES), `and ${formatCount(more, 'more change')}`] : changes;
}

const valuesOf = (state: SessionState, node: number): ReadonlyMap<string, string> =>
  new Map(inspectNode(state, node).entries.flatMap(({ key, value, hidden }) => (hidden === true ? [] : [[key, displayValue(value)]])));
