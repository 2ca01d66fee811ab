import { numberForm } from '../answer-forms.ts';
import type { Drill } from '../drill.ts';

interface QuorumCase {
  readonly n: number;
  /** Which of the two quorums is given. */
  readonly given: 'W' | 'R';
  readonly size: number;
}

export const smallestQuorum: Drill<QuorumCase> = {
  name: 'smallest-quorum',
  title: 'Quorum arithmetic: R + W > N',
  generate(random) {
    const n = random.int(4, 9);
    return { n, given: random.chance(0.7) ? 'W' : 'R', size: random.int(2, n - 1) };
  },
  vary: (original) => [
    [{ ...original, size: original.size - 1 }, `${original.given} is ${original.size - 1} instead of ${original.size}`],
    [{ ...original, size: original.size + 1 }, `${original.given} is ${original.size + 1} instead of ${original.size}`],
    ...[1, 2, 3].map(
      (more) => [{ ...original, n: original.n + more }, `N is ${original.n + more} instead of ${original.n}`] as const,
    ),
  ],
  pose({ n, given, size }) {
    const [known, asked, letter] = given === 'W' ? ['write', 'read', 'R'] : ['read', 'write', 'W'];
    const rest = n - size;
    return {
      prompt:
        `Each key has N = ${n} replicas, and a ${known} waits for ${given} = ${size} of them. ` +
        `What is the smallest ${letter} for which every read reaches a replica that has the last acknowledged write?`,
      form: numberForm,
      answer: String(rest + 1),
      explanation:
        `A ${known} that waits for ${size} of the ${n} replicas can leave out ${rest}, ` +
        `so a ${asked} needs ${rest} + 1 = ${rest + 1} to be sure of sharing one with it. Then R + W = ${n + 1}, which is greater than N = ${n}.`,
    };
  },
};
