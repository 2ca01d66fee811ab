import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, realpathSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { seedOf } from '../../src/core/random.ts';
import { CliWorkspace } from '../harness/cli-workspace.ts';
import { keys, PROJECT_ROOT, startCapTutor, TemporaryHome, TestTerminal } from '../harness/terminal.ts';

const question = (name: string): string =>
  `\`\`\`guess\nask: Is ${name} stored?\nchoices:\n  - outcome: ok\n  - outcome: fail\n\`\`\`\n\n\`\`\`cap name=${name}\nset ${name} 1\n\`\`\`\n`;
/** It has no title, so it is named after its file. */
const LESSON = `Three writes.\n\n${['x', 'y', 'z'].map(question).join('\n')}`;
const SLUG = 'file-talk-md';
const SOLVED = { state: 'solved', attempts: 1, hints: 0, sawSolution: false };

let workspace: CliWorkspace;
let home: TemporaryHome;
let ignoresCase: boolean;
beforeEach(() => {
  workspace = new CliWorkspace();
  home = new TemporaryHome();
  workspace.writeFile('talk.md', LESSON);
  ignoresCase = existsSync(join(workspace.path, 'Talk.md'));
});
afterEach(() => {
  TestTerminal.killAll();
  workspace.remove();
  home.remove();
});

const typedPath = (spelling: string): string => join(realpathSync.native(workspace.path), spelling);

function writeState(name: string, content: object): string {
  const path = join(home.stateFolder, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, JSON.stringify({ version: 1, ...content }));
  return path;
}

/** Stores a solved question and one practice answer, as 0.9.0 did for this spelling. */
function storeResult(spelling: string, name: string): string {
  const skill = { level: 1, day: 20_000, changed: seedOf(spelling), right: 1, wrong: 0 };
  return writeState(`progress-${seedOf(typedPath(spelling)).toString(16)}.json`, {
    at: { chapter: SLUG, section: name },
    chapters: { [SLUG]: { exercises: { [name]: SOLVED } } },
    practice: { version: 1, skills: { writes: skill } },
  });
}

function exportResults(spelling: string, env = {}) {
  const { stdout, stderr } = workspace.run(['progress', '--book', typedPath(spelling), '--export', '-'], '', {
    ...home.env,
    ...env,
  });
  expect(stderr).toBe('');
  const { chapters, practice } = JSON.parse(stdout).progress;
  return { solved: Object.keys(chapters[SLUG]?.exercises ?? {}).sort(), practised: practice?.skills.writes.right };
}

it('two files that differ only in case keep their own results', ({ skip }) => {
  skip(ignoresCase);
  workspace.writeFile('Talk.md', LESSON);
  storeResult('talk.md', 'x');
  storeResult('Talk.md', 'y');
  expect([exportResults('Talk.md').solved, exportResults('talk.md').solved]).toEqual([['y'], ['x']]);
});

describe('where the file system ignores case', () => {
  let env: Record<string, string>;
  beforeEach(() => {
    env = ignoresCase
      ? {}
      : { NODE_OPTIONS: `--require ${JSON.stringify(join(PROJECT_ROOT, 'test/harness/case-insensitive-disk.cjs'))}` };
    if (!ignoresCase)
      for (const spelling of ['Talk.md', 'TALK.md']) symlinkSync('talk.md', join(workspace.path, spelling));
  });

  it('any spelling exports the results', () => {
    storeResult('talk.md', 'x');
    expect(exportResults('Talk.md', env)).toEqual({ solved: ['x'], practised: 1 });
  });

  it('the results of a spelling are added when it is typed, once, and its file is kept', () => {
    storeResult('talk.md', 'x');
    const second = storeResult('Talk.md', 'y');
    storeResult('TALK.md', 'z');
    const before = readFileSync(second, 'utf8');

    expect(exportResults('Talk.md', env)).toEqual({ solved: ['x', 'y'], practised: 2 });
    expect(exportResults('talk.md', env)).toEqual({ solved: ['x', 'y'], practised: 2 });
    expect(exportResults('TALK.md', env)).toEqual({ solved: ['x', 'y', 'z'], practised: 3 });
    expect(exportResults('Talk.md', env)).toEqual({ solved: ['x', 'y', 'z'], practised: 3 });
    expect(readFileSync(second, 'utf8')).toBe(before);
  });

  it.each([
    ['talk.md', 'y'],
    ['Talk.md', 'x'],
  ])('the later bookmark is kept if that of %s is older', (older, section) => {
    const files = { 'talk.md': storeResult('talk.md', 'x'), 'Talk.md': storeResult('Talk.md', 'y') };
    utimesSync(files[older], 1000, 1000);
    exportResults('Talk.md', env);
    expect(JSON.parse(readFileSync(files['talk.md'], 'utf8')).at.section).toBe(section);
  });

  it('a damaged file is not replaced by a merge', () => {
    const damaged = storeResult('talk.md', 'x');
    writeFileSync(damaged, '{');
    storeResult('Talk.md', 'y');
    expect(workspace.run(['chapters', '--book', typedPath('Talk.md')], '', { ...home.env, ...env }).stderr).toContain(
      'cannot be read',
    );
    expect(readFileSync(damaged, 'utf8')).toBe('{');
  });

  it('a class report accepts an export made under another spelling', () => {
    storeResult('talk.md', 'x');
    const run = (...args: string[]) => workspace.run(['progress', ...args], '', { ...home.env, ...env });
    expect(run('--book', 'Talk.md', '--export', 'ana.json').code).toBe(0);
    expect(run('ana.json', '--book', 'talk.md')).toMatchObject({ code: 0, stderr: '' });
  });

  const present = (...args: string[]) =>
    startCapTutor(['present', ...args], home, { cwd: workspace.path, cols: 80, rows: 24, env });

  it('the notes follow a presentation under another spelling', async () => {
    const notes = present('Talk.md', '--notes');
    await notes.waitForText('Waiting for the presentation');
    const talk = present('TALK.md');
    await notes.waitForText('elapsed');
    talk.send(`quit${keys.enter}`);
    await notes.waitForText('presentation closed');
  });

  it('the notes show the later of two stored positions', async () => {
    for (const [savedAtMs, spelling] of ['talk.md', 'Talk.md'].entries()) {
      const notes = { heading: `Stored for ${spelling}`, note: '', command: '', answer: '' };
      const hash = createHash('md5').update(typedPath(spelling)).digest('hex');
      writeState(`presentations/${hash}.json`, {
        position: { scene: 0, step: 0 },
        notes,
        elapsedMs: 0,
        savedAtMs,
        pid: 0,
      });
    }
    await present(typedPath('Talk.md'), '--notes').waitForText('Stored for Talk.md');
  });
});
