import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { parseLesson } from '../../src/book/parse/lesson.ts';
import { parseProgress } from '../../src/book/progress.ts';
import { quote } from '../../src/lang/quoted-strings.ts';
import { reconcileProgress } from '../../src/reader/controller/locations.ts';
import { CliWorkspace } from '../harness/cli-workspace.ts';
import { readProjectFile } from '../harness/transcripts.ts';
import { HeadlessReader, reopen } from './headless-reader.ts';

const recorded = JSON.parse(readProjectFile('test/compat/script-bookmarks.json'));
const workspace = new CliWorkspace();
afterAll(() => workspace.remove());

/** The commands that led to the reader's sandbox, which determine its cluster. */
async function commandsOf(reader) {
  const file = join(workspace.path, 'sandbox.cap');
  await reader.type(`save ${quote(file)} force=true`);
  const lines = readFileSync(file, 'utf8').trimEnd().split('\n');
  return lines.filter((line) => !line.startsWith('#')).join('; ');
}

describe.each(recorded)('a bookmark of $release in saved script %#', ({ release, script, bookmarks }) => {
  const chapters = [parseLesson(script, 'demo.cap').chapter];
  const stored = bookmarks.map(({ commands, progress }) => [
    commands,
    parseProgress(JSON.stringify(progress)).progress,
  ]);

  it.each(stored)('reopens on the same cluster, twice: %s', async (commands, progress) => {
    const first = new HeadlessReader(chapters, { progress });
    await first.waitUntilIdle();
    for (const reader of [first, await reopen(first)]) {
      expect(reader.screen).toContain('> set q 5');
      expect(await commandsOf(reader)).toBe(commands);
    }
  });

  if (release === '1.2.2')
    it.each(stored)('keeps its place: %s', (_, progress) => {
      expect(reconcileProgress(chapters, progress).at).toEqual(progress.at);
    });
});
