import { SeededRandom } from '../../../core/random.ts';
import { withoutMarkup } from '../../markdown/fragment.ts';
import type { SessionFactory, Task } from '../../types.ts';
import type { Question, QuestionGenerator, QuestionText } from '../generator.ts';
import { type Combination, distance } from '../parameters.ts';
import { findSolutions } from './grade.ts';
import { type DesignQuestion, fillTemplate } from './parse.ts';
import { describeCost, formatAnswer, listOptions } from './view.ts';

// Draws practice questions from a template, which is a design exercise with `vary:`. A combination gives each of its
// parameters a value, and a variant is the template filled in with one. A variant's incidents are its requirements.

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

/** `seed` decides the contrast, which is the question that follows a miss. */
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
    // `exercise` may be a contrast itself, whose texts are marked, so the template is filled in afresh.
    const oldTexts = fillTemplate(template, combination).incidents.map(({ text }) => text);
    const nearestFirst = random
      .shuffle(template.vary.combinations)
      .sort((a, b) => distance(a, combination) - distance(b, combination));

    for (const other of nearestFirst) {
      const variant = fillTemplate(template, other);
      const stillWorking = yield* findSolutions(variant, open, solved);
      if (stillWorking.length > 0) continue;

      const incidents = variant.incidents.map((incident) =>
        oldTexts.includes(incident.text) ? incident : { ...incident, text: `${incident.text} (new)` },
      );
      const marked = { ...variant, incidents, question: `**A similar case.** ${variant.question}` };
      return toQuestion(template, other, marked, random.uint32());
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
