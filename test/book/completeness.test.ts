import { describe, expect, it } from 'vitest';
import { claimedBlock } from '../../src/book/background.ts';
import { parseBook } from '../../src/book/contents.ts';
import { parseChapterLazily } from '../../src/book/parse/chapter.ts';
import { hasAssertion } from '../../src/book/validate/chapter.ts';
import { extractMisconceptions, extractSources, extractTakeaways } from '../../src/reader/reference/back-matter.ts';
import { chapterFiles as files, shippedBook } from '../harness/shipped-book.ts';
import { REQUIRED_CLAIMS, REQUIRED_EXERCISES } from './required-content.ts';

const { chapters } = shippedBook;

const KINDS = ['predict', 'judge', 'do', 'break', 'repair', 'design', 'order', 'explain', 'drill', 'diagnose'];

const marks = chapters.flatMap(({ number, sections }) =>
  sections.flatMap((section) =>
    section.claims.map((claim) => ({
      id: claim.id,
      number,
      cited: claim.cited,
      runs: !claim.cited && hasAssertion(claimedBlock(section, claim)),
    })),
  ),
);

/**
 * Entries such as `6 design right-merge`. The kind comes from the source text because parsing maps
 * `break` and `repair` to `do`.
 */
const exercises = chapters.flatMap(({ number, sections }, i) => {
  const lines = files[i]?.text.split('\n') ?? [];
  const kindAt = (line = 0): string | undefined =>
    lines
      .slice(line)
      .find((entry) => entry.startsWith('kind: '))
      ?.slice('kind: '.length);
  return sections
    .flatMap(({ blocks }) => blocks)
    .flatMap((block) => {
      if (block.kind === 'exercise') return [`${number} ${kindAt(block.at.line)} ${block.exercise.slug}`];
      if (block.kind === 'timeline') return [`${number} order ${block.exercise.slug}`];
      return block.kind === 'run' && block.prediction !== undefined ? [`${number} predict ${block.name}`] : [];
    });
});

describe('the bundled book', () => {
  it('backs each required claim with an assertion or, if allowed, a citation', () => {
    const missing = REQUIRED_CLAIMS.flatMap(({ id, about, chapters: numbers, cited = false }) =>
      numbers
        .filter(
          (number) =>
            !marks.some((mark) => mark.id === id && mark.number === number && (mark.runs || (cited && mark.cited))),
        )
        .map((number) => `${id} in chapter ${number}: ${about}`),
    );
    expect(missing).toEqual([]);
    expect(REQUIRED_CLAIMS.filter((mark) => mark.chapters.length === 0)).toEqual([]);
    const unlisted = marks.filter(({ id }) => !REQUIRED_CLAIMS.some((mark) => mark.id === id));
    expect(unlisted, 'list these claims in test/book/required-content.ts').toEqual([]);
  });

  it('has every exercise, and all ten kinds', () => {
    const required = Object.entries(REQUIRED_EXERCISES).flatMap(([number, kinds]) =>
      Object.entries(kinds).flatMap(([kind, slugs]) => slugs.split(' ').map((slug) => `${number} ${kind} ${slug}`)),
    );
    expect(required.filter((entry) => !exercises.includes(entry))).toEqual([]);
    const kinds = new Set(exercises.map((entry) => entry.split(' ')[1]));
    expect([...kinds]).toEqual(expect.arrayContaining(KINDS));
  });

  it('has sources and takeaways in every chapter', () => {
    const incomplete = chapters.filter(
      (chapter) =>
        extractSources(chapter).length === 0 ||
        extractTakeaways(chapter).length + extractMisconceptions(chapter).length === 0,
    );
    const names = incomplete.map(({ file }) => file);
    expect(names, 'each needs a `## Sources` section and a `> **Remember.**` quote').toEqual([]);
  });

  it('parses the same lazily and eagerly', () => {
    expect(parseBook(files, parseChapterLazily).chapters).toEqual(chapters);
  });
});
