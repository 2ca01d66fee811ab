import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { listProjectFiles, listTrackedFiles, runGit } from './project-files.ts';
import { removeFolder } from './remove-folder.ts';

const SHIPPED = ['chapters/01-cap.md', 'chapters/workshops/tour.cap', 'package.json', 'src/cli.ts'];
const CONTRIBUTED = [
  '.build/new.mjs',
  'chapters/13-new.md',
  'chapters/practice/new.md',
  'src/new/new.ts',
  'test/new.test.ts',
  'test/transcripts/etcd/new.md',
];
const PERSONAL = [
  'talk.md',
  'durable.js',
  'class/ada.json',
  'chapters/talk.md',
  'chapters/mine/01-intro.md',
  'chapters/01-cap.md.bak',
  'chapters/workshops/.DS_Store',
  'chapters/workshops/handout.html',
  'src/._cli.ts',
  'src/cli.ts~',
  'test/.idea/workspace.xml',
  'test/transcripts/etcd/new.md.bak.2',
];

let parent: string;
let root: string;

function create(paths: readonly string[]): void {
  for (const path of paths) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), '');
  }
}

function trackAll(folder: string): void {
  expect(runGit(folder, 'init')).toBeDefined();
  expect(runGit(folder, 'add', '--force', '.')).toBeDefined();
}

function expectOnlyProjectFiles(): void {
  create([...CONTRIBUTED, ...PERSONAL]);
  expect(listProjectFiles(root)).toEqual([...SHIPPED, ...CONTRIBUTED].sort());
}

beforeEach(() => {
  parent = mkdtempSync(join(tmpdir(), 'cap-tutor-files-'));
  root = join(parent, 'clone');
  create(SHIPPED);
});

afterEach(() => {
  vi.unstubAllEnvs();
  removeFolder(parent);
});

it("lists a contributor's new files, but not the user's, in a copy without .git", expectOnlyProjectFiles);

it('lists one folder, by paths relative to it', () => {
  create(PERSONAL);
  expect(listProjectFiles(root, 'chapters')).toEqual(['01-cap.md', 'workshops/tour.cap']);
  expect(listProjectFiles(root, 'chapters/work')).toEqual([]);
});

describe.skipIf(runGit(tmpdir(), '--version') === undefined)('with git', () => {
  it("lists a contributor's new files, but not the user's", () => {
    trackAll(root);
    create(['chapters/workshops/mine.md']);
    expectOnlyProjectFiles();
  });

  it('lists any file once it is added', () => {
    const added = [...PERSONAL, 'chapters/workshops/größe.md'];
    create(added);
    trackAll(root);
    expect(listProjectFiles(root)).toEqual([...SHIPPED, ...added].sort());
  });

  it('leaves out a deleted file', () => {
    trackAll(root);
    rmSync(join(root, 'src/cli.ts'));
    expect(listProjectFiles(root, 'src')).toEqual([]);
  });

  it.each<[string, () => unknown]>([
    ['only an outer repository tracks the files', () => trackAll(parent)],
    ['nothing has been added', () => runGit(root, 'init')],
    ['git refuses the repository', () => writeFileSync(join(root, '.git'), 'damaged')],
    [
      'git is missing',
      () => {
        trackAll(root);
        vi.stubEnv('PATH', parent);
      },
    ],
  ])('goes by path alone if %s', (_, arrange) => {
    create(PERSONAL);
    arrange();
    expect(listTrackedFiles(root)).toBeUndefined();
    expectOnlyProjectFiles();
  });
});
