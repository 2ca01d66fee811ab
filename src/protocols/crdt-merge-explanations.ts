import { sum } from '../core/arrays.ts';
import { commandReference, nodeReference } from '../core/references.ts';
import { joinWithAnd } from '../core/text.ts';
import type { ExplanationRule, RuleFact } from '../sim/explanation-rules.ts';
import { defineRules } from '../sim/explanation-rules.ts';
import { addsOf, type CrdtItem, type DottedCrdt, elementOf, itemsOfKind, latestItem } from './crdt.ts';
import type { LostConflict } from './lost-conflicts.ts';
import { StringSet } from './string-set.ts';
import { nodeOfActor } from './version-vector.ts';

// Explains to `why` how a CRDT resolved concurrent writes, for Riak and Redis Active-Active. The `explain…` functions
// record why a read got its value, as in "the counter is their sum: 2 from a and 3 from b". The `find…` functions name
// the writes that lost.
//
// A CRDT (crdt.ts) consists of items: register values, set elements, and each node's share of a counter. An item's
// `by` is the command that wrote it. Its `dot` has the server, the number of the update there, and the timestamp.

export const crdtMergeExplanations = defineRules({
  summed: {
    template: 'each node keeps its own count, and the counter is their sum: {parts}{base}',
    summary: 'each node keeps its own count, and the counter (a CRDT) is their sum: {parts}{base}',
    effect: 'answered',
    caption: 'each node had kept its own count, and the counter was their sum: {parts}{base}',
  },
  joined: {
    template: 'the set contains every element with an add that no remove has observed: {parts}',
    summary: 'the set contains the adds that no remove has seen: {parts}',
    effect: 'answered',
    caption: null,
  },
  united: {
    template: 'the set is the union of the adds from several nodes: {parts}',
    summary: 'the set is the union of the adds from several nodes: {parts}',
    effect: 'answered',
    caption: null,
  },
  fields: {
    template:
      'each field of the map is merged according to its type, and a remove cancels only the updates it has seen: {parts}',
    summary: 'each field is merged separately: {parts}',
    effect: 'answered',
    caption: 'each field of the map had been merged by the rules of its own type',
  },
  latest: {
    template: 'the writes {concurrency}, and {last} won over {others}: {why}',
    summary: 'the writes {concurrency}, so last-write-wins chose {last} over {others}: {why}',
    effect: 'answered',
    caption: 'the writes {concurrency}, so last-write-wins chose {last} over {others}: {why}',
  },
  superseded: {
    template: '{op:quote} lost to {winner:command} by last-write-wins: {why}',
    summary: 'the writes {concurrency}, so last-write-wins chose {winner:command} over {op:quote}: {why}',
    effect: 'dropped',
    caption: null,
  },
  survivedDelete: {
    template: '{op:quote} had not seen {winner:command}, so the whole value stays beside its tombstone',
    summary:
      'a delete removes a CRDT only if it has seen every update, and {op:quote} had not seen {winner:command}, so the whole value survived',
    effect: 'dropped',
    caption: '{node:each} kept the whole value, because {op:quote} had not seen {winner:quote}',
  },
  addWon: {
    template: '{item} stays in the set: {op:quote} had not seen {winner:command}',
    summary:
      'a remove cancels only the adds that it has seen, and {op:quote} had not seen {winner:command}, so {item} stayed (add wins)',
    effect: 'dropped',
    caption: '{item} stayed in the set, because {op:quote} had not seen {winner:quote} (add wins)',
  },
});

type ReasonRecorder = ((rule: ExplanationRule, facts: Readonly<Record<string, RuleFact>>) => void) | undefined;

function describeValue(value: CrdtItem['value']): string {
  if (value instanceof StringSet) return `{${value.toArray().join(' ')}}`;
  return `${value ?? 'a deletion'}`;
}

/** A register's value, with the command that wrote it. */
function describeItem({ value, by }: CrdtItem): string {
  return `${describeValue(value)} (${commandReference(by)})`;
}

/**
 * A removal leaves no trace, except that the version vector (`clock`) counts more updates than there are items left.
 */
