import { shippedData } from '../../core/shipped-data.ts';

/** A kind of line and the response to it. chapters/prompt.yaml explains the fields. */
export interface Intent {
  readonly match: readonly string[];
  readonly define?: readonly string[];
  readonly run?: string;
  readonly try?: string;
  readonly say?: string;
  readonly book?: string;
}

export interface IntentTable {
  readonly phrases: Readonly<Record<string, string>>;
  readonly generic: readonly string[];
  readonly forms: readonly Intent[];
  readonly questions: readonly Intent[];
  readonly search: {
    readonly ignored: string;
    readonly topics: readonly { readonly match: string; readonly terms: readonly string[] }[];
  };
}

/** Loaded on first use, which keeps that cost out of start-up. */
export const intentTable = shippedData<IntentTable>('prompt');

/** A `<name>`, except in a named group such as `(?<term>…)`. */
const PHRASE_REFERENCE = /(?<!\(\?)<(\w+)>/g;

/** Replaces each `<name>` in a pattern with that phrase. Its line breaks are ignored. */
export const expandPhrases = (pattern: string): string =>
  pattern.replace(PHRASE_REFERENCE, (_, name: string) => `(?:${intentTable().phrases[name]?.replaceAll('\n', '')})`);

/** Words that say nothing about the subject of a sentence. */
export const ignoredWords = (): readonly string[] => intentTable().search.ignored.split(' ');

/** The terms that the book uses for the everyday wording among `words`. */
export const impliedTerms = (words: readonly string[]): readonly string[] =>
  intentTable().search.topics.flatMap(({ match, terms }) =>
    new RegExp(`\\b(?:${match})\\b`, 'i').test(words.join(' ')) ? terms : [],
  );
