import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { listChapters } from '../../src/book/contents.ts';
import { renderAsciicast } from '../../src/frontends/export/asciicast.ts';
import { EXPORT_FORMATS } from '../../src/frontends/export/formats.ts';
import { loadExportInput } from '../../src/frontends/export/load-input.ts';
import { renderSceneSvg } from '../../src/frontends/export/scene-svg.ts';
import { memoize } from '../harness/memoize.ts';
import { listProjectFiles } from '../harness/project-files.ts';
import { isReleaseRun, sampleOf } from '../harness/run-counts.ts';
import { PROJECT_ROOT } from '../harness/terminal.ts';
import { readProjectFile } from '../harness/transcripts.ts';
import { parse, verifiedHandout } from './helpers.ts';

const FOLDER = join(PROJECT_ROOT, 'chapters');
const chapterFiles = listChapters(listProjectFiles(PROJECT_ROOT, 'chapters')).map(({ file }) => file);
const workshopFiles = listProjectFiles(PROJECT_ROOT, 'chapters/workshops').map((name) => `workshops/${name}`);
const load = memoize((file: string) => parse(readProjectFile(`chapters/${file}`), file));

const SIGNATURES: Readonly<Record<string, RegExp>> = {
  '.html': /^<!doctype html>.*<dt>/is,
  '.md': /^`{3,}cap transcript/m,
  '.cast': /^\{"version":2.*\n\[0,"m",/,
  '.svg': /^<svg.*<text/s,
};

function expectExport(file: string, extension: string): void {
  const input = loadExportInput(join(FOLDER, file));
  if (!('chapters' in input)) expect.unreachable(input.map(({ what }) => what).join('\n'));
  const { text, failures } = EXPORT_FORMATS.get(extension)(input, undefined);
  expect(failures).toEqual([]);
  expect(text).toMatch(SIGNATURES[extension] ?? expect.unreachable(`${extension} has no signature`));
}

describe.each(workshopFiles)('%s', (file) => {
  it.each([...EXPORT_FORMATS.keys()])('exports as %s without failures', (extension) => expectExport(file, extension));
});

// Every format finds its failures by rendering the page, so a chapter needs that once. cli/backups.test.ts verifies the book's handout.
describe.each(sampleOf(chapterFiles, 6))('%s', (file) => {
  it('exports as .html without failures', () => expectExport(file, '.html'));

  it('has a recording and a picture', () => {
    const chapter = load(file);
    expect(renderAsciicast(chapter.title, [chapter], undefined)).toMatch(SIGNATURES['.cast']);
    expect(renderSceneSvg(chapter, undefined)).toMatch(SIGNATURES['.svg']);
  });
});

describe('the Markdown handout passes verify', () => {
  it.each(workshopFiles)('the whole of %s', async (file) => {
    await verifiedHandout([load(file)]);
  });

  it.each([...(isReleaseRun ? chapterFiles : chapterFiles.slice(0, 1)), ...workshopFiles])(
    'each scene of %s',
    async (file) => {
      const lesson = load(file);
      for (const scene of lesson.sections.keys()) await verifiedHandout([lesson], scene);
    },
  );
});
