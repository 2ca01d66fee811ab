import { describe, expect, it, onTestFinished } from 'vitest';
import { runFromSetup } from '../../src/book/exercises/do/validate.ts';
import { builtInLevels, isLevel } from '../../src/book/levels.ts';
import { parseGeneratedCommand } from '../../src/book/parse/fields.ts';
import { parseLesson } from '../../src/book/parse/lesson.ts';
import { EMPTY_PROGRESS } from '../../src/book/progress.ts';
import { openSession } from '../../src/commands/index.ts';
import { findLocation } from '../../src/reader/controller/locations.ts';
import { summarizeProgress } from '../../src/reader/progress/summary.ts';
import { formatExport, importProgress } from '../../src/reader/progress/transfer.ts';
import { keys, startCapTutor, TemporaryHome } from '../harness/terminal.ts';
import { book, HeadlessReader, readerAt } from './headless-reader.ts';

const levels = builtInLevels()
  .sections.filter(isLevel)
  .map(({ slug, blocks }, i) => ({ number: i + 1, slug, exercise: blocks[0].exercise }));

async function typeAll(reader, lines) {
  for (const line of lines) await reader.type(line.source ?? line);
}

const oneLine = (text) => text.replace(/[*`]/g, '').replace(/\s+/g, ' ');

describe.each(levels)('level $number, $slug', ({ number, slug, exercise }) => {
  const goal = oneLine(exercise.question.split('\n\n')[0]);

  it('keeps the large picture and its question on an 80x24 screen through wrong turns', async () => {
    for (const { commands, feedback } of exercise.near) {
      const reader = await readerAt(`levels/${slug}`);
      await typeAll(reader, commands);
      expect(reader.screen).toContain('┌ ');
      expect(oneLine(reader.screen)).toContain(oneLine(exercise.question).trim());
      expect(oneLine(reader.screen)).toContain(oneLine(feedback));
      await reader.type('why');
      expect(oneLine(reader.screen)).toContain(goal);
    }
  });

  it('announces the win, with its whole lesson and test', async () => {
    const reader = await readerAt(`levels/${slug}`);
    await typeAll(reader, exercise.solution);
    expect(reader.screen).toContain(`LEVEL ${number} SOLVED`);
    expect(reader.screen).toMatch(/For more, type `?learn \d+\.\d+/);
    expect(reader.screen.includes('The test then ran')).toBe(exercise.again.length > 0);
    expect(reader.screen).not.toContain('▼ more');
  });

  it('points to a section by its number and title', () => {
    const [, command, title, link] = /`learn ([\d.]+)`: \[(.+)\]\(#([\d.]+)\)/.exec(exercise.lesson);
    const { chapter, scene } = findLocation(book, link);
    expect([book[chapter].sections[scene].title, command]).toEqual([title, link]);
  });
});

it.each([
  ['quorums', 'crash a'],
  ['quorums', 'config rf=3'],
  ['quorums', 'config level=two; wait 30s'],
  ['siblings', 'set stock 5; settle'],
  ['failover', 'promote b; set order paid'],
  ['election', 'set x pear; powerloss a'],
  ['split-brain', 'promote b; set seat ana; set seat ben @b'],
  ['lease', 'ana: unlock job'],
  ['fencing', 'set job ben; set paid ben @bank fence=6'],
  ['fencing', 'lock job; set paid ben @bank fence=99'],
  ['kubernetes', 'crash cp1 cp2 n1 n2'],
])('does not solve the level %s with %s', (slug, line) => {
  const { exercise } = levels.find((level) => level.slug === slug);
  expect(runFromSetup(exercise, line.split('; ').map(parseGeneratedCommand), openSession).verdict.solved).toBe(false);
});

