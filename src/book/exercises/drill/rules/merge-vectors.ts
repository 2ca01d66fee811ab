import { descendsFrom, joinVectors } from '../../../../protocols/version-vector.ts';
import { formatList, vectorForm } from '../answer-forms.ts';
import type { Drill } from '../drill.ts';
import { nodeName, nodeNames, range } from '../shared/nodes.ts';
import type { Counters } from '../shared/vectors.ts';
import {
  changeOneCounter,
  formatEntries,
  incrementEntry,
  MAX_COUNTER,
  toCounters,
  toVector,
} from '../shared/vectors.ts';

interface Merge {
  readonly x: Counters;
  readonly y: Counters;
  /** The node that handles the write of the merged value, if the question goes that far. */
  readonly writer: number | undefined;
}

const NODES = 3;

const areSiblings = ({ x, y }: Merge): boolean =>
  !descendsFrom(toVector(x), toVector(y)) && !descendsFrom(toVector(y), toVector(x));

export const mergeVectors: Drill<Merge> = {
  name: 'merge-vectors',
  title: 'Merging version vectors',
  generate(random, target) {
    const draw = (): Counters => range(NODES).map(() => random.int(0, MAX_COUNTER - 1));
    const drawn = { x: draw(), y: draw(), writer: target % 2 === 0 ? undefined : random.int(0, NODES - 1) };
    // With a node in both vectors, adding the counters gives a wrong answer.
    const sharesNode = drawn.x.some((count, node) => count > 0 && drawn.y[node] !== 0);
    return areSiblings(drawn) && sharesNode ? drawn : undefined;
  },
  vary: (original) =>
    changeOneCounter(original.y, 'Y')
      .filter(([y]) => areSiblings({ ...original, y }))
      .map(([y, change]) => [{ ...original, y }, change]),
  pose({ x, y, writer }) {
    const joined = joinVectors(toVector(x), toVector(y));
    const maxima = toCounters(joined, NODES);
    const ask =
      writer === undefined
        ? 'What is the merged vector, which covers both, before any new write?'
        : `It writes the merged value through node ${nodeName(writer)}. What is the vector of the new version?`;
    const steps = maxima.map((count, node) => `max(${x[node]}, ${y[node]}) = ${count} for ${nodeName(node)}`);
    const write =
      writer === undefined ? '' : ` Node ${nodeName(writer)} handles the write, so it then adds 1 to its own counter.`;
    return {
      prompt: `A client reads siblings X and Y, with these version vectors. A missing counter is 0. ${ask}`,
      figure: { kind: 'picture', lines: [[`X  ${formatEntries(x)}`], [`Y  ${formatEntries(y)}`]] },
      form: vectorForm(nodeNames(NODES)),
      answer: formatList(toCounters(writer === undefined ? joined : incrementEntry(joined, writer), NODES)),
      explanation: `A merge takes the maximum of each counter: ${steps.join(', ')}.${write}`,
    };
  },
};
