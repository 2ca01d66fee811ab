import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { CliWorkspace } from '../harness/cli-workspace.ts';
import { CLI_PATH, keys, PROJECT_ROOT, startCapTutor, TemporaryHome, TestTerminal } from '../harness/terminal.ts';

let workspace: CliWorkspace;
let home: TemporaryHome;
beforeEach(() => {
  workspace = new CliWorkspace();
  home = new TemporaryHome();
  workspace.writeFile('talk.md', '# Fruit\n\nWelcome.\n\n## Writing\n\n```cap transcript\n> set x apple\n```\n');
});
afterEach(() => {
  TestTerminal.killAll();
  workspace.remove();
  home.remove();
});

/** Read by `failing-disk.cjs`. */
interface DiskFault {
  readonly call?: 'writeFileSync' | 'copyFileSync' | 'appendFileSync' | 'renameSync' | 'mkdirSync' | 'fstatSync';
  readonly code?: string;
  /** The number of calls that fail. By default all do. */
  readonly times?: number;
  readonly platform?: string;
  readonly hasLargeIds?: boolean;
}

const FULL: DiskFault = { call: 'writeFileSync', code: 'ENOSPC' };
const READ_ONLY: DiskFault = { call: 'mkdirSync', code: 'EROFS' };

function setFault(fault: DiskFault): void {
  writeFileSync(join(home.path, 'next-fault'), JSON.stringify(fault));
  renameSync(join(home.path, 'next-fault'), join(home.path, 'fault'));
}

const faultEnv = (): Record<string, string> => ({
  // On a pretended Windows, Node.js would put its cache into the working directory.
  NODE_DISABLE_COMPILE_CACHE: '1',
  DISK_FAULT: join(home.path, 'fault'),
  NODE_OPTIONS: `--require ${JSON.stringify(join(PROJECT_ROOT, 'test/harness/failing-disk.cjs'))}`,
});
const run = (...args: string[]) => workspace.run(args, 'set x 1\nsave out.cap\n', faultEnv());
const readOutput = (name: string): string => readFileSync(join(workspace.path, name), 'utf8');

describe('a command that writes a file', () => {
  const EXPORT = ['export', 'talk.md', '-o', 'out.md', '--force'];

  it.each([
    [['run', '-']],
    [EXPORT],
    [['hunt', 'stale read', '--system', 'etcd bug=local-read', '--jobs', '1', '-o', 'out.cap']],
    [['verify', '--update', 'talk.md']],
    [['author', 'new', 'out.md']],
  ])('%j reports a full disk with a remedy, and leaves no file', (args) => {
    setFault(FULL);
    const { code, stdout, stderr } = run(...args);
    expect(stderr).toMatch(/(out|talk)\.\w+: .*no space is left.*free some disk space/s);
    expect(stdout).not.toMatch(/saved|Wrote|written to|recorded|created/);
    expect(code).toBe(2);
    expect(readdirSync(workspace.path)).toEqual(['talk.md']);
  });

  it.each(['EPERM', 'EBUSY', 'EACCES'])(
    'retries a rename that Windows refuses with %s, then names the cause',
    (code) => {
      workspace.writeFile('out.md', 'old');
      setFault({ call: 'renameSync', code, platform: 'win32' });
      expect(run(...EXPORT)).toMatchObject({
        code: 2,
        stderr: expect.stringMatching(/another program probably has it open.*close/s),
      });
      expect(readOutput('out.md')).toBe('old');
      expect(readdirSync(workspace.path).sort()).toEqual(['out.md', 'talk.md']);
      setFault({ call: 'renameSync', code, platform: 'win32', times: 3 });
      expect(run(...EXPORT).code).toBe(0);
      expect(readOutput('out.md')).toContain('Welcome.');
    },
  );

  describe.each([[EXPORT], [['verify', '--update', 'out.md']]])('%j with text to keep', (args) => {
    const TEXT = '```cap transcript\n> set x 1\nMy own paragraph.\n```\n';

    it.each([
      ['the backup cannot be made', 'copyFileSync'],
      ['the backup cannot be flushed', 'appendFileSync'],
      ['the new content does not fit beside the backup', 'writeFileSync'],
    ] as const)('leaves only the original if %s', (_, call) => {
      workspace.writeFile('out.md', TEXT);
      setFault({ call, code: 'ENOSPC' });
      expect(run(...args)).toEqual({
        code: 2,
        stdout: '',
        stderr: expect.stringMatching(/out\.md: .*no space is left.*free some disk space/s),
      });
      expect(readOutput('out.md')).toBe(TEXT);
      expect(readdirSync(workspace.path).sort()).toEqual(['out.md', 'talk.md']);
    });
  });

  it('does not retry other errors', () => {
    setFault({ call: 'renameSync', code: 'EIO', times: 1 });
    expect(run(...EXPORT)).toMatchObject({ code: 2, stderr: expect.stringContaining('input/output error') });
  });

  it.each([
    ['standard output cannot be examined', { call: 'fstatSync', code: 'EBADF' }],
    ['file IDs differ only in their low bits', { hasLargeIds: true }],
  ] as const)('works if %s', (_, fault) => {
    workspace.writeFile('out.md', 'old');
    setFault(fault);
    expect(run(...EXPORT)).toMatchObject({
      code: 0,
      stderr: 'cap-tutor: a file was replaced; its previous content is in the backup out.md.bak\n',
    });
    expect(readOutput('out.md')).toContain('Welcome.');
    expect(run('export', 'talk.md', '-o', 'talk.md', '--force').stderr).toContain('it is an input');
  });
});

