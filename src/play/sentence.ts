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

const factNames = ({ template }: Clause, kind: string): readonly string[] =>
  placeholdersOf(template).flatMap((placeholder) => (placeholder.kind === kind ? [placeholder.name] : []));

export const mergeableNodesIn = (sentence: Sentence): readonly MachineId[] =>
  factNames(sentence, 'each').flatMap((name) => sentence.facts[name] as MachineId | readonly MachineId[]);

/** A retry has the same template, nodes, key and items, but perhaps a new term, ballot or duration. */
export const retryKeyOf = (sentences: readonly Sentence[]): string =>
  JSON.stringify(
    sentences.map((each) => [
      each.template,
      each.opening,
      nodesIn(each),
      ['key', ...factNames(each, 'item')].map((x) => each.facts[x]),
    ]),
  );

/** Gives `second` the durations of `first` that read the same. */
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

/**
 * Merges two captions if each sentence of the first merges with one of the second: "b stored x"
 * and "c stored x" give "b and c stored x".
 */
export function mergeCaptions(
  first: readonly Sentence[],
  second: readonly Sentence[],
  mergesItems: boolean,
): readonly Sentence[] | undefined {
  const rest = [...first];
  const merged = second.map((sentence) => {
    const both = rest.map((earlier) => merge(earlier, sentence, mergesItems));
    const at = both.findIndex((result) => result !== undefined);
    if (at >= 0) rest.splice(at, 1);
    return both[at] ?? sentence;
  });
  return first.length > 0 && rest.length === 0 ? merged : undefined;
}

/** Drops repeated sentences, and merges those that differ in one list. */
export function condense(sentences: readonly Sentence[]): readonly Sentence[] {
  const condensed: Sentence[] = [];
  for (const sentence of sentences) {
    const both = condensed.map((earlier) => merge(earlier, sentence, true));
    const at = both.findIndex((result) => result !== undefined);
    if (at >= 0) condensed[at] = both[at] as Sentence;
    else condensed.push(sentence);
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
    const isImplied = opening === undefined || (i > 0 && hasSameOpening(all[i - 1] as Sentence, sentence));
    return isImplied ? sentence : clause('{opening:clause}, {sentence:clause}', { opening, sentence });
  });
  return escapeForTerminal(toPlainText(formatParagraph(clauses, naming)));
}
