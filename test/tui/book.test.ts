import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { textWidth } from '../../src/core/text-width.ts';
import { lacksPosix, rewritesEscapes } from '../harness/platform.ts';
import { keys, startCapTutor, TemporaryHome, TestTerminal, type TestTerminalOptions } from '../harness/terminal.ts';
import { writeBookFolder } from './small-book.ts';

/**
 * End-to-end tests that run the built textbook in a pseudo-terminal, each with a temporary home
 * directory.
 */
let home: TemporaryHome;
beforeEach(() => {
  home = new TemporaryHome();
});
afterEach(() => {
  TestTerminal.killAll();
  home.remove();
});

const progressFile = (): string => join(home.stateFolder, 'progress-books.json');
const progress = (): string => (existsSync(progressFile()) ? readFileSync(progressFile(), 'utf8') : '');

async function open(args: readonly string[] = [], options: TestTerminalOptions = {}): Promise<TestTerminal> {
  const folder = writeBookFolder(home.path);
  return waitForFirstFrame(startCapTutor([...args, '--book', folder], home, { cols: 100, rows: 28, ...options }));
}

/** Waits until the prompt row, the last of the frame, has been painted. */
async function waitForFirstFrame(term: TestTerminal): Promise<TestTerminal> {
  await term.waitUntil(
    () => /^ +>.* {3}\? keys$|^ +> .*(leaves|command|Welcome|versions up to|cannot be)/.test(term.rows().at(-1) ?? ''),
    'a whole first frame',
  );
  return term;
}

/** Sends the quit keys and waits for a clean exit, by which time progress is saved. */
async function quitWith(term: TestTerminal, typed: string): Promise<void> {
  term.send(typed);
  expect((await term.waitForExit()).code).toBe(0);
}

function expectFitsScreen(term: TestTerminal): void {
  const rows = term.rows();
  expect(rows).toHaveLength(term.xterm.rows);
  for (const row of rows) expect(textWidth(row)).toBeLessThanOrEqual(term.xterm.cols);
}

