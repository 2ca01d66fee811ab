import { isOtherDraw, questionsOf } from '../../book/exercises/questions.ts';
import { mergePractice } from '../../book/practice-progress.ts';
import {
  type Bookmark,
  chapterProgress,
  type ExerciseProgress,
  keepSolvedMarks,
  mergeAnswersInOrder,
  mergeExercise,
  type ReaderProgress,
  withRecords,
} from '../../book/progress.ts';
import { formerNamesOf, slugsOf } from '../../book/renames.ts';
import type { Chapter } from '../../book/types.ts';
import { latestAnswer, placeAfter } from '../../book/written-progress.ts';
import { type Drafts, draftKey, moveDraft } from './drafts.ts';

// Carries what a reader has stored to the names that `renamed:` gives. Records are copied and never
// removed, so a wrong entry loses nothing, and each function can be applied again and again.
//
// `renamed:` is a table in a lesson's front matter, from the old name of a question, or of the lesson, to the new
// one. Below, the earlier record is the one under the old name, and the later record is the one under the new name.

/** Each old name of a question with its current one, the latest first. A name that is in use stays with its question. */
export function renamedQuestionsOf(chapter: Chapter): ReadonlyMap<string, string> {
  if (chapter.renamed === undefined) return new Map();
  const questions = questionsOf(chapter);
  const pairs = [...questions.keys()].flatMap((name) =>
    formerNamesOf(chapter, name).map((former) => [former, name] as const),
  );
  return new Map(pairs.filter(([former]) => !questions.has(former)));
}

/** The chapter's old slugs, except those that another chapter has now. */
export const formerSlugsOf = (chapter: Chapter, chapters: readonly Chapter[]): readonly string[] =>
  slugsOf(chapter).filter((slug) => !chapters.some((other) => other.slug === slug));

/** The `chapter/name` keys under which a question's draft or practice record may be stored, the current one first. */
export function storageKeysOf(chapter: Chapter, chapters: readonly Chapter[], name: string): readonly string[] {
  const formerNames = [...renamedQuestionsOf(chapter)].flatMap(([former, current]) =>
    current === name ? [former] : [],
  );
  return [chapter.slug, ...formerSlugsOf(chapter, chapters)].flatMap((slug) =>
    [name, ...formerNames].map((each) => draftKey(slug, each)),
  );
}

/**
 * With answers under both names, the first choice and the later written answer count. `hasOneTry` is true for a
 * question at which only the first answer is scored.
 */
function joinRecords(earlier: ExerciseProgress, later: ExerciseProgress, hasOneTry: boolean): ExerciseProgress {
  if (hasOneTry) return mergeAnswersInOrder(earlier, later);
  if (earlier.written === undefined || later.written === undefined) return mergeExercise(earlier, later);
  // The later record may be a copy of the earlier one, which the reader has since revised on the old page.
  const latest = latestAnswer(later.written);
  const isCopy = earlier.written.answers.some(({ text }) => text === latest);
  return mergeExercise(earlier, isCopy ? later : { ...later, written: placeAfter(later.written, earlier.written) });
}

/** Joins each of the `records` with the chapter's record of the same name, which may itself be an old name. */
function addEarlierRecords(
  progress: ReaderProgress,
  chapter: Chapter,
  records: Iterable<readonly [string, ExerciseProgress]>,
): ReaderProgress {
  let joined = progress;
  for (const [name, earlier] of records) {
    const later = chapterProgress(joined, chapter.slug).exercises.get(name);
    const hasOneTry = questionsOf(chapter).get(renamedQuestionsOf(chapter).get(name) ?? name)?.hasOneTry === true;
    joined = withRecords(joined, chapter.slug, [
      [name, later === undefined ? earlier : joinRecords(earlier, later, hasOneTry)],
    ]);
  }
  return joined;
}

/**
 * Drops the version of the question that was answered (see edits.ts). The author has said that the two names are one
 * question, so the difference needs no notice.
 */
function withoutVersion({ asked: _, written, ...record }: ExerciseProgress): ExerciseProgress {
  if (written === undefined) return record;
  const { byQuestion: __, ...unversioned } = written;
  return { ...record, written: unversioned };
}

/** Applies a chapter's `renamed:` to its records and to the bookmark. */
export function applyRenames(stored: ReaderProgress, chapter: Chapter, chapters: readonly Chapter[]): ReaderProgress {
  if (chapter.renamed === undefined) return stored;
  const formerSlugs = formerSlugsOf(chapter, chapters);
  let progress = stored;
  for (const slug of formerSlugs)
    progress = addEarlierRecords(progress, chapter, chapterProgress(stored, slug).exercises);

  const names = renamedQuestionsOf(chapter);
  for (const [former, name] of names) {
    const record = chapterProgress(progress, chapter.slug).exercises.get(former);
    if (record === undefined) continue;
    // A generated question can draw another case under its new slug. The version then stays, to show that.
    const renamed = isOtherDraw(chapter, name, record.asked) ? record : withoutVersion(record);
    progress = addEarlierRecords(progress, chapter, [[name, renamed]]);
  }

  const { at } = progress;
  if (at === undefined || ![chapter.slug, ...formerSlugs].includes(at.chapter)) return progress;
  return { ...progress, at: renameBlocks({ ...at, chapter: chapter.slug }, names) };
}

/** A bookmark names two blocks: its reading position (`anchor`), and where its sandbox was forked (`copy`). */
function renameBlocks(at: Bookmark, names: ReadonlyMap<string, string>): Bookmark {
  const { anchor, copy } = at;
  return {
    ...at,
    ...(anchor && { anchor: { ...anchor, block: names.get(anchor.block) ?? anchor.block } }),
    ...(copy?.block !== undefined && { copy: { ...copy, block: names.get(copy.block) ?? copy.block } }),
  };
}

/**
 * Adds what an exported page stored in the browser before its lesson was renamed. The bookmark, `at`, is taken only
 * if there is none.
 */
export function addFormerProgress(
  progress: ReaderProgress,
  former: ReaderProgress,
  chapters: readonly Chapter[],
): ReaderProgress {
  let joined = progress;
  for (const chapter of chapters) {
    for (const slug of [chapter.slug, ...formerSlugsOf(chapter, chapters)])
      joined = addEarlierRecords(joined, chapter, chapterProgress(former, slug).exercises);
  }
  const at = progress.at ?? former.at;
  const practice =
    progress.practice && former.practice
      ? mergePractice(progress.practice, former.practice)
      : (progress.practice ?? former.practice);
  // The old page may have shown a solution since the exercise was solved on this one.
  return { ...keepSolvedMarks(joined, progress), ...(at && { at }), ...(practice && { practice }) };
}

/** Unlike a record, a draft is moved, because a copy would come back after it is submitted. */
export function renameDrafts(drafts: Drafts, chapters: readonly Chapter[]): Drafts {
  let renamed = drafts;
  for (const chapter of chapters.filter((each) => each.renamed !== undefined)) {
    for (const name of questionsOf(chapter).keys()) {
      const [key = '', ...formerKeys] = storageKeysOf(chapter, chapters, name);
      for (const former of formerKeys) renamed = moveDraft(renamed, former, key);
    }
  }
  return renamed;
}
