import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { lacksPosix, rewritesEscapes } from '../harness/platform.ts';
import { keys, startCapTutor, TemporaryHome, TestTerminal } from '../harness/terminal.ts';

let home: TemporaryHome;
beforeEach(() => {
  home = new TemporaryHome();
});
afterEach(() => {
  TestTerminal.killAll();
  home.remove();
});

const startRepl = (options: Parameters<typeof startCapTutor>[2] = {}, args: readonly string[] = []): TestTerminal =>
  startCapTutor(['repl', ...args], home, { cols: 80, rows: 24, ...options });

describe('the prompt', () => {
  it('shows the system and time, runs commands, and exits on Ctrl-D', async () => {
    const term = startRepl();
    await term.waitForText('etcd 0 s> ');
    term.send('set x apple\r');
    await term.waitForText('✓ ok  from a');
    await term.waitUntil((screen) => /etcd \d\.\d+ ms> $/.test(screen.trimEnd().concat(' ')));
    term.send('raed x\r');
    await term.waitForText('did you mean read?');
    term.send(keys.ctrl('d'));
    expect((await term.waitForExit()).code).toBe(0);
    if (!rewritesEscapes) expect(term.raw.endsWith('\u001b[?2004l\r\n')).toBe(true);
  });

  it.each([
    ['what is a quorum?', 'The minimum number of nodes'],
    ['who is the leader?', 'Running: show'],
    ['how many replicas do I need', 'cap-tutor learn 3.3'],
    ['quiz', 'Try: cap-tutor practice'],
    ['design a shopping cart', 'find design a shopping cart searches the book'],
  ])('answers "%s", which is an error in a pipe', async (line, answer) => {
    const term = startRepl();
    await term.waitForText('etcd 0 s> ');
    term.send(`${line}\r`);
    await term.waitForText(answer);
    const piped = spawnSync(process.execPath, ['bin/cap-tutor.js', 'repl'], { input: `${line}\n`, encoding: 'utf8' });
    expect([piped.status, piped.stdout]).toEqual([2, '']);
  });

  it('prints a suggestion, and then the error of the line', async () => {
    const term = startRepl();
    await term.waitForText('etcd 0 s> ');
    term.send('set x to 5\r');
    await term.waitUntil((screen) => /Try: set x 5\s+✗ invalid +unexpected argument "5".*needs quotes/s.test(screen));
  });

  it('opens the player for play, and leaves the captions in the scrollback', async () => {
    const term = startRepl();
    await term.waitForText('etcd 0 s> ');
    term.send('crash a; wait 3s; play\r');
    await term.waitForText('step 1 of');
    term.send(keys.enter);
    await term.waitForText('step 2 of');
    term.send('?');
    await term.waitForText('play or pause');
    term.send('?');
    await term.waitForText('step 2 of');
    term.send('read x@b\r');
    await term.waitForText('✓ ok');
    expect(term.xterm.buffer.active.type).toBe('normal');
    expect(term.raw).toContain('(command 2)');
  });

  it('exits on quit and exit', async () => {
    for (const word of ['quit', 'exit']) {
      const term = startRepl();
      await term.waitForText('etcd 0 s> ');
      term.send(`${word}\r`);
      expect((await term.waitForExit()).code).toBe(0);
    }
  });

  it('supports line editing, completion and candidate lists', async () => {
    const term = startRepl();
    await term.waitForText('etcd 0 s> ');
    term.send(`et x pear${keys.home}s${keys.end}\r`);
    await term.waitForText('✓ ok  from a');
    term.send('parti\t');
    await term.waitForText('> partition ');
    term.send('c\r');
    await term.waitForText('network partitioned: {a b} | {c}');
    term.send('re\t\t');
    await term.waitUntil((screen) => /\nread .*restart .*rewind/s.test(screen));
    term.send(`${keys.ctrl('u')}read x lev\tse\t\r`);
    await term.waitForText('read x level=serializable');
    await term.waitForText('✓ ok  x=pear');
  });

  it('discards the line on Ctrl-C without exiting', async () => {
    const term = startRepl();
    await term.waitForText('etcd 0 s> ');
    term.send('set x never');
    await term.waitForText('never');
    term.send(keys.ctrl('c'));
    await term.waitForText('never^C');
    term.send('read x\r');
    await term.waitForText('✓ ok  x=none');
  });

  it('cancels and rolls back a running command on Ctrl-C', async () => {
    const term = startRepl();
    await term.waitForText('etcd 0 s> ');
    term.send('set x 1\r');
    await term.waitForText('✓ ok  from a');
    // Such slow nodes hold elections forever, so the simulator cannot skip idle time.
    term.send('slow b 3s; slow c 3s; loss a b 50%\rwait 9000d\r');
    await term.waitForText('Ctrl-C cancels the command');
    term.send(keys.ctrl('c'));
    await term.waitForText('interrupted  cancelled and undone');
    term.send('read x level=serializable\r');
    await term.waitForText('✓ ok  x=1');
    await term.waitUntil((screen) => /etcd \d\.\d+ ms> $/.test(`${screen.trimEnd()} `));
    expect(term.screen()).not.toContain('events;');
  });

  it('runs each pasted line after Enter', async () => {
    const term = startRepl();
    await term.waitForText('etcd 0 s> ');
    term.send(keys.paste('set x one\nread x\n'));
    await term.waitForText('↵');
    term.send('\r');
    await term.waitForText('✓ ok  x=one');
    expect(term.screen()).toContain('> set x one\n');
  });

  it('keeps long input on one row, also after a resize', async () => {
    const term = startRepl({ cols: 30 });
    await term.waitForText('etcd 0 s> ');
    term.send(`set x ${'abcdefghij'.repeat(10)}`);
    await term.waitForText('ghij');
    expect(term.cursor.y).toBe(term.rows().findIndex((row) => row.includes('etcd 0 s> ')));
    term.resize(60, 24);
    await term.waitUntil((screen) => screen.split('\n').some((row) => row.length > 50 && row.endsWith('ghij')));
    term.send('\r');
    await term.waitForText('✓ ok  from a');
  });

  it.skipIf(lacksPosix)('redraws after Ctrl-L and restores the terminal on SIGTERM', async () => {
    const term = startRepl();
    await term.waitForText('etcd 0 s> ');
    term.send('read x\r');
    await term.waitForText('✓ ok');
    term.send(keys.ctrl('l'));
    await term.waitForTextGone('✓ ok');
    await term.waitForText('> ');
    process.kill(term.pid, 'SIGTERM');
    expect((await term.waitForExit()).code).toBe(143);
    expect(term.raw).toContain('\u001b[?2004l');
  });
});

