import type { OpId } from '../core/ids.ts';
import { commandReference, nodeReference } from '../core/references.ts';
import type { ExplanationRule, RuleFact } from '../sim/explanation-rules.ts';
import { defineRules } from '../sim/explanation-rules.ts';
import { type CrdtItem, type DottedCrdt, itemsOfKind, latestItem } from './crdt.ts';
import { StringSet } from './string-set.ts';
import { nodeOfActor } from './version-vector.ts';

/** Explanations of how each CRDT type resolves concurrent writes. */
export const crdtMergeExplanations = defineRules({
  summed: {
    template: 'each node keeps its own count, and the counter is their sum: {parts}',
    summary: 'each node keeps its own count, and the counter is their sum: {parts}',
    effect: 'answered',
    caption: 'each node had kept its own count, and the counter was their sum: {parts}',
  },
  joined: {
    template: 'the set contains every element with an add that no remove has observed: {parts}',
    summary: 'removing an element cancels only the adds that the remove has seen, so the set contains {parts}',
    effect: 'answered',
    caption: 'the set held every element whose add had not been seen by a remove',
  },
  fields: {
    template: 'each field of the map is merged according to its type, and a remove cancels only the updates it has seen: {parts}',
    summary: 'each field is merged separately: {parts}',
    effect: 'answered',
    caption: 'each field of the map had been merged by the rules of its own type',
  },
  latest: {
    template: 'among concurrent writes the highest timestamp wins: {last} won over {others}',
    summary: 'the writes were concurrent, and last-write-wins chose {last} over {others}',
    effect: 'answered',
    caption: 'the writes were concurrent, so the later timestamp won: {last} over {others}',
  },
  superseded: {
    template: '{value} was superseded by {last}, a concurrent write with a higher timestamp',
    summary: 'the write lost to the value {last}, a concurrent write with a higher timestamp (last-write-wins)',
    effect: 'dropped',
    caption: null,
  },
});

type ReasonRecorder = ((rule: ExplanationRule, facts: Readonly<Record<string, RuleFact>>) => void) | undefined;

function describeItem({ value, by }: CrdtItem): string {
  return `${value instanceof StringSet ? `{${value.toArray().join(' ')}}` : (value ?? 'a deletion')} (${commandReference(by)})`;
}

/**
 * Records in the trace which node contributed each part of a counter, or which command added each
 * element of a set.
 */
export function explainMergedValue(because: ReasonRecorder, crdt: DottedCrdt): void {
  if (because === undefined) return;
  const shares = itemsOfKind(crdt, 'counter');
  const elements = itemsOfKind(crdt, 'set');
  if (shares.length > 1)
    because(crdtMergeExplanations.summed, {
      parts: shares.map(({ value, dot }) => `${value} from ${nodeReference(nodeOfActor(dot.server))}`).join(' and '),
    });
  else if (elements.length > 0)
    because(crdtMergeExplanations.joined, {
      parts: elements.map(({ path, by }) => `${path.slice(1)} (${commandReference(by)})`).join(' and '),
    });
}

/**
 * Records in the trace which concurrent write won and which lost. If `serving` is given, each loss
 * is recorded under the losing write's operation.
 */
export function explainLastWriteWins(because: ReasonRecorder, crdt: DottedCrdt, serving?: (by: OpId) => void): void {
  const all = itemsOfKind(crdt, 'register');
  const last = latestItem(all);
  if (because === undefined || last === undefined || all.length < 2) return;
  const others = all.filter((item) => item !== last);
  if (serving === undefined)
    because(crdtMergeExplanations.latest, { last: describeItem(last), others: others.map(describeItem).join(' and ') });
  for (const item of others) {
    serving?.(item.by);
    // Including the winner's timestamp (`held`) marks this write as lost to last-write-wins.
    because(crdtMergeExplanations.superseded, {
      op: item.by,
      value: String(item.value ?? 'the deletion'),
      last: describeItem(last),
      held: last.dot.atUs,
    });
  }
}