describe('the results of the levels', () => {
  it('appear on the map and in progress, travel with an export, and leave the book alone', async () => {
    const reader = await readerAt('4.2');
    await reader.press('return');
    const { at } = reader.state.progress;
    const before = summarizeProgress(reader.state);
    await typeAll(reader, ['levels', 'set x pear', 'next', 'skip', 'levels']);
    expect(reader.screen).toMatch(/1 of 12 solved[\s\S]*Replicas +✓ solved *\n.*A broken network +skipped *\n.*An old answer *\n/);
    expect(reader.state.progress.at).toEqual(at);
    const named = { title: 'cap-tutor', chapters: book };
    const progress = importProgress(EMPTY_PROGRESS, formatExport(reader.state.progress, named), named, 'writer');
    const after = summarizeProgress({ ...reader.state, progress });
    expect(after.levels.slice(0, 3).map(({ status }) => status)).toEqual(['solved', 'skipped', 'open']);
    expect([after.totals, after.chapters]).toEqual([before.totals, before.chapters]);
  });

  it('lead to the book and back, and from the finish to the bookmark', async () => {
    const reader = await readerAt('levels/3');
    await typeAll(reader, ['learn 3.3', 'back']);
    expect(reader.screen).toContain('Level 3 An old answer');
    await typeAll(reader, ['levels finish', 'next']);
    await reader.finishPlayback();
    await reader.advanceToQuestion();
    expect(reader.screen).toContain('Levels: 0 of 12 solved');
    await reader.press('return');
    expect(reader.screen).toContain('3.3 Read and write quorums');
  });
});

describe('an exercise', () => {
  const NEW_CLUSTER = ['use cassandra', 'set x old', 'settle', 'partition c', 'set x new', 'read x@c'];

  it('of the built-in lessons is not solved on a new cluster, and says why', async () => {
    const reader = await readerAt('levels/3');
    await reader.type(NEW_CLUSTER[0]);
    expect(oneLine(reader.screen)).toContain('only the cluster of this exercise can solve it');
    await typeAll(reader, NEW_CLUSTER.slice(1));
    expect(reader.screen).not.toContain('SOLVED');
    expect(oneLine(reader.screen)).toContain('(the setup is gone; type reset)');
  });

  it('of another author can still be solved on a new cluster', async () => {
    const text =
      '```exercise\nkind: do\nslug: own\ntitle: Own\nsetup: use etcd\nquestion: Go.\ngoal: expect stale\nsolution: read x\nlesson: Well done.\n```';
    const reader = new HeadlessReader([parseLesson(text, 'own.md').chapter]);
    await reader.waitUntilIdle();
    await typeAll(reader, NEW_CLUSTER);
    expect(reader.screen).toContain('Well done.');
  });

  it('shows how the background operations of its test ended', async () => {
    const reader = await readerAt('4.3.1', { rows: 40 });
    await reader.type('config synchronous_standby_names="b, c"');
    expect(reader.screen).toMatch(/carl: set wine carl +acknowledged/);
    expect(reader.screen).toMatch(/ben: set cart ben +(outcome unknown|no answer)/);
  });

  it('shows what the bank stores beside the keys of the cluster', async () => {
    const reader = await readerAt('levels/10');
    await reader.type('pause ana 1m');
    expect(reader.screen).toMatch(/┌ bank ─.*\n.*paid=ana.*\n.*job=ben/);
  });

  it('shows the read that misses the item', async () => {
    const reader = await readerAt('levels/5');
    await typeAll(reader, ['partition c', 'append cart milk @a', 'append cart eggs @c']);
    expect(reader.screen).toMatch(/read cart r=3 +\W?eggs, tea/);
  });
});

it.each([
  ['levels', 24, true],
  ['levels', 16, false],
  ['1.3.1', 24, false],
  ['1.3.1', 30, true],
])('draws %s on %i rows with the large picture: %s', async (place, rows, isLarge) => {
  const { screen } = await readerAt(place, { rows });
  expect([screen.includes('┌ a '), screen.includes('[a')]).toEqual([isLarge, !isLarge]);
});

it('plays in a terminal, resumes at the first unsolved level, and lists the levels for an unknown one', async () => {
  const home = new TemporaryHome();
  onTestFinished(() => home.remove());
  const terminal = startCapTutor(['levels'], home);
  await terminal.waitForText('x=apple');
  terminal.send(`set x pear${keys.enter}`);
  await terminal.waitForText('LEVEL 1 SOLVED');
  terminal.send(`quit${keys.enter}`);
  await terminal.waitForExit();
  const resumed = startCapTutor(['levels'], home);
  onTestFinished(() => resumed.kill());
  await resumed.waitForText('Level 2 A broken network');
  const unknown = startCapTutor(['levels', '13'], home);
  await unknown.waitForText('12 kubernetes');
  expect(await unknown.waitForExit()).toMatchObject({ code: 2 });
});
