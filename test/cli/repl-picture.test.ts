import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { applyStyle } from '../../src/view/theme.ts';
import { lacksPosix, rewritesEscapes } from '../harness/platform.ts';
import { CLI_PATH, keys, startCapTutor, TemporaryHome, TestTerminal } from '../harness/terminal.ts';

let home: TemporaryHome;
beforeEach(() => {
  home = new TemporaryHome();
});
afterEach(() => {
  TestTerminal.killAll();
  home.remove();
});

async function startRepl(options: Parameters<typeof startCapTutor>[2] = {}, args: readonly string[] = []) {
  const term = startCapTutor(['repl', ...args], home, { cols: 80, rows: 24, ...options });
  await term.waitForText(' 0 s> ');
  return term;
}

async function quit(term: TestTerminal) {
  term.send(keys.ctrl('d'));
  await term.waitForExit();
  return term.scrollback();
}

const PICTURE = /[┌│└★]/;

describe('the picture above the prompt', () => {
  it('follows each command, and is not redrawn by typing', async () => {
    const term = await startRepl();
    term.send('set x apple; partition c; set x pear\r');
    await term.waitUntil((screen) => /x=pear.*x=pear.*╳.*x=apple \(stale\).*ms> /s.test(screen));
    term.raw = '';
    term.send('undo');
    await term.waitForText('> undo');
    if (!rewritesEscapes) expect(term.raw).not.toMatch(PICTURE);
    term.send('\r');
    await term.waitUntil((screen) => /x=apple.*x=apple.*╳.*x=apple/.test(screen));
    expect(term.scrollback().match(/┌ a/g)).toHaveLength(1);
  });

  it('follows a blank row, and commands stand out from their output', async () => {
    const term = await startRepl();
    term.send('set x apple\rread');
    await term.waitUntil((screen) => /✓ ok.*\n\n *┌ a[^>]*> read/.test(screen));
    if (rewritesEscapes) return;
    expect(term.raw).toContain(`${applyStyle('etcd 0 s> ', 'strong')}${applyStyle('set x apple', 'command')}\r\n`);
    expect(term.raw).toContain(applyStyle('read', 'command'));
  });

  it('leaves the same scrollback as --no-picture', async () => {
    const scrollbacks: string[] = [];
    for (const args of [[], ['--no-picture']]) {
      const term = await startRepl({}, args);
      for (const [input, output] of [
        [`${keys.paste(`set x ${'long'.repeat(30)}\npartition c\n`)}\r`, 'network partitioned'],
        [`never${keys.ctrl('c')}`, 'never^C'],
        ['re\t\t', 'rewind'],
        [`${keys.ctrl('u')}crash a; wait 3s; play\r`, 'step 1 of'],
        ['read x@c level=serializable\r', '✓ ok  x='],
      ] as const) {
        term.send(input);
        await term.waitForText(output);
      }
      scrollbacks.push(await quit(term));
    }
    expect(scrollbacks[0]).toBe(scrollbacks[1]);
  });

  it('fits a resized window, and loses no output', async () => {
    const term = await startRepl();
    term.send('set x apple\r');
    await term.waitForText('x=apple');
    term.send(`# ${'z'.repeat(55)}`);
    await term.waitForText('z'.repeat(55));
    term.resize(40, 24);
    await term.waitForText('[a★');
    term.resize(160, 50);
    await term.waitForText('x=apple');
    term.send(keys.ctrl('u'));
    await term.waitForTextGone('zzz');
    expect((await quit(term)).split('\n').slice(2, 5)).toEqual([
      'etcd 0 s> set x apple',
      expect.stringContaining('✓ ok'),
      expect.stringMatching(/ms> ?$/),
    ]);
    expect(term.scrollback()).not.toMatch(PICTURE);
  });

  it('leaves an empty prompt when the line is cleared and Ctrl-D follows at once', async () => {
    const term = await startRepl();
    term.send('never');
    await term.waitForText('never');
    term.send(keys.ctrl('u') + keys.ctrl('d'));
    await term.waitForExit();
    expect(term.scrollback()).toMatch(/etcd 0 s>$/);
  });

  it.skipIf(lacksPosix)('is removed on Ctrl-Z and returns after fg', async () => {
    const term = new TestTerminal('bash', ['--norc'], { cols: 80, rows: 24, env: home.env });
    term.send(`"${process.execPath}" "${CLI_PATH}" repl\r`);
    await term.waitForText('etcd 0 s> ');
    term.send(keys.ctrl('z'));
    await term.waitForText('Stopped');
    expect(term.scrollback()).not.toMatch(PICTURE);
    term.send('fg\r');
    await term.waitUntil((screen) => /Stopped.*┌ a.*etcd 0 s> /s.test(screen));
    term.send('set x 1\r');
    await term.waitForText('x=1');
    expect(term.scrollback().match(/┌ a|Stopped/g)).toEqual(['Stopped', '┌ a']);
  });

  it('is switched at the prompt, without using a command number', async () => {
    const term = await startRepl();
    term.send('picture off\rpicture of\rpartition c; read x@c; why; help\r');
    await term.waitUntil((screen) => /picture on shows it\n.*> /.test(screen));
    expect(term.scrollback()).toContain('picture takes on or off');
    expect(term.scrollback()).toMatch(/\(command\s+1\)/);
    expect(term.screen()).not.toContain('┌ a');
    term.send('picture on\r');
    await term.waitForText('┌ a');
  });

  it.each(['help', 'systems', 'use redis; help failover', 'help script'])(
    'leaves the answer to %s on the screen',
    async (line) => {
      const term = await startRepl({}, ['--system', 'postgresql']);
      term.send(`${line}\r# end`);
      await term.waitForText('> # end');
      expect(term.screen()).toContain(`> ${line}\n`);
      term.send('\r');
      await term.waitForText('┌ a');
    },
  );

  it('shows the latest key among many', async () => {
    const term = await startRepl();
    term.send(`${Array.from({ length: 150 }, (_, i) => `set k${i} v${i}`).join(';')}\r`);
    await term.waitUntil((screen) => /(k149=v149.*){3}/.test(screen));
    expect(term.screen()).toContain('+ more');
  });

  it('respects NO_COLOR and --ascii, and keeps control characters as text', async () => {
    const term = await startRepl({ env: { NO_COLOR: '1' } }, ['--ascii']);
    term.send('set x "\\u001b[31m"\r');
    await term.waitUntil((screen) => /(x=.*31m.*){3}/.test(screen));
    if (!rewritesEscapes) expect(term.raw).not.toMatch(/\u001b\[[\d;]*m|[^\0-\x7f]/);
  });
});
