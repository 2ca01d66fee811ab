import { readFileSync } from 'node:fs';
import { load } from 'js-yaml';
import { expect, it } from 'vitest';
import { progressKeyOf } from '../../src/book/exercises/progress-keys.ts';
import {
  EMPTY_EXERCISE_PROGRESS,
  EMPTY_PROGRESS,
  recordExerciseProgress,
  withBookmark,
} from '../../src/book/progress.ts';
import { listReminders } from '../../src/reader/controller/course-reminder.ts';
import { summarizeCourse } from '../../src/reader/progress/short-course.ts';
import { shippedBook } from '../harness/shipped-book.ts';

const { chapters } = shippedBook;
const route = load(readFileSync(new URL('../../chapters/short-course.yaml', import.meta.url), 'utf8'));

/** The course's questions in reading order, listed without the code that abridges chapters. */
const QUESTIONS = chapters.flatMap((chapter) =>
  chapter.sections
    .filter(({ slug }) => route.sections[chapter.slug]?.includes(slug))
    .flatMap(({ slug, number, blocks }) => {
      const stop = route.stopBefore[`${chapter.slug}/${slug}`];
      const end = stop && blocks.findIndex((block) => (block.exercise?.slug ?? block.name) === stop);
      const names = blocks.slice(0, end).flatMap((block) => progressKeyOf(block) ?? []);
      return names.map((name) => ({ chapter: chapter.slug, number, name }));
    }),
);

const AT_START = { chapter: 'one-seat', section: 'start', shortCourse: { active: true, place: 'one-seat/start' } };

it.each([
  ['nothing', []],
  ['3.4', ['3.4']],
  ['3.6', ['3.6']],
  ['3.4 and 3.6', ['3.4', '3.6']],
  ['the last question of 3.6', ['class-global-table']],
])('the counts and the first unanswered question are true for a reader who passes over %s', (_, passed) => {
  const answered = QUESTIONS.filter(({ number, name }) => !passed.includes(number) && !passed.includes(name));
  expect(QUESTIONS.length).toBe(56);
  expect(QUESTIONS.length - answered.length).toBeGreaterThanOrEqual(passed.length);

  let progress = withBookmark(EMPTY_PROGRESS, AT_START);
  for (const [i, { chapter, name }] of answered.entries()) {
    const state = i % 3 === 0 ? 'missed' : 'solved';
    progress = recordExerciseProgress(progress, chapter, name, { ...EMPTY_EXERCISE_PROGRESS, state });
    expect(summarizeCourse(chapters, progress), name).toMatchObject({ done: i + 1, total: QUESTIONS.length });

    const open = QUESTIONS.find((question) => !answered.slice(0, i + 1).includes(question));
    const isBeyondFirstSection = open !== undefined && open.number !== QUESTIONS[0].number;
    const reminders = isBeyondFirstSection ? [`First unanswered question: learn ${open.number}.`] : [];
    expect(listReminders({ chapters, progress }), name).toEqual(reminders);
  }
});