describe('the command history', () => {
  it('persists between runs and is searchable', async () => {
    const first = startRepl();
    await first.waitForText('etcd 0 s> ');
    first.send('set fruit apple\rread fruit\r');
    await first.waitForText('fruit=apple  from a');
    first.send(keys.ctrl('d'));
    await first.waitForExit();
    expect(JSON.parse(readFileSync(join(home.stateFolder, 'history.json'), 'utf8'))).toEqual({
      format: 1,
      lines: ['set fruit apple', 'read fruit'],
    });

    const second = startRepl();
    await second.waitForText('etcd 0 s> ');
    second.send(keys.up);
    await second.waitForText('> read fruit');
    second.send(keys.up);
    await second.waitForText('> set fruit apple');
    second.send(`${keys.ctrl('u')}${keys.ctrl('r')}rea`);
    await second.waitForText('(search: rea) read fruit');
    second.send('\r');
    await second.waitForText('✓ ok  fruit=none');
  });

  it('is moved aside if the file is truncated', async () => {
    mkdirSync(home.stateFolder, { recursive: true });
    writeFileSync(join(home.stateFolder, 'history.json'), '{"format":1,"lines":["set x');
    const term = startRepl();
    await term.waitForText('the command history file was corrupt');
    await term.waitForText('etcd 0 s> ');
    term.send('read x\r');
    await term.waitForText('✓ ok  x=none');
    const backups = readdirSync(home.stateFolder).filter((name) => name.includes('damaged'));
    expect(backups.map((name) => readFileSync(join(home.stateFolder, name), 'utf8'))).toEqual([
      '{"format":1,"lines":["set x',
    ]);
  });
});

describe('plain terminals', () => {
  it('TERM=dumb receives no escape sequences', async () => {
    const term = startRepl({ env: { TERM: 'dumb' } });
    await term.waitForText('etcd 0 s> ');
    term.send('set x 1\r');
    await term.waitUntil((screen) => /✓ ok {2}from a .*\netcd .*> /.test(screen));
    // Here the terminal edits the line. The Windows console does not echo ^C or end the input on Ctrl-D.
    if (!lacksPosix) {
      term.send(`never${keys.ctrl('c')}`);
      await term.waitUntil((screen) => /\^C\netcd .*> /.test(screen));
    }
    term.send('read x\r');
    await term.waitForText('✓ ok  x=1');
    term.send(lacksPosix ? 'quit\r' : keys.ctrl('d'));
    expect((await term.waitForExit()).code).toBe(0);
    if (!rewritesEscapes) expect(term.raw).not.toContain('\u001b');
  });

  it('NO_COLOR disables colours and --ascii replaces glyphs', async () => {
    const term = startRepl({ env: { NO_COLOR: '1' } }, ['--ascii']);
    await term.waitForText('etcd 0 s> ');
    term.send('set x 1\r');
    await term.waitForText('+ ok  from a');
    if (!rewritesEscapes) expect(term.raw).not.toMatch(/\u001b\[[\d;]*m/);
  });

  it('starts with the requested cluster', async () => {
    const term = startRepl({}, ['--system', 'cassandra', '--nodes', 'p,q,r', '--seed', '4']);
    await term.waitForText('cassandra 0 s> ');
    term.send('set x 1\r');
    await term.waitForText('✓ ok  from p');
  });
});

describe.skipIf(lacksPosix).each(['xterm-256color', 'dumb'])('leaving with TERM=%s', (TERM) => {
  const WARNING = 'your comments are not saved';

  async function typed(...lines: string[]): Promise<TestTerminal> {
    const term = startRepl({ env: { TERM }, cwd: home.path });
    await term.waitForText('etcd 0 s> ');
    term.send(`${lines.join('\r')}\rread last\r`);
    await term.waitUntil((screen) => /ok .*last.*\netcd .*>/s.test(screen));
    return term;
  }

  it.each([
    ['Ctrl-D', ['# My talk'], keys.ctrl('d')],
    ['quit', ['save talk.cap', 'set x 1 # first'], 'quit\r'],
    ['Ctrl-D after a failed save', ['# My talk', 'save no/such/folder.cap'], keys.ctrl('d')],
  ])('by %s asks once about an unsaved comment', async (_, lines, leave) => {
    const term = await typed(...lines);
    term.send(leave);
    await term.waitForText(WARNING);
    term.send('set y 2\r');
    await term.waitUntil((screen) => /set y 2\n.*✓ ok/.test(screen));
    term.send(leave);
    expect((await term.waitForExit()).code).toBe(0);
  });

  it('does not ask after `save`, although commands have followed', async () => {
    const term = await typed('# My talk', 'save talk.cap', 'set x "#1"');
    term.send(keys.ctrl('d'));
    expect((await term.waitForExit()).code).toBe(0);
    expect(term.raw).not.toContain(WARNING);
  });
});
