import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { EXPORT_FORMATS } from '../../src/frontends/export/formats.ts';
import { loadExportInput } from '../../src/frontends/export/load-input.ts';
import { CliWorkspace } from '../harness/cli-workspace.ts';
import { sampleOf } from '../harness/run-counts.ts';
import { readProjectFile } from '../harness/transcripts.ts';
import { readerAt } from '../tui/headless-reader.ts';
import { parse } from './helpers.ts';

const SOURCE = readProjectFile('chapters/workshops/cap-60.md');
/** These appear in nodes and logs, but not on arrows or in captions. */
const RAFT_INTERNALS = /(?<!\w )term \d|\d\/\d pre-votes|no-op/;

const workspace = new CliWorkspace();
afterAll(() => workspace.remove());

function exportAs(extension, file, source = SOURCE) {
  const input = loadExportInput(join(workspace.path, workspace.writeFile(file, source)));
  return EXPORT_FORMATS.get(extension)(input, undefined).text.replace(/<script.*?<\/script>/gs, '');
}

// A recording has every screen of the presentation.
describe.each(['.cast', '.md', '.html'])('the pictures of a %s file', (extension) => {
  it.each(sampleOf(['02-cap-60.md', 'cap-60.md']))("leave out only Raft's internals in %s", (file) => {
    const text = exportAs(extension, file);
    expect(RAFT_INTERNALS.exec(text)?.[0]).toBeUndefined();
    for (const detail of [/follower/, /timestamp \d/, /version \[\(a,1\)\]/, /pre-vote/])
      expect(detail.test(text), `${detail}`).toBe(true);
  });

  it('keep them in any other lesson', () => {
    const firstScene = SOURCE.slice(0, SOURCE.indexOf('## Cassandra')).replace('slug: cap-60', 'slug: raft');
    expect(RAFT_INTERNALS.test(exportAs(extension, 'raft.md', firstScene))).toBe(true);
  });
});

it('a numbered copy shows the leader to its readers', async () => {
  const reader = await readerAt('etcd', { columns: 120, rows: 45 }, [parse(SOURCE, '02-cap-60.md')]);
  await reader.advanceToQuestion();
  expect(reader.screen).toContain('★');
  expect(reader.screen).not.toMatch(RAFT_INTERNALS);
});
