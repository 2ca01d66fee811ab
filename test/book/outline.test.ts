import fc from 'fast-check';
import { expect, it } from 'vitest';
import { parseBook } from '../../src/book/contents.ts';
import { progressKeysOf } from '../../src/book/exercises/progress-keys.ts';
import { outlineOf } from '../../src/book/outline.ts';
import { parseChapterLazily } from '../../src/book/parse/chapter.ts';
import {
  EMPTY_EXERCISE_PROGRESS,
  EMPTY_PROGRESS,
  type ReaderProgress,
  recordExerciseProgress,
  withBookmark,
} from '../../src/book/progress.ts';
import { listCoursePlaces } from '../../src/book/short-course.ts';
import { EMPTY_WRITTEN_PROGRESS, withWrittenAnswer } from '../../src/book/written-progress.ts';
import { recordAnswer } from '../../src/reader/practice/schedule.ts';
import { listSkills } from '../../src/reader/practice/skills.ts';
import { describeProgress } from '../../src/reader/progress/overview.ts';
import { summarizeProgress } from '../../src/reader/progress/summary.ts';
import { writtenAnswers } from '../../src/reader/review/items.ts';
import { chapterFiles, shippedBook } from '../harness/shipped-book.ts';

const lazyBook = (files = chapterFiles) => parseBook(files, parseChapterLazily).chapters;
const { chapters } = shippedBook;
const tasks = chapters.flatMap((chapter) =>
  chapter.sections.flatMap(progressKeysOf).map((name) => ({ slug: chapter.slug, name })),
);
const written = chapters.flatMap((chapter) => writtenAnswers(chapter, EMPTY_PROGRESS));

const anyRecord = fc.record({
  state: fc.constantFrom('skipped', 'missed', 'solved'),
  attempts: fc.nat(1),
  sawSolution: fc.boolean(),
});

/** A reader who has done the first tasks of the book and practised some skills, on the short course or not. */
const anyProgress = fc
  .record({
    records: fc.array(anyRecord, { maxLength: tasks.length, size: 'max' }),
    skills: fc.array(fc.tuple(fc.constantFrom(...listSkills(chapters)), fc.boolean())),
    place: fc.constantFrom(...listCoursePlaces()),
    active: fc.boolean(),
  })
  .map(({ records, skills, place, active }) => {
    const [chapter, section] = place.split('/');
    let progress: ReaderProgress = withBookmark(EMPTY_PROGRESS, { chapter, section, shortCourse: { place, active } });
    for (const [i, record] of records.entries()) {
      const { slug, name } = tasks[i];
      const question = written.find((item) => item.chapter.slug === slug && item.name === name);
      const points = question?.section.blocks[question.index].exercise.points;
      const answer = points && { written: withWrittenAnswer(EMPTY_WRITTEN_PROGRESS, 'My answer.', points) };
      progress = recordExerciseProgress(progress, slug, name, { ...EMPTY_EXERCISE_PROGRESS, ...record, ...answer });
    }
    for (const [skill, isRight] of skills) progress = recordAnswer(progress, skill, isRight, { day: 1, ms: 0 });
    return progress;
  });

it('reports the same progress as the whole chapters', () => {
  const book = lazyBook();
  const outline = outlineOf(book);
  expect(outline).not.toBe(book);

  let keyPoints = 0;
  fc.assert(
    fc.property(anyProgress, (progress) => {
      const [whole, outlined] = [chapters, outline].map((each) => {
        const learner = { chapters: each, progress, now: { day: 3, ms: 0 } };
        return { json: summarizeProgress(learner), page: describeProgress(learner, 'shell') };
      });
      expect(outlined).toEqual(whole);
      keyPoints += whole.json.written.points;
    }),
    { numRuns: 25 },
  );
  expect(keyPoints).toBeGreaterThan(0);
});

it('is not used for an edited book, or for another one', () => {
  const edited = lazyBook(chapterFiles.with(0, { ...chapterFiles[0], text: `${chapterFiles[0].text}\nMore.\n` }));
  for (const book of [edited, lazyBook(chapterFiles.slice(1)), chapters]) expect(outlineOf(book)).toBe(book);
});
