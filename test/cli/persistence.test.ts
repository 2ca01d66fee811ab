import { type ChildProcessWithoutNullStreams, execFileSync, spawn, spawnSync } from 'node:child_process';
import {
  chmodSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { build } from 'esbuild';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { options } from '../../.build/options.mjs';
import { CliWorkspace } from '../harness/cli-workspace.ts';
import { lacksPosix } from '../harness/platform.ts';
import { CLI_PATH, PROJECT_ROOT, TemporaryHome } from '../harness/terminal.ts';

const writerScript = join(PROJECT_ROOT, 'node_modules/.cache/progress-writer/progress-writer.js');
beforeAll(async () => {
  await build({
    ...options,
    entryPoints: [join(PROJECT_ROOT, 'test/cli/progress-writer.ts')],
    outdir: join(PROJECT_ROOT, 'node_modules/.cache/progress-writer'),
  });
});

const workspace = new CliWorkspace();
afterAll(() => workspace.remove());

let home: TemporaryHome;
let folder: string;
beforeEach(() => {
  home = new TemporaryHome();
  folder = home.stateFolder;
  mkdirSync(folder, { recursive: true });
});
afterEach(() => home.remove());

/** Simulates a nearly full disk with `ulimit -f 1`, which limits files to 512 or 1024 bytes. */
const withFileSizeLimit = (args: readonly string[]): readonly [string, readonly string[]] => [
  'sh',
  ['-c', 'ulimit -f 1; exec "$@"', 'sh', process.execPath, ...args],
];

/** A child process that saves progress on request. */
class WriterProcess {
  private readonly child: ChildProcessWithoutNullStreams;
  private readonly output: AsyncIterator<string>;

  constructor([file, args]: readonly [string, readonly string[]] = [process.execPath, [writerScript]]) {
    const env = { ...process.env, ...home.env };
    this.child = spawn(file, [...args], { env });
    this.output = createInterface({ input: this.child.stdout })[Symbol.asyncIterator]();
  }

  solve(exercise: string): void {
    this.child.stdin.write(`${exercise}\n`);
  }

  async nextLine(): Promise<string> {
    return (await this.output.next()).value;
  }

  close(): void {
    this.child.stdin.end();
  }
}

const solvedExercises = (): readonly string[] => {
  const { chapters } = JSON.parse(readFileSync(join(folder, 'progress.json'), 'utf8'));
  return Object.keys(chapters.chapter.exercises).sort();
};

describe('concurrent instances', () => {
  it("preserve each other's progress and command history", async () => {
    const writers = [new WriterProcess(), new WriterProcess()];
    for (const writer of writers) expect(await writer.nextLine()).toBe('ready');
    const all: string[] = [];
    for (let i = 0; i < 15; i++) {
      const args = writers.map((_, index) => `reader-${index}-${i}`);
      for (const [index, writer] of writers.entries()) writer.solve(args[index] as string);
      for (const writer of writers) expect(await writer.nextLine()).toBe('saved');
      all.push(...args);
    }
    for (const writer of writers) writer.close();
    expect(solvedExercises()).toEqual([...all].sort());
    const { lines } = JSON.parse(readFileSync(join(folder, 'history.json'), 'utf8'));
    expect([...lines].sort()).toEqual(all.map((word) => `set x ${word}`).sort());
    expect(readdirSync(folder).sort()).toEqual(['history.json', 'progress.json']);
  });

  it('recover from a killed instance and remove its locks and temporary files', async () => {
    const { pid } = spawnSync(process.execPath, ['-e', '']);
    writeFileSync(join(folder, 'progress.json.lock'), String(pid));
    // A second process was killed while removing the first one's stale lock.
    writeFileSync(join(folder, 'progress.json.lock.lock'), String(pid));
    writeFileSync(join(folder, `progress.json.${pid}`), '{"version":1,"chap');
    writeFileSync(join(folder, 'progress.json.damaged-2026'), 'not ours to remove');
    const writer = new WriterProcess();
    expect(await writer.nextLine()).toBe('ready');
    writer.solve('one');
    expect(await writer.nextLine()).toBe('saved');
    writer.close();
    expect(solvedExercises()).toEqual(['one']);
    expect(readdirSync(folder).sort()).toEqual(['history.json', 'progress.json', 'progress.json.damaged-2026']);
  });
});

describe('a nearly full disk', () => {
  it.skipIf(lacksPosix)('does not damage saved progress', async () => {
    const exercises = Object.fromEntries(
      Array.from({ length: 30 }, (_, i) => [
        `number-${i}`,
        { state: 'solved', attempts: 1, hints: 0, sawSolution: false },
      ]),
    );
    const before = JSON.stringify({ version: 1, chapters: { chapter: { read: [], exercises } } });
    writeFileSync(join(folder, 'progress.json'), before);
    const writer = new WriterProcess(withFileSizeLimit([writerScript]));
    expect(await writer.nextLine()).toBe('ready');
    writer.solve('one-more');
    expect(await writer.nextLine()).toMatch(
      /^Your progress cannot be saved: .+progress\.json cannot be written: the file is too large; /,
    );
    writer.close();
    expect(readFileSync(join(folder, 'progress.json'), 'utf8')).toBe(before);
    expect(readdirSync(folder).filter((name) => name.startsWith('progress'))).toEqual(['progress.json']);
  });

  it.skipIf(lacksPosix).each([
    ['save over an older script', ['run', 'long.cap'], 'old.cap'],
    ['verify --update', ['verify', '--update', 'page.md'], 'page.md'],
  ])('%s: reports the error and leaves the old file intact', (_, args, name) => {
    workspace.writeFile(
      'long.cap',
      `${Array.from({ length: 90 }, (_, i) => `set x${i} value`).join('\n')}\nsave old.cap\n`,
    );
    workspace.writeFile('old.cap', 'set x old\n');
    workspace.writeFile(
      'page.md',
      `${'Prose that is no command.\n'.repeat(90)}\`\`\`cap transcript\n> read x\n\`\`\`\n`,
    );
    const before = readFileSync(join(workspace.path, name), 'utf8');
    const files = readdirSync(workspace.path);
    const [file, all] = withFileSizeLimit([CLI_PATH, ...args]);
    const { stderr, status } = spawnSync(file, [...all], { cwd: workspace.path, encoding: 'utf8' });
    expect(stderr).toContain(`${name}: cannot be written: `);
    expect(status).toBe(2);
    expect(readFileSync(join(workspace.path, name), 'utf8')).toBe(before);
    expect(readdirSync(workspace.path)).toEqual(files);
  });
});

describe('save', () => {
  const save = (name: string): ReturnType<CliWorkspace['run']> =>
    workspace.run(['run', '-'], `set x 1\nsave ${name}\n`);

  it.skipIf(lacksPosix)('follows symbolic links, including dangling ones, and preserves the mode', () => {
    workspace.writeFile('real.cap', 'old\n');
    chmodSync(join(workspace.path, 'real.cap'), 0o640);
    for (const name of ['real.cap', 'new.cap']) {
      symlinkSync(name, join(workspace.path, `link-to-${name}`));
      expect(save(`link-to-${name}`).code).toBe(0);
      expect(readlinkSync(join(workspace.path, `link-to-${name}`))).toBe(name);
      expect(readFileSync(join(workspace.path, name), 'utf8')).toMatch(/^# cap-tutor script 1\n/);
    }
    expect(statSync(join(workspace.path, 'real.cap')).mode & 0o777).toBe(0o640);
  });

  it.skipIf(lacksPosix)('writes to /dev/stdout in order with other output', () => {
    expect(save('/dev/stdout').stdout).toMatch(/^✓ ok .*\n# cap-tutor script 1\n[\s\S]*\nset x 1\n/);
    const script = 'printf "set x 1\\nsave /dev/stdout\\nset x 2\\n" | "$1" "$2" run - > all.txt';
    spawnSync('sh', ['-c', script, 'sh', process.execPath, CLI_PATH], { cwd: workspace.path });
    expect(readFileSync(join(workspace.path, 'all.txt'), 'utf8')).toMatch(
      /^✓ ok .*\n# cap-tutor script 1\n[\s\S]*\nset x 1\n[\s\S]*✓ ok .*\n$/,
    );
  });
});

describe('an unusual progress file', () => {
  it.skipIf(lacksPosix).each([
    ['a link to itself', (path: string) => symlinkSync('progress.json', path), 'too many levels of symbolic links'],
    ['a pipe without a writer', (path: string) => execFileSync('mkfifo', [path]), 'it is not a regular file'],
    ['a directory', (path: string) => mkdirSync(path), 'it is a directory'],
  ])('is reported and not overwritten: %s', async (_, make, reason) => {
    const path = join(folder, 'progress.json');
    make(path);
    const { ino } = lstatSync(path);
    const writer = new WriterProcess();
    expect(await writer.nextLine()).toBe('ready');
    writer.solve('one');
    expect(await writer.nextLine()).toContain(`progress.json cannot be read: ${reason}`);
    writer.close();
    expect(lstatSync(path).ino).toBe(ino);
  });

  it('is read normally if it has a byte order mark', async () => {
    const exercises = { before: { state: 'solved', attempts: 1, hints: 0, sawSolution: false } };
    writeFileSync(
      join(folder, 'progress.json'),
      `\ufeff${JSON.stringify({ version: 1, chapters: { chapter: { read: [], exercises } } })}`,
    );
    const writer = new WriterProcess();
    expect(await writer.nextLine()).toBe('ready');
    writer.solve('one');
    expect(await writer.nextLine()).toBe('saved');
    writer.close();
    expect(solvedExercises()).toEqual(['before', 'one']);
  });
});
