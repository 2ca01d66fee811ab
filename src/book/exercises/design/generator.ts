import { SeededRandom } from '../../../core/random.ts';
import { withoutMarkup } from '../../markdown/fragment.ts';
import type { SessionFactory, Task } from '../../types.ts';
import type { Question, QuestionGenerator, QuestionText } from '../generator.ts';
import { type Combination, distance } from '../parameters.ts';
import { findSolutions } from './grade.ts';
import { type DesignQuestion, fillTemplate } from './parse.ts';
import { describeCost, formatAnswer, listOptions } from './view.ts';

/** A draw simulates nothing, because `author check` requires a solution for every variant. */
export const designGenerator = (template: DesignQuestion): QuestionGenerator => ({
  source: 'design',
  // biome-ignore lint/correctness/useYield: a task is a generator
  *draw(seed) {
    const random = new SeededRandom(seed, 'question');
    const combination = random.pick(template.vary.combinations);
    return toQuestion(template, combination, fillTemplate(template, combination), random.uint32());
  },
});

function toQuestion(
  template: DesignQuestion,
  combination: Combination,
  exercise: DesignQuestion,
  seed: number,
): Question {
  /** The nearest variant in which no solution of this one works. */
  function* contrast(open: SessionFactory): Task<Question> {
    const random = new SeededRandom(seed, 'question');
    const solved = yield* findSolutions(exercise, open);
    const before = fillTemplate(template, combination).incidents.map(({ text }) => text);
    for (const other of random
      .shuffle(template.vary.combinations)
      .sort((a, b) => distance(a, combination) - distance(b, combination))) {
      const variant = fillTemplate(template, other);
      if ((yield* findSolutions(variant, open, solved)).length > 0) continue;
      const incidents = variant.incidents.map((one) =>
        before.includes(one.text) ? one : { ...one, text: `${one.text} (new)` },
      );
      return toQuestion(
        template,
        other,
        { ...variant, incidents, question: `**A similar case.** ${variant.question}` },
        random.uint32(),
      );
    }
    // Only a template that fails `author check` has no such variant.
    return question;
  }
  const question: Question = {
    key: combination.join(' '),
    exercise,
    contrast,
    hasLooseContrast: true,
    describe: (open) => describe(exercise, open),
  };
  return question;
}

function* describe(exercise: DesignQuestion, open: SessionFactory): Task<QuestionText> {
  const { question, incidents, lesson = '' } = exercise;
  const solutions = yield* findSolutions(exercise, open);
  const [answer = 'none', ...alternatives] = solutions.map((solution) => formatAnswer(exercise, solution));
  const list = (label: string, items: readonly string[]): string => [label, ...items].join('\n- ');
  const requirements = incidents.map(({ text }) => text);
  const explanation = [
    ...incidents.map(({ feedback }) => feedback ?? ''),
    describeCost(exercise, solutions[0] ?? []),
    lesson,
  ];
  return {
    question: [
      withoutMarkup(question),
      list('Requirements:', requirements),
      list('Choose:', listOptions(exercise)),
    ].join('\n\n'),
    answer,
    ...(alternatives.length === 0 ? {} : { alternatives }),
    explanation: withoutMarkup(explanation.join('\n\n')),
  };
}
