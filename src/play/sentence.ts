import type { MachineId } from '../core/ids.ts';
import { NODE_REFERENCE, nodeReference } from '../core/references.ts';
import { escapeForTerminal } from '../core/text.ts';
import { formatNameList } from '../why/index.ts';

/**
 * A sentence without its full stop. Nodes and clients are kept apart from the text, so that two
 * sentences about different nodes can be merged, and a value is never taken for a name.
 */
export type Sentence = readonly (string | readonly MachineId[])[];

/** Builds a sentence with a function that formats text, given a way to name machines. */
export const sentenceFrom = (format: (names: (machine: MachineId) => string) => string): Sentence =>
  format(nodeReference)
    .split(NODE_REFERENCE)
    .map((part, i) => (i % 2 === 0 ? part : [Number(part)]))
    .filter((part) => part !== '');

/** Equal for sentences that differ only in their numbers, as those of retries do. */
export const retryKeyOf = (sentences: readonly Sentence[]): string =>
  JSON.stringify(
    sentences.map((sentence) => sentence.map((part) => (typeof part === 'string' ? part.replace(/[\d.]+( ?m?s| min)?/g, '') : part))),
  );

/**
 * Merges two captions that say the same about different nodes: "b stored x" and "c stored x" give
 * "b and c stored x". Returns undefined if they differ in any other way.
 */
export function mergeSentences(first: readonly Sentence[], second: readonly Sentence[]): readonly Sentence[] | undefined {
  const pairs = first.flatMap((sentence, i) => sentence.map((part, k) => [part, second[i]?.[k]] as const));
  const differing = pairs.filter(([a, b]) => String(a) !== String(b) || typeof a !== typeof b);
  const [a, b] = differing[0] ?? [];
  const isSameShape = first.length === second.length && first.every(({ length }, i) => length === second[i]?.length);
  if (!isSameShape || typeof a !== 'object' || typeof b !== 'object') return undefined;
  if (differing.some(([x, y]) => String(x) !== String(a) || String(y) !== String(b))) return undefined;
  // A list cannot take the place of a name in "b's log".
  const isPossessive = (sentence: Sentence, k: number): boolean => String(sentence[k + 1]).startsWith("'s");
  const isMerged = (i: number, k: number): boolean => String(first[i]?.[k]) !== String(second[i]?.[k]);
  if (first.some((sentence, i) => sentence.some((_, k) => isMerged(i, k) && isPossessive(sentence, k)))) return undefined;
  const nodes = [...new Set([...a, ...b])].sort((x, y) => x - y);
  return first.map((sentence, i) => sentence.map((part, k) => (isMerged(i, k) ? nodes : part)));
}

const PLURAL_VERBS: Readonly<Record<string, string>> = { was: 'were', is: 'are', has: 'have', does: 'do', 'now has': 'now have' };

export function formatSentence(sentence: Sentence, names: (machine: MachineId) => string): string {
  const text = sentence
    .map((part, i) => {
      if (typeof part !== 'string') return formatNameList(part.map(names));
      const subject = sentence[i - 1];
      const isPlural = typeof subject === 'object' && subject.length > 1;
      return escapeForTerminal(isPlural ? agreeWithPlural(part, i === 1 ? sentence.slice(1) : []) : part);
    })
    .join('');
  // Names keep their spelling, and so does a term such as `kubelet` or `etcd` after an article.
  const isName = typeof sentence[0] === 'object' && !/^you\b/.test(text);
  return `${isName || text.startsWith('etcd') ? text : text.replace(/^[a-z]/, (letter) => letter.toUpperCase())}.`;
}

/** `predicate` is the rest of the sentence if the list is its subject. */
function agreeWithPlural(text: string, predicate: Sentence): string {
  const plural = text.replace(/^ (was|is|has|does|now has)\b/, (_, verb: string) => ` ${PLURAL_VERBS[verb]}`);
  if (!predicate.some((part) => typeof part === 'string' && /\b(it|its|itself)\b/.test(part))) return plural;
  return plural === text ? ` each${text}` : plural.replace(/^ \w+/, '$& each');
}
