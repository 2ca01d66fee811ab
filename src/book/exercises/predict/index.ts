import { isProblem, type Problem } from '../../../core/problem.ts';
import { runToCompletion } from '../../../core/run-to-completion.ts';
import { visibleTextsOf } from '../../command-lines.ts';
import { commentsIn } from '../../parse/fields.ts';
import {
  checkChoices,
  correctChoicesOf,
  describeRejection,
  firstRejection,
  runLines,
  statementProblems,
} from '../../run/statements.ts';
import type { ExpectationResult, SessionFactory, StatementResult, Task } from '../../types.ts';
import { validateChoices } from '../../validate/choices.ts';
import type { ExerciseKind } from '../kind.ts';
import { valuesOf } from '../parameters.ts';
import type { Worksheet } from '../worksheet.ts';
import { scenarioGenerator } from './generator.ts';
import { parseHistoryExercise } from './judge.ts';
import type { PredictExercise, Template } from './parse.ts';
import { parsePredictExercise } from './parse.ts';
import { validateTemplate } from './validate-template.ts';
import { findFixedVariant, TemplateRunner } from './variants.ts';

// A predict exercise runs `setup`, asks what `command` will do, and runs it. The right choice is the one whose
// expectations then hold. With `vary:` it is a template, which is replaced by one of its variants before it is shown;
// a variant's `template` points back. A `judge` exercise (`showsHistory`) shows all its commands' results first.

export const predictKind: ExerciseKind<PredictExercise> = {
  id: 'predict',
  parsers: { predict: parsePredictExercise, judge: parseHistoryExercise },
  markdownFields: ['feedback', 'rule', 'change'],
  findHiddenComment: commentsIn('only', 'choices.expect'),
  scoring: 'question',
  premises: ({ command }) => visibleTextsOf(command),
  // The variant that a lesson shows is chosen by the slug, from among the combinations.
  draw: ({ slug, vary }) =>
    vary === undefined ? [] : [slug, ...vary.combinations.flatMap((each) => valuesOf(vary.parameters, each))],
  writtenChoices: ({ choices }) => choices,
  // It is timed like the example that it becomes.
  minutes: 0,
  player: {
    toRun: ({ setup, command, question, choices, showsHistory, template, at, hints: [hint, ...laterHints] }) => ({
      lines: [...setup, ...command],
      prediction: { ask: question, choices, at, ...(hint === undefined ? {} : { hint, laterHints }) },
      ...(showsHistory === undefined ? {} : { showsHistory }),
      // A variant shows the results of its setup only, until it is answered.
      ...(template === undefined ? {} : { firstHiddenLine: setup.length }),
    }),
  },
  readingText: () => [],
  validate: validatePredictExercise,
  hasAssertion: () => true,
  generator: (exercise, recorded) => {
    const template = templateOf(exercise);
    return template && scenarioGenerator(template, recorded);
  },
  preparation: (exercise) => (isTemplate(exercise) ? (open) => prepareTemplate(exercise, open) : undefined),
  print: printPredictExercise,
};

const isTemplate = (exercise: PredictExercise): exercise is Template => exercise.vary !== undefined;
const templateOf = (exercise: PredictExercise): Template | undefined =>
  isTemplate(exercise) ? exercise : exercise.template;

function prepareTemplate(template: Template, open: SessionFactory): PredictExercise | Problem {
  const fixed = runToCompletion(findFixedVariant(new TemplateRunner(template, open)));
  return isProblem(fixed) ? fixed : fixed.variant;
}

/** The simulated outcome of a multiple-choice prediction. */
interface PredictionResult {
  /** The results of each choice's expectations. */
  readonly results: readonly (readonly ExpectationResult[])[];
  readonly ran: readonly StatementResult[];
}

/** Runs a predict exercise in a new session and checks each choice. */
function* evaluatePrediction(exercise: PredictExercise, open: SessionFactory): Task<PredictionResult> {
  const session = open({});
  const ran = yield* runLines(session, [...exercise.setup, ...exercise.command]);
  return { ran, results: yield* checkChoices(session, exercise.choices) };
}

function validatePredictExercise(
  exercise: PredictExercise,
  open: SessionFactory,
  strict: boolean,
): readonly (string | Problem)[] {
  const template = templateOf(exercise);
  if (template !== undefined) return runToCompletion(validateTemplate(template, open, strict));
  const { results, ran } = runToCompletion(evaluatePrediction(exercise, open));
  const rejected = describeRejection('its setup or command', firstRejection(ran));
  return rejected.length > 0
    ? rejected
    : [...ran.flatMap(statementProblems), ...validateChoices(exercise.choices, results, strict)];
}

function printPredictExercise(exercise: PredictExercise, open: SessionFactory): Worksheet {
  const { setup, command, choices, showsHistory } = exercise;
  const [shown, hidden] = showsHistory === true ? [[...setup, ...command], []] : [setup, command];
  // Expectations and comments would give the answer away.
  const asked = hidden.flatMap((line) =>
    line.statements
      .filter(({ verb }) => verb !== 'expect')
      .map(({ text, written = text, background }) => ({ ...line, source: background ? `${written} &` : written })),
  );
  const [correct = -1] = correctChoicesOf(runToCompletion(evaluatePrediction(exercise, open)).results);
  const rule = choices[correct]?.rule;
  return {
    task: [
      { kind: 'transcript', lines: shown },
      { kind: 'listing', label: 'Then:', lines: asked },
      { kind: 'numbered', items: choices.map(({ text }) => text) },
    ],
    answer: [
      { kind: 'transcript', lines: hidden },
      { kind: 'answer', text: choices[correct]?.text ?? 'none of the choices' },
      ...(rule === undefined ? [] : [{ kind: 'text', markdown: rule } as const]),
    ],
  };
}
