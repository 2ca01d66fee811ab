import { isClient, type MachineId } from '../core/ids.ts';
import { NODE_REFERENCE, nodeReference } from '../core/references.ts';
import { capitalize, escapeForTerminal, joinWithAnd } from '../core/text.ts';
import { formatNameList } from '../why/index.ts';

/** Nodes and clients, or else items such as pods and stored values. */
type List = readonly MachineId[] | readonly string[];

/**
 * A sentence without its full stop. Lists are kept apart from the text, so that two sentences about
 * different nodes or items can be merged, and a value is never taken for a name. "(s)" before a
 * list, as in "pod(s) " or "the kubelet(s) on ", agrees with it.
 */
export type Sentence = readonly (string | List)[];

/** Three lines of an 80-column terminal, with room for wrapping. */
export const MAX_CAPTION_LENGTH = 200;
const MAX_NAMED_ITEMS = 3;

/** Like node references, these marks are lone surrogates, which no user's text contains. */
const [ITEMS_MARK, ITEM_SEPARATOR] = ['\udc01', '\udc02'];

/** Writes items as a fact of a template, from which `sentenceFrom` recovers the list. */
export const markItems = (items: readonly string[]): string => ITEMS_MARK + items.join(ITEM_SEPARATOR) + ITEMS_MARK;

/** Builds a sentence with a function that formats text, given a way to name machines. */
export const sentenceFrom = (format: (names: (machine: MachineId) => string) => string): Sentence =>
  format(nodeReference)
    .split(/\udc01/u)
    .flatMap((text, i): Sentence => (i % 2 === 0 ? splitAtNodes(text) : [text.split(/\udc02/u)]));

const splitAtNodes = (text: string): Sentence =>
  text
    .split(NODE_REFERENCE)
    .map((part, i) => (i % 2 === 0 ? part : [Number(part)]))
    .filter((part) => part !== '');

/** Equal for sentences that differ only in their numbers, as those of retries do. */
export const retryKeyOf = (sentences: readonly Sentence[]): string =>
  JSON.stringify(
    sentences.map((sentence) => sentence.map((part) => (typeof part === 'string' ? part.replace(/[\d.]+( ?m?s| min)?/g, '') : part))),
  );

const isNodes = (part: Sentence[number] | undefined): part is readonly MachineId[] =>
  typeof part === 'object' && typeof part[0] === 'number';

/**
 * Merges two captions that differ in one list: "b stored x" and "c stored x" give "b and c stored
 * x". Returns undefined if they differ in any other way, or in their items without `mergesItems`.
 */
