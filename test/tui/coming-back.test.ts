import { describe, expect, it } from 'vitest';
import { parseLesson } from '../../src/book/parse/lesson.ts';
import { EMPTY_PROGRESS, exerciseProgress, withBookmark } from '../../src/book/progress.ts';
import { takesAttempts } from '../../src/reader/controller/attempts.ts';
import { listContentsEntries } from '../../src/reader/controller/contents.ts';
import { findStartingPoint } from '../../src/reader/controller/start.ts';
import { playingRun } from '../../src/reader/state/reader-state.ts';
import { book, HeadlessReader, readerAt, reopen } from './headless-reader.ts';

const LESSON = `---
slug: back
---
# Back

## Exercise

~~~cap
use etcd; set x 1
~~~

~~~exercise
kind: do
slug: pear
title: Pear
setup: use etcd
question: Read pear.
goal: expect pear
solution: set x pear; read x
~~~

## Task

~~~cap
use etcd; set x 1
~~~

Read plum.

~~~cap try name=plum
set x plum
read x
expect plum
~~~

## Guess

~~~guess
ask: Does c answer?
choices: [{ outcome: ok }, { outcome: unknown }]
~~~

~~~cap name=isolated
use etcd; partition c; read x@c
~~~

## Quiz

~~~exercise
kind: quiz
slug: size
title: Size
question: How large is a majority of three?
choices:
  - { text: both of two, correct: true }
  - { text: all of them }
~~~

## End

The end.
`;

const chapters = [parseLesson(LESSON, 'back.md').chapter];

/** The value that solves each section, which is also the name of its block. */
const ATTEMPTS = { exercise: 'pear', task: 'plum' };

/** A reader who has typed the first of the two commands that solve the section's exercise or task. */
async function startAttempt(section: string, lesson = chapters): Promise<HeadlessReader> {
  const reader = await readerAt(section, { rows: 50 }, lesson);
  await reader.press('return');
  await reader.finishPlayback();
  if (section === 'exercise') await reader.press('return');
  await reader.type(`set x ${ATTEMPTS[section]}`);
  expect(reader.state.progress.at.typed).toEqual([`set x ${ATTEMPTS[section]}`]);
  return reader;
}

async function openFromContents(reader: HeadlessReader, scene: number): Promise<void> {
  await reader.type('contents');
  const index = listContentsEntries(reader.state).findLastIndex((entry) => entry.scene === scene);
  reader.dispatch({ type: 'open-overlay-item', index });
  await reader.waitUntilIdle();
}

const lines =
  (...typed: string[]) =>
  async (reader: HeadlessReader) => {
    for (const line of typed) await reader.type(line);
  };

describe.each(Object.keys(ATTEMPTS))('a half-solved %s', (section) => {
  const value = ATTEMPTS[section];
  const typed = [`set x ${value}`];

  async function expectToGoOn(reader: HeadlessReader): Promise<void> {
    expect(reader.state.progress.at.typed).toEqual(typed);
    await reader.type('read x');
    expect(reader.state.progress.at.typed).toEqual([...typed, 'read x']);
    const { reading } = reader.state;
    const isMet = [...reading.runs.values()].some((run) => run.isMet);
    expect(isMet || reading.solvedExercises.size > 0).toBe(true);
  }

  it.each([
    ['learn', lines('learn end', `learn ${section}`)],
    ['its own name', lines('learn end', 'learn quiz', `learn ${value}`)],
    ['learn, without leaving', lines(`learn ${section}`)],
    ['learn, after reading on', lines('next section', `learn ${section}`)],
    [
      'the contents',
      async (reader) => {
        const { scene } = reader.state.reading;
        await openFromContents(reader, scene + 1);
        await openFromContents(reader, scene);
      },
    ],
  ])('resumes through %s', async (_, leaveAndReturn) => {
    const reader = await startAttempt(section);
    await leaveAndReturn(reader);
    expect(reader.screen).toContain('Type reset to start again.');
    await expectToGoOn(reader);
  });

  it.each([
    [['escape', 'up', 'escape']],
    [['escape', 'up', 'down']],
    [['escape', 'down']],
    [['escape', 'up', 'up', 'up', 'escape']],
    [['escape', 'up', 'crash a', 'return', 'escape']],
    [['escape', 'up', 'return', 'escape']],
  ])('keeps its lines through the keys %j', async (presses) => {
    const reader = await startAttempt(section);
    for (const key of presses) {
      await reader.press(key);
      expect(reader.state.progress.at.typed, key).toEqual(typed);
    }
    await reader.finishPlayback();
    await expectToGoOn(reader);
  });

  it('resumes when the shell names it, until it is reset', async () => {
    const reader = await startAttempt(section);
    for (const name of [section, value]) {
      const start = findStartingPoint(chapters, reader.state.progress, name);
      expect(start.resumeAt.typed).toEqual(typed);
      expect(start.notice).toContain('Type reset to start again.');
    }
    expect(findStartingPoint(chapters, reader.state.progress, 'end').resumeAt).toBeUndefined();

    await reader.type('reset');
    expect(findStartingPoint(chapters, reader.state.progress, section).resumeAt).toBeUndefined();
    await lines('learn end', `learn ${section}`)(reader);
    expect(reader.state.progress.at.typed ?? []).toEqual([]);
  });

  it('is not brought back by `back` in an older state', async () => {
    const reader = await startAttempt(section);
    await lines('learn end', `learn ${section}`, 'show', 'back', 'back', `learn ${section}`)(reader);
    expect(reader.state.progress.at.typed).toEqual([...typed, 'show']);
  });

  it('has its whole bookmark at every moment of the replay', async () => {
    const first = await startAttempt(section);
    await lines('wait 1m', 'crash c')(first);
    const { progress } = first.state;

    const stored = [];
    class WatchedReader extends HeadlessReader {
      dispatch(action) {
        super.dispatch(action);
        stored.push(this.state.progress.at.typed);
      }
    }
    const reader = new WatchedReader(chapters, { progress });
    await reader.waitUntilIdle();
    expect(stored.length).toBeGreaterThan(4);
    for (const each of stored) expect(each).toEqual(progress.at.typed);
  });
});

