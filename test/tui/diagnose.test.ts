import '../harness/systems.ts';
import { describe, expect, it } from 'vitest';
import type { Client } from '../../src/book/exercises/diagnose/client.ts';
import { FaultyCluster } from '../../src/book/exercises/diagnose/cluster.ts';
import { kindOf } from '../../src/book/exercises/registry.ts';
import { parseLesson } from '../../src/book/parse/lesson.ts';
import { exerciseProgress } from '../../src/book/progress.ts';
import { validateChapter } from '../../src/book/validate/chapter.ts';
import { openSession } from '../../src/commands/index.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { printExercise } from '../../src/frontends/export/handout/exercises.ts';
import { buildPresentationScenes } from '../../src/reader/presentation/steps.ts';
import { render } from '../../src/view/render.ts';
import { book, HeadlessReader, readerAt, reopen } from './headless-reader.ts';

const FAULTS = { crashed: 'crash c', partitioned: 'wait 1h; set y 1; partition c', paused: 'pause c' };

/** A lesson with one diagnosis. Its first fault is on line 8, and each takes one line. */
function lessonText({
  actual = 'partitioned',
  faults = FAULTS,
  probes = 'read x@c level=serializable',
  extra = '',
} = {}): string {
  const items = Object.entries(faults).map(
    ([name, commands]) =>
      `  - { text: c is ${name}, commands: "${commands}", explanation: Sign of ${name}., actual: ${name === actual} }`,
  );
  const head = [
    '```exercise',
    'kind: diagnose',
    'slug: what',
    'title: What',
    'setup: use etcd; set x old; settle',
    'question: Which fault?',
  ];
  return [...head, 'faults:', ...items, `probes: ${probes}`, extra, '```'].join('\n');
}

const lesson = (options = {}) => parseLesson(lessonText(options), 'lesson.md').chapter;
const exerciseOf = (chapter) => chapter.sections[0].blocks[0].exercise;
const recordOf = ({ state }: HeadlessReader) => exerciseProgress(state.progress, state.chapters[0].slug, 'what');

async function start(options = {}, columns = 80): Promise<HeadlessReader> {
  const reader = new HeadlessReader([lesson(options)], { columns });
  await reader.waitUntilIdle();
  return reader;
}

function pick(reader: HeadlessReader, name: string): Promise<void> {
  const { faults } = exerciseOf(reader.state.chapters[0]);
  return reader.type(String(faults.findIndex(({ text }) => text === `c is ${name}`) + 1));
}

function clientOf(options = {}): Client {
  const cluster = new FaultyCluster(exerciseOf(lesson(options)), openSession);
  runToCompletion(cluster.start());
  return cluster.client;
}

function problemsOf(text: string): readonly string[] {
  const { chapter, problems } = parseLesson(text, 'lesson.md');
  return [...problems, ...validateChapter(chapter, openSession, false)].map(
    ({ at, what, remedy }) => `${at?.line}: ${what}; ${remedy}`,
  );
}

