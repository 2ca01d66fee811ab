import { NO_OP } from '../../../../core/ids.ts';
import { assertDefined } from '../../../../core/unreachable.ts';
import { counterValue, DottedCrdt, incrementCounter, itemsOfKind } from '../../../../protocols/crdt.ts';
import { numberForm } from '../answer-forms.ts';
import type { Drill } from '../drill.ts';
import { nodeName, range } from '../shared/nodes.ts';
import { textTable } from '../shared/table.ts';
import type { Counters } from '../shared/vectors.ts';
import { nextDot } from '../shared/vectors.ts';

// Asks for the value of a counter after two replicas are merged. A G-counter has one entry per node, and its value is
// their sum. A PN-counter is two of them, P for increments and N for decrements. The states come from the simulator's
// own `DottedCrdt`, in which each update is identified by a dot: its node and a sequence number.

/** One G-counter, or the two G-counters P and N. */
type Replica = readonly DottedCrdt[];

/** The replicas of all nodes. The question merges those of `MERGED`. */
type Cluster = readonly Replica[];

const NODES = 3;
const MERGED = [0, 2] as const;

const replicaOf = (cluster: Cluster, node: number): Replica => assertDefined(cluster[node], 'every node has a replica');

const merge = (ours: Replica, theirs: Replica): Replica =>
  ours.map((counter, i) => counter.merge(theirs[i] ?? counter));

/** `node` adds `amount` to its own entry in the G-counter at index `which`: 0 for P, and 1 for N. */
function increment(cluster: Cluster, node: number, which: number, amount: number): Cluster {
  const update = (counter: DottedCrdt): DottedCrdt =>
    counter.applyUpdate(incrementCounter(counter, node, amount), nextDot(counter.clock, node), NO_OP);
  return cluster.with(
    node,
    replicaOf(cluster, node).map((counter, i) => (i === which ? update(counter) : counter)),
  );
}

const entriesOf = (counter: DottedCrdt): Counters =>
  range(NODES).map((node) =>
    Number(itemsOfKind(counter, 'counter').find(({ dot }) => dot.server === node)?.value ?? 0),
  );

const format = (counter: DottedCrdt): string =>
  entriesOf(counter)
    .map((count, node) => `${nodeName(node)}=${count}`)
    .join(' ');

export const crdtCounterMerge: Drill<Cluster> = {
  name: 'crdt-counter-merge',
  title: 'Merging CRDT counters',
  generate(random, target) {
    // `target` is the same in every attempt. One question of three has a G-counter, and the others a PN-counter.
    const counters = target % 3 === 0 ? 1 : 2;

    // All replicas start from a shared state, to which every node has added.
    let cluster: Cluster = range(NODES).map(() => range(counters).map(() => new DottedCrdt()));
    for (const node of range(NODES)) cluster = increment(cluster, node, 0, random.int(1, 3));
    const shared = cluster.reduce(merge);
    cluster = cluster.map(() => shared);

    // They then diverge by random updates and one-way merges, with more steps if there are two counters to fill.
    for (const _ of range(4 + 4 * counters)) {
      const [node = 0, other = 0] = random.shuffle(range(NODES));
      cluster = random.chance(0.35)
        ? cluster.with(node, merge(replicaOf(cluster, node), replicaOf(cluster, other)))
        : increment(cluster, node, random.int(0, counters - 1), random.int(1, 3));
    }

    // Neither adding the two replicas nor picking one of them may give the answer.
    const [ours, theirs] = [replicaOf(cluster, MERGED[0]), replicaOf(cluster, MERGED[1])];
    const [first, second, merged] = [readCounter(ours), readCounter(theirs), readCounter(merge(ours, theirs))];
    return [first, second, first + second].includes(merged) ? undefined : cluster;
  },
  vary: (cluster) =>
    MERGED.flatMap((node) =>
      replicaOf(cluster, node).map(
        (_, which) =>
          [
            increment(cluster, node, which, 2),
            `${nodeName(node)} has also ${which === 0 ? 'added' : 'subtracted'} 2`,
          ] as const,
      ),
    ),
  pose(cluster) {
    const merged = merge(replicaOf(cluster, MERGED[0]), replicaOf(cluster, MERGED[1]));
    const isGCounter = merged.length === 1;
    const type = isGCounter ? 'G-counter' : 'PN-counter, in which P counts increments and N decrements';
    return {
      prompt: `Nodes a, b and c update a ${type}. These are the states of two replicas. What is the counter's value once they are merged?`,
      // An empty column separates P from N.
      figure: textTable(
        isGCounter ? ['replica', 'entries'] : ['replica', 'P', '', 'N'],
        MERGED.map((node) => [nodeName(node), ...replicaOf(cluster, node).flatMap((counter) => [format(counter), ''])]),
      ),
      form: numberForm,
      answer: String(readCounter(merged)),
      explanation: explainMerge(merged),
    };
  },
};

function explainMerge(merged: Replica): string {
  const rule = 'A merge takes the maximum of each entry';
  const [pEntries, nEntries] = merged.map(format);
  const [pSum, nSum] = merged.map((counter) => `${entriesOf(counter).join(' + ')} = ${counterValue(counter)}`);
  if (merged.length === 1) return `${rule}, which gives ${pEntries}. The value is their sum: ${pSum}.`;
  return (
    `${rule}, which gives ${pEntries} for P and ${nEntries} for N. ` +
    `So P is ${pSum}, N is ${nSum}, and the value is P − N = ${readCounter(merged)}.`
  );
}

function readCounter(replica: Replica): number {
  const [increments = 0, decrements = 0] = replica.map(counterValue);
  return increments - decrements;
}