it('a design resumes with its choices', async () => {
  const reader = await readerAt('one-may-die');
  await reader.type('1');
  const { picks } = reader.state.progress.at;
  await lines('learn 1.2', 'learn one-may-die')(reader);
  expect(picks).toHaveLength(1);
  expect(reader.state.progress.at.picks).toEqual(picks);
});

it('a solved exercise starts again', async () => {
  const reader = await startAttempt('exercise');
  await lines('read x', 'learn end', 'learn pear')(reader);
  expect(reader.state.progress.at.typed).toEqual([]);
});

it.each([
  ['7.7', 'if-ap-split', 'get pods @cp2'],
  ['4.4', 'semi-healthy', 'read x'],
])('a bookmark in %s opens at %s, which is now optional background', async (number, block, line) => {
  const { chapter, section } = (await readerAt(number)).state.progress.at;
  const at = {
    chapter,
    section,
    open: 3,
    anchor: { block, after: 1 },
    typed: [line],
    copy: { part: 1, steps: 1, block },
  };
  const progress = withBookmark(EMPTY_PROGRESS, at);
  expect(findStartingPoint(book, progress).notice).toMatch(/^Welcome back/);

  const first = new HeadlessReader(book, { progress });
  await first.waitUntilIdle();
  for (const { state } of [first, await reopen(first)]) {
    expect([...state.reading.openBackgrounds].flatMap(({ parts }) => parts)).toContain(state.panel.sandbox.run);
    expect(state.panel.sandbox.run.name).toBe(block);
    expect(state.panel.log.map(({ command }) => command)).toEqual([line]);
  }
});

it('a choice is stored while its example is still playing', async () => {
  const reader = await readerAt('guess', {}, chapters);
  await reader.type('2');
  expect(playingRun(reader.state.reading)).toBeDefined();
  expect(exerciseProgress(reader.state.progress, 'back', 'isolated')).toMatchObject({ state: 'solved', choice: 1 });
});

it.each([
  ['quiz', 'all of them'],
  ['guess', ''],
])('an answered %s says so when it is opened again', async (section, answer) => {
  const reader = await readerAt(section, {}, chapters);
  expect(reader.screen).not.toContain('answered this before');
  await reader.answer('2');
  expect(reader.screen).not.toContain('answered this before');
  await lines('learn end', `learn ${section}`)(reader);
  expect(reader.screen).toContain(`You answered this before. Your first answer stays: ${answer}`);
});

it('an earlier quiz shows its answer after a restart', async () => {
  const first = await readerAt('quiz', {}, chapters);
  await first.answer('2');
  await first.press('return');
  const reader = await reopen(first);
  await reader.press('up');
  expect(reader.screen).toContain('✗ Your answer: all of them');
});

it.each(Object.keys(ATTEMPTS))(
  'a half-solved %s does not come back once another visit has solved it',
  async (section) => {
    const withIntro = parseLesson(
      LESSON.replace('## Exercise', '## Intro\n\nHello.\n\n## Exercise'),
      'back.md',
    ).chapter;
    const reader = await startAttempt(section, [withIntro]);
    await reader.type('set z 9');

    // Reading on from the section before starts afresh.
    await reader.type(section === 'task' ? 'learn exercise' : 'learn intro');
    while (reader.state.progress.at.section !== section || !takesAttempts(reader.state.reading)) {
      await reader.press('return');
      await reader.finishPlayback();
    }
    expect(reader.state.progress.at.typed ?? []).toEqual([]);
    await lines(`set x ${ATTEMPTS[section]}`, 'read x', 'learn end', `learn ${section}`)(reader);
    expect(reader.state.progress.at.typed ?? []).not.toContain('set z 9');
  },
);
