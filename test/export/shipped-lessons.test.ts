import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { listChapters } from '../../src/book/contents.ts';
import { EXPORT_FORMATS } from '../../src/frontends/export/formats.ts';
import { loadExportInput } from '../../src/frontends/export/load-input.ts';
import { PROJECT_ROOT } from '../harness/terminal.ts';
import { readProjectFile } from '../harness/transcripts.ts';
import { parse, verifiedHandout } from './helpers.ts';

const FOLDER = join(PROJECT_ROOT, 'chapters');
const chapterFiles = listChapters(readdirSync(FOLDER)).map(({ file }) => file);
const workshopFiles = readdirSync(join(FOLDER, 'workshops')).map((name) => `workshops/${name}`);
const load = (file: string) => parse(readProjectFile(`chapters/${file}`), file);

const SIGNATURES: Readonly<Record<string, RegExp>> = {
  '.html': /^<!doctype html>.*<dt>/is,
  '.md': /^`{3,}cap transcript/m,
  '.cast': /^\{"version":2.*\n\[0,"m",/,
  '.svg': /^<svg.*<text/s,
};

describe.each([...chapterFiles, ...workshopFiles])('%s', (file) => {
  it.each([...EXPORT_FORMATS])('exports as %s without failures', (extension, render) => {
    const input = loadExportInput(join(FOLDER, file));
    if (!('chapters' in input)) return expect.unreachable(input.map(({ what }) => what).join('\n'));
    const { text, failures } = render(input, undefined);
    expect(failures).toEqual([]);
    expect(text).toMatch(SIGNATURES[extension] ?? expect.unreachable(`${extension} has no signature`));
  });
});

describe('the Markdown handout passes verify for shipped lessons and each of their scenes', () => {
  it('the whole book', async () => {
    await verifiedHandout(chapterFiles.map(load));
  });

  it.each(workshopFiles)('the whole of %s', async (file) => {
    await verifiedHandout([load(file)]);
  });

  it.each([...chapterFiles, ...workshopFiles])('each scene of %s', async (file) => {
    const lesson = load(file);
    for (const scene of lesson.sections.keys()) await verifiedHandout([lesson], scene);
  });
});
