import { describe, expect, it } from 'vitest';
import { parseBook } from '../../src/book/contents.ts';
import { parseChapterLazily } from '../../src/book/parse/chapter.ts';
import { parseLesson } from '../../src/book/parse/lesson.ts';
import { shippedData } from '../../src/core/shipped-data.ts';
import { builtInEntries } from '../../src/glossary/glossary.ts';
import { contentSectionsOf } from '../../src/reader/reference/back-matter.ts';
import { searchBook } from '../../src/reader/reference/search.ts';
import { hasPreparedIndex } from '../../src/reader/reference/search-index.ts';
import { chapterFiles } from '../harness/shipped-book.ts';
import { book } from '../tui/headless-reader.ts';

const LESSON = `# Notes
## Quiz
> Why do caches expire? Which caches expire first?
## Time
Caches expire so that memory is freed, and so that readers see changes after a bounded delay.
## Places
Each data centre has its own colour. That is a trade-off.
## Steps
A rollout has two steps:

1. Drain the node.
2. Restart it.
## Left
Herons wade slowly.
## Right
Slowly wade herons.
`;
const lesson = [parseLesson(LESSON, 'notes.md', 1).chapter ?? expect.unreachable()];
const titlesFor = (query: string) => searchBook(lesson, query).map(({ title }) => title);

describe('a lesson without markup', () => {
  it.each([
    ['color', 'Places'],
    ['datacenter', 'Places'],
    ['tradeoff', 'Places'],
    ['roll-out', 'Steps'],
    ['server', 'Steps'],
    ['memroy', 'Time'],
    ['memo', 'Time'],
    ['why do caches expire?', 'Time'],
    ['wade herons', 'Right'],
  ])('%s finds %s first', (query, title) => expect(titlesFor(query)[0]).toBe(title));

  it('breaks ties by book order', () => expect(titlesFor('herons')).toEqual(['Left', 'Right']));

  it('requires a phrase in quotes', () => expect(titlesFor('"wade herons"')).toEqual(['Right']));

  it('keeps a lead-in with its list', () => {
    expect(searchBook(lesson, 'drain')[0]?.text).toBe('A rollout has two steps:\n1. Drain the node.\n2. Restart it.');
  });

  it('finds nothing for empty, huge or symbol-only queries', () => {
    expect(['', '(.*?[', 'constructor', 'z'.repeat(1e6), 'qq '.repeat(1e6)].flatMap(titlesFor)).toEqual([]);
  });
});

it.each([
  ['why does deleted data come back in cassandra', /^Deleted data can reappear/],
  ['should a bank pick CP or AP?', /^Choose CP when/],
  ['what is tail latency?', /^Tail latency is/],
])('%s shows a takeaway or definition', (query, text) => {
  expect(
    searchBook(book, query)
      .slice(0, 3)
      .map((hit) => hit.text),
  ).toContainEqual(expect.stringMatching(text));
});

describe('the questions in chapters/search.yaml', () => {
  const { questions } = shippedData<{ questions: Record<string, Record<string, unknown>> }>('search')();
  const listed = Object.entries(questions).flatMap(([chapter, sections]) =>
    Object.entries(sections).map(([section, lines]) => ({ name: `${chapter}/${section}`, lines })),
  );
  const sections = book.flatMap((chapter) =>
    contentSectionsOf(chapter).map(({ slug, number, title }) => ({ name: `${chapter.slug}/${slug}`, number, title })),
  );

  it('name only sections that exist', () => {
    expect(listed.filter(({ name }) => !sections.some((section) => section.name === name))).toEqual([]);
  });

  it('cover every teaching section', () => {
    const teaching = sections.filter(
      ({ number, title }) => number.includes('.') && !/^(Summary|Your reply|Interview question)/.test(title),
    );
    expect(teaching).not.toEqual([]);
    expect(teaching.filter(({ name }) => !listed.some((entry) => entry.name === name))).toEqual([]);
  });

  it('are lists of at least two questions', () => {
    const isQuestion = (line: unknown): boolean => typeof line === 'string' && line.endsWith('?');
    expect(listed.filter(({ lines }) => !Array.isArray(lines) || lines.length < 2 || !lines.every(isQuestion))).toEqual(
      [],
    );
  });

  it('find a section by words that its text lacks, and are not shown', () => {
    const [hit] = searchBook(book, 'how do I count likes or views?');
    expect(hit?.title).toBe('CRDTs: counters');
    expect(hit?.text).not.toContain('likes or views');
  });
});

it.each(['key', 'keys'])('finds the section on several keys for "%s"', (query) => {
  expect(searchBook(book, query).map(({ number }) => number)).toContain('5.6');
});

describe('the index that the build prepares', () => {
  const parseLazily = (sources) => parseBook(sources, parseChapterLazily).chapters;

  it('gives the same results as one built from the chapters', () => {
    const builtIn = parseLazily(chapterFiles);
    expect([hasPreparedIndex(builtIn), hasPreparedIndex(book)]).toEqual([true, false]);

    const questions = Object.values(shippedData('search')().questions)
      .flatMap(Object.values)
      .map(([first]) => first);
    const terms = builtInEntries()
      .filter((_, i) => i % 10 === 0)
      .map(({ term }) => term);
    for (const query of [...questions, ...terms, 'qourum', 'lineariz', 'splitbrain', 'fail over', '"stale read"']) {
      expect(searchBook(builtIn, query), query).toEqual(searchBook(book, query));
    }
  });

  it('spares a search the parsing of chapters', () => {
    const unparsable = parseLazily(chapterFiles).map((chapter) =>
      Object.defineProperty(chapter, 'sections', { get: () => expect.unreachable() }),
    );
    expect(searchBook(unparsable, 'quorum').length).toBeGreaterThan(0);
  });

  it('is not used once a chapter is edited, even if its length stays the same', () => {
    const edited = chapterFiles.with(0, {
      ...chapterFiles[0],
      text: chapterFiles[0].text.replaceAll(' partition ', ' xylophone '),
    });
    expect(searchBook(parseLazily(chapterFiles), '"xylophone"')).toEqual([]);
    expect(searchBook(parseLazily(edited), '"xylophone"')[0]).toMatchObject({
      chapter: 0,
      text: expect.stringContaining('xylophone'),
    });
  });

  it('is not used for a part of the book, changed copies of its chapters, or renamed files', () => {
    expect(hasPreparedIndex(parseLazily(chapterFiles).map((chapter) => ({ ...chapter, sections: [] })))).toBe(false);
    expect(hasPreparedIndex(parseLazily(chapterFiles.slice(1)))).toBe(false);
    expect(hasPreparedIndex(parseLazily(chapterFiles.with(0, { ...chapterFiles[0], file: '00-first.md' })))).toBe(
      false,
    );
  });
});
