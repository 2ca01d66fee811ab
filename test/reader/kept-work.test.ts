import { describe, expect, it } from 'vitest';
import { questionOf } from '../../src/book/exercises/drill/parse.ts';
import { practiceRoundOf } from '../../src/reader/controller/book-state.ts';
import { disclosureOf } from '../../src/reader/controller/disclosure.ts';
import { currentInteractivePart } from '../../src/reader/state/reader-state.ts';
import { parse } from '../harness/edited-lesson.ts';
import { readerAt, reopen } from '../tui/headless-reader.ts';

const sectionOf = ({ state: { reading } }) => reading.scenes[reading.scene].title;

describe('an edited heading', () => {
  const task = (heading: string, first: string) =>
    `## ${heading}\n\nTry it.\n\n~~~cap try\n${first}\nset x 1\nexpect ok\n~~~\n`;
  const lesson = (...sections: string[]) => [parse(`# Lesson\n\n## Start\n\nText.\n\n${sections.join('\n')}`)];

  it.each([
    ['corrected', 'The partition heals', 'use redis'],
    ['rewritten', 'Recovery', 'use redis'],
    ['corrected, and another section has the same example', 'The partition heals', 'use etcd'],
  ])('keeps the task and its commands if it is %s', async (_, heading, other) => {
    const edition = (title: string) => lesson(task('Before', other), task(title, 'use etcd'));
    const reader = await readerAt('the-partiton-heals', {}, edition('The partiton heals'));
    await reader.type('crash c');
    const reopened = await reopen(reader, edition(heading));
    expect(sectionOf(reopened)).toBe(heading);
    expect(reopened.state.notice).not.toContain('gone');
    expect(reopened.state.panel.log.map(({ command }) => command)).toEqual(['crash c']);
  });

  it('keeps the place in a section that has only text', async () => {
    const reader = await readerAt('sumary', {}, lesson('## Sumary\n\nText.\n'));
    await reader.type('show');
    expect(sectionOf(await reopen(reader, lesson('## Summary\n\nText.\n')))).toBe('Summary');
  });

  it('is not taken for a section with another number', async () => {
    const first = task('Exercise 1', 'use redis');
    const reader = await readerAt('exercise-2', {}, lesson(first, task('Exercise 2', 'use etcd')));
    await reader.type('crash c');
    const reopened = await reopen(reader, lesson(first));
    expect(sectionOf(reopened)).toBe('Start');
    expect(reopened.state.notice).toContain('is gone');
  });

  it('is not taken for another section if its own was deleted', async () => {
    const after = task('After', 'use redis');
    const reader = await readerAt('healing', {}, lesson(task('Healing', 'use etcd'), after));
    await reader.type('crash c');
    const reopened = await reopen(reader, lesson(after));
    expect(sectionOf(reopened)).toBe('Start');
    expect(reopened.state.notice).toContain('is gone');
  });
});

it.each(['right', 'wrong', 'passed'])('practice stores a miss at once, and once after a %s second try', async (how) => {
  const reader = await readerAt('1.1');
  reader.dispatch({ type: 'start-practice', options: { topic: 'majority-arithmetic', seed: 1, count: 1 } });
  await reader.waitUntilIdle();
  const skills = () => [...reader.state.progress.practice.skills.values()];
  await reader.type('99');
  expect(skills()).toMatchObject([{ right: 0, wrong: 1, level: 0 }]);
  expect(disclosureOf(reader.state).refusesSandbox).toBe(true);

  const { answer } = questionOf(currentInteractivePart(reader.state.reading).exercise);
  await reader.type({ right: answer, wrong: '98', passed: 'skip' }[how]);
  expect(skills()).toMatchObject([{ right: 0, wrong: 1, level: 0 }]);
  expect(practiceRoundOf(reader.state).results).toEqual([false]);
});