describe('the first frame', () => {
  it('shows the header, the page and a prompt with a key hint', async () => {
    const term = await waitForFirstFrame(startCapTutor([], home, { cols: 80, rows: 24 }));
    expect(term.isAlternateScreen).toBe(true);
    expect(term.rows()[0]).toContain('1 Network partitions and the CAP theorem');
    expect(term.rows()[23]).toMatch(/^ > +Enter → 1\.1 A healthy cluster {3}\? keys$/);
    expectFitsScreen(term);
    await quitWith(term, `quit${keys.enter}`);
    expect(term.isAlternateScreen).toBe(false);
    expect(term.xterm.modes.bracketedPasteMode).toBe(false);
    expect(term.scrollback().trim()).toBe('Bookmark saved at: 1 Network partitions and the CAP theorem');
  });

  it('honours --ascii and NO_COLOR, and quits on a second Ctrl-C', async () => {
    const term = await open(['--ascii'], { env: { NO_COLOR: '1' } });
    expect(term.screen()).toMatch(/^[\n -~]*$/);
    term.send(keys.enter);
    await term.waitForText('> set x apple');
    expect(term.screen()).toMatch(/^[\n -~]*$/);
    if (!rewritesEscapes) expect(term.raw).not.toMatch(/\u001b\[[\d;]*[1-9][\d;]*m/);
    term.send(keys.ctrl('c'));
    await term.waitForText('Press Ctrl-C again to quit.');
    await quitWith(term, keys.ctrl('c'));
    expect(term.isAlternateScreen).toBe(false);
  });
});

describe('page keys', () => {
  it('Enter runs a block and shows results beside their commands', async () => {
    const term = await open();
    await term.waitForText('▶ use etcd');
    term.send(keys.enter);
    await term.waitForText('▶ set x apple');
    expect(term.screen()).toMatch(/▌ set x init +acknowledged, after 2 ms\n.*▌ read x +init/);
    expectFitsScreen(term);
  });

  it('a digit and Enter answer the question, show feedback and save the result', async () => {
    const term = await open(['learn', 'who-answers']);
    await term.waitForText('[c: x=?]');
    term.send(`1${keys.enter}`);
    await term.waitForText('It asks the leader first.');
    expect(term.screen()).toMatch(/✗ Your answer: init, from its own copy\s+Correct answer: no answer/);
    expect(term.screen()).toContain('Silence is all that c has.');
    await quitWith(term, `quit${keys.enter}`);
    expect(JSON.parse(progress())).toMatchObject({
      at: { chapter: 'small', section: 'guess', open: 1 },
      chapters: { small: { exercises: { 'who-answers': { state: 'missed', attempts: 1, choice: 0 } } } },
    });
  });
});

describe('the prompt', () => {
  it('runs commands in a sandbox, completes on Tab and cancels on Ctrl-C', async () => {
    const term = await open();
    term.send(`set x pear${keys.enter}`);
    await term.waitForText('sandbox');
    term.send(`part${keys.tab}a b | c${keys.enter}`);
    await term.waitForText('c is isolated');
    expect(term.rows()[1]).toMatch(/\[a: x=pear\] {2}\[b: x=pear\] +╳ +\[c: x=pear\]/);
    term.send(`nonsense${keys.ctrl('c')}${keys.up}`);
    await term.waitForText('> partition a b | c', 5000);
    term.send(`${keys.ctrl('u')}nonsense${keys.enter}`);
    await term.waitForText('there is no command "nonsense"');
    // Input stays responsive during a long command, and Ctrl-C rolls the command back.
    term.send(`use cassandra nodes=60${keys.enter}loss n1 n2 20%${keys.enter}wait 3000d${keys.enter}`);
    await term.waitForText('events');
    term.send('heard');
    await term.waitForText('> heard');
    term.send(keys.ctrl('c'));
    await term.waitForText('interrupted');
    expect(term.exited).toBeUndefined();
  });

  it('opens an exercise by name, even after an unanswered question', async () => {
    const term = startCapTutor(['learn', '1/keep-writing'], home);
    await term.waitForText('· c stores seat=ben');
    await quitWith(term, keys.ctrl('d'));
  });

  it('tracks exercise goals, gives near-miss feedback and supports hint and reset', async () => {
    const term = await open(['learn', 'small/make-it-pear']);
    await term.waitForText('· pear');
    term.send(`hint${keys.enter}set x pear${keys.enter}`);
    await term.waitForText('It is written. Nobody has read it.', 30_000);
    expect(term.screen()).toContain('Write it first.');
    term.send(`read x${keys.enter}`);
    await term.waitForText('✓ pear');
    expect(term.screen()).toContain('Write, then read.');
    term.send(`reset${keys.enter}`);
    await term.waitForText('· pear');
    await quitWith(term, keys.ctrl('d'));
    expect(JSON.parse(progress())).toMatchObject({
      chapters: { small: { exercises: { 'make-it-pear': { state: 'solved', hints: 1 } } } },
    });
  });
});

describe('the screen', () => {
  it('keeps the typed line across resizes, down to a few rows', async () => {
    const term = await open();
    term.send('set x pe');
    await term.waitForText('> set x pe');
    for (const [cols, rows] of [
      [80, 24],
      [60, 15],
      [40, 6],
      [120, 36],
    ] as const) {
      term.resize(cols, rows);
      const isRedrawn = (): boolean =>
        term.rows()[rows - 1]?.trimStart().startsWith('> set x pe') === true &&
        term.rows().every((row) => textWidth(row) <= cols);
      await term.waitUntil(isRedrawn, `a screen of ${cols} x ${rows}`);
    }
    term.send(`ar${keys.enter}`);
    await term.waitForText('acknowledged');
  });

  it.skipIf(lacksPosix)('restores the terminal and saves the bookmark on SIGTERM', async () => {
    const term = await open(['learn', 'reach']);
    await term.waitForText('Make it pear');
    process.kill(term.pid, 'SIGTERM');
    expect((await term.waitForExit()).code).toBe(143);
    expect(term.isAlternateScreen).toBe(false);
    expect(JSON.parse(progress())).toMatchObject({ at: { chapter: 'small', section: 'reach' } });
  });
});

describe('saved state', () => {
  it('restores the position, typed commands and prompt history', async () => {
    const first = await open(['learn', 'reach']);
    await first.waitForText('· pear');
    first.send(`set x plum${keys.enter}`);
    await first.waitForText('acknowledged');
    await quitWith(first, keys.ctrl('d'));
    const second = await open();
    await second.waitForText('[a: x=plum]');
    expect(second.rows()[0]).toContain('1.2 Reach');
    expect(second.screen()).toContain('Welcome back.');
    second.send(keys.up);
    await second.waitForText('> set x plum');
  });

  it("opens a host's script in full detail and leaves the book's progress alone", async () => {
    const file = join(home.path, 'my talk.cap');
    writeFileSync(file, '# An isolated node.\npartition c; read x@c\n');
    const term = startCapTutor(['learn', file], home, { cols: 100, rows: 28 });
    await term.waitForText('read x@c');
    term.send(keys.enter);
    await term.waitForText('etcdserver: request timed out');
    expect(term.screen()).toContain('a★ leader');
    await quitWith(term, `quit${keys.enter}`);
    expect(readdirSync(home.stateFolder).filter((name) => name.startsWith('progress'))).toEqual([
      expect.stringMatching(/^progress-[0-9a-f]+\.json$/),
    ]);
  });

  it('backs up a damaged progress file and leaves a newer one unchanged', async () => {
    mkdirSync(dirname(progressFile()), { recursive: true });
    writeFileSync(progressFile(), '{"version": 1, "chap');
    const term = await open();
    expect(term.screen()).toContain('the progress file cannot be read');
    term.send(keys.enter);
    await quitWith(term, `quit${keys.enter}`);
    expect(progress()).toContain('"small"');
    const backups = readdirSync(home.stateFolder).filter((name) => name.startsWith('progress-books.json.damaged'));
    expect(backups.map((name) => readFileSync(join(home.stateFolder, name), 'utf8'))).toEqual(['{"version": 1, "chap']);

    const newer = '{"version": 99, "chapters": {}}';
    writeFileSync(progressFile(), newer);
    const again = await open();
    expect(again.screen()).toContain('the progress file has version 99');
    await quitWith(again, `quit${keys.enter}`);
    expect(progress()).toBe(newer);
  });
});

describe('startup errors', () => {
  it('reports a broken chapter and opens the others, even if progress cannot be saved', async () => {
    writeBookFolder(home.path, { '02-bad.md': '---\ntitle: [cut\n---\n# X\n' });
    const blocked = join(home.path, 'a-file');
    writeFileSync(blocked, '');
    const term = await open([], { env: { HOME: blocked, LOCALAPPDATA: blocked } });
    await term.waitForText('Your progress cannot be saved');
    expect(term.screen()).toMatch(/✗ chapter {2}02-bad\.md:2: /);
    term.send(`chapters${keys.enter}`);
    await term.waitForText('▸ 1 Small');
    expect(term.rows().some((row) => row.trimStart().startsWith('✗ 02-bad.md:2'))).toBe(true);
    term.send(`${keys.down}${keys.enter}`);
    await term.waitForText('Who answers?');
  });

  it.each([
    [['learn', 'gues'], 'did you mean guess?'],
    [['learn', 'small/nowhere-at-all'], 'there is no chapter, section or exercise "small/nowhere-at-all"'],
  ])('%j prints an error and exits with code 2', async (args, message) => {
    const term = startCapTutor([...args, '--book', writeBookFolder(home.path)], home);
    expect((await term.waitForExit()).code).toBe(2);
    expect(term.screen()).toContain(message);
    expect(term.raw).not.toContain('\u001b[?1049h');
  });

  it('prints the contents on a terminal that cannot redraw', async () => {
    const dumb = startCapTutor([], home, { env: { TERM: 'dumb' } });
    expect((await dumb.waitForExit()).code).toBe(0);
    expect(dumb.scrollback()).toContain('1. Network partitions and the CAP theorem');
  });
});
