import { createHash } from 'node:crypto';
import { cpSync, readFileSync, realpathSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { serializeProgress } from '../src/book/progress.ts';
import { seedOf } from '../src/core/random.ts';
import { loadProgress, ProgressStorage } from '../src/frontends/web/state/progress-storage.ts';
import { CliWorkspace } from './harness/cli-workspace.ts';
import { keys, PROJECT_ROOT, startCapTutor, TemporaryHome, TestTerminal } from './harness/terminal.ts';
import { book, HeadlessReader } from './tui/headless-reader.ts';

// Opens the progress, lesson, presentation, practice output and browser storage of 4934a00c (0.3.0).

const FOLDER = join(PROJECT_ROOT, 'test/compat/4934a00c');
const readJson = (...path: string[]) => JSON.parse(readFileSync(join(...path), 'utf8'));
const parseJsonLines = (text: string) =>
  text
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
const releasedRows = (name: string) => parseJsonLines(readFileSync(join(FOLDER, name), 'utf8'));

let workspace: CliWorkspace;
let home: TemporaryHome;
beforeEach(() => {
  workspace = new CliWorkspace();
  home = new TemporaryHome();
  cpSync(FOLDER, workspace.path, { recursive: true });
  cpSync(join(FOLDER, 'state'), home.stateFolder, { recursive: true });
});
afterEach(() => {
  vi.unstubAllGlobals();
  TestTerminal.killAll();
  workspace.remove();
  home.remove();
});

const lessonPath = (): string => realpathSync(join(workspace.path, 'lesson.md'));
const open = (...args: string[]): TestTerminal => startCapTutor(args, home, { cwd: workspace.path, cols: 100, rows: 40 });

function runJson(...args: string[]) {
  const { stdout, stderr, code } = workspace.run([...args, '--json'], '', home.env);
  expect({ stderr, code }).toEqual({ stderr: '', code: 0 });
  return parseJsonLines(stdout);
}

async function quit(term: TestTerminal): Promise<void> {
  term.send(`quit${keys.enter}`);
  expect((await term.waitForExit()).code).toBe(0);
}

describe('stored progress', () => {
  /** The file's results must survive the session; the bookmark may move. */
  function expectResultsKept(name: string, releasedName: string = name): void {
    const { at, ...results } = readJson(FOLDER, 'state', releasedName);
    expect(readJson(home.stateFolder, name)).toMatchObject({ ...results, at: { chapter: at.chapter, section: at.section } });
  }

  const practised = ({ skills }) => skills.filter(({ right, wrong }) => right + wrong > 0).map(({ right, wrong }) => ({ right, wrong }));

  it('counts the predictions, the written answer and the practice records of the book', () => {
    const [progress] = runJson('progress');
    expect(progress.chapters[0]).toMatchObject({ slug: 'one-seat', done: 3, right: 1 });
    expect(progress.written).toMatchObject({ given: 1, points: 3, covered: 1 });
    expect(practised(progress)).toEqual([
      { right: 1, wrong: 1 },
      { right: 0, wrong: 1 },
    ]);
  });

  it('resumes inside the unfinished exercise, and keeps every result', async () => {
    const term = open();
    await term.waitForText('> ana: cas left 10 9');
    term.send(`ben: cas left 10 9${keys.enter}`);
    await expect
      .poll(() => readJson(home.stateFolder, 'progress.json').chapters['fine-print'].exercises['eight-left'], { timeout: 60_000 })
      .toMatchObject({ state: 'solved', hints: 1 });
    await quit(term);
    const { chapters, practice } = readJson(FOLDER, 'state/progress.json');
    expect(readJson(home.stateFolder, 'progress.json')).toMatchObject({ chapters: { 'one-seat': chapters['one-seat'] }, practice });
  });

  it("resumes a folder's book from progress-books.json", async () => {
    rmSync(join(home.stateFolder, 'progress.json'));
    expect(runJson('--book', 'book', 'progress')[0].chapters).toMatchObject([{ slug: 'shop', done: 1, right: 1 }]);
    const term = open('--book', 'book');
    await term.waitForText('Correct: old');
    await quit(term);
    expectResultsKept('progress-books.json');
  });

  it('resumes a single lesson, with its written answer and its own skill', async () => {
    // The file is named after the lesson's real path. The first expectation pins the hash.
    expect(seedOf('lesson.md').toString(16)).toBe('9e04e268');
    const name = `progress-${seedOf(lessonPath()).toString(16)}.json`;
    renameSync(join(home.stateFolder, 'progress-9c0dcbc3.json'), join(home.stateFolder, name));
    const [progress] = runJson('--book', 'lesson.md', 'progress');
    expect(progress).toMatchObject({ chapters: [{ slug: 'night-shift', done: 4 }], written: { given: 1, points: 2, covered: 1 } });
    expect(practised(progress)).toEqual([{ right: 0, wrong: 1 }]);
    const term = open('learn', 'lesson.md');
    await term.waitForText('c was alone.');
    await quit(term);
    expectResultsKept(name, 'progress-9c0dcbc3.json');
  });

  it("is found in the page's local storage, resumes, and is saved without loss", async () => {
    const stored = new Map<string, string>(Object.entries(readJson(FOLDER, 'page/local-storage.json')));
    const [[key, text]] = stored;
    vi.stubGlobal('localStorage', { getItem: (name) => stored.get(name) ?? null, setItem: (name, value) => stored.set(name, value) });
    expect(workspace.run(['export', '-o', 'book.html']).code).toBe(0);
    const [, embedded] = /id="page-data"[^>]*>([^<]*)/.exec(readFileSync(join(workspace.path, 'book.html'), 'utf8'));
    const { storageId } = JSON.parse(gunzipSync(Buffer.from(embedded, 'base64')).toString());
    const { progress, ...loaded } = loadProgress(storageId);
    expect(loaded).toEqual({ key });
    expect(JSON.parse(serializeProgress(progress))).toEqual(JSON.parse(text));

    const reader = new HeadlessReader(book, { progress });
    await reader.waitUntilIdle();
    expect(reader.screen).toContain('> ana: cas left 10 9');
    await reader.type('ben: cas left 10 9');
    expect(new ProgressStorage(storageId, progress).save(reader.state.progress)).toBeUndefined();
    const { chapters, practice } = JSON.parse(text);
    Object.assign(chapters['fine-print'].exercises['eight-left'], { state: 'solved', attempts: expect.any(Number) });
    expect([...stored.keys()]).toEqual([key]);
    expect(JSON.parse(stored.get(key))).toMatchObject({ chapters, practice });
  });
});

describe('the lesson', () => {
  it('passes author check and verify, as does the talk', () => {
    for (const args of [
      ['author', 'check', 'lesson.md'],
      ['verify', 'lesson.md', 'talk.md'],
    ])
      expect(workspace.run(args), args.join(' ')).toMatchObject({ code: 0, stderr: '' });
  });

  it('resumes its presentation at the same step, with its notes and elapsed time', async () => {
    const released = readJson(FOLDER, 'state/presentations/a2c3587a8e9aa8171fe4ff6c0ecd7138.json');
    const statePath = join(home.stateFolder, 'presentations', `${createHash('md5').update(lessonPath()).digest('hex')}.json`);
    writeFileSync(statePath, JSON.stringify({ ...released, file: lessonPath() }));
    await open('present', 'lesson.md', '--notes').waitForText(released.notes.note);
    const term = open('present', 'lesson.md', '--resume');
    await term.waitForText(`▶ ${released.notes.command}`);
    await quit(term);
    const saved = readJson(statePath);
    expect(saved).toMatchObject({ position: released.position, notes: released.notes });
    expect(saved.elapsedMs).toBeGreaterThanOrEqual(released.elapsedMs);
  });

  it('gives the same practice questions for the same seed', () => {
    const reworded = { question: expect.any(String), explanation: expect.any(String) };
    expect(runJson('--book', 'lesson.md', 'practice', '--seed', '7', '--count', '3')).toMatchObject(
      releasedRows('lesson-practice.jsonl').map((row) => ({ ...row, ...reworded })),
    );
  });
});

describe('the JSON of practice', () => {
  it('still lists every skill, with the same fields', () => {
    const released = releasedRows('practice-list.jsonl');
    const skills = new Map(runJson('practice', '--list').map((row) => [row.skill, row]));
    expect(released.map(({ skill }) => skills.get(skill))).toMatchObject(
      released.map((row) => ({ ...row, title: expect.any(String), section: expect.stringMatching(/^\d+(\.\d+)?$/) })),
    );
  });

  // New skills change which questions a seed draws.
  it('has the same fields for each skill, and its released scripts still give their answers', () => {
    const released = releasedRows('practice.jsonl');
    const fieldsOf = (row) => Object.entries(row).map(([name, value]) => `${name}: ${Array.isArray(value) ? 'array' : typeof value}`);
    for (const row of released) {
      const [question] = runJson('practice', row.skill, '--seed', '7', '--count', '1');
      expect(question.skill).toBe(row.skill);
      expect(fieldsOf(question), row.skill).toEqual(expect.arrayContaining(fieldsOf(row)));
    }
    const files = released.flatMap(({ skill, script }) => (script === undefined ? [] : [workspace.writeFile(`${skill}.cap`, script)]));
    expect(workspace.run(['run', ...files])).toMatchObject({ code: 0, stderr: '' });
  });
});
