import { compareCodeUnits } from '../core/order.ts';
import { Problem, type SourceSpan } from '../core/problem.ts';
import { shippedData } from '../core/shipped-data.ts';
import { didYouMean, likelyTypoOf } from '../core/suggest.ts';
import { clipInput } from '../core/text.ts';
import type { GlossaryEntry } from './entry.ts';
import { splitWords, stemWords } from './stemming.ts';

const MAX_SUGGESTIONS = 4;
/** A shorter word that is one letter from a term is usually another word. */
const MIN_MISSPELT_LENGTH = 6;
const MAX_TERM_WORDS = 4;
/** A shorter name that ends in s is not taken for a plural. */
const MIN_PLURAL_LENGTH = 4;
/** Shorter words, such as "of" and "the", do not make two terms related. */
const MIN_RELATED_STEM_LENGTH = 4;

export const termAndAliases = ({ term, aliases = [] }: GlossaryEntry): readonly string[] => [term, ...aliases];

/** Ignores case, spaces and punctuation, except the `+` that distinguishes causal+ from causal. */
const spellingKey = (name: string): string => splitWords(name.replaceAll('+', 'plus')).join('');
/** Also ignores word endings, so that "linearizable" finds "linearizability". */
const stemKey = (name: string): string => stemWords(name).join('');

/** Finds entries by term, alias or word form. If two entries share a name, the earlier one wins. */
export class Glossary {
  /** In alphabetical order. */
  readonly entries: readonly GlossaryEntry[];
  private readonly bySpelling = new Map<string, GlossaryEntry>();
  private readonly byStem = new Map<string, GlossaryEntry>();

  constructor(entries: readonly GlossaryEntry[]) {
    // In reverse, so that an earlier entry overwrites a later one.
    for (const entry of entries.toReversed()) {
      for (const name of termAndAliases(entry)) {
        this.bySpelling.set(spellingKey(name), entry);
        this.byStem.set(stemKey(name), entry);
      }
    }
    this.entries = entries
      .filter((entry) => this.lookUp(entry.term) === entry)
      .sort((a, b) => compareCodeUnits(a.term.toLowerCase(), b.term.toLowerCase()));
  }

  lookUp(name: string): GlossaryEntry | undefined {
    const key = spellingKey(name);
    const singular = key.length >= MIN_PLURAL_LENGTH ? key.replace(/s$/, '') : key;
    return this.bySpelling.get(key) ?? this.bySpelling.get(singular) ?? this.byStem.get(stemKey(name));
  }

  /**
   * Looks up a name that the reader asked the glossary for. Only there is a lone letter one of
   * CAP's: elsewhere "a" is an article or a node.
   */
  lookUpRequested(name: string): GlossaryEntry | undefined {
    return this.lookUp(name) ?? this.lookUp(`${name} in CAP`);
  }

  lookUpMisspelt(name: string): GlossaryEntry | undefined {
    const key = spellingKey(name);
    return key.length < MIN_MISSPELT_LENGTH
      ? undefined
      : this.bySpelling.get(likelyTypoOf(key, this.bySpelling.keys()) ?? '');
  }

  /** The terms in a text. The longest name wins, and single letters such as N do not count. */
  mentionedIn(text: string): readonly GlossaryEntry[] {
    const words = splitWords(text);
    const found: GlossaryEntry[] = [];
    for (let from = 0; from < words.length; from++) {
      for (let to = Math.min(words.length, from + MAX_TERM_WORDS); to > from; to--) {
        const name = words.slice(from, to).join(' ');
        const entry = name.length > 1 ? this.lookUp(name) : undefined;
        if (entry === undefined) continue;
        found.push(entry);
        // The outer loop goes on with the word after this name.
        from = to - 1;
        break;
      }
    }
    return found;
  }

  /**
   * Terms that the reader may have meant: the closest spelling, then those that share the most
   * words.
   */
  suggest(name: string): readonly string[] {
    const closest = this.bySpelling.get(didYouMean(spellingKey(name), this.bySpelling.keys()) ?? '');
    const stems = new Set(stemWords(name).filter((stem) => stem.length >= MIN_RELATED_STEM_LENGTH));
    const shared = (text: string): number => stemWords(text).filter((stem) => stems.has(stem)).length;
    const related = this.entries
      .map((entry) => ({
        term: entry.term,
        // Words of the term itself count twice, so it outranks an entry that has them only in an alias.
        score: shared(entry.term) + Math.max(...termAndAliases(entry).map(shared)),
      }))
      .filter(({ score }) => score > 0)
      .sort((a, b) => b.score - a.score);
    const ranked = closest === undefined ? related : [closest, ...related];
    return [...new Set(ranked.map(({ term }) => term))].slice(0, MAX_SUGGESTIONS);
  }

  /** Returns the entry for a term, or a Problem that suggests similar terms. */
  define(name: string, at?: SourceSpan): GlossaryEntry | Problem {
    const entry = this.lookUpRequested(name);
    if (entry !== undefined) return entry;
    const suggestions = this.suggest(name);
    const remedy =
      suggestions.length === 0
        ? '`glossary` without a term lists all terms'
        : `did you mean ${suggestions.join(', ')}?`;
    return new Problem(`the glossary has no entry for "${clipInput(name)}"`, remedy, at);
  }
}

/** Every entry of chapters/glossary, in the order of the files. */
export const builtInEntries = shippedData<readonly GlossaryEntry[]>('glossary');

let standard: Glossary | undefined;

/** The built-in glossary. It is loaded on first use, which keeps that cost out of start-up. */
export function standardGlossary(): Glossary {
  standard ??= new Glossary(builtInEntries());
  return standard;
}
