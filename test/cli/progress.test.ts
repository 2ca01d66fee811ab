import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { LEVELS_SLUG } from '../../src/book/levels.ts';
import { CliWorkspace } from '../harness/cli-workspace.ts';
import { startCapTutor, TemporaryHome, TestTerminal } from '../harness/terminal.ts';

let workspace: CliWorkspace;
let here: TemporaryHome;
let there: TemporaryHome;
beforeEach(() => {
  workspace = new CliWorkspace();
  [here, there] = [new TemporaryHome(), new TemporaryHome()];
});
afterEach(() => {
  TestTerminal.killAll();
  for (const folder of [workspace, here, there]) folder.remove();
});

const run = (home: TemporaryHome, ...args: string[]) => workspace.run(['progress', ...args], '', home.env);
const read = (name: string) => readFileSync(join(workspace.path, name), 'utf8');
const stateOf = (home: TemporaryHome, name = 'progress.json') => readFileSync(join(home.stateFolder, name), 'utf8');

function store(home: TemporaryHome, content: object | string): void {
  mkdirSync(home.stateFolder, { recursive: true });
  writeFileSync(
    join(home.stateFolder, 'progress.json'),
    typeof content === 'string' ? content : JSON.stringify({ version: 1, ...content }),
  );
}

const solved = { state: 'solved', attempts: 1, hints: 0, sawSolution: false };
const practice = (changed: number) => ({
  version: 1,
  skills: { 'quorum-read': { level: 1, day: 5, changed, right: 2, wrong: 1 } },
});
const question = (name: string) =>
  `\`\`\`guess\nask: Who?\nchoices: [{ value: ana }, { value: ben }]\n\`\`\`\n\n\`\`\`cap name=${name}\nset seat ana\nread seat\n\`\`\`\n`;
const lesson = (title: string, ...names: string[]) =>
  `---\ntitle: ${title}\nslug: shop\n---\n\n${names.map(question).join('\n')}`;