describe('before the answer', () => {
  const refused = [
    ...[
      'why',
      'play',
      'show',
      'state',
      'log',
      'history',
      'stats',
      'check',
      'diagram',
      'expect ok',
      'options',
      'config',
      'save f.cap',
    ],
    ...[
      'undo',
      'rewind 0s',
      'step',
      'settle',
      'wait',
      'compare cassandra',
      'use etcd',
      'heal',
      'restart c',
      'resume c',
    ],
    ...[
      'read x@c; show',
      'ana: why',
      'read x & heal',
      'etcdctl endpoint status',
      'etcdctl member list',
      'member remove c',
    ],
  ];

  it.each([80, 140])('shows the same screens for every fault until a probe differs, at %i columns', async (columns) => {
    const screensFor = async (actual: string): Promise<readonly string[]> => {
      const reader = await start({ actual }, columns);
      const screens = [reader.screen];
      for (const line of [...refused, 'wait 10s', 'help read', 'hint', 'solution', 'reset']) {
        await reader.type(line);
        screens.push(reader.screen);
      }
      await reader.press('tab');
      return [...screens, reader.screen];
    };
    const screens = await screensFor('crashed');
    expect(screens[0]).toContain('The cluster is hidden');
    expect(await screensFor('partitioned')).toEqual(screens);
    expect(await screensFor('paused')).toEqual(screens);
  });

  it.each(refused)('refuses %s', (line) => {
    expect(runToCompletion(clientOf().run(line)).isRefused).toBe(true);
  });

  it('runs a probe that is typed during the setup on the hidden cluster', async () => {
    const reader = new HeadlessReader([lesson()]);
    reader.dispatch({ type: 'run-command', line: 'read x@c level=serializable' });
    await reader.waitUntilIdle();
    expect(reader.screen).toContain('old, after 0.1 ms');
  });

  it('says what can be typed', async () => {
    const reader = await start();
    await reader.type('why');
    expect(reader.screen).toMatch(/why is not available until the fault is named\W+use set,\s+read,[\s\S]*or wait/);
  });

  it("does not mark a stale read, also from a real tool's command", async () => {
    const reader = await start();
    await reader.type('set x new @a');
    await reader.type('etcdctl --endpoints=c:2379 get x --consistency=s');
    expect(reader.screen).toContain('old, after 0.1 ms');
    expect(reader.screen).not.toMatch(/stale/i);
  });

  it("reports late replies to the reader's operations, but not to those of the setup", () => {
    const client = clientOf({ extra: 'after: "ana: set hidden 1 @c &"' });
    const output = (line: string): string =>
      render(runToCompletion(client.run(line)).blocks, { width: 80, colour: false, ascii: false }).join('\n');
    expect(output('read x@c &')).toBe('no answer yet; the client keeps waiting');
    const later = output('wait 1m');
    expect(later).toMatch(/^read x@c .*\n.*timed out\n1 min later$/);
  });

  it('completes only what a client can type, and no key that the fault wrote', () => {
    const client = clientOf();
    expect(client.complete('w', 1).candidates).toEqual(['wait']);
    expect(client.complete('read x; sh', 10).candidates).toEqual([]);
    expect(client.complete('read ', 5).candidates).toEqual(['x', 'level=', 'timeout=', 'driver=']);
  });

  it("gives the author's hints and then the probes", async () => {
    const reader = await start({ extra: 'hints: [Ask c alone.]' });
    for (const text of ['Ask c alone.', 'Try read x@c level=serializable', 'That was the last hint']) {
      await reader.type('hint');
      expect(reader.screen).toContain(text);
    }
  });

  it('suggests no probe that has been run, and counts only the hints that it gave', async () => {
    const reader = await start({ extra: 'hints: ["Try `read x@c level=serializable`.", Ask c alone.]' });
    await reader.type('ben@c: read x level=serializable');
    await reader.type('hint');
    expect(reader.screen).toContain('Ask c alone.');
    await reader.type('hint');
    expect(reader.screen).toContain('You have run every probe');
    expect(reader.screen).not.toContain('Try read');
    await pick(reader, 'partitioned');
    expect(recordOf(reader).hints).toBe(1);
  });
});

describe('the answer', () => {
  it('reveals the cluster, on which every command then works', async () => {
    const reader = await start();
    await reader.type('read x@c');
    await pick(reader, 'partitioned');
    expect(reader.screen).toMatch(/╳[\s\S]*✓ Correct: c is partitioned[\s\S]*Sign of partitioned/);
    expect(recordOf(reader).state).toBe('solved');
    await reader.type('why');
    expect(reader.screen).toContain('partition c');
  });

  it('is refuted by a probe if it is wrong, and cannot be changed', async () => {
    const reader = await start();
    await pick(reader, 'crashed');
    await pick(reader, 'partitioned');
    expect(reader.screen).toMatch(/✗ Your answer: c is crashed\s+Correct answer: c is partitioned/);
    expect(reader.screen).toMatch(
      /read x@c level=serializable\s+here: old, after 0.1 ms\s+if you were right: failed[\s\S]*refused/,
    );
    expect(recordOf(reader)).toMatchObject({ state: 'missed', attempts: 1 });
  });

  it('must be one of the choices, and can be skipped', async () => {
    const reader = await start();
    await reader.type('4');
    expect(reader.screen).toContain('Type a number from 1 to 3.');
    await reader.type('skip');
    expect(reader.screen).toContain('Correct answer: c is partitioned');
    expect(recordOf(reader).attempts).toBe(0);
  });
});

