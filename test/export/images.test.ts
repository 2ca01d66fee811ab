import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { parseLesson } from '../../src/book/parse/lesson.ts';
import type { Chapter } from '../../src/book/types.ts';
import { embedImages, warnOfImages } from '../../src/frontends/export/images.ts';
import { renderStaticBook } from '../../src/frontends/export/static-book.ts';
import { formatProblem } from '../book/chapter-fixtures.ts';
import { CliWorkspace } from '../harness/cli-workspace.ts';
import { lacksPosix } from '../harness/platform.ts';

const workspace = new CliWorkspace();
afterAll(() => workspace.remove());

const GIF = 'GIF89a';
const DATA = `data:image/gif;base64,${btoa(GIF)}`;
const folder = join(workspace.path, 'lesson');
mkdirSync(join(folder, 'img'), { recursive: true });
workspace.writeFile('outside.gif', GIF);
workspace.writeFile('lesson/img/a ring.gif', GIF);
workspace.writeFile('lesson/text.png', 'a password');
workspace.writeFile('lesson/large.gif', GIF.padEnd(5 * 1024 * 1024 + 1));
workspace.writeFile('lesson/medium.gif', GIF.padEnd(1024 * 1024));
workspace.writeFile(
  'lesson/plain.svg',
  '<?xml version="1.0"?>\n<!-- drawn -->\n<svg xmlns="http://www.w3.org/2000/svg"/>',
);
workspace.writeFile('lesson/active.svg', '<svg onload="f()"/>');
if (!lacksPosix) symlinkSync(join(workspace.path, 'outside.gif'), join(folder, 'link.gif'));
symlinkSync(workspace.path, join(folder, 'up'), 'junction');

const lesson = (text: string): readonly Chapter[] => [parseLesson(text, 'talk.md').chapter ?? []].flat();

it.each([
  ['img/a%20ring.gif', DATA],
  ['./img/../img/a%20ring.gif?raw=true', DATA],
  [DATA, DATA],
  ['plain.svg', 'data:image/svg+xml;base64,'],
])('embeds %s', (source, data) => {
  const chapters = lesson(`![A ring](${source})`);
  const { images, warnings } = embedImages(chapters, folder);
  expect(warnings).toEqual([]);
  expect(renderStaticBook(chapters, 'Talk', images).html).toContain(`src="${data}`);
});

it("empties an SVG picture's comments, except a licence notice", () => {
  const svg = (comment: string): string =>
    `<!--${comment}--><svg><!--! CC BY --><text>é<!--${comment}--><![CDATA[<!-- shown -->]]></text></svg>`;
  workspace.writeFile('lesson/commented.svg', svg(' private\n'));
  const url = embedImages(lesson('![A ring](commented.svg)'), folder).images.get('commented.svg');
  expect(Buffer.from(url.split(',')[1], 'base64').toString()).toBe(svg(''));
});

it.each([
  ['../outside.gif', "not in the lesson's folder"],
  ['%2e%2e/outside.gif', "not in the lesson's folder"],
  [join(workspace.path, 'outside.gif'), lacksPosix ? "not in the lesson's folder" : 'its path starts with /'],
  ...(lacksPosix ? [] : [['link.gif', "not in the lesson's folder"]]),
  ['up/outside.gif', "not in the lesson's folder"],
  ['https://example.com/a.png', "not in the lesson's folder"],
  ['text.png', 'not a PNG'],
  ['img', 'not a file'],
  ['missing.png', 'no such file'],
  ['large.gif', 'larger than 5 MB'],
  ['active.svg', 'contains a script'],
])('leaves out %s, with a placeholder and a warning', (source, reason) => {
  const chapters = lesson(`Text.\n\n![A ring](${source})`);
  const { images, warnings } = embedImages(chapters, folder);
  expect(warnings.map(formatProblem)).toEqual([
    expect.stringMatching(new RegExp(`^talk\\.md:3:11: warning: .*${reason}`)),
  ]);
  expect(images.size).toBe(0);
  expect(renderStaticBook(chapters, 'Talk', images).html).toContain('<p>[picture: A ring');
});

it('counts every use of a picture towards the total', () => {
  expect(embedImages(lesson('![](medium.gif)\n\n'.repeat(51)), folder).warnings[0]?.what).toContain('exceed 50 MB');
});

it("finds the pictures of YAML fields, and warns of a scene's pictures in other formats", () => {
  const chapters = lesson(
    '## A\n![](a.png)\n## B\n~~~guess\nask: "![](b.png)"\nchoices: [{ value: a }, { value: b }]\n~~~\n~~~cap\nread x\n~~~',
  );
  expect(warnOfImages(chapters, 1).map(formatProblem)).toEqual([
    expect.stringMatching(/^talk\.md:5:11: warning: the picture "b\.png" is left out/),
  ]);
});
