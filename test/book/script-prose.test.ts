import { expect, it } from 'vitest';
import { parseLesson } from '../../src/book/parse/lesson.ts';

it('cuts a very long comment of a script between words', () => {
  const { chapter } = parseLesson(`# ${'passes '.repeat(1000)}\nset x 1\n`, 'long.cap');
  const words = JSON.stringify(chapter.sections).match(/\b[paes]+\b/g);
  expect(words.filter((word) => word === 'passes').length % 1000).toBe(0);
  expect(words.filter((word) => /^(pas|pass|ses|es)$/.test(word))).toEqual([]);
});
