import { runToCompletion } from '../../../core/run-to-completion.ts';
import { statementTextsOf } from '../../command-lines.ts';
import type { SessionFactory } from '../../types.ts';
import type { ExerciseKind } from '../kind.ts';
import type { Worksheet } from '../worksheet.ts';
import { diagnosisGenerator, PROBES_LABEL } from './generator.ts';
import { diagnosisInteraction } from './interaction.ts';
import { type DiagnoseExercise, linesWithFault, parseDiagnoseExercise } from './parse.ts';
import { formatObservations, observe } from './probes.ts';
import { validateDiagnoseExercise } from './validate.ts';

export const diagnoseKind: ExerciseKind<DiagnoseExercise> = {
  id: 'diagnose',
  parsers: { diagnose: parseDiagnoseExercise },
  markdownFields: ['explanation'],
  scoring: 'question',
  premises: ({ after }) => statementTextsOf(after),
  draw: ({ actual }) => statementTextsOf(actual.commands),
  markAnswer: ({ faults, actual }, answer) =>
    faults.some(({ text }) => text === answer) ? answer === actual.text : undefined,
  writtenChoices: ({ faults }) => faults,
  minutes: 2.5,
  player: diagnosisInteraction,
  readingText: ({ faults, actual }) => [...faults.map(({ text }) => text), actual.explanation],
  validate: validateDiagnoseExercise,
  hasAssertion: () => true,
  generator: diagnosisGenerator,
  reorderChoices: (exercise, reorder) => ({ ...exercise, faults: reorder(exercise.faults) }),
  print: printDiagnoseExercise,
};

function printDiagnoseExercise(exercise: DiagnoseExercise, open: SessionFactory): Worksheet {
  const { faults, actual } = exercise;
  const observations = runToCompletion(observe(exercise, actual, open({})));
  return {
    task: [
      { kind: 'bullets', label: PROBES_LABEL, items: formatObservations(observations) },
      { kind: 'numbered', label: 'Possible faults:', items: faults.map(({ text }) => text) },
    ],
    answer: [
      { kind: 'answer', text: actual.text },
      { kind: 'text', markdown: actual.explanation },
      { kind: 'transcript', label: 'What had happened:', lines: linesWithFault(exercise, actual) },
    ],
  };
}
