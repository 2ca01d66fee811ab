import { expect, it } from 'vitest';
import { parseLesson } from '../../src/book/parse/lesson.ts';
import { buildScenes } from '../../src/reader/state/page-parts.ts';
import { book, HeadlessReader } from './headless-reader.ts';

async function open(text) {
  const reader = new HeadlessReader([parseLesson(text, 'lesson.md').chapter]);
  await reader.waitUntilIdle();
  return reader;
}

it('marks where to resume after a scroll, also without colour', async () => {
  const reader = await open(Array.from({ length: 12 }, (_, i) => `Paragraph ${i + 1}.`).join('\n\n'));
  expect(reader.screen).not.toMatch(/── read on|Paragraph 10/);
  await reader.press('return');
  expect(reader.screen).toMatch(/Paragraph 9\. *\n ── read on ─+ *\n Paragraph 10\./);
});

it('opens a replay before the page tells its outcome', async () => {
  const reader = await open('```cap play\nuse etcd\ncrash a; wait 3s\n```');
  await reader.press('return');
  expect(reader.screen).toMatch(/Election +step 1 of/);
  await reader.press('escape');
  expect(reader.screen).toContain('was elected leader');
});

it('has a written hint for every scored prediction of the book', () => {
  const predictions = book
    .flatMap((chapter) => buildScenes(chapter))
    .flatMap(({ parts }) => parts.flatMap((part) => part.prediction ?? []));
  expect(predictions.length).toBeGreaterThan(100);
  expect(predictions.filter(({ hint, isUnscored }) => !hint && !isUnscored).map(({ ask }) => ask)).toEqual([]);
});
