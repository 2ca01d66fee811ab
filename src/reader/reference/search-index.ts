import MiniSearch, { type AsPlainObject, type Options } from 'minisearch';
import { statementsOf } from '../../book/command-lines.ts';
import { fingerprintOf } from '../../book/fingerprint.ts';
import type { Chapter, PageBlock } from '../../book/types.ts';
import { shippedData } from '../../core/shipped-data.ts';
import type { GlossaryEntry } from '../../glossary/entry.ts';
import { type Glossary, termAndAliases } from '../../glossary/glossary.ts';
import { splitWords } from '../../glossary/stemming.ts';
import { contentSectionsOf } from './back-matter.ts';
import { bookGlossary, isBuiltInChapter } from './glossary.ts';
import { indexChapter, type Passage, type Role } from './search-passages.ts';
import { type KnownWords, keywordsOf, listKnownWords, questionsOf, Vocabulary } from './search-words.ts';

export interface IndexedSection {
  readonly id: number;
  readonly place: { readonly chapter: number; readonly scene: number; readonly number: string; readonly title: string };
  /** The first is the title. */
  readonly passages: readonly Passage[];
  readonly defines: readonly GlossaryEntry[];
  /** The systems that its examples run, as keywords. */
  readonly systems: readonly string[];
  /** What a newcomer might ask that the section answers, from chapters/search.yaml. */
  readonly questions: readonly string[];
}

export interface BookIndex {
  readonly sections: readonly IndexedSection[];
  readonly glossary: Glossary;
  readonly vocabulary: Vocabulary;
  readonly engine: MiniSearch;
}

/** An index as JSON. The build makes one for the built-in book, whose first search then parses no chapter. */
export interface PreparedIndex {
  /** Identifies the chapters that it was made from. */
  readonly fingerprint: string;
  readonly sections: readonly (Omit<IndexedSection, 'defines'> & { readonly definedTerms: readonly string[] })[];
  readonly knownWords: KnownWords;
  readonly engine: AsPlainObject;
}

const FIELDS = ['title', 'text', 'asides', 'questions'] as const;
export type Field = (typeof FIELDS)[number];

/** The fields already hold keywords, separated by spaces. */
const ENGINE_OPTIONS: Options = {
  fields: [...FIELDS],
  tokenize: (text) => text.split(' '),
  processTerm: (term) => term,
};

/** An exported page has no room for it. */
const shippedIndex = shippedData<PreparedIndex | undefined>('search-index');

const indexes = new WeakMap<readonly Chapter[], BookIndex>();

/** Cached, so a front end can call it while idle. */
export function indexBook(chapters: readonly Chapter[]): BookIndex {
  const index = indexes.get(chapters) ?? loadPreparedIndex(chapters) ?? buildIndex(chapters);
  indexes.set(chapters, index);
  return index;
}

/** True if these are the built-in chapters, exactly as they were when the program was built. */
export function hasPreparedIndex(chapters: readonly Chapter[]): boolean {
  const fingerprint = fingerprintOf(chapters);
  return fingerprint !== undefined && fingerprint === shippedIndex()?.fingerprint;
}

export function prepareIndex(chapters: readonly Chapter[]): PreparedIndex {
  const { sections, vocabulary, engine } = buildIndex(chapters);
  return {
    fingerprint: fingerprintOf(chapters) ?? '',
    sections: sections.map(({ defines, ...section }) => ({
      ...section,
      definedTerms: defines.map(({ term }) => term),
    })),
    knownWords: vocabulary.known,
    engine: engine.toJSON(),
  };
}

function loadPreparedIndex(chapters: readonly Chapter[]): BookIndex | undefined {
  const prepared = hasPreparedIndex(chapters) ? shippedIndex() : undefined;
  if (prepared === undefined) return undefined;

  const glossary = bookGlossary(chapters);
  const entries = new Map(glossary.entries.map((entry) => [entry.term, entry]));
  const sections = prepared.sections.map(({ definedTerms, ...section }) => ({
    ...section,
    defines: definedTerms.flatMap((term) => entries.get(term) ?? []),
  }));
  const vocabulary = new Vocabulary(prepared.knownWords, phrasesOf(sections));
  return { sections, glossary, vocabulary, engine: MiniSearch.loadJS(prepared.engine, ENGINE_OPTIONS) };
}

function buildIndex(chapters: readonly Chapter[]): BookIndex {
  const glossary = bookGlossary(chapters);
  const sections = chapters
    .flatMap((chapter, i) => indexSections(chapter, i, glossary))
    .map((section, id) => ({ ...section, id }));

  const engine = new MiniSearch(ENGINE_OPTIONS);
  engine.addAll(sections.map((section) => ({ id: section.id, ...fieldsOf(section) })));

  // An unfinished word is completed to the first known word that fits, so glossary terms come first.
  const known = listKnownWords([
    ...sections.flatMap(({ defines }) => defines.flatMap(termAndAliases)),
    ...sections.flatMap(({ passages }) => passages.map(({ text }) => text)),
    ...sections.flatMap(({ questions }) => questions),
  ]);
  return { sections, glossary, vocabulary: new Vocabulary(known, phrasesOf(sections)), engine };
}

function indexSections(chapter: Chapter, position: number, glossary: Glossary): readonly Omit<IndexedSection, 'id'>[] {
  const isBuiltIn = isBuiltInChapter(chapter);
  return contentSectionsOf(chapter).map(({ slug, number, title, terms, blocks }, scene) => {
    const entries = isBuiltIn ? glossary.entries : terms.flatMap((term) => glossary.lookUp(term) ?? []);
    return {
      place: { chapter: position, scene, number, title },
      passages: indexChapter(chapter)[scene] ?? [],
      defines: entries.filter(({ section }) => section === number),
      systems: systemsOf(blocks),
      questions: isBuiltIn ? questionsOf(chapter.slug, slug) : [],
    };
  });
}

const phrasesOf = (sections: readonly IndexedSection[]): string =>
  sections.flatMap(({ passages }) => passages.map(({ stems }) => stems)).join('');

function systemsOf(blocks: readonly PageBlock[]): readonly string[] {
  const statements = statementsOf(blocks.flatMap((block) => (block.kind === 'run' ? block.lines : [])));
  return keywordsOf(statements.filter(({ verb }) => verb === 'use').flatMap(({ words }) => words[0]?.text ?? []));
}

/** The text that MiniSearch indexes for a section, as keywords: the stems of the words that carry meaning. */
function fieldsOf({ passages: [title, ...body], defines, questions }: IndexedSection): Record<Field, string> {
  const textOf = (...roles: readonly Role[]): string =>
    body.flatMap(({ role, keywords }) => (roles.includes(role) ? keywords.join(' ') : [])).join(' ');
  const reduce = (texts: readonly string[]): string => keywordsOf(splitWords(texts.join(' '))).join(' ');
  const heading = title?.keywords.join(' ') ?? '';
  const points = textOf('takeaway', 'definition');
  const names = reduce(defines.flatMap(termAndAliases));
  const definitions = reduce(defines.map(({ definition }) => definition));
  return {
    title: heading,
    // Repetition adds weight. In short fields of their own, common words would count as rare.
    text: [heading, heading, names, definitions, points, points, textOf('prose')].join(' '),
    asides: textOf('aside'),
    questions: reduce(questions),
  };
}
