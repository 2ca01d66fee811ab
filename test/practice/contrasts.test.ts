import '../harness/systems.ts';
import { expect, it } from 'vitest';
import { openSession } from '../../src/commands/index.ts';
import { SeededRandom } from '../../src/core/random.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { listSkills } from '../../src/reader/practice/skills.ts';
import { book } from '../tui/headless-reader.ts';

const DRAWS = 100;

/** A missed question with choices, and its contrast. Answers are positions among the choices. */
interface Pair {
  readonly count: number;
  readonly before: number;
  readonly after: number;
  /** A wrong answer that one change would have made right, as a learner's mistake often is. */
  readonly temptingMiss: number;
}

/** The probability that each strategy answers the contrast correctly. */
const STRATEGIES: Readonly<Record<string, (pair: Pair) => number>> = {
  'repeat the tempting miss': ({ after, temptingMiss }) => Number(after === temptingMiss),
  'repeat the right answer': ({ before, after }) => Number(after === before),
  // Repeating a random miss scores the same.
  'avoid the right answer': ({ before, after, count }) => Number(after !== before) / (count - 1),
};

function drawPairs({ generator }, index: number): readonly Pair[] {
  const texts = new Map();
  const textOf = ({ key, describe }) =>
    texts.get(key) ?? texts.set(key, runToCompletion(describe(openSession))).get(key);
  const drawn = Array.from({ length: DRAWS }, (_, n) =>
    runToCompletion(generator.draw(index * DRAWS + n, openSession)),
  );
  if (textOf(drawn[0]).choices === undefined) return [];
  // The text of a choice may vary, so choices are numbered as the author listed them.
  const answerOf = (question): number => {
    const { choices, answer } = textOf(question);
    const written = (question.exercise.choices ?? [])
      .map(({ text, expects }) => [text, expects[0]?.line])
      .sort((a, b) => a[1] - b[1]);
    return (generator.source === 'scenario' ? written.map(([text]) => text) : choices.toSorted()).indexOf(answer);
  };
  const pairs = drawn.map((question) => ({
    key: question.key,
    count: textOf(question).choices.length,
    before: answerOf(question),
    after: answerOf(runToCompletion(question.contrast(openSession))),
  }));
  const random = new SeededRandom(index, 'round');
  return pairs.map((pair) => {
    const changed = pairs.filter(
      (other) => other !== pair && other.before === pair.before && other.after !== pair.before,
    );
    const sameCase = changed.filter(({ key }) => key === pair.key);
    const others = sameCase.length > 0 ? sameCase : changed;
    return { ...pair, temptingMiss: others.length === 0 ? -1 : random.pick(others).after };
  });
}

const mean = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0) / values.length;

it('gives little away about a contrast in the miss before it', () => {
  const bySkill = listSkills(book)
    .map((skill, i) => [skill.id, drawPairs(skill, i)] as const)
    .filter(([, pairs]) => pairs.length > 0);
  const all = bySkill.flatMap(([, pairs]) => pairs);
  expect(all.length).toBeGreaterThan(4000);
  const gainOf = (pairs: readonly Pair[], guess): number => mean(pairs.map((pair) => guess(pair) - 1 / pair.count));
  for (const [name, guess] of Object.entries(STRATEGIES)) {
    expect.soft(gainOf(all, guess), name).toBeLessThan(0.1);
    // With two answers within one change of a case, no way of choosing can keep both below a half.
    for (const [id, pairs] of bySkill) expect.soft(mean(pairs.map(guess)), `${name} in ${id}`).toBeLessThan(0.67);
  }
}, 300_000);
