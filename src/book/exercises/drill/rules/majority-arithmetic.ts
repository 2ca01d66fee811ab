import { majoritySize } from '../../../../core/majority.ts';
import { formatCount } from '../../../../core/text.ts';
import { numberForm } from '../answer-forms.ts';
import type { Drill, DrillQuestion } from '../drill.ts';

interface MajorityCase {
  readonly given: 'failures' | 'nodes';
  readonly count: number;
}

const toleratedFailures = (nodes: number): number => nodes - majoritySize(nodes);

export const majorityArithmetic: Drill<MajorityCase> = {
  name: 'majority-arithmetic',
  title: 'Majorities and fault tolerance',
  generate: (random) =>
    random.chance(0.5) ? { given: 'failures', count: random.int(2, 6) } : { given: 'nodes', count: random.int(4, 12) },
  vary: (original) =>
    [original.count - 1, original.count + 1].map((count) => [
      { ...original, count },
      `${formatCount(count, 'node')}${original.given === 'failures' ? ' down' : ''} instead of ${original.count}`,
    ]),
  pose: ({ given, count }) => (given === 'failures' ? askForNodes(count) : askForFailures(count)),
};

function askForNodes(failures: number): DrillQuestion {
  let nodes = 1;
  while (toleratedFailures(nodes) < failures) nodes++;
  return {
    prompt: `A consensus cluster must keep accepting writes with ${formatCount(failures, 'node')} down. What is the smallest number of nodes that it can have?`,
    form: numberForm,
    answer: String(nodes),
    explanation:
      `The nodes that are left must be a majority of the whole cluster. That takes 2f + 1 = 2 × ${failures} + 1 = ${nodes} nodes, ` +
      `of which ${nodes - failures} are left. With ${nodes - 1} nodes, ${nodes - 1 - failures} would be left, which is only half.`,
  };
}

function askForFailures(nodes: number): DrillQuestion {
  const majority = majoritySize(nodes);
  const failures = toleratedFailures(nodes);
  return {
    prompt: `A consensus cluster has ${nodes} nodes. What is the largest number of them that can be down while it still accepts writes?`,
    form: numberForm,
    answer: String(failures),
    explanation:
      `A write needs a majority, which is more than half of all nodes: ${majority} of ${nodes}. So ${nodes} − ${majority} = ${failures} can be down.` +
      (nodes % 2 === 0 ? ` A cluster of ${nodes - 1} tolerates just as many.` : ''),
  };
}
