import { isProblem } from '../../../core/problem.ts';
import { SeededRandom } from '../../../core/random.ts';
import type { SessionFactory, Task } from '../../types.ts';
import type { Question, QuestionGenerator, RecordedAnswers } from '../generator.ts';
import { type Combination, distance } from '../parameters.ts';
import { describeChange, describeVariant, SIMILAR_CASE } from './describe.ts';
import type { PredictExercise, Template } from './parse.ts';
import { findFixedVariant, TemplateRunner, type UsableVariant } from './variants.ts';

// Draws practice questions from a template, which is a predict exercise with `vary:`. A combination gives each
// parameter a value, and a variant is the template filled in with one. Only a run tells whether a variant is usable
// and which choice is its answer. `recorded` holds the answers of earlier runs, if any are known, and saves searching.
//
// After a miss, the reader gets a contrast: a neighbour, which is a variant that differs in one parameter. If no
// neighbour has another answer, the contrast is loose, and any other variant may be drawn.

/** The most variants that a draw runs in search of one answer, which may be rare or impossible. */
const MAX_TRIES = 60;

/** The template must have a usable variant. `prepareBook` checks that for a host's lesson. */
export const scenarioGenerator = (template: Template, recorded: RecordedAnswers = []): QuestionGenerator => ({
  source: 'scenario',
  *draw(seed, open) {
    const runner = new TemplateRunner(template, open);
    const random = new SeededRandom(seed, 'question');
    const record: AnswerRecord = new Map(
      template.vary.combinations.map((combination, i) => [combination, recorded[i]]),
    );
    const indexes = template.choices.map((_, i) => i);

    const combinations = random.shuffle(template.vary.combinations);
    const found = yield* findWithRandomAnswer(runner, combinations, record, random);
    const usable = found ?? (yield* findFixedVariant(runner));
    if (isProblem(usable)) throw new Error(`invariant violated: a skill has a usable variant (${usable.what})`);

    // The tests that record answers also require a close contrast for every variant, so no search is needed then.
    const isLoose =
      recorded.length === 0 && (yield* runner.find(neighboursOf(usable), differsFrom(usable))) === undefined;
    const question = toQuestion(usable, { order: random.shuffle(indexes), record, isLoose }, random.uint32());
    return { ...question, hasLooseContrast: isLoose };
  },
});

/** For each combination, the index of its recorded answer. Null if it was excluded, and undefined if unknown. */
type AnswerRecord = ReadonlyMap<Combination, RecordedAnswers[number] | undefined>;

/**
 * Draws an answer first, because some have many more variants than others, and returns the first of
 * `combinations` that has it. If none has, the other answers are tried in random order.
 */
function* findWithRandomAnswer(
  runner: TemplateRunner,
  combinations: readonly Combination[],
  record: AnswerRecord,
  random: SeededRandom,
): Task<UsableVariant | undefined> {
  for (const wanted of random.shuffle([...runner.template.choices.keys()])) {
    const likely = combinations.filter(
      (combination) => record.get(combination) === wanted || record.get(combination) === undefined,
    );
    const found = yield* runner.find(likely.slice(0, MAX_TRIES), ({ answer }) => answer === wanted);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** What a question passes on to its contrast. */
interface Series {
  /** The indexes of the choices as they are shown. */
  readonly order: readonly number[];
  readonly record: AnswerRecord;
  readonly isLoose: boolean;
}

/** `seed` decides the question's contrast. `lead` precedes the question. */
function toQuestion(usable: UsableVariant, series: Series, seed: number, lead: string = ''): Question {
  const { order } = series;
  const { variant, combination, answer } = usable;
  const exercise: PredictExercise = {
    ...variant,
    question: lead + variant.question,
    choices: order.flatMap((i) => variant.choices[i] ?? []),
  };
  return {
    key: combination.join(' '),
    exercise,
    contrast: (open) => drawContrast(usable, series, seed, open),
    describe: (open) => describeVariant(exercise, order.indexOf(answer), open),
  };
}

const neighboursOf = ({ variant, combination }: UsableVariant): readonly Combination[] =>
  variant.template.vary.combinations.filter((other) => distance(other, combination) === 1);

const answerText = ({ variant, answer }: UsableVariant): string | undefined => variant.choices[answer]?.text;

/** A choice's text may contain parameters, so two variants can have the same answer under different indexes. */
const differsFrom =
  (before: UsableVariant) =>
  (other: UsableVariant): boolean =>
    other.answer !== before.answer && answerText(other) !== answerText(before);

function* drawContrast(before: UsableVariant, series: Series, seed: number, open: SessionFactory): Task<Question> {
  const { template } = before.variant;
  const random = new SeededRandom(seed, 'question');
  const nearestFirst = random
    .shuffle(series.isLoose ? template.vary.combinations : neighboursOf(before))
    .filter((combination) => combination !== before.combination)
    .sort((a, b) => distance(a, before.combination) - distance(b, before.combination));
  // Only a template that fails `author check` has a single variant.
  const after =
    (yield* findWithRandomAnswer(new TemplateRunner(template, open), nearestFirst, series.record, random)) ?? before;
  // In a loose contrast, a single change would reveal that the answer is the same.
  const lead = series.isLoose ? SIMILAR_CASE : describeChange(before, after);
  return toQuestion(after, series, random.uint32(), after === before ? '' : `${lead}\n\n`);
}
