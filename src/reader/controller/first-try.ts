import {
  EMPTY_EXERCISE_PROGRESS,
  exerciseProgress,
  type ReaderProgress,
  recordExerciseProgress,
} from '../../book/progress.ts';
import { type BookState, currentChapter } from './book-state.ts';
import { openQuestionOf } from './disclosure.ts';

/** The name of the open question, if an answer would now be stored as its first try. */
export function questionAtFirstTry(state: BookState): string | undefined {
  const part = openQuestionOf(state);
  if (part?.name === undefined || part.repeats !== undefined || state.presentation !== undefined) return undefined;
  const isQuestion = part.kind === 'run' ? part.prediction !== undefined : part.scoring === 'question';
  const { attempts, sawSolution } = exerciseProgress(state.progress, currentChapter(state).slug, part.name);
  return isQuestion && attempts === 0 && !sawSolution ? part.name : undefined;
}

/** Passing a question shows its answer, so a later answer is no first try. */
export function recordPass(state: BookState): ReaderProgress {
  const name = questionAtFirstTry(state);
  if (name === undefined) return state.progress;
  return recordExerciseProgress(state.progress, currentChapter(state).slug, name, {
    ...EMPTY_EXERCISE_PROGRESS,
    sawSolution: true,
  });
}
