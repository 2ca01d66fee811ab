import { chapterProgress } from '../../book/progress.ts';
import { type LessonIdentity, lessonNameOf, slugsOf } from '../../book/renames.ts';
import type { Chapter } from '../../book/types.ts';
import { groupBy } from '../../core/arrays.ts';
import { Problem } from '../../core/problem.ts';
import { clipInput, joinWithAnd } from '../../core/text.ts';
import type { EditEvidence } from '../../reader/progress/class-results.ts';
import { explainLostLesson, explainMismatch } from '../../reader/progress/edit-warnings.ts';
import { isAttempted } from '../../reader/progress/edits.ts';
import { isOwnLesson } from '../../reader/progress/released-layout.ts';

// What a class report says about edits to its lesson: one message for each cause, however large the class.
// A teacher may edit a lesson after the class has answered it. A mismatch is a stored answer that no longer fits its
// question, and a lost chapter is one that has answers but whose slug, the name under which they are stored, is gone.

const MAX_NAMED_FILES = 3;

export interface ReportedFile extends EditEvidence {
  readonly path: string;
  /** The chapters of the book from which it was exported. */
  readonly lessons: readonly LessonIdentity[];
}

export interface RefusedFile {
  readonly path: string;
  /** Its lessons that the book may have under a new name. */
  readonly renamed: readonly Problem[];
}

function listFiles(files: readonly { readonly path: string }[]): string {
  const paths = files.slice(0, MAX_NAMED_FILES).map(({ path }) => clipInput(path, 200));
  return joinWithAnd(files.length > paths.length ? [...paths, `${files.length - paths.length} more`] : paths);
}

/** Describes each group of entries with the same key, given its first entry and its files. */
function explainGroups<Entry extends { readonly path: string }>(
  entries: readonly Entry[],
  keyOf: (entry: Entry) => string,
  explain: (first: Entry, files: string, count: number) => Problem,
): readonly Problem[] {
  return [...groupBy(entries, keyOf).values()].flatMap((group) =>
    group.slice(0, 1).map((first) => explain(first, listFiles(group), group.length)),
  );
}

/** One message for each lesson that may have been renamed, with the files that were refused for it. */
export function explainRefusals(files: readonly RefusedFile[]): readonly Problem[] {
  const entries = files.flatMap(({ path, renamed }) => renamed.map((problem) => ({ path, problem })));
  return explainGroups(
    entries,
    ({ problem }) => problem.what,
    ({ problem }, paths, count) =>
      new Problem(
        `${paths}: ${count === 1 ? 'it belongs' : 'they belong'} to ${problem.what}`,
        `name that book's file or folder with --book; ${problem.remedy}`,
      ),
  );
}

export const explainEdits = (
  files: readonly ReportedFile[],
  chapters: readonly Chapter[],
  isRegraded: boolean,
): readonly Problem[] => [...explainLostChapters(files, chapters), ...explainQuestions(files, chapters, isRegraded)];

/** The names of the tasks that the file's owner attempted in a chapter. */
const answeredIn = ({ progress }: ReportedFile, slug: string): readonly string[] =>
  [...chapterProgress(progress, slug).exercises].flatMap(([name, record]) => (isAttempted(record) ? [name] : []));

function explainQuestions(
  files: readonly ReportedFile[],
  chapters: readonly Chapter[],
  isRegraded: boolean,
): readonly Problem[] {
  const entries = files.flatMap(({ path, mismatches }) => mismatches.map((mismatch) => ({ ...mismatch, path })));
  return explainGroups(
    entries,
    ({ chapter, name, kind }) => `${chapter.slug}/${name} ${kind}`,
    (mismatch, paths) => {
      const names = new Set(files.flatMap((file) => answeredIn(file, mismatch.chapter.slug)));
      return explainMismatch(mismatch, { subject: `the answers in ${paths}`, names, isRegraded }, chapters);
    },
  );
}

/** A file is accepted if most of its chapters match, which may leave out one whose slug has changed. */
function explainLostChapters(files: readonly ReportedFile[], chapters: readonly Chapter[]): readonly Problem[] {
  // A report on one lesson may be given the results of the whole book.
  if (chapters.length === 1) return [];
  // `slugsOf` includes a chapter's former slugs. `isOwnLesson` leaves out the lessons that ship with cap-tutor.
  const slugs = new Set(chapters.flatMap(slugsOf));
  const entries = files.flatMap((file) =>
    file.lessons
      .filter((lesson) => isOwnLesson(lesson) && !slugs.has(lesson.slug) && answeredIn(file, lesson.slug).length > 0)
      .map((lesson) => ({ ...file, lesson })),
  );
  return explainGroups(
    entries,
    ({ lesson }) => lessonNameOf(lesson),
    ({ lesson, lessons }, paths) => {
      const { what, remedy } = explainLostLesson(lesson, lessons, chapters);
      return new Problem(`some answers in ${paths} are not counted: they are for ${what}`, remedy);
    },
  );
}
