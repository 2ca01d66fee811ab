import { parseTitle } from '../../book/markdown/fragment.ts';
import {
  EMPTY_EXERCISE_PROGRESS,
  exerciseProgress,
  type ReaderProgress,
  recordExerciseProgress,
} from '../../book/progress.ts';
import { compareRecord } from '../progress/edits.ts';
import { exerciseStateOf } from '../state/reader-state.ts';
import { type BookState, currentChapter } from './book-state.ts';
import { openQuestionOf } from './disclosure.ts';

// Only the first answer to a question is scored, and only if the reader has not seen the solution. In the question's
// stored record, `attempts` is above 0 once it has been answered, and `sawSolution` is set once it has been passed. A
// part with `repeats` asks a missed question again, and so is no first try.

/** The name of the open question, if an answer would now be stored as its first try. */
export function questionAtFirstTry(state: BookState): string | undefined {
  const part = openQuestionOf(state);
  if (part?.name === undefined || part.repeats !== undefined || state.presentation !== undefined) return undefined;
  const isQuestion = part.kind === 'run' ? part.prediction !== undefined : part.scoring === 'question';
  const { attempts, sawSolution } = exerciseProgress(state.progress, currentChapter(state).slug, part.name);
  return isQuestion && attempts === 0 && !sawSolution ? part.name : undefined;
}

/** A note for an open question that the reader answered on an earlier visit. */
export function describeEarlierAnswer(state: BookState): string | undefined {
  const part = openQuestionOf(state);
  if (part?.name === undefined || state.activity.kind !== 'chapter' || state.presentation !== undefined)
    return undefined;
  if (part.kind === 'exercise') {
    const { picks = [] } = part.interaction.save(exerciseStateOf(state.reading, part));
    // A drill's second try is part of this visit.
    if (part.scoring !== 'question' || picks.length > 0) return undefined;
  }

  const chapter = currentChapter(state);
  const record = exerciseProgress(state.progress, chapter.slug, part.name);
  const { state: result, attempts, answer } = record;
  if (attempts === 0 || result === 'open') return undefined;
  const isChanged = compareRecord(chapter, part.name, record)?.kind === 'changed';
  const note = `You answered this before${isChanged ? ', when it was different' : ''}. Your first answer stays`;
  return answer?.text === undefined ? `${note}.` : `${note}: ${parseTitle(answer.text)}`;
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