export function hasCancelledAdds({ clock, items }: DottedCrdt): boolean {
  return sum(clock.map(({ count }) => count)) > items.length;
}

/**
 * Explains the value of a counter with several shares, or else of a set. `isCounted` is false if a concurrent write of
 * another type hides the counter.
 */
export function explainMergedValue(because: ReasonRecorder, crdt: DottedCrdt, isCounted: boolean = true): void {
  if (because === undefined) return;
  const shares = itemsOfKind(crdt, 'counter');
  if (shares.length > 1 && isCounted) explainCounter(because, crdt, shares);
  else explainSet(because, crdt);
}

/** Records what each node contributed. In Redis, increments can build on a value that was assigned with SET. */
function explainCounter(because: ReasonRecorder, crdt: DottedCrdt, shares: readonly CrdtItem[]): void {
  const assigned = latestItem(itemsOfKind(crdt, 'register'))?.value ?? null;
  because?.(crdtMergeExplanations.summed, {
    base: assigned === null ? '' : `, plus the assigned ${assigned}`,
    parts: joinWithAnd(shares.map(({ value, dot }) => `${value} from ${nodeReference(nodeOfActor(dot.server))}`)),
  });
}

/** Records which command added each element, if the set has had removals or several writing nodes. */
function explainSet(because: ReasonRecorder, crdt: DottedCrdt): void {
  const adds = itemsOfKind(crdt, 'set');
  if (adds.length === 0) return;
  const hadRemovals = hasCancelledAdds(crdt);
  const hasSeveralWriters = crdt.clock.length > 1;
  if (!hadRemovals && !hasSeveralWriters) return;

  const parts = joinWithAnd(adds.map((add) => `${elementOf(add)} (${commandReference(add.by)})`));
  because?.(hadRemovals ? crdtMergeExplanations.joined : crdtMergeExplanations.united, { parts });
}

function describeWinReason(winner: CrdtItem, losers: readonly CrdtItem[]): string {
  return losers.some(({ dot }) => dot.atUs === winner.dot.atUs)
    ? 'node order breaks a tie between timestamps'
    : 'the higher timestamp wins';
}

/** What supplies a write's causal context: its client's last read, or the state of the replica that takes it. */
type ContextSource = 'client' | 'replica';

const CONCURRENCY: Readonly<Record<ContextSource, string>> = {
  client: 'counted as concurrent (the later client had not seen the other value)',
  replica: 'had not seen each other',
};

/** Records for a read which of the register's values won. */
export function explainLastWriteWins(because: ReasonRecorder, crdt: DottedCrdt, source: ContextSource): void {
  if (because === undefined) return;
  const all = itemsOfKind(crdt, 'register');
  const last = latestItem(all);
  if (last === undefined || all.length < 2) return;
  const others = all.filter((item) => item !== last);
  because(crdtMergeExplanations.latest, {
    concurrency: CONCURRENCY[source],
    last: describeItem(last),
    others: joinWithAnd(others.map(describeItem)),
    why: describeWinReason(last, others),
  });
}

/** The register's values that lose by last-write-wins, except to a later write on the same node. */
export function findLastWriteLosers(crdt: DottedCrdt, source: ContextSource): readonly LostConflict[] {
  const all = itemsOfKind(crdt, 'register');
  const last = latestItem(all);
  if (last === undefined) return [];

  // This excludes the winner itself, and the writes that its node took before it.
  const isLoser = ({ dot }: CrdtItem): boolean => dot.server !== last.dot.server || dot.count > last.dot.count;
  return all.filter(isLoser).map((item) => ({
    rule: crdtMergeExplanations.superseded,
    op: item.by,
    winner: last.by,
    facts: { concurrency: CONCURRENCY[source], why: describeWinReason(last, [item]) },
  }));
}

/** The add that keeps the element `item` in a set, and so defeats a concurrent remove. Undefined if there is none. */
export function findWinningAdd(crdt: DottedCrdt, item: string): Omit<LostConflict, 'op'> | undefined {
  const [add] = addsOf(crdt, item);
  return add === undefined ? undefined : { rule: crdtMergeExplanations.addWon, winner: add.by, facts: { item } };
}
