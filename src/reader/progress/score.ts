import { progressKeysOf } from '../../book/exercises/progress-keys.ts';
import { kindOf } from '../../book/exercises/registry.ts';
import {
  type ChapterProgress,
  chapterProgress,
  EMPTY_EXERCISE_PROGRESS,
  type ReaderProgress,
  recordExerciseProgress,
} from '../../book/progress.ts';
import type { Chapter, Section } from '../../book/types.ts';
import type { MissedQuestion } from '../state/page-parts.ts';

/**
 * Questions of the chapter that were answered wrongly and not yet put right in a review, in reading
 * order.
 */
export function missedQuestions(chapter: Chapter | undefined, progress: ReaderProgress): readonly MissedQuestion[] {
  if (chapter === undefined) return [];
  const { exercises } = chapterProgress(progress, chapter.slug);
  const missed = new Set([...exercises].flatMap(([name, { state, reviewed }]) => (state === 'missed' && !reviewed ? [name] : [])));
  // Return early if possible, because accessing `sections` triggers parsing of the chapter.
  if (missed.size === 0) return [];
  return chapter.sections.flatMap((section) =>
    progressKeysOf(section).flatMap((name) => (missed.has(name) ? [{ chapter, section, name }] : [])),
  );
}

/** The reader's results in a chapter. Written answers are not graded, so they are not counted. */
export interface ChapterScore {
  readonly questions: number;
  /** Questions answered correctly at the first try. */
  readonly right: number;
  readonly unanswered: number;
  readonly exercises: number;
  readonly solved: number;
  /** Exercises solved after seeing the solution. */
  readonly helped: number;
}

export function scoreChapter(chapter: Chapter, progress: ReaderProgress): ChapterScore {
  const records = chapterProgress(progress, chapter.slug).exercises;
  const scorings = new Map(
    chapter.sections
      .flatMap(({ blocks }) => blocks)
      .flatMap((block) => ('exercise' in block ? [[block.exercise.slug, kindOf(block.exercise).scoring] as const] : [])),
  );
  const tasks = chapter.sections
    .flatMap(progressKeysOf)
    .map((name) => ({ scoring: scorings.get(name) ?? 'question', ...(records.get(name) ?? EMPTY_EXERCISE_PROGRESS) }));
  const questions = tasks.filter(({ scoring }) => scoring === 'question');
  const exercises = tasks.filter(({ scoring }) => scoring === 'exercise');
  const solved = exercises.filter(({ state }) => state === 'solved');
  return {
    questions: questions.length,
    right: questions.filter(({ state }) => state === 'solved').length,
    unanswered: questions.filter(({ state }) => state !== 'solved' && state !== 'missed').length,
    exercises: exercises.length,
    solved: solved.length,
    helped: solved.filter(({ sawSolution }) => sawSolution).length,
  };
}

/** The reader's results in a chapter, as Markdown. */
export function formatChapterScore(chapter: Chapter, progress: ReaderProgress, retryLeadIn: string = 'Type `review` to'): string {
  const { questions, right, unanswered, exercises, solved, helped } = scoreChapter(chapter, progress);
  const missed = missedQuestions(chapter, progress).length;
  const note = (count: number, what: string): string => (count === 0 ? '' : ` (${count} ${what})`);
  const lines = [
    questions > 0 && `Questions: ${right} of ${questions} right at first try${note(unanswered, 'not answered')}.`,
    exercises > 0 && `Exercises: ${solved} of ${exercises} solved${note(helped, 'after seeing the solution')}.`,
    missed > 0 && `${retryLeadIn} retry the ${missed === 1 ? 'question' : `${missed} questions`} that you missed.`,
  ].flatMap((line) => (line === false ? [] : [`- ${line}`]));
  return lines.length === 0 ? '' : `**Your results in chapter ${chapter.number}:**\n\n${lines.join('\n')}`;
}

/** Counts the questions and exercises in `sections`. Missed and skipped ones count as done. */
export function countTasks(
  sections: readonly Section[],
  { exercises }: ChapterProgress,
): { readonly done: number; readonly total: number } {
  const names = sections.flatMap(progressKeysOf);
  return { done: names.filter((name) => (exercises.get(name)?.state ?? 'open') !== 'open').length, total: names.length };
}

/** Records that a missed question has been answered correctly. */
export const recordReview = (progress: ReaderProgress, { chapter, name }: MissedQuestion): ReaderProgress =>
  recordExerciseProgress(progress, chapter.slug, name, { ...EMPTY_EXERCISE_PROGRESS, reviewed: true });
