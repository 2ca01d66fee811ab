import { plainText } from '../src/book/markdown/model.ts';
import './harness/systems.ts';
import { describe, expect, it } from 'vitest';
import { validateChapter } from '../src/book/validate/chapter.ts';
import { lintChapter } from '../src/book/validate/lint.ts';
import { openSession } from '../src/commands/index.ts';
import { assertDefined } from '../src/core/unreachable.ts';
import { formatProblem } from './book/chapter-fixtures.ts';
import { shippedBook as book, chapterFiles as files } from './harness/shipped-book.ts';

/**
 * Validates the built-in chapters. The validation rules themselves are tested in test/book, recorded
 * output in transcripts.test.ts, and other seeds in seeds/lessons.test.ts.
 */

describe('the book', () => {
  it('parses without problems', () => {
    expect(book.problems.map(formatProblem)).toEqual([]);
    expect(book.chapters).toHaveLength(files.length);
    expect(book.chapters.length).toBeGreaterThan(0);
  });
});

describe.each(book.chapters.map((chapter) => [chapter.file, chapter] as const))('%s', (file, chapter) => {
  const text = assertDefined(
    files.find((entry) => entry.file === file),
    'every chapter comes from a file',
  ).text;

  it('passes validation', () => {
    expect(validateChapter(chapter, (options) => openSession({ seed: 1, ...options })).map(formatProblem)).toEqual([]);
  });

  it('passes the lint checks for width, glyphs and reading time', () => {
    expect(lintChapter(chapter, text).map(formatProblem)).toEqual([]);
  });
});

describe('the first chapter', () => {
  it('asks the reader for a prediction within 100 words', () => {
    const [first] = book.chapters;
    const blocks = first?.sections.flatMap((section) => section.blocks) ?? [];
    const guess = blocks.findIndex((block) => block.kind === 'run' && block.prediction !== undefined);
    const words = blocks
      .slice(0, guess)
      .flatMap((block) => (block.kind === 'prose' ? plainText(block.nodes).match(/[\w’']+/g) : []));
    expect(guess).toBeGreaterThan(0);
    expect(words.length).toBeLessThanOrEqual(100);
  });
});
