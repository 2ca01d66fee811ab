import { readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, parse } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { renderNotes } from '../../src/frontends/present/notes-view.ts';
import { PresentationStateFile } from '../../src/frontends/present/state-file.ts';
import { codeFence } from '../book/chapter-fixtures.ts';
import { CliWorkspace } from '../harness/cli-workspace.ts';
import { clickToEnd, trimRows } from '../harness/clicker.ts';
import { lacksPosix } from '../harness/platform.ts';
import { listProjectFiles } from '../harness/project-files.ts';
import { keys, PROJECT_ROOT, startCapTutor, TemporaryHome, TestTerminal } from '../harness/terminal.ts';

const TALK = `# Fruit
Welcome.
## Writing
<!-- note: Ask for hands. -->
${codeFence('cap', 'use etcd; set x apple\nread x@b\nexpect banana\nset y cherry')}
`;

let workspace: CliWorkspace;
let home: TemporaryHome;

beforeEach(() => {
  workspace = new CliWorkspace();
  home = new TemporaryHome();
  workspace.writeFile('talk.md', TALK);
});

afterEach(() => {
  TestTerminal.killAll();
  vi.unstubAllEnvs();
  workspace.remove();
  home.remove();
});

const present = (...args: string[]): TestTerminal =>
  startCapTutor(['present', ...args], home, { cwd: workspace.path, cols: 80, rows: 24 });

const storedFiles = (): string[] =>
  readdirSync(home.path, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.includes('.json'))
    .map((name) => join(home.path, name));

/** Opens the second scene and runs its first line. */
async function presentFirstWrite(): Promise<TestTerminal> {
  const term = present('talk.md', 'writing');
  await term.waitForText('▶ use etcd');
  term.send(keys.pageDown);
  await term.waitUntil((screen) => screen.includes('▶ read x@b') && screen.includes('? keys'));
  return term;
}

async function quit(term: TestTerminal): Promise<void> {
  term.send('quit\r');
  expect((await term.waitForExit()).code).toBe(0);
  expect(term.isAlternateScreen).toBe(false);
}

describe('before the screen opens', () => {
  it('lists every built-in workshop with its subject', () => {
    const { stdout, code } = workspace.run(['present']);
    expect(code).toBe(0);
    for (const file of listProjectFiles(PROJECT_ROOT, 'chapters/workshops'))
      expect(stdout).toMatch(new RegExp(`^${parse(file).name} +[A-Z]`, 'm'));
  });

  it.each([
    ['talk.md', 'present needs an interactive terminal'],
    ['cap60', 'did you mean cap-60?'],
    ['08-majority', 'did you mean 08-consensus?'],
    ['talk.md 3', 'give a number from 1 to 2, or a name: '],
    ['talk.md 2 --resume', 'give either a scene or --resume'],
    ['--notes', '--notes needs the presented file'],
  ])('refuses `present %s`', (line, message) => {
    expect(workspace.run(['present', ...line.split(' ')])).toEqual({
      code: 2,
      stdout: '',
      stderr: expect.stringContaining(message),
    });
  });

  it.each([
    ['bad.cap', 'set x 1\nset x "open\n', /^bad\.cap:2:7: .+\n {2}\S/],
    ['bad.md', TALK.replace('read', 'raed'), /^bad\.md:7:1: .*raed.*\n {2}did you mean read/],
  ])('gives the file, line and remedy of an error in %s', async (name, text, message) => {
    const term = present(workspace.writeFile(name, text));
    expect((await term.waitForExit()).code).toBe(2);
    expect(term.screen()).toMatch(message);
    expect(term.raw).not.toContain('\u001b[?1049h');
  });
});

