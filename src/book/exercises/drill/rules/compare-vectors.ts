import { joinWithAnd } from '../../../../core/text.ts';
import { descendsFrom } from '../../../../protocols/version-vector.ts';
import { choiceForm } from '../answer-forms.ts';
import type { Drill } from '../drill.ts';
import { nodeName, range } from '../shared/nodes.ts';
import type { Counters } from '../shared/vectors.ts';
import { changeOneCounter, formatEntries, toVector } from '../shared/vectors.ts';

interface Comparison {
  readonly x: Counters;
  readonly y: Counters;
  /** The order in which Y lists its entries, so that equality cannot be seen at a glance. */
  readonly order: readonly number[];
}

const NODES = 4;
const RELATIONS = ['X happens before Y', 'Y happens before X', 'X and Y are equal', 'X and Y are concurrent'] as const;

function relationOf({ x, y }: Comparison): (typeof RELATIONS)[number] {
  const [before, after, equal, concurrent] = RELATIONS;
  const yHasX = descendsFrom(toVector(y), toVector(x));
  if (descendsFrom(toVector(x), toVector(y))) return yHasX ? equal : after;
  return yHasX ? before : concurrent;
}

function describeLead(name: string, own: Counters, other: Counters): string {
  const leads = own.flatMap((count, node) =>
    count > (other[node] ?? 0) ? [`${nodeName(node)} (${count} > ${other[node]})`] : [],
  );
  return leads.length === 0 ? `${name} has no higher counter` : `${name} is ahead at ${joinWithAnd(leads)}`;
}

/** Leaves out a node that neither vector names. */
function describeAligned({ x, y }: Comparison): string {
  const nodes = range(NODES).filter((node) => (x[node] ?? 0) + (y[node] ?? 0) > 0);
  const align = (counters: Counters): string => nodes.map((node) => counters[node]).join(',');
  return `In the order ${nodes.map((node) => nodeName(node)).join(', ')}, X is (${align(x)}) and Y is (${align(y)}).`;
}

export const compareVectors: Drill<Comparison> = {
  name: 'compare-vectors',
  title: 'Comparing version vectors',
  generate(random, target) {
    // Both versions descend from a common one, by further writes.
    const common = range(NODES).map(() => random.int(0, 3));
    const descend = (): Counters => common.map((count) => count + (random.chance(0.35) ? random.int(1, 3) : 0));
    const drawn = { x: descend(), y: descend(), order: random.shuffle(range(NODES)) };
    const hasSharedPast = common.filter((count) => count > 0).length >= 2;
    const isReordered = formatEntries(drawn.y, drawn.order) !== formatEntries(drawn.y);
    // `target` is the same in every attempt, so each relation is the answer equally often.
    const wanted = RELATIONS[target % RELATIONS.length];
    return hasSharedPast && isReordered && relationOf(drawn) === wanted ? drawn : undefined;
  },
  vary: (original) => changeOneCounter(original.y, 'Y').map(([y, change]) => [{ ...original, y }, change]),
  pose(drawn) {
    const { x, y, order } = drawn;
    const answer = relationOf(drawn);
    const leads =
      x.join() === y.join() ? 'No counter differs.' : `${describeLead('X', x, y)}, and ${describeLead('Y', y, x)}.`;
    // In the order of `RELATIONS`.
    const conclusions = [
      'Y has seen every write that X has, so it replaces X.',
      'X has seen every write that Y has, so it replaces Y.',
      'They have seen the same writes.',
      'Each has a write that the other has not seen, so both are kept.',
    ];
    return {
      prompt:
        'Two replicas hold versions X and Y of a key, with these version vectors. A missing counter is 0. How are the versions related?',
      figure: { kind: 'picture', lines: [[`X  ${formatEntries(x)}`], [`Y  ${formatEntries(y, order)}`]] },
      form: choiceForm(RELATIONS),
      answer,
      explanation: `${describeAligned(drawn)} ${leads} ${conclusions[RELATIONS.indexOf(answer)]}`,
    };
  },
};
