import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeEach, describe, expect, it } from 'vitest';
import { CliWorkspace } from '../harness/cli-workspace.ts';
import { TemporaryHome } from '../harness/terminal.ts';

const workspace = new CliWorkspace();
afterAll(() => workspace.remove());

let home: TemporaryHome;
beforeEach(() => {
  home = new TemporaryHome();
});
afterEach(() => home.remove());

const runChapters = (...args: string[]): ReturnType<CliWorkspace['run']> =>
  workspace.run(['chapters', ...args], '', { ...home.env, XDG_STATE_HOME: '' });

const chapterText = (title: string, slug: string): string =>
  `---\ntitle: ${title}\nslug: ${slug}\nminutes: 5\nsummary: A page.\n---\n\nHello.\n\n## One\n\n${prediction}\n## Two\n\nText.\n`;

const prediction =
  '```guess\nask: Who?\nchoices: [{ value: ana }, { value: ben }]\n```\n\n```cap name=who\nread seat\n```\n';

/** Writes a progress file to the state directory and returns its path. */
function writeProgressFile(text: string): string {
  const folder = home.stateFolder;
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'progress.json'), text);
  return join(folder, 'progress.json');
}

describe('cap-tutor chapters', () => {
  it('lists the built-in chapters', () => {
    const { stdout, stderr, code } = runChapters();
    expect(stdout).toMatch(/^ 1 {2}Network partitions and the CAP theorem +\d+ +0 of \d+$/m);
    expect([stderr, code]).toEqual(['', 0]);
  });

  it("shows the reader's progress and current chapter", () => {
    mkdirSync(join(workspace.path, 'book'), { recursive: true });
    workspace.writeFile('book/01-first.md', chapterText('First', 'first'));
    workspace.writeFile('book/02-second.md', chapterText('Second', 'second'));
    workspace.writeFile('book/notes.txt', 'no chapter');
    const done = { state: 'missed', attempts: 1, hints: 0, sawSolution: false, choice: 0 };
    writeProgressFile(
      JSON.stringify({
        version: 1,
        at: { chapter: 'second', section: 'one' },
        chapters: { first: { exercises: { who: done } } },
      }),
    );
    const { stdout, stderr, code } = runChapters('--book', 'book');
    expect(stdout).toMatch(/^1 {2}First +5 +1 of 1 {2}✓ done$/m);
    expect(stdout).toMatch(/^2 {2}Second +5 +0 of 1 {2}◂ you are here$/m);
    expect([stderr, code]).toEqual(['', 0]);
  });

  it('warns about a truncated progress file and leaves it unchanged', () => {
    const path = writeProgressFile('{"version":1,"chapters":{"first":');
    const { stdout, stderr, code } = runChapters();
    expect(stdout).toContain('Network partitions and the CAP theorem');
    expect(stderr).toMatch(/^cap-tutor: the progress file cannot be read: [^\n]*\n$/);
    expect(code).toBe(0);
    expect(readFileSync(path, 'utf8')).toBe('{"version":1,"chapters":{"first":');
  });

  it('reports invalid chapters with their location and lists the rest', () => {
    mkdirSync(join(workspace.path, 'broken'), { recursive: true });
    workspace.writeFile('broken/01-half.md', '---\ntitle: Half\nslug: half\n');
    workspace.writeFile('broken/02-whole.md', chapterText('Whole', 'whole'));
    workspace.writeFile('broken/03-noise.md', Buffer.from([0, 1, 2, 3]));
    const { stdout, stderr, code } = runChapters('--book', 'broken');
    expect(stdout).toContain('Whole');
    expect(stderr).toMatch(/^01-half\.md:1:1: the front matter is never closed$/m);
    expect(stderr).toMatch(/03-noise\.md: not a text file/);
    expect(stderr).not.toMatch(/^\s+at /m);
    expect(code).toBe(2);
  });

  it.each([
    ['a missing folder', 'nowhere', /nowhere: there is no such file/],
    ['an empty file', 'plain.txt', /plain\.txt:1:1: this file has no text or commands/],
    ['a folder without chapters', 'empty', /empty: this folder contains no chapters/],
  ])('refuses %s', (_, folder, pattern) => {
    mkdirSync(join(workspace.path, 'empty'), { recursive: true });
    workspace.writeFile('plain.txt', '');
    const { stdout, stderr, code } = runChapters('--book', folder);
    expect(stderr).toMatch(pattern);
    expect([stdout, code]).toEqual(['', 2]);
  });
});
