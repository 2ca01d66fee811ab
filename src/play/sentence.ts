import type { MachineId, OpId } from '../core/ids.ts';
import { escapeForTerminal, toPlainText } from '../core/text.ts';
import { formatDuration } from '../core/units.ts';
import {
  type Clause,
  clause,
  formatParagraph,
  isSameClause,
  mergeClauses,
  type Naming,
  nodesIn,
  placeholdersOf,
} from '../why/index.ts';

// Merges sentences, divides them among captions and formats those.
//
// A sentence is a template with facts, such as `{node:each} stored {items:item}`. In a placeholder, the fact's name is
// followed by its kind (see why/text/template.ts). Two kinds allow merging, if the sentences differ in no other fact:
//
//   each  nodes   "b stored x = 1" and "c stored x = 1" give "b and c stored x = 1".
//   item  texts   "b stored x = 1" and "b stored y = 2" give "b stored x = 1 and y = 2".

export interface Sentence extends Clause {
  /** Sets the scene, as in "in etcd". Of several sentences in a row, only the first prints it. */
  readonly opening?: Clause | undefined;
  /** The operation that a decision concerned. */
  readonly op?: OpId;
  /** True for a decision from before the command. */
  readonly isRecalled?: boolean;
}

/** Three lines of an 80-column terminal, with room for wrapping. */
export const MAX_CAPTION_LENGTH = 200;

const hasSameOpening = ({ opening: a }: Sentence, { opening: b }: Sentence): boolean =>
  a === undefined || b === undefined ? a === b : isSameClause(a, b);

/** The names of the facts that a template prints with placeholders of this kind. */
const factNames = ({ template }: Clause, kind: string): readonly string[] =>
  placeholdersOf(template).flatMap((placeholder) => (placeholder.kind === kind ? [placeholder.name] : []));

export const mergeableNodesIn = (sentence: Sentence): readonly MachineId[] =>
  factNames(sentence, 'each').flatMap((name) => sentence.facts[name] as MachineId | readonly MachineId[]);

/**
 * Equal for an attempt and its retry, which has the same template, nodes, key and items, but perhaps a new term,
 * ballot or duration.
 */
export function retryKeyOf(sentences: readonly Sentence[]): string {
  const identities = sentences.map((sentence) => {
    const keyAndItems = ['key', ...factNames(sentence, 'item')].map((name) => sentence.facts[name]);
    return [sentence.template, sentence.opening, nodesIn(sentence), keyAndItems];
  });
  return JSON.stringify(identities);
}

/** Gives `second` those durations of `first` that print the same, so that a hidden difference prevents no merge. */
function withDurationsOf(first: Sentence, second: Sentence): Sentence {
  const names = factNames(first, 'time').filter(
    (name) => formatDuration(Number(first.facts[name])) === formatDuration(Number(second.facts[name])),
  );
  return {
    ...second,
    facts: { ...second.facts, ...Object.fromEntries(names.map((name) => [name, first.facts[name] ?? 0])) },
  };
}

function merge(first: Sentence, second: Sentence, mergesItems: boolean): Sentence | undefined {
  if (first.template !== second.template || !hasSameOpening(first, second)) return undefined;
  return mergeClauses(first, withDurationsOf(first, second), mergesItems ? ['each', 'item'] : ['each']);
}

/** Merges `sentence` with the first of `earlier` that allows it. Returns that one's position, and the result. */
function findMerge(
  earlier: readonly Sentence[],
  sentence: Sentence,
  mergesItems: boolean,
): { readonly at: number; readonly merged: Sentence } | undefined {
  for (const [at, candidate] of earlier.entries()) {
    const merged = merge(candidate, sentence, mergesItems);
    if (merged !== undefined) return { at, merged };
  }
  return undefined;
}

/** Merges two captions, provided that each sentence of the first merges with a different one of the second. */
export function mergeCaptions(
  first: readonly Sentence[],
  second: readonly Sentence[],
  mergesItems: boolean,
): readonly Sentence[] | undefined {
  const unmerged = [...first];
  const caption: Sentence[] = [];
  for (const sentence of second) {
    const match = findMerge(unmerged, sentence, mergesItems);
    if (match !== undefined) unmerged.splice(match.at, 1);
    caption.push(match?.merged ?? sentence);
  }
  return first.length > 0 && unmerged.length === 0 ? caption : undefined;
}

/** Drops repeated sentences, and merges those that differ in one list. */
export function condense(sentences: readonly Sentence[]): readonly Sentence[] {
  const condensed: Sentence[] = [];
  for (const sentence of sentences) {
    const match = findMerge(condensed, sentence, true);
    if (match === undefined) condensed.push(sentence);
    else condensed[match.at] = match.merged;
  }
  return condensed;
}

/** Divides sentences among as few captions as they fit in. */
export function packCaptions(sentences: readonly Sentence[], naming: Naming): readonly (readonly Sentence[])[] {
  const captions: Sentence[][] = [];
  for (const sentence of condense(sentences)) {
    const last = captions.at(-1);
    if (last !== undefined && fitsCaption([...last, sentence], naming)) last.push(sentence);
    else captions.push([sentence]);
  }
  return captions;
}

export const fitsCaption = (sentences: readonly Sentence[], naming: Naming): boolean =>
  formatCaption(sentences, naming).length <= MAX_CAPTION_LENGTH;

export function formatCaption(sentences: readonly Sentence[], naming: Naming): string {
  const clauses = condense(sentences).map((sentence, i, all) => {
    const { opening } = sentence;
    const repeatsOpening = i > 0 && hasSameOpening(all[i - 1] as Sentence, sentence);
    if (opening === undefined || repeatsOpening) return sentence;
    return clause('{opening:clause}, {sentence:clause}', { opening, sentence });
  });
  return escapeForTerminal(toPlainText(formatParagraph(clauses, naming)));
}
