import { isProblem } from '../../../core/problem.ts';
import { SeededRandom } from '../../../core/random.ts';
import type { SessionFactory, Task } from '../../types.ts';
import type { Question, QuestionGenerator } from '../generator.ts';
import { describeChange, describeVariant } from './describe.ts';
import type { Combination } from './parameters.ts';
import type { PredictExercise, Template } from './parse.ts';
import { findFixedVariant, type UsableVariant, VariantRunner } from './variants.ts';

/** The most variants that a draw runs in search of one answer, which may be rare or impossible. */
const MAX_TRIES = 60;

/** The template must have a usable variant. `prepareBook` checks that for a host's lesson. */
export const scenarioGenerator = (template: Template): QuestionGenerator => ({
  source: 'scenario',
  *draw(seed, open) {
    const runner = new VariantRunner(template, open);
    const random = new SeededRandom(seed, 'question');
    const indexes = template.choices.map((_, i) => i);
    const combinations = random.shuffle(template.vary.combinations);
    // Some answers have many more variants than others, so the answer is drawn first.
    let found: UsableVariant | undefined;
    for (const wanted of random.shuffle(indexes))
      found ??= yield* runner.find(combinations.slice(0, MAX_TRIES), ({ answer }) => answer === wanted);
    const usable = found ?? (yield* findFixedVariant(runner));
    if (isProblem(usable)) throw new Error(`invariant violated: a skill has a usable variant (${usable.what})`);
    return toQuestion(usable, random.shuffle(indexes), random.uint32());
  },
});

/** `order` lists the indexes of the choices as they are shown. `lead` precedes the question. */
function toQuestion(usable: UsableVariant, order: readonly number[], seed: number, lead: string = ''): Question {
  const { variant, combination, answer } = usable;
  const exercise: PredictExercise = {
    ...variant,
    question: lead + variant.question,
    choices: order.flatMap((i) => variant.choices[i] ?? []),
  };
  return {
    key: combination.join(' '),
    exercise,
    contrast: (open) => drawContrast(usable, order, seed, open),
    describe: (open) => describeVariant(exercise, order.indexOf(answer), open),
  };
}

function* drawContrast(before: UsableVariant, order: readonly number[], seed: number, open: SessionFactory): Task<Question> {
  const { template } = before.variant;
  const random = new SeededRandom(seed, 'question');
  const distance = (combination: Combination): number => combination.filter((value, i) => value !== before.combination[i]).length;
  const nearestFirst = random.shuffle(template.vary.combinations).sort((a, b) => distance(a) - distance(b));
  const answerText = ({ variant, answer }: UsableVariant): string | undefined => variant.choices[answer]?.text;
  const differs = (other: UsableVariant): boolean => other.answer !== before.answer && answerText(other) !== answerText(before);
  const runner = new VariantRunner(template, open);
  // Only a template that fails `author check` has a single answer.
  const after = (yield* runner.find(nearestFirst, differs)) ?? before;
  return toQuestion(after, order, random.uint32(), after === before ? '' : `${describeChange(before, after)}\n\n`);
}
