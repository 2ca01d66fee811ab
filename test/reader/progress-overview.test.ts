import { expect, it } from 'vitest';
import { parseLesson } from '../../src/book/parse/lesson.ts';
import { EMPTY_EXERCISE_PROGRESS, EMPTY_PROGRESS, recordExerciseProgress } from '../../src/book/progress.ts';
import { recordAnswer } from '../../src/reader/practice/schedule.ts';
import { listSkills } from '../../src/reader/practice/skills.ts';
import { recordedChoice } from '../../src/reader/progress/anchors.ts';
import { describeProgress, isPractised, labelOf } from '../../src/reader/progress/overview.ts';
import { formatChapterScore } from '../../src/reader/progress/score.ts';
import { summarizeProgress } from '../../src/reader/progress/summary.ts';
import { render } from '../../src/view/render.ts';
import { book } from '../tui/headless-reader.ts';

const NAMES = ['a', 'b', 'c', 'd', 'e', 'f'];
const section = (name: string): string =>
  `## ${name}\n\n~~~guess\nask: Well?\nchoices:\n  - outcome: ok\n  - outcome: fail\n~~~\n\n~~~cap name=${name}\nread x\n~~~\n`;
const { chapter } = parseLesson(NAMES.map(section).join('\n'), 'talk.md');
const answered = (count: number) =>
  NAMES.slice(0, count).reduce(
    (progress, name, i) =>
      recordExerciseProgress(progress, chapter.slug, name, {
        ...EMPTY_EXERCISE_PROGRESS,
        state: i === 1 ? 'missed' : 'solved',
      }),
    EMPTY_PROGRESS,
  );

it.each([
  [1, '1 of 1', 'a question in 1.2, a question in 1.3, a question in 1.4 and 2 more'],
  [5, '4 of 5', 'a question in 1.6'],
  [6, '5 of 6', undefined],
])('scores %i answers as %s, and names what is left', (count, score, missing) => {
  const learner = { chapters: [chapter], progress: answered(count), now: { day: 0, ms: 0 } };
  const overview = render(describeProgress(learner), { width: 200, colour: false, ascii: false }).join('\n');
  for (const text of [overview, formatChapterScore(chapter, learner.progress, '').replaceAll('\\', '')]) {
    expect(text).toContain(`Questions: ${score} right`);
    expect(/To finish .*: (.*)\./.exec(text)?.[1]).toBe(missing);
  }
  expect(summarizeProgress(learner).totals.questions).toBe(6);
});

it.each([
  [[1], 'learning'],
  [[1, 1], 'learning'],
  [[1, 2], 'strong'],
])('shows right answers on days %j as %s, and as strong in JSON', (days, label) => {
  const progress = days.reduce(
    (before, day) => recordAnswer(before, listSkills(book)[0], true, { day, ms: 0 }),
    EMPTY_PROGRESS,
  );
  const skill = summarizeProgress({ chapters: book, progress, now: { day: days.at(-1), ms: 0 } }).skills.find(
    isPractised,
  );
  expect([labelOf(skill), skill.status]).toEqual([label, 'strong']);
});

it('lists the labs only once one of them is passed', () => {
  const overviewOf = (progress) =>
    render(describeProgress({ chapters: book, progress, now: { day: 0, ms: 0 } }), {
      width: 200,
      colour: false,
      ascii: false,
    }).join('\n');
  expect(overviewOf(EMPTY_PROGRESS)).toContain('Labs run in the shell');
  expect(overviewOf(EMPTY_PROGRESS)).not.toContain('not passed');
  const solved = { ...EMPTY_EXERCISE_PROGRESS, state: 'solved' };
  expect(overviewOf(recordExerciseProgress(EMPTY_PROGRESS, 'cap-tutor-labs', 'durable', solved))).toContain(
    'not passed',
  );
});

it('finds an answer that was stored as the bare outcome', () => {
  const { choices } = chapter.sections[0].blocks.find(({ kind }) => kind === 'run').prediction;
  const index = recordedChoice(choices, { ...EMPTY_EXERCISE_PROGRESS, answer: { text: 'fail', expect: 'fail' } });
  expect(choices[index].text).toBe('the request fails');
});
