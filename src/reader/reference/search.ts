import type { Chapter } from '../../book/types.ts';
import { impliedTerms } from '../../commands/prompt/intent-table.ts';
import { termAndAliases } from '../../glossary/glossary.ts';
import { splitWords } from '../../glossary/stemming.ts';
import { type IndexedSection, indexBook } from './search-index.ts';
import { choosePassage, type Passage } from './search-passages.ts';
import { scoreSections } from './search-ranking.ts';
import { carriesMeaning, keywordsOf, toPhrase } from './search-words.ts';

/**
 * The best passage of a section that matches a search. `chapter`, `scene` and `part` are indexes.
 */
export interface SearchHit {
  readonly chapter: number;
  readonly scene: number;
  readonly part: number;
  readonly number: string;
  readonly title: string;
  /** The first paragraph of `text`, by which a front end finds it on the page. */
  readonly paragraph: string;
  /** A whole paragraph to show alone, as plain text. Each item of its list is on a new line. */
  readonly text: string;
}

/** The rest of a query is ignored. */
const MAX_QUERY_LENGTH = 500;
/** A section that lacks the query as a phrase is listed only among this many first results. */
const MAX_LOOSE_HITS = 8;
/** Multiplies the score of a section whose title or prose has the query as a phrase. */
const PHRASE_BOOST = 3;
/** In these scripts, spaces do not mark where a word ends. */
const UNSPACED_SCRIPT =
  /[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Hangul}\p{sc=Thai}\p{sc=Lao}\p{sc=Khmer}\p{sc=Myanmar}]/u;

/** How one section matches the query. */
interface SectionMatch {
  readonly section: IndexedSection;
  /** Its passages that have the query as a phrase or, if the query is a glossary term, any name of that term. */
  readonly quoting: readonly Passage[];
  /** True if it defines the term that the query is about. */
  readonly defines: boolean;
  readonly score: number;
  /** True if it defines the term or quotes the query. */
  readonly isExact: boolean;
}

const hasSubstrings = ({ text }: Passage, words: readonly string[]): boolean =>
  UNSPACED_SCRIPT.test(text) && words.every((word) => text.toLowerCase().includes(word));

/**
 * The sections that are closest to some keywords, a phrase or a question, best first. A glossary term
 * or a phrase in double quotes finds only the sections that have it, led by the one that defines it.
 */
export function searchBook(chapters: readonly Chapter[], query: string): readonly SearchHit[] {
  const clipped = query.trim().slice(0, MAX_QUERY_LENGTH);
  const typed = splitWords(clipped);
  if (typed.length === 0) return [];

  // What the query is about. `entry` is set if the whole query is a glossary term.
  const index = indexBook(chapters);
  const { glossary, sections, vocabulary } = index;
  const words = vocabulary.respell(typed);
  const entry = glossary.lookUp(clipped) ?? glossary.lookUp(words.join(' '));
  // "What is a replica?" is about that term, but "how many replicas?" implies others.
  const soleTerm = impliedTerms(words).length > 0 ? undefined : glossary.lookUp(words.filter(carriesMeaning).join(' '));
  const subject = entry ?? soleTerm;
  // Aliases such as "N" or "A" would match everywhere.
  const aliases = subject === undefined ? [] : termAndAliases(subject).filter((name) => name.length > 1);
  const names = aliases.map((name) => toPhrase(splitWords(name)));
  const phrases = [toPhrase(words), ...(entry === undefined ? [] : names)];

  // Rank the sections. An aside is a heading, question, quotation or command. The title is one too, but gets the boost.
  const scores = scoreSections(index, words);
  const ranked = sections
    .map((section): SectionMatch => {
      const quoting = section.passages.filter(
        (passage) => phrases.some((phrase) => passage.stems.includes(phrase)) || hasSubstrings(passage, typed),
      );
      const defines = subject !== undefined && section.defines.includes(subject);
      const [title] = section.passages;
      const isStated = quoting.some((passage) => passage.role !== 'aside' || passage === title);
      const score = (scores.get(section) ?? 0) * (isStated ? PHRASE_BOOST : 1);
      return { section, quoting, defines, score, isExact: defines || quoting.length > 0 };
    })
    .sort((a, b) => Number(b.defines) - Number(a.defines) || b.score - a.score || a.section.id - b.section.id);

  const isInQuotes = /^"[^"]+"$/.test(clipped);
  const needsExact = isInQuotes || (entry !== undefined && ranked.some(({ isExact }) => isExact));
  const keywords = keywordsOf(words);
  // A query without filler words, such as "how" or "the", looks up a phrase and asks no question.
  const isLookup = needsExact || words.every(carriesMeaning);
  return ranked
    .filter(({ isExact, score }, i) => isExact || (!needsExact && score > 0 && i < MAX_LOOSE_HITS))
    .flatMap((match) => {
      const best = passageToShow(match, { names, keywords, isLookup });
      if (best === undefined) return [];
      return [{ ...match.section.place, part: best.part, paragraph: best.paragraph, text: best.text }];
    });
}

/** The passage that has one of the term's `names` in bold, or else the best one that quotes the query, or of all. */
function passageToShow(
  { section, quoting }: SectionMatch,
  query: { readonly names: readonly string[]; readonly keywords: readonly string[]; readonly isLookup: boolean },
): Passage | undefined {
  const [title, ...body] = section.passages;
  const definition = body.find(({ bold }) => bold.some((text) => query.names.includes(text)));
  // A question that the book also asks is better served by the section's explanation.
  const prefersQuote = query.isLookup || quoting.some(({ role }) => role !== 'aside');
  // If the title has the query, the whole section is about it.
  const candidates = prefersQuote && quoting.length > 0 && quoting[0] !== title ? quoting : body;
  return definition ?? choosePassage(candidates, query.keywords) ?? title;
}
