import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { lacksPosix } from '../harness/platform.ts';
import { CLI_PATH, keys, startCapTutor, TemporaryHome, TestTerminal } from '../harness/terminal.ts';

let home: TemporaryHome;
beforeEach(() => {
  home = new TemporaryHome();
});
afterEach(() => {
  TestTerminal.killAll();
  home.remove();
});

/** Waits for its child in the same process group, as npx does. */
const PARENT = "require('node:child_process').spawn(process.execPath, process.argv.slice(2), { stdio: 'inherit' });";

/** The terminal is a new session, and its shell makes a group for the job, so no signal reaches the tests. */
async function startUnderParent(args: string, ready: string): Promise<TestTerminal> {
  writeFileSync(join(home.path, 'parent.cjs'), PARENT);
  const term = new TestTerminal('bash', ['--norc'], { cols: 120, rows: 35, cwd: home.path, env: home.env });
  term.send(`"${process.execPath}" parent.cjs "${CLI_PATH}" ${args}\r`);
  await term.waitForText(ready);
  return term;
}

/** Presses Ctrl-Z, uses the shell in a smaller window, and types `fg`. */
async function suspendAndResize(term: TestTerminal): Promise<void> {
  term.send(keys.ctrl('z'));
  await term.waitForText('Stopped');
  expect(term.isAlternateScreen).toBe(false);
  term.resize(80, 24);
  term.send('echo $((6 * 7)) in the shell\r');
  await term.waitForText('42 in the shell');
  term.send('fg\r');
}

describe.skipIf(lacksPosix)('Ctrl-Z and fg under a parent process', () => {
  it.each([
    ['learn 1.1', 'A healthy cluster'],
    ['levels 2', 'Make the replicas disagree'],
    ['present split', 'step 1/'],
  ])('redraw `%s` at the new size, and keep the typed line', async (args, ready) => {
    const term = await startUnderParent(args, ready);
    const otherHome = new TemporaryHome();
    onTestFinished(() => otherHome.remove());
    const small = startCapTutor(args.split(' '), otherHome, { cols: 80, rows: 24 });
    await small.waitForText(ready);
    for (const each of [term, small]) {
      each.send('# before');
      await each.waitForText('> # before');
    }
    await suspendAndResize(term);
    await term.waitUntil((screen) => term.isAlternateScreen && screen === small.screen());
    term.send(' and after');
    await term.waitForText('> # before and after');
  });

  it('return to the prompt of `repl`', async () => {
    const term = await startUnderParent('repl', 'etcd 0 s> ');
    term.send('set x ');
    await suspendAndResize(term);
    await term.waitUntil((screen) => /in the shell.*┌ a.*etcd 0 s> set x/s.test(screen));
    term.send('1\r');
    await term.waitForText('x=1');
  });

  it("return to the same step of `repl`'s player", async () => {
    const term = await startUnderParent('repl', 'etcd 0 s> ');
    term.send('set x 1; play\r');
    await term.waitForText('step 1 of');
    term.send(keys.right);
    await term.waitForText('step 2 of');
    await suspendAndResize(term);
    await term.waitUntil((screen) => screen.includes('step 2 of') && term.rows()[22] === ` ${'─'.repeat(77)}`);
    term.send('read x\r');
    await term.waitUntil((screen) => !term.isAlternateScreen && screen.includes('x=1'));
  });

  it('return to `lab --watch`', async () => {
    const term = await startUnderParent('lab abd --watch', 'q quit');
    await suspendAndResize(term);
    await term.waitUntil((screen) => /fg\n.*parent\.cjs/.test(screen));
    term.send('t');
    await term.waitUntil((screen) => /q quit\s*$/.test(screen));
  });
});

it.skipIf(lacksPosix)('continues after Ctrl-Z if no shell could bring it back', async () => {
  const term = startCapTutor(['levels'], home);
  await term.waitForText('x=pear');
  term.send(keys.ctrl('z'));
  await term.waitUntil(() => term.raw.includes('\u001b[?1049l') && term.isAlternateScreen);
  term.send('# still here');
  await term.waitForText('> # still here');
});
