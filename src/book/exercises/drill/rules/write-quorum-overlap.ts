import { majoritySize } from '../../../../core/majority.ts';
import { joinWithAnd } from '../../../../core/text.ts';
import { choiceForm } from '../answer-forms.ts';
import type { Drill } from '../drill.ts';
import { nodeNames } from '../shared/nodes.ts';

interface OverlapCase {
  readonly n: number;
  readonly w: number;
  /** It has no bearing on the answer, but R + W > N is often mistaken for the rule. */
  readonly r: number;
}

const [ALWAYS, NOT_ALWAYS] = ['yes, they always share a replica', 'no, they may share no replica'];

export const writeQuorumOverlap: Drill<OverlapCase> = {
  name: 'write-quorum-overlap',
  title: 'Two write quorums',
  generate(random, target) {
    const n = random.int(4, 9);
    const w = majoritySize(n) - (target % 2);
    return { n, w, r: n - w + random.int(0, 1) };
  },
  vary: (original) =>
    [original.w - 1, original.w + 1].map((w) => [{ ...original, w }, `W is ${w} instead of ${original.w}`]),
  pose({ n, w, r }) {
    const overlaps = w >= majoritySize(n);
    const names = nodeNames(n);
    const reason = overlaps
      ? `more than N = ${n}, so at least ${2 * w - n} of the replicas must acknowledge both.`
      : `and N = ${n} is enough for that: one can use ${joinWithAnd(names.slice(0, w))}, and the other ${joinWithAnd(names.slice(-w))}.`;
    return {
      prompt:
        `A key has N = ${n} replicas. Reads wait for R = ${r} of them and writes for W = ${w}. ` +
        'Two writes are both acknowledged. Must some replica have acknowledged both?',
      form: choiceForm([ALWAYS, NOT_ALWAYS]),
      answer: overlaps ? ALWAYS : NOT_ALWAYS,
      explanation: `Two separate write quorums need ${w} + ${w} = ${2 * w} replicas, ${reason} Write quorums must overlap only if 2W > N, whatever R is.`,
    };
  },
};