describe('cap-tutor progress', () => {
  it.each(['a.json', '-'])('warns if the export to %s has no answers', (target) => {
    store(here, {
      chapters: { 'one-seat': { exercises: { 'good-day': { ...solved, state: 'skipped', attempts: 0 } } } },
    });
    const { stdout, stderr, code } = run(here, '--export', target);
    expect(stderr).toMatch(/^cap-tutor: warning: this export has no answers.*"cap-tutor"\n.*--book.*\n$/);
    expect([code, JSON.parse(target === '-' ? stdout : read(target)).version]).toEqual([0, 1]);
  });

  it('moves results to another computer, once, and prints them as JSON', () => {
    store(here, {
      at: { chapter: 'saved', section: 'start' },
      chapters: { 'one-seat': { exercises: { 'good-day': solved } } },
      practice: practice(1),
    });
    store(there, { at: { chapter: 'key', section: 'start' }, chapters: {}, practice: practice(2) });
    expect(run(here, '--export', 'a.json')).toEqual({
      stdout: 'Exported your results to a.json.\n',
      stderr: '',
      code: 0,
    });
    expect(run(there, '--import', 'a.json').stdout).toBe('Added the results in a.json.\n');
    const state = stateOf(there);
    workspace.writeFile('b.json', Buffer.from(`\ufeff${read('a.json')}`, 'utf16le'));
    expect(run(there, '--import', 'b.json').stdout).toBe('b.json has no new results.\n');
    expect([stateOf(there), JSON.parse(state).at.chapter]).toEqual([state, 'key']);
    const summary = JSON.parse(run(there, '--json').stdout);
    expect(summary).toMatchObject({ format: 1, totals: { right: 1 }, next: { command: 'learn 1' } });
    expect(summary.chapters[0]).toMatchObject({ slug: 'one-seat', done: 1, finished: false });
    expect(summary.skills.find(({ skill }) => skill === 'quorum-read')).toMatchObject({
      status: 'due',
      right: 4,
      wrong: 2,
    });
    expect(summary.labs[0].passed).toBe(false);
  });

  it('refuses a bad file by name, and leaves even damaged progress untouched', () => {
    store(here, '{"version":1,');
    workspace.writeFile('cut.json', '{"format":"cap-tutor progress",');
    workspace.writeFile('binary.json', new Uint8Array([80, 75, 3, 4, 0, 0, 0]));
    for (const name of ['cut.json', 'binary.json', 'missing.json']) {
      const { stderr, code } = run(here, '--import', name);
      expect([stderr, code]).toEqual([
        expect.stringMatching(new RegExp(`^cap-tutor: cannot import ${name}: .+\n {2}.+\n$`)),
        2,
      ]);
    }
    expect(run(here, '--export', 'empty.json').code).toBe(2);
    expect([readdirSync(here.stateFolder), stateOf(here)]).toEqual([['progress.json'], '{"version":1,']);
    run(there, '--export', 'a.json');
    expect(existsSync(there.stateFolder)).toBe(false);
  });

  it('replaces only an earlier export of the same book', () => {
    workspace.writeFile('shop.md', lesson('Shop', 'who'));
    run(here, '--export', 'a.json');
    const files = [read('a.json'), read('shop.md')];
    for (const name of ['a.json', 'shop.md'])
      expect(run(here, '--book', 'shop.md', '--export', name)).toMatchObject({
        stderr: expect.stringContaining('not an earlier export'),
        code: 2,
      });
    expect([read('a.json'), read('shop.md')]).toEqual(files);
    expect(run(here, '--export', 'a.json').code).toBe(0);
  });

  it.each([
    ['an answer', { chapters: { 'one-seat': { exercises: { 'good-day': solved } } } }],
    ['a level', { chapters: { [LEVELS_SLUG]: { exercises: { first: solved } } } }],
    ['a lab', { chapters: { 'cap-tutor-labs': { exercises: { durable: solved } } } }],
    ['practice', { chapters: {}, practice: practice(1) }],
  ])('keeps a backup only if an export would drop %s', (_, results) => {
    store(here, results);
    run(here, '--export', 'a.json');
    expect(run(here, '--export', 'a.json').stdout).toBe('Exported your results to a.json.\n');
    const full = read('a.json');
    workspace.writeFile('a.json.bak', 'earlier');
    expect(run(there, '--export', 'a.json')).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('--import a.json.bak.2\n'),
    });
    expect([read('a.json.bak'), read('a.json.bak.2')]).toEqual(['earlier', full]);
  });

  it.each([undefined, 'released'])(
    'pipes results between copies of a file with the writer %s, and counts each once',
    async (writer) => {
      const miss = async (home: TemporaryHome) => {
        const term = startCapTutor(['practice', 'quorum-read', '--seed', '1'], home);
        await term.waitForText('1 of 10');
        term.send('skip\r');
        await term.waitForText('learn opens');
        term.send('quit\r');
        await term.waitForExit();
      };
      store(here, { chapters: {}, practice: { ...practice(1), writer } });
      if (writer !== undefined) await miss(here);
      store(there, stateOf(here));
      await Promise.all([miss(here), miss(there)]);
      const { stdout } = workspace.run(['progress', '--import', '-'], run(here, '--export', '-').stdout, there.env);
      expect([stdout, readdirSync(workspace.path)]).toEqual(['Added the results in standard input.\n', []]);
      expect(JSON.parse(stateOf(there)).practice.skills['quorum-read']).toMatchObject({
        right: 2,
        wrong: writer === undefined ? 3 : 4,
      });
    },
  );

  it("exports only a folder's own results, which a renamed folder accepts and another book does not", () => {
    mkdirSync(join(workspace.path, 'course'));
    workspace.writeFile('course/01-shop.md', lesson('Shop', 'who'));
    workspace.writeFile('other.md', lesson('Another shop', 'who'));
    store(here, {
      chapters: { shop: { exercises: { who: solved } }, saved: { exercises: { reply: solved } } },
      practice: practice(1),
    });
    run(here, '--book', 'course', '--export', 'a.json');
    expect(read('a.json')).not.toMatch(/reply|quorum-read/);
    renameSync(join(workspace.path, 'course'), join(workspace.path, 'copy'));
    expect(run(there, '--book', 'other.md', '--import', 'a.json').stderr).toMatch(
      /a\.json: it belongs to the book "Shop"/,
    );
    expect(run(there, '--book', 'copy', '--import', 'a.json').code).toBe(0);
    expect(run(there, '--book', 'copy').stdout).toContain('Finished: chapter 1.');
  });

  it('keeps a chapter finished that gains a question after it was read', async () => {
    const path = join(workspace.path, workspace.writeFile('shop.md', lesson('Shop', 'who')));
    const term = startCapTutor(['learn', path], here);
    await term.waitForText('Who?');
    term.send('1\r');
    await term.waitForText('1 of 1 done');
    term.send('quit\r');
    await term.waitForExit();
    workspace.writeFile('shop.md', lesson('Shop', 'who', 'again'));
    expect(workspace.run(['chapters', '--book', path], '', here.env).stdout).toContain('1 of 2  ✓ done, 1 new');
  });

  it('counts the answers of two open readers', async () => {
    const terms = ['1', '2'].map((seed) => startCapTutor(['practice', 'quorum-read', '--seed', seed], here));
    for (const term of terms) await term.waitForText('1 of 10');
    for (const term of terms) {
      term.send('skip\r');
      await term.waitForText('learn opens');
      term.send('quit\r');
      await term.waitForExit();
    }
    expect(JSON.parse(stateOf(here)).practice.skills['quorum-read'].wrong).toBe(2);
  });
});
