import { descendantsOf, type Inline, type ProseNode, plainText, textOf } from '../../book/markdown/model.ts';
import type { Chapter, Section } from '../../book/types.ts';
import type { GlossaryEntry } from '../../glossary/entry.ts';
import { builtInEntries, Glossary, standardGlossary } from '../../glossary/glossary.ts';
import { releasedLayoutOf } from '../progress/released-layout.ts';
import { proseOf } from './back-matter.ts';

const glossaries = new WeakMap<readonly Chapter[], Glossary>();

/** True for the chapters that the written glossary's section numbers refer to. */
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

const splitSentences = (text: string): readonly string[] => text.split(/(?<=[.!?][)"]*) (?=\S)/);

/**
 * Uses the sentence that marks the word as its definition, with the previous sentence if it starts
 * with a pronoun.
 */
function extractEntry(section: Section, word: string): GlossaryEntry {
  const paragraphs = descendantsOf(proseOf([section])).filter(({ kind }) => kind === 'paragraph' || kind === 'heading');
  const defines = (element: Inline | ProseNode): boolean => element.kind === 'strong' && element.term === word;
  const index = paragraphs.findIndex((paragraph) => descendantsOf([paragraph]).some(defines));
  const elements = descendantsOf(paragraphs.slice(index, index + 1));
  const before = elements.slice(0, elements.findIndex(defines)).filter((element) => 'text' in element);
  const earlier = paragraphs
    .slice(Math.max(0, index - 1), index)
    .flatMap((paragraph) => splitSentences(plainText([paragraph])));
  const sentences = [...earlier, ...splitSentences(plainText(elements.slice(0, 1)))];
  const at = earlier.length + splitSentences(plainText([...before, textOf(word)])).length - 1;
  const sentence = sentences[at] ?? '';
  const from = /^\W*(That|This|Such|It|They|These|Both)\b[^:]*$/.test(sentence) ? Math.max(0, at - 1) : at;
  const name = plainText(elements.filter(defines).slice(0, 1)) === word.toUpperCase() ? word.toUpperCase() : word;
  return {
    term: name,
    section: section.number,
    definition: sentences.slice(from, at + 1).join(' '),
  };
}