describe('a presentation', () => {
  it('reloads at the same step, and continues past broken edits and a failed expect', async () => {
    const term = await presentFirstWrite();
    const path = join(workspace.path, 'talk.md');
    const saveByRename = (text: string): void =>
      renameSync(join(workspace.path, workspace.writeFile('talk.tmp', text)), path);
    const waitForVersion = (...texts: string[]): Promise<void> =>
      term.waitUntil(
        (screen) => [...texts, '▶ read x@b', 'step 2/4'].every((text) => screen.includes(text)),
        texts.join(),
      );
    saveByRename(TALK.replace('apple', 'lemon'));
    await waitForVersion('set x lemon', 'Reloaded.');
    writeFileSync(path, TALK.replace('apple', 'mango'));
    await waitForVersion('set x mango');
    rmSync(path);
    await waitForVersion('set x mango', 'Not reloaded: there is no such file');
    saveByRename(TALK.replace('read', 'raed'));
    await waitForVersion('set x mango', 'Not reloaded: line 7:', 'did you mean read');
    await clickToEnd(term);
    await term.waitUntil((screen) => /✗.*mango[\s\S]*set y cherry +acknowledged/.test(screen));
    await quit(term);
  });

  it('saves a detour that replays, resumes, and leaves reading progress alone', async () => {
    const first = await presentFirstWrite();
    const screen = first.screen();
    first.send('crash c; read x\r');
    await first.waitForText('crashed');
    first.send('save detour.cap\r');
    await first.waitUntil((text) => /(saved|wrote).*detour\.cap/.test(text));
    await quit(first);
    const replay = workspace.run(['run', '--json', 'detour.cap']);
    expect(replay.code).toBe(0);
    expect(replay.stdout).toMatch(/"set x apple".*\n.*"crash c".*\n.*"read x".*"value":"apple".*\n\{"summary"/);
    expect(storedFiles()).toEqual([expect.stringContaining('presentations')]);

    // The book would move this damaged file aside as soon as it read it.
    const progress = join(dirname(storedFiles()[0] ?? ''), '../progress.json');
    writeFileSync(progress, '{');
    const withoutResume = present('talk.md');
    await withoutResume.waitForText('Welcome.');
    await quit(withoutResume);
    const second = present(join(workspace.path, 'talk.md'), '--resume');
    await second.waitUntil((text) => trimRows(text) === trimRows(screen));
    await quit(second);
    expect(readFileSync(progress, 'utf8')).toBe('{');
  });

  it('shows the note and the next answer in a second terminal only', async () => {
    const notes = present('talk.md', '--notes');
    await notes.waitForText('Waiting for the presentation');
    const term = await presentFirstWrite();
    await notes.waitUntil((screen) =>
      /step 2\/4\s+Ask for hands\.\s+Next: read x@b\n.*apple[\s\S]*\d:\d\d elapsed {3}/.test(screen),
    );
    expect(term.raw).not.toContain('Ask for hands');
    notes.send('\u001b[6~');
    await notes.waitForText("Use the presentation's window");
    term.kill();
    await notes.waitForText('presentation closed');
    notes.send('q');
    expect((await notes.waitForExit()).code).toBe(0);
    expect(notes.isAlternateScreen).toBe(false);
  });

  it('shows the answer to an open exercise in the notes', async () => {
    const [term, notes] = [present('cap-60', 'exercise'), present('cap-60', '--notes')];
    await notes.waitUntil((screen) =>
      /Next: the answer\s+One solution:\s+- write: quorum\s+- read: quorum/.test(screen),
    );
    expect(term.raw).not.toContain('One solution');
  });
});

describe('the state file', () => {
  const notes = { heading: 'Scene', note: 'one\ntwo\nthree', command: '', answer: '' };
  const saved = { position: { scene: 1, step: 2 }, notes, elapsedMs: 60_000, savedAtMs: 1000, pid: 0 };

  // On macOS the state folder is fixed when the module loads, so it cannot be redirected here.
  it.skipIf(process.platform === 'darwin')('is separate per lesson, kept if newer, and moved aside if damaged', () => {
    for (const name of ['XDG_STATE_HOME', 'LOCALAPPDATA']) vi.stubEnv(name, home.path);
    const file = new PresentationStateFile('a/talk.md');
    file.write(saved);
    expect(new PresentationStateFile('b/talk.md').read()).toBeUndefined();
    const [path = ''] = storedFiles();
    writeFileSync(path, '{"version":2}');
    expect(file.write(saved)?.what).toContain('newer release');
    expect(readFileSync(path, 'utf8')).toBe('{"version":2}');
    for (const text of ['{', 'null', JSON.stringify({ version: 1, ...saved, position: { scene: -1, step: 0 } })]) {
      writeFileSync(path, text);
      expect(String(file.read())).toContain('damaged');
    }
    file.write(saved);
    expect(file.read()).toEqual(saved);
    expect(storedFiles().sort()).toEqual([path, expect.stringContaining('.damaged-')]);
  });

  it('gives the notes a clock that runs only during the presentation', () => {
    const view = { width: 60, height: 3, colour: false, ascii: false, name: 'talk.md', saved, nowMs: 6000, scroll: 9 };
    expect(renderNotes({ ...view, isRunning: true }).rows).toEqual([
      'two',
      'three',
      '1:05 elapsed   ↑ ↓ scroll   q quits',
    ]);
    expect(renderNotes({ ...view, isRunning: false }).rows.at(-1)).toMatch(/^1:00 elapsed, presentation closed/);
  });
});

describe.skipIf(lacksPosix)("a stranger's file", () => {
  /** A window title, a bell, blinking text, a C1 sequence and a bidi override. */
  const raw = '\u001b]0;x\u0007\u001b[5m\u009b2J\u202e';
  const quoted = String.raw`"\u001b]0;x\u0007\u001b[5m\u009b2J\u202e"`;
  const entities = '&#27;]0;x&#7;&#27;[5m';
  const anySequence = /\u001b\]|\u001b\[5m|[\u0007\u009b\u202e]/;
  const commands = `set x ${quoted}; read x\nexpect b\nsave new.cap\nsave talk.md force=true\nload private.cap\nread x`;
  const markdown = `---\ntitle: ${quoted}\n---\n## Scene ${entities}\n<!-- note: Hello ${entities} -->\nText ${entities}\n\n${codeFence('cap', commands)}\n`;

  it.each([
    ['cap', `# Text ${entities}\n${commands} # ${entities}\n`],
    ['md', markdown],
  ])('touches no file and sends no escape sequence as .%s', async (extension, text) => {
    const name = workspace.writeFile(`a${raw}.${extension}`, text);
    workspace.writeFile('private.cap', 'set x confidential\n');
    const before = readdirSync(workspace.path);
    const [term, notes] = [present(name), present(name, '--notes')];
    await notes.waitUntil((screen) => /Next: set x.*\n\S/.test(screen));
    expect(await clickToEnd(term)).toMatch(/Text[\s\S]*save new\.cap[\s\S]*load private\.cap/);
    // A detour replays the file's lines in a session that the host may save from.
    term.send('read x; crash c\r');
    await term.waitForText('crashed');
    workspace.writeFile(name, text.replace('expect b', `use ${quoted}`));
    await term.waitUntil((screen) => /Not reloaded.*system/.test(screen));
    workspace.writeFile(name, text.replaceAll(entities, raw));
    await term.waitUntil((screen) => /Not reloaded.*control character/.test(screen));
    await quit(term);
    const output = term.raw + notes.raw + workspace.run(['present', name]).stderr;
    expect(output.match(anySequence)?.[0]).toBeUndefined();
    expect(output).not.toContain('confidential');
    expect(readdirSync(workspace.path)).toEqual(before);
    expect(readFileSync(join(workspace.path, 'talk.md'), 'utf8')).toBe(TALK);
  });
});
