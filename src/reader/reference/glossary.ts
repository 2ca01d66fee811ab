import type { Chapter, Section } from '../../book/types.ts';
import type { GlossaryEntry } from '../../glossary/entry.ts';
import { builtInEntries, Glossary, standardGlossary } from '../../glossary/glossary.ts';
import { releasedLayoutOf } from '../progress/released-layout.ts';
import { proseOf } from './back-matter.ts';

const glossaries = new WeakMap<readonly Chapter[], Glossary>();

/** True for the chapters that the written glossary's section numbers refer to. */
export const isBuiltInChapter = ({ slug }: Chapter): boolean => releasedLayoutOf(slug) !== undefined;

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

/**
 * Uses the sentence that marks the word as its definition, with the previous sentence if it starts
 * with a pronoun.
 */
function extractEntry(section: Section, word: string): GlossaryEntry {
  const sentences = proseOf([section])
    .split(/\n\s*\n/)
    .flatMap((paragraph) => paragraph.replace(/\s+/g, ' ').split(/(?<=[.!?][)*"]*) (?=\S)/));
  const at = sentences.findIndex((sentence) => sentence.toLowerCase().includes(`**${word}**`));
  const sentence = sentences[at] ?? '';
  const from = /^\W*(That|This|Such|It|They|These|Both)\b[^:]*$/.test(sentence) ? Math.max(0, at - 1) : at;
  const name = sentence.includes(`**${word.toUpperCase()}**`) ? word.toUpperCase() : word;
  return {
    term: name,
    section: section.number,
    definition: sentences
      .slice(from, at + 1)
      .join(' ')
      .replace(/[*`]/g, ''),
  };
}
