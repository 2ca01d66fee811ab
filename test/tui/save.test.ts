import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { parseLesson } from '../../src/book/parse/lesson.ts';
import { openSession } from '../../src/commands/index.ts';
import { buildChapter, COMMAND_EXERCISE_YAML, codeFence } from '../book/chapter-fixtures.ts';
import { CliWorkspace } from '../harness/cli-workspace.ts';
import { executeLine } from '../harness/session-scripts.ts';
import { HeadlessReader, readerAt, reopen } from './headless-reader.ts';

let workspace: CliWorkspace;
let file: string;
let save: string;
beforeEach(() => {
  workspace = new CliWorkspace();
  file = join(workspace.path, 'a.cap');
  save = `save ${JSON.stringify(file)}`;
});
afterEach(() => workspace.remove());

async function open(body: string): Promise<HeadlessReader> {
  const reader = new HeadlessReader([buildChapter(`Text.\n\n${body}`)]);
  await reader.waitUntilIdle();
  await reader.advanceToQuestion();
  return reader;
}

it.each([
  ['a sandbox', codeFence('cap', 'use etcd; set x init; wait 1s')],
  ['an exercise', codeFence('exercise', COMMAND_EXERCISE_YAML)],
])('save in %s writes the scene and the typed lines, but not again on resuming', async (_, body) => {
  const reader = await open(body);
  for (const line of ['# question', 'crash c', save]) await reader.type(line);
  expect(readFileSync(file, 'utf8')).toBe(
    '# cap-tutor script 1\nuse etcd a b c seed=1\nset x init\nwait 1s\n# question\ncrash c\n',
  );
  rmSync(file);
  expect((await reopen(reader)).screen).toContain('not repeated');
  expect(readdirSync(workspace.path)).toEqual([]);
});

it("neither a chapter's save nor a typed one replaces an existing file", async () => {
  workspace.writeFile('a.cap', 'mine');
  const reader = await open(codeFence('cap', `use etcd; ${save} force=true; set x 1`));
  await reader.type(save);
  expect(reader.screen).toContain('exists;');
  expect(readFileSync(file, 'utf8')).toBe('mine');
});

it('keeps the comments and exact values of a script that is read as a chapter', async () => {
  const { chapter } = parseLesson('# Intro\nuse etcd; set x "a\tb"\n', 'talk.cap');
  const reader = new HeadlessReader(chapter === undefined ? [] : [chapter]);
  await reader.waitUntilIdle();
  await reader.advanceToQuestion();
  await reader.type(save);
  expect(readFileSync(file, 'utf8')).toBe('# cap-tutor script 1\n# Intro\nuse etcd a b c seed=1\nset x "a\\tb"\n');
});

it('expect promises becomes a comment, because a script cannot evaluate it', async () => {
  const reader = await readerAt('1');
  await reader.type(`use etcd; set seat ana; expect promises; ${save}`);
  const script = readFileSync(file, 'utf8');
  expect(script).toContain('# expect promises (works only in its chapter)');
  const session = openSession();
  expect(
    script
      .split('\n')
      .flatMap((line) => executeLine(session, line))
      .filter(({ problem }) => problem !== undefined),
  ).toEqual([]);
});