describe.skipIf(process.platform === 'win32')('under a file-size limit', () => {
  function openLimited(args: readonly string[]): TestTerminal {
    const command = ['-c', 'ulimit -f 0; exec "$@"', 'sh', process.execPath, CLI_PATH, ...args];
    return new TestTerminal('/bin/sh', command, { cwd: workspace.path, cols: 80, rows: 24, env: home.env });
  }
  const textOf = (term: TestTerminal): string => term.scrollback().replace(/\s/g, '');

  it.each([
    [['learn', 'c-answers'], 'Your progress', `1${keys.enter}`],
    [['practice', 'quorum-read', '--seed', '1'], 'Your progress', `1${keys.enter}`],
    [['present', 'talk.md'], 'Your position for --resume and --notes', keys.enter],
    [['repl'], 'Your command history', `show${keys.enter}`],
  ])('%j warns, keeps running, restores the terminal and reports the loss', async (args, subject, input) => {
    const term = openLimited(args);
    await term.waitForText('>');
    term.send(input);
    await term.waitForText(`${subject} cannot be saved`);
    term.send(`quit${keys.enter}`);
    expect(await term.waitForExit()).toEqual({ code: 0, signal: 0 });
    expect(term.isAlternateScreen).toBe(false);
    expect(term.scrollback()).toContain(`${subject} could not be saved.`);
    expect(textOf(term)).toContain('thefileistoolarge.Remedy:raisethefile-sizelimit');
  });

  it.each([
    [['lab', 'durable']],
    [['run', 'saves.cap']],
    [['export', 'talk.md', '-o', 'out.html']],
    [['hunt', 'stale read', '--system', 'etcd bug=local-read', '-o', 'out.cap']],
    [['author', 'new', 'out.md']],
  ])('%j reports the failed write, and leaves no file', async (args) => {
    workspace.writeFile('saves.cap', 'set x 1\nsave out.cap\n');
    const term = openLimited(args);
    expect(await term.waitForExit()).toEqual({ code: 2, signal: 0 });
    expect(textOf(term)).toMatch(/thefileistoolarge.*raisethefile-sizelimit/);
    expect(readdirSync(workspace.path).sort()).toEqual(['saves.cap', 'talk.md']);
  });
});