export function mergeSentences(
  first: readonly Sentence[],
  second: readonly Sentence[],
  mergesItems: boolean = true,
): readonly Sentence[] | undefined {
  if (first.length !== second.length || first.some(({ length }, i) => length !== second[i]?.length)) return undefined;
  const pairs = first.flatMap((sentence, i) => sentence.map((part, k) => [part, second[i]?.[k]] as const));
  const differing = pairs.filter(([a, b]) => String(a) !== String(b) || typeof a !== typeof b);
  const [a, b] = differing[0] ?? [];
  if (typeof a !== 'object' || typeof b !== 'object' || isNodes(a) !== isNodes(b) || !(mergesItems || isNodes(a))) return undefined;
  if (differing.some(([x, y]) => String(x) !== String(a) || String(y) !== String(b))) return undefined;
  // A list cannot take the place of a name in "b's log", "b, which was down", "the leader, b" or "its replica b".
  const isSingular = (sentence: Sentence, k: number): boolean =>
    /^('s|, which|, whose)/.test(String(sentence[k + 1])) ||
    /\b(the|its) (\w+ )?(leader|master|primary|source|replica|standby),? $/.test(String(sentence[k - 1]));
  const isMerged = (i: number, k: number): boolean => String(first[i]?.[k]) !== String(second[i]?.[k]);
  if (first.some((sentence, i) => sentence.some((_, k) => isMerged(i, k) && isSingular(sentence, k)))) return undefined;
  const list = isNodes(a) && isNodes(b) ? [...new Set([...a, ...b])].sort((x, y) => x - y) : [...new Set([...a, ...b].map(String))];
  return first.map((sentence, i) => sentence.map((part, k) => (isMerged(i, k) ? list : part)));
}

/** Drops repeated sentences, and merges those that differ in one list. */
export function condense(sentences: readonly Sentence[]): readonly Sentence[] {
  const merged: Sentence[] = [];
  for (const sentence of sentences) {
    if (merged.some((earlier) => String(earlier) === String(sentence))) continue;
    const both = merged.map((earlier) => mergeSentences([earlier], [sentence])?.[0]);
    const at = both.findIndex((result) => result !== undefined);
    if (at >= 0) merged[at] = both[at] as Sentence;
    else merged.push(sentence);
  }
  return merged;
}

/** Formats sentences as one caption, or as two if they are too long. Any further ones are left out. */
export function packCaptions(sentences: readonly Sentence[], names: (machine: MachineId) => string): readonly string[] {
  const captions: string[] = [];
  let rest = condense(sentences);
  while (rest.length > 0 && captions.length < 2) {
    let count = 1;
    while (count < rest.length && formatCaption(rest.slice(0, count + 1), names).length <= MAX_CAPTION_LENGTH) count++;
    captions.push(formatCaption(rest.slice(0, count), names));
    rest = rest.slice(count);
  }
  return captions;
}

export function formatCaption(sentences: readonly Sentence[], names: (machine: MachineId) => string): string {
  const condensed = condense(sentences);
  // Only the first of several sentences about a lower layer names it.
  return condensed
    .map((sentence, i) => (namesLayer(sentence) && sentence[0] === condensed[i - 1]?.[0] ? sentence.slice(1) : sentence))
    .map((sentence, i, all) => formatSentence(withPronoun(sentence, all[i - 1] ?? []), names))
    .join(' ');
}

const namesLayer = ([opening]: Sentence): boolean => /^in \S+, $/.test(String(opening));

/** A pronoun is clear only if the previous sentence had the same subject and named no other node. */
function withPronoun(sentence: Sentence, previous: Sentence): Sentence {
  const length = isProgramOnNode(sentence) ? 2 : 1;
  const [node, predicate] = sentence.slice(length - 1);
  if (!isNodes(node) || node.length > 1 || node.some(isClient) || !String(predicate).startsWith(' ')) return sentence;
  const isSameSubject = JSON.stringify(sentence.slice(0, length)) === JSON.stringify(previous.slice(0, length));
  return isSameSubject && !previous.slice(length).some(isNodes) ? ['it', ...sentence.slice(length)] : sentence;
}

const isProgramOnNode = ([opening]: Sentence): boolean => String(opening).endsWith('(s) on ');

function formatSentence(sentence: Sentence, names: (machine: MachineId) => string): string {
  const subjectAt = namesLayer(sentence) || isProgramOnNode(sentence) ? 1 : 0;
  const text = sentence
    .map((part, i) => {
      if (typeof part !== 'string') return isNodes(part) ? formatNameList(part.map(names)) : escapeForTerminal(formatItems(part));
      const [previous, next] = [sentence[i - 1], sentence[i + 1]];
      const counted = typeof next === 'object' ? part.replace(/\(s\)(?=( o[nf])? $)/, next.length > 1 ? 's' : '') : part;
      const isPlural = typeof previous === 'object' && previous.length > 1;
      return escapeForTerminal(isPlural ? agreeWithPlural(counted, i === subjectAt + 1 ? sentence.slice(i) : []) : counted);
    })
    .join('');
  // Names keep their spelling, and so do programs such as `etcd`.
  const isName = typeof sentence[0] === 'object' && !/^you\b/.test(text);
  return `${isName || /^(etcd|kube)/.test(text) ? text : capitalize(text)}.`;
}

const formatItems = (items: readonly string[]): string =>
  joinWithAnd(
    items.length > MAX_NAMED_ITEMS ? [...items.slice(0, MAX_NAMED_ITEMS - 1), `${items.length - MAX_NAMED_ITEMS + 1} more`] : items,
  );

const PLURAL_VERBS: Readonly<Record<string, string>> = { was: 'were', is: 'are', has: 'have', does: 'do' };

/** `predicate` is the rest of the sentence if the list is its subject. */
function agreeWithPlural(text: string, predicate: Sentence): string {
  const plural = text.replace(/^ (was|is|has|does)\b/, (_, verb: string) => ` ${PLURAL_VERBS[verb]}`);
  if (
    !predicate.some(
      (part) =>
        typeof part === 'string' && /\b(it (had|was|did|knew|could|needed)|its|itself|a (follower|replica|master|candidate))\b/.test(part),
    )
  )
    return plural;
  return plural === text ? ` each${text}` : plural.replace(/^ \w+/, '$& each');
}
