import { describe, expect, it } from 'vitest';
import { EMPTY_EXERCISE_PROGRESS } from '../../src/book/progress.ts';
import { choiceId, recordedChoice } from '../../src/reader/progress/anchors.ts';
import { memoize } from '../harness/memoize.ts';
import { readProjectFile } from '../harness/transcripts.ts';
import { book } from '../tui/headless-reader.ts';
import { listPredictions } from './guessing-report.ts';

// Each line is a question of release 0.2.0: what that release stored for each choice, and the index
// of the choice that it graded as correct. Readers' files hold these, so never edit a line.
const released = readProjectFile('test/book/released-answers.jsonl')
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line));

const releasedChapters = book.filter(({ slug }) => released.some(({ chapter }) => chapter === slug));

it('keeps every chapter that has stored answers', () => {
  expect(new Set(releasedChapters.map(({ slug }) => slug))).toEqual(new Set(released.map(({ chapter }) => chapter)));
});

describe.each(releasedChapters.map((chapter) => [chapter.slug, chapter] as const))(
  'a stored answer in %s',
  (slug, chapter) => {
    const predictions = memoize(listPredictions);

    it.each(released.filter((question) => question.chapter === slug))(
      'keeps its choice and result in $name',
      (question) => {
        const { choices, correct } =
          predictions(chapter).find(({ name }) => name === question.name) ?? expect.unreachable('the question is gone');
        const found = question.choices.map((answer, choice) =>
          recordedChoice(choices, { ...EMPTY_EXERCISE_PROGRESS, choice, answer }),
        );
        const lost = question.choices.filter((_, i) => found[i] === undefined);
        expect(lost, 'keep either the text or the expectation of each choice').toEqual([]);
        expect(new Set(found).size, 'two stored answers lead to one choice').toBe(found.length);
        expect(found[question.correct], 'another choice is correct now').toBe(correct);
        // The text takes precedence, so giving it to another choice would redirect the answer.
        const expectations = choices.map((choice) => choiceId(choice).expect);
        const redirected = question.choices.filter(
          (old, i) => expectations.includes(old.expect) && expectations[found[i]] !== old.expect,
        );
        expect(redirected, 'its text now belongs to another choice').toEqual([]);
      },
    );
  },
);

it('has every chapter that an answer was stored for', () => {
  expect(book.map(({ slug }) => slug)).toEqual(expect.arrayContaining(released.map(({ chapter }) => chapter)));
});