// These tests read the state folder at its XDG location.
describe.skipIf(process.platform !== 'linux')('a screen that saves as it goes', () => {
  const stateFile = (name: string): string => join(home.path, '.local/state/cap-tutor', name);
  const readState = (name: string): string =>
    existsSync(stateFile(name)) ? readFileSync(stateFile(name), 'utf8') : '';
  const open = (args: readonly string[], env: Record<string, string> = {}): TestTerminal =>
    startCapTutor(args, home, { cwd: workspace.path, cols: 80, rows: 24, env: { ...faultEnv(), ...env } });
  const withoutSpaces = (text: string): string => text.replace(/\s/g, '');

  function storeProgress(text: string): void {
    mkdirSync(stateFile(''), { recursive: true });
    writeFileSync(stateFile('progress.json'), text);
  }

  /** Returns the text left on the screen, with wrapped rows joined. */
  async function quit(term: TestTerminal): Promise<string> {
    term.send('quit\r');
    expect((await term.waitForExit()).code).toBe(0);
    return term
      .rows()
      .map((row) => row.padEnd(80))
      .join('')
      .replace(/ +/g, ' ');
  }

  it('keeps the warning through keys and notices, and removes it when saving works', async () => {
    setFault(FULL);
    const term = open([]);
    await term.waitForText('Your progress cannot be saved');
    term.send('solution\r');
    await term.waitForText('There is no open exercise');
    expect(withoutSpaces(term.screen())).toContain(
      withoutSpaces(`${stateFile('progress.json')} cannot be written: no space is left; free`),
    );
    setFault({});
    await term.waitForTextGone('cannot be saved');
    expect(JSON.parse(readState('progress.json')).at).toBeDefined();
    expect(JSON.parse(readState('history.json')).lines).toEqual(['solution']);
    expect(await quit(term)).toMatch(/^Bookmark saved at: /);
  });

  it('says what was lost if the folder becomes read-only midway', async () => {
    const term = open(['practice', 'quorum-read', '--seed', '1']);
    await term.waitForText('your guess');
    await expect.poll(() => readState('progress.json'), { timeout: 60_000 }).not.toBe('');
    setFault(READ_ONLY);
    term.send('1\r');
    await term.waitForText('Your progress cannot be saved');
    const message = await quit(term);
    expect(message).toMatch(
      /^Your progress could not be saved\. Anything that you read or answered after \d\d:\d\d:\d\d was not/,
    );
    expect(message).toContain(
      `${stateFile('progress.json')} cannot be written: the file system is read-only. Remedy: make the file`,
    );
    expect(message).not.toContain('results saved');
  });

  it.each([
    ['SIGHUP', 129],
    ['SIGTERM', 143],
  ] as const)('reports the loss on %s too', async (signal, code) => {
    setFault(FULL);
    const term = open([]);
    await term.waitForText('Your progress cannot be saved');
    process.kill(term.pid, signal);
    expect((await term.waitForExit()).code).toBe(code);
    expect(term.screen()).toMatch(/^Your progress could not be saved\.\n.* in this session /);
  });

  it('leaves a newer progress file unchanged, and saves once it has been moved away', async () => {
    storeProgress('{"version":99}');
    const first = open([]);
    await first.waitForText('Your progress cannot be saved');
    expect(await quit(first)).toContain(
      'progress.json was left unchanged: it is from a newer release. Remedy: update cap-tutor',
    );
    expect(readState('progress.json')).toBe('{"version":99}');
    const second = open([]);
    await second.waitForText('Your progress cannot be saved');
    rmSync(stateFile('progress.json'));
    await second.waitForTextGone('cannot be saved');
    expect(await quit(second)).toContain('Bookmark saved');
  });

  it('does not claim practice results that a newer release keeps out of the file', async () => {
    storeProgress('{"version":1,"chapters":{},"practice":{"version":99}}');
    const term = open(['practice', 'quorum-read', '--seed', '1']);
    await term.waitForText('your guess');
    term.send('1\r');
    await term.waitForText('Your practice results cannot be saved');
    expect(await quit(term)).toMatch(/^Your practice results could not be saved\..*from a newer release/);
    expect(JSON.parse(readState('progress.json')).practice).toEqual({ version: 99 });
  });

  it('does not claim practice results if nothing was answered', async () => {
    const term = open(['practice', 'quorum-read', '--seed', '1']);
    await term.waitForText('your guess');
    expect(await quit(term)).toMatch(/^`cap-tutor progress` shows/);
  });

  it("warns about a presentation's position until it is saved, and on leaving", async () => {
    setFault(FULL);
    const term = open(['present', 'talk.md']);
    await term.waitForText('--resume and --notes cannot be saved');
    setFault({});
    await term.waitForTextGone('cannot be saved');
    setFault(READ_ONLY);
    term.send(keys.enter);
    await term.waitForText('cannot be saved');
    expect(await quit(term)).toMatch(/could not be saved\. --resume will not return.*presentations.*read-only/);
  });

  it("writes the prompt's unsaved history later, or reports it as lost", async () => {
    setFault(FULL);
    const term = open(['repl']);
    await term.waitForText('Ctrl-D exits');
    term.send('set x 1\r');
    await term.waitForText('Your command history cannot be saved');
    setFault({});
    term.send('read x\r');
    await term.waitForText('has now been saved');
    expect(JSON.parse(readState('history.json')).lines).toEqual(['set x 1', 'read x']);
    setFault(FULL);
    expect(await quit(term)).toMatch(
      /history could not be saved\. The Up key will not recall the last line .*no space is left/,
    );
  });

  it('ignores a relative XDG_STATE_HOME', async () => {
    const term = open(['repl'], { XDG_STATE_HOME: 'relative' });
    await term.waitForText('Ctrl-D exits');
    await quit(term);
    expect(readdirSync(workspace.path)).toEqual(['talk.md']);
    expect(JSON.parse(readState('history.json')).lines).toEqual(['quit']);
  });
});
