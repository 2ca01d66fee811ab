import { describe, expect, it } from 'vitest';
import { builtInLevels } from '../../src/book/levels.ts';
import { parseLesson } from '../../src/book/parse/lesson.ts';
import { findExerciseAdvice } from '../../src/book/validate/chapter.ts';
import { openSession } from '../../src/commands/index.ts';
import { BLIND_STRATEGIES, type Question, scoreStrategy } from '../harness/guessing.ts';
import { memoize } from '../harness/memoize.ts';
import { readProjectFile } from '../harness/transcripts.ts';
import { book } from '../tui/headless-reader.ts';
import { formatProblem } from './chapter-fixtures.ts';
import { findSkews, formatScores, listQuestions, MAX_DEVIATION } from './guessing-report.ts';

const WORKSHOP = 'chapters/workshops/cap-60.md';
const workshop = parseLesson(readProjectFile(WORKSHOP), WORKSHOP).chapter ?? expect.unreachable();
const questionsOf = memoize(listQuestions);

function expectChance(questions: readonly Question[], limit: number): void {
  expect(findSkews(questions, limit), formatScores('Scores', questions, limit)).toEqual([]);
}

it('gives no advice on the levels', () => {
  expect(findExerciseAdvice(builtInLevels(), openSession).map(formatProblem)).toEqual([]);
});

describe.each([...book, workshop].map((lesson) => [lesson.file, lesson] as const))('%s', (_, lesson) => {
  it('gets no advice on its exercises', () => {
    expect(findExerciseAdvice(lesson, openSession).map(formatProblem)).toEqual([]);
  });

  it('rewards no blind strategy', () => {
    expectChance(questionsOf(lesson), MAX_DEVIATION.chapter);
  });
});

it('rewards no blind strategy over the whole book', () => {
  const questions = book.flatMap((chapter) => questionsOf(chapter));
  expect(questions.length).toBeGreaterThan(130);
  expectChance(questions, MAX_DEVIATION.book);
});

describe('the measure', () => {
  const repeat = (count: number, choices: readonly string[], answer: string): Question[] =>
    Array(count).fill({ id: '', choices, answer });

  it('counts a tie as a random pick among the tied choices', () => {
    const score = scoreStrategy(repeat(16, ['aa', 'bb', 'ccc', 'dddd'], 'bb'), BLIND_STRATEGIES['shortest']);
    expect(score).toMatchObject({ right: 8, chance: 4, deviation: 4 });
  });

  it('finds a kind of choice that is always wrong', () => {
    expect(findSkews(repeat(9, ['old', 'new, because it waits'], 'old'), 2)).toContain('gives a reason');
  });
});
