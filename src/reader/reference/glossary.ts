import { descendantsOf, type Inline, type ProseNode, plainText, textOf } from '../../book/markdown/model.ts';
import type { Chapter, Section } from '../../book/types.ts';
import type { GlossaryEntry } from '../../glossary/entry.ts';
import { builtInEntries, Glossary, standardGlossary } from '../../glossary/glossary.ts';
import { releasedLayoutOf } from '../progress/released-layout.ts';
import { proseOf } from './back-matter.ts';

const glossaries = new WeakMap<readonly Chapter[], Glossary>();

/** True for the chapters that the section numbers of the written glossary, chapters/glossary, refer to. */
export const isBuiltInChapter = ({ slug }: Chapter): boolean => releasedLayoutOf(slug) !== undefined;

/** False for an entry of the written glossary in another book, which lacks the entry's section. */
export const isTaughtIn = (chapters: readonly Chapter[], entry: GlossaryEntry): boolean =>
  chapters.some(isBuiltInChapter) || !builtInEntries().includes(entry);

/** The written glossary, plus the terms that third-party chapters mark with `<!-- word -->`. */
export function bookGlossary(chapters: readonly Chapter[]): Glossary {
  const cached = glossaries.get(chapters);
  if (cached !== undefined) return cached;
  const marked = chapters
    .filter((chapter) => !isBuiltInChapter(chapter))
    .flatMap(({ sections }) => sections.flatMap((section) => section.terms.map((word) => extractEntry(section, word))));
  const glossary = marked.length === 0 ? standardGlossary() : new Glossary([...marked, ...builtInEntries()]);
  glossaries.set(chapters, glossary);
  return glossary;
}

/** Splits at a space after `.`, `!` or `?`, which a closing bracket or quotation mark may follow. */
const splitSentences = (text: string): readonly string[] => text.split(/(?<=[.!?][)"]*) (?=\S)/);

/** A sentence that starts with a pronoun, and has no colon after which it could explain itself. */
const REFERS_BACK = /^\W*(That|This|Such|It|They|These|Both)\b[^:]*$/;

/**
 * Uses the sentence that marks the word as its definition, with the previous sentence if it starts
 * with a pronoun.
 */
function extractEntry(section: Section, word: string): GlossaryEntry {
  const paragraphs = descendantsOf(proseOf([section])).filter(({ kind }) => kind === 'paragraph' || kind === 'heading');
  const defines = (element: Inline | ProseNode): boolean => element.kind === 'strong' && element.term === word;
  const index = paragraphs.findIndex((paragraph) => descendantsOf([paragraph]).some(defines));
  // The defining paragraph itself, followed by everything in it.
  const elements = descendantsOf(paragraphs.slice(index, index + 1));
  const textBeforeWord = elements.slice(0, elements.findIndex(defines)).filter((element) => 'text' in element);

  // The previous sentence may be in the paragraph above.
  const sentencesAbove = paragraphs
    .slice(Math.max(0, index - 1), index)
    .flatMap((paragraph) => splitSentences(plainText([paragraph])));
  const sentences = [...sentencesAbove, ...splitSentences(plainText(elements.slice(0, 1)))];
  const sentencesUpToWord = splitSentences(plainText([...textBeforeWord, textOf(word)]));
  const at = sentencesAbove.length + sentencesUpToWord.length - 1;
  const from = REFERS_BACK.test(sentences[at] ?? '') ? Math.max(0, at - 1) : at;

  // An acronym keeps the capitals that it has in the text.
  const name = plainText(elements.filter(defines).slice(0, 1)) === word.toUpperCase() ? word.toUpperCase() : word;
  return {
    term: name,
    section: section.number,
    definition: sentences.slice(from, at + 1).join(' '),
  };
}
