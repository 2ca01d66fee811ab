import { SeededRandom } from '../../../core/random.ts';
import type { SessionFactory, Task } from '../../types.ts';
import type { Question, QuestionGenerator, QuestionText } from '../generator.ts';
import { type DiagnoseExercise, drawFault } from './parse.ts';
import { formatObservations, observe } from './probes.ts';

export const PROBES_LABEL = 'You run these probes, in order:';

/** An exercise whose author has chosen the fault has only one question. */
export function diagnosisGenerator(exercise: DiagnoseExercise): QuestionGenerator | undefined {
  if (exercise.actual.isFixed) return undefined;
  return { source: 'diagnose', draw: (seed) => questionOf({ ...exercise, ...drawFault(exercise.faults, seed) }, seed) };
}

/** Simulates nothing: the cluster starts when the question is shown. */
function* questionOf(exercise: DiagnoseExercise, seed: number): Task<Question> {
  /** The fault is drawn afresh and may be the same, so only a probe can tell. */
  function contrast(): Task<Question> {
    const random = new SeededRandom(seed, 'question', 1);
    const actual = random.pick(exercise.faults);
    return questionOf({ ...exercise, actual }, random.uint32());
  }
  return {
    key: exercise.actual.text,
    exercise,
    contrast,
    hasLooseContrast: true,
    describe: (open) => describe(exercise, open),
  };
}

function* describe(exercise: DiagnoseExercise, open: SessionFactory): Task<QuestionText> {
  const { question, faults, actual } = exercise;
  const observations = yield* observe(exercise, actual, open({}));
  return {
    question: [question, '', PROBES_LABEL, ...formatObservations(observations)].join('\n'),
    choices: faults.map(({ text }) => text),
    answer: actual.text,
    explanation: actual.explanation,
  };
}
