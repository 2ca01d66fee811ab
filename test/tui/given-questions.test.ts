import { describe, expect, it } from 'vitest';
import { parseLesson } from '../../src/book/parse/lesson.ts';
import { exerciseProgress } from '../../src/book/progress.ts';
import { currentChapter } from '../../src/reader/controller/book-state.ts';
import { book, readerAt } from './headless-reader.ts';

const QUIZ = `kind: quiz
choices:
  - { text: "four", feedback: "R + W must *exceed* N." }
  - { text: "five", correct: true, feedback: "Then the quorums overlap." }`;
const JUDGE = `kind: judge
recorded: |
  ana: W(x)1 R(x)2
  ben: W(x)2 R(x)1
models: [sequential, causal]`;

const lessonWith = (body, fence = 'exercise') =>
  parseLesson(
    `# Lesson\n\n## Scene\n\n\`\`\`${fence}\n${body}\nslug: q\ntitle: Q\nquestion: Which?\n\`\`\`\n`,
    'lesson.md',
  );

async function readerWith(body, ...lines) {
  const { chapter, problems } = lessonWith(body);
  expect(problems).toEqual([]);
  const reader = await readerAt('q', { columns: 100, rows: 40 }, [chapter]);
  for (const line of lines) {
    await reader.type(line);
    await reader.finishPlayback();
  }
  return reader;
}

const textOf = ({ screen }) => screen.replace(/\s+/g, ' ');
const recordOf = ({ state }, name = 'q') => exerciseProgress(state.progress, currentChapter(state).slug, name);

describe('a quiz', () => {
  it('gives the feedback of a wrong choice and of the right one, and records the miss', async () => {
    const reader = await readerWith(QUIZ, '1');
    expect(textOf(reader)).toMatch(
      /✗ Your answer: four\. R \+ W must exceed N\. Correct answer: five\. Then the quorums overlap/,
    );
    expect(recordOf(reader)).toMatchObject({ state: 'missed', answer: { text: 'four' } });
    expect(recordOf(await readerWith(QUIZ, '2')).state).toBe('solved');
  });

  it('shows its choices as text', async () => {
    const reader = await readerWith(QUIZ.replace('"five"', '"List<T> *or* _none_"'), '1');
    expect(textOf(reader)).toContain('Correct answer: List<T> *or* _none_.');
  });

  it('is not used in the built-in book, where a run or a checker decides every answer', () => {
    const given = book.flatMap(({ sections }) =>
      sections.flatMap(({ blocks }) => blocks.flatMap(({ exercise }) => exercise?.given ?? [])),
    );
    expect(given.map(({ sheet }) => sheet !== undefined)).toEqual([true, true]);
  });
});

describe('a question on a written history', () => {
  it('shows the history, and gets its answer from the checkers', async () => {
    const reader = await readerWith(JUDGE, '1');
    expect(textOf(reader)).toMatch(
      /ana: #1 W\(x\)1 #2 R\(x\)2 .*Correct answer: causal\. Not sequential: two clients.* Causal: ana's W.* are concurrent.* each reader/,
    );
  });

  it('cannot be answered with check, which works afterwards', async () => {
    const check = 'check ana: W(x)1 R(x)2; ben: W(x)2 R(x)1';
    expect(textOf(await readerWith(JUDGE, check))).toMatch(/Answer first(?!.*not sequential)/);
    expect(textOf(await readerWith(JUDGE, `> ${check}`))).toMatch(/Answer first(?!.*not sequential)/);
    expect(textOf(await readerWith(JUDGE, '2', check))).toContain('✗ not linearizable, not sequential');
  });
});

it('keeps a question about the cluster scored after a sheet has been checked', async () => {
  const reader = await readerAt('1.3');
  await reader.advanceToQuestion();
  await reader.type('check A: W(x)1; B: R(x)1');
  expect(textOf(reader)).toContain('✓ sequential');
  expect(textOf(reader)).not.toContain('not be scored');
});

it('lists the results of a history that is joined by semicolons in their order', async () => {
  const history = 'p1@a: set x a; p2@b: set x b; p3@b: read x; p4@a: read x; p3@a: read x; p4@b: read x';
  const setup = 'use cassandra nodes=4 rf=4; partition a | b | c | d';
  const reader = await readerWith(`kind: judge\nsetup: ${setup}\nhistory: "${history}"\nmodels: [sequential, causal]`);
  await reader.finishPlayback();
  expect(
    [...reader.screen.matchAll(/^ +(p\d@\w): read x: (\w)/gm)].map(([, client, value]) => `${client}=${value}`),
  ).toEqual(['p3@b=b', 'p4@a=a', 'p3@a=a', 'p4@b=b']);
});

it.each([
  [QUIZ.replace('correct: true, ', ''), /exactly one right choice/],
  [QUIZ.replace('"four"', '"five"'), /the same text/],
  [JUDGE.replace('[sequential, causal]', '[causal, sequential]'), /causal does not imply sequential/],
  [JUDGE.replace('R(x)2', '').replace('[sequential,', '[linearizable,'), /linearizable cannot be decided.*needs times/],
  [JUDGE.replace('R(x)1', 'R(x)7'), /nothing writes 7/],
  [QUIZ.replace('kind: quiz', 'kind: predict\ncommand: read x'), /a run decides which choice is right.*kind: quiz/],
])('refuses a faulty question: %#', (body, problem) => {
  expect(lessonWith(body).problems.map(String)).toEqual([expect.stringMatching(problem)]);
});

it('says what `check` has judged below a history on paper', async () => {
  const reader = await readerAt('with-bars');
  await reader.type('sequential');
  await reader.type('check');
  expect(textOf(reader)).toContain("history of your sandbox's cops cluster, not of the exercise");
});
