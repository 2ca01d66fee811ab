import { ignoredWords, impliedTerms } from '../../commands/prompt/intent-table.ts';
import type { GlossaryEntry } from '../../glossary/entry.ts';
import type { Glossary } from '../../glossary/glossary.ts';
import { splitWords, stemWord } from '../../glossary/stemming.ts';

/** A query in everyday language, reduced to its subject. */
export interface Question {
  /** False for a list of keywords. */
  readonly isSentence: boolean;
  /** The stems of the words that carry meaning. */
  readonly stems: readonly string[];
  /** The terms that it names, and those that the book uses for its everyday wording. */
  readonly named: readonly GlossaryEntry[];
  readonly implied: readonly GlossaryEntry[];
}

export function parseQuestion(query: string, glossary: Glossary): Question {
  const ignored = ignoredWords();
  const words = splitWords(query);
  const kept = words.filter((word) => !ignored.includes(word));
  return {
    isSentence: kept.length < words.length,
    stems: [...new Set(kept.map(stemWord))],
    named: glossary.mentionedIn(query),
    implied: impliedTerms(words).flatMap((term) => glossary.lookUp(term) ?? []),
  };
}

/** A section's text and title as stems, each with a space on both sides. */
export interface SectionText {
  readonly stems: string;
  readonly title: string;
  teaches(entry: GlossaryEntry): boolean;
}

/** The usual constants of Okapi BM25. */
const SATURATION = 1.2;
const LENGTH_WEIGHT = 0.75;
/** An occurrence in the title counts as this many in the text. */
const TITLE_WEIGHT = 4;
const BONUS = { named: 2, implied: 6 } as const;

/** Scores each section by Okapi BM25, with a bonus for each of the question's terms that it teaches. */
export function scoreSections({ stems, named, implied }: Question, sections: readonly SectionText[]): readonly number[] {
  const count = (text: string, stem: string): number => text.split(` ${stem} `).length - 1;
  const meanLength = sections.reduce((sum, section) => sum + section.stems.length, 0) / sections.length;
  const rarity = stems.map((stem) => {
    const having = sections.filter((section) => section.stems.includes(` ${stem} `)).length;
    // A square root replaces the usual logarithm, whose rounding differs between engines.
    return Math.sqrt(sections.length / (having + 1)) - 0.5;
  });
  return sections.map((section) => {
    const damping = SATURATION * (1 - LENGTH_WEIGHT + (LENGTH_WEIGHT * section.stems.length) / meanLength);
    const relevance = stems.reduce((sum, stem, i) => {
      const frequency = count(section.stems, stem) + TITLE_WEIGHT * count(section.title, stem);
      return sum + ((rarity[i] ?? 0) * frequency * (SATURATION + 1)) / (frequency + damping);
    }, 0);
    return relevance + BONUS.named * named.filter(section.teaches).length + BONUS.implied * implied.filter(section.teaches).length;
  });
}