describe('resuming', () => {
  it('restores the probes and the same hidden fault', async () => {
    const reader = await start({ actual: 'by slug' });
    await reader.type('read x@c level=serializable');
    expect((await reopen(reader, [lesson({ actual: 'by slug' })])).screenWithoutGreeting).toBe(reader.screen);
  });

  it('restores the answer and its feedback, and never runs a refused command', async () => {
    const reader = await start();
    await reader.type('heal');
    await reader.type('read x@c');
    await pick(reader, 'paused');
    const again = await reopen(reader);
    expect(again.state.panel.log.map(({ command }) => command)).toEqual(['read x@c']);
    await again.press('tab');
    expect(again.screen).toMatch(/╳[\s\S]*✗ Your answer: c is paused[\s\S]*if you were right: failed, after 16 s/);
  });
});

describe('in chapter 12', () => {
  it('says how to let time pass, on the screen that has the choices', async () => {
    const reader = await readerAt('price-diagnosis');
    expect(reader.screen).toContain('Simulated time passes only during commands. Type "wait 1s" to let it pass.');
    expect(reader.screen).toContain('3 b is still partitioned');
  });

  it('ends the note with an ellipsis where a narrow window cuts it off', async () => {
    const reader = await readerAt('price-diagnosis', { columns: 60 });
    expect(reader.screen).toMatch(/client sees\. Simulated time passes only during commands\..*…$/m);
  });

  it('keeps its answer from a reader who jumps to the repair below it', async () => {
    const reader = await readerAt('stale-price');
    expect(reader.screen).toMatch(/Type `?learn price-diagnosis`? to try this diagnosis[\s\S]*Fix the price/);
    expect(reader.screen).not.toContain('missed the write');
    await reader.type('learn price-diagnosis');
    expect(reader.screen).toContain('names the fault');
  });

  it('is replayed under its own title in a presentation', () => {
    const titles = buildPresentationScenes(book[11])[1].parts.flatMap((part) =>
      part.kind === 'run' ? [part.title] : [],
    );
    expect(titles).toEqual(['The fault and the probes', 'One solution']);
  });
});

describe('author check', () => {
  it('accepts probes that tell all faults apart', () => {
    expect(problemsOf(lessonText())).toEqual([]);
  });

  it.each([
    [
      { probes: 'read x@b level=serializable' },
      /^9: .*cannot tell "c is crashed" from "c is partitioned"; add a probe/,
    ],
    [{ faults: { slow: 'slow c 1ms', slower: 'slow c 20ms' } }, /^9: .*cannot tell "c is slow" from "c is slower"/],
    [{ faults: { healthy: 'wait 1s', flaky: 'loss a c 50%' }, probes: 'read x@c' }, /^9: .*cannot tell/],
    [{ probes: 'read x@c; why' }, /^11: the reader could not run this probe: why is not available.*; use set, read/],
    [{ faults: { crashed: 'crash c', gone: 'crash z' } }, /^9: with the fault "c is gone", this command was rejected/],
    [{ extra: 'after: read x@c; expect fail' }, /^12: with the fault "c is partitioned", expect fail does not hold/],
    [{ faults: { crashed: 'crash c' } }, /needs 2 to 9 faults/],
    [{ probes: '' }, /probes/],
  ])('rejects %j', (options, message) => {
    expect(problemsOf(lessonText(options))[0]).toMatch(message);
  });

  it('rejects a repeated text and a second actual fault', () => {
    expect(problemsOf(lessonText().replace('c is paused', 'c is crashed'))[0]).toMatch(/^10: two faults have the text/);
    expect(problemsOf(lessonText().replace('actual: false', 'actual: true'))[0]).toMatch(/^9: two faults have actual/);
  });
});

it('is a skill unless its fault is fixed', () => {
  const generatorOf = (actual: string) => kindOf(exerciseOf(lesson())).generator(exerciseOf(lesson({ actual })));
  expect(generatorOf('paused')).toBeUndefined();
  const question = runToCompletion(generatorOf('drawn').draw(1, openSession));
  expect(runToCompletion(question.describe(openSession)).question).toMatch(
    /^Which fault\?[\s\S]*\nread x@c level=serializable → /,
  );
});

it("prints the probes' results with the question, and the fault only with the answer", () => {
  const { question, answer } = printExercise(exerciseOf(lesson()), openSession);
  expect(question.join('\n')).toContain('old, after 0.1 ms');
  expect(question.join('\n')).not.toMatch(/partition c|Sign of/);
  expect(answer.join('\n')).toMatch(/c is partitioned[\s\S]*Sign of partitioned[\s\S]*partition c/);
});

it('records that skip has shown the answer', async () => {
  const reader = await start();
  await reader.type('skip');
  expect(recordOf(reader)).toMatchObject({ sawSolution: true, attempts: 0 });
});
