import { likelyTypoOf } from '../../core/suggest.ts';
import { clipInput } from '../../core/text.ts';
import type { CommandContext } from '../../session/command.ts';
import type { SessionState } from '../../session/state.ts';
import { displayValue } from '../../view/operation-result.ts';
import type { ResultRecord } from '../../view/view-model.ts';
import type { Assertion, AssertionResult } from './assertions.ts';

// Notes on valid assertions that probably test something other than what was meant. They never change a verdict.
// For example, `expect not stal` passes after a read of any other value than "stal", so it gets this note:
//
//   "stal" was read as a value, but no operation has used it. The keyword is used as in `expect stale`.
//
// A key or value is "unused" if no operation so far has sent or returned it. Each `note…` function returns the text of
// a note, or undefined if nothing is suspicious. A misspelt word makes a negated assertion pass unnoticed, so
// `isNegated` makes some notes appear that a plain failure does without.

const KEYWORDS = ['fail', 'unknown', 'stale', 'fresh', 'none', 'error', 'converged'];
/** The word "lose", "loss" or "lost". */
const LOSS = /\blos[est]\b/;

/** The keys and values of the operations before command `next`. */
interface UsedWords {
  readonly keys: Set<string>;
  readonly values: Set<string>;
  next: number;
}

/** Kept between commands, so that a long script takes linear time. Time travel replaces the state, and so the entry. */
const usedWordsCache = new WeakMap<SessionState, UsedWords>();

/** The state's cache entry. A new one is empty, and starts at the first operation. */
function cachedUsedWords(state: SessionState, n: number): UsedWords {
  const cached = usedWordsCache.get(state);
  if (cached !== undefined) return cached;
  const [firstOperation = n] = state.calls.map.keys();
  const used: UsedWords = { keys: new Set(), values: new Set(), next: firstOperation };
  usedWordsCache.set(state, used);
  return used;
}

/** Adds the operations since the last call to the cache entry, and returns it. */
function usedWords({ state, n }: CommandContext): UsedWords {
  const used = cachedUsedWords(state, n);
  for (; used.next < n; used.next++) {
    const call = state.calls.get(used.next);
    if (call === undefined) continue;
    if (call.key !== undefined) used.keys.add(call.key);
    for (const value of [call.value, call.expected, state.results.get(used.next)?.value])
      if (typeof value === 'string') used.values.add(value);
  }
  return used;
}

/** The note on an unused word. It suggests a similar `known` word or, if there is none, gives the `advice`. */
export function noteUnused(word: string, kind: string, known: Iterable<string>, advice = ''): string {
  const nearest = likelyTypoOf(word.toLowerCase(), known);
  const remedy = nearest === undefined ? advice : `Did you mean ${clipInput(nearest)}?`;
  return `"${clipInput(word)}" was read as a ${kind}, but no operation has used it. ${remedy}`.trimEnd();
}

export function noteUnusedKey(context: CommandContext, key: string): string | undefined {
  const { keys } = usedWords(context);
  return keys.has(key) || keys.has(context.state.system.canonicalKey?.(key) ?? key)
    ? undefined
    : noteUnused(key, 'key', keys);
}

/**
 * Only a word of letters, hyphens and underscores counts, because a number may have been computed. A quoted word does
 * not count either: the quotes say that a value is meant.
 */
function isUnusedValue(context: CommandContext, word: string): boolean {
  const isPlainWord = /^\p{L}[\p{L}_-]*$/u.test(word);
  if (!isPlainWord || usedWords(context).values.has(word)) return false;
  return !context.statement.words.some(({ text, quoted }) => quoted && text === word);
}

/**
 * The assertions that `expect WORD` may stand for, if the word is an unused value: `expect causal` may mean `expect
 * check causal`. The caller offers the first that holds.
 */
export function listIntendedAssertions(context: CommandContext, word: string): readonly string[] {
  if (!isUnusedValue(context, word)) return [];
  const lower = word.toLowerCase();
  if (LOSS.test(lower)) return ['some write lost', 'check no-lost-write violated', 'not some write lost'];
  if (!lower.startsWith('violat')) return [`check ${lower}`, `check ${lower} violated`];

  // `expect violated` names no model, so start with that of the last `check`.
  const lastCheck = [...context.session.commandTexts.values()].filter((text) => text.startsWith('check ')).slice(-1);
  const checks = [...lastCheck, 'check no-lost-write', 'check linearizable'];
  return [...checks.map((check) => `${check} violated`), 'check linearizable'];
}

/** `record` is the result that the word was compared with. */
export function noteUnusedValue(
  context: CommandContext,
  word: string | null,
  isNegated: boolean,
  record?: ResultRecord,
): string | undefined {
  if (word === null || !isUnusedValue(context, word)) return undefined;
  const { values } = usedWords(context);
  const advice = suggestKeyword(word.toLowerCase()) ?? (record && suggestFromResult(record));
  // A failure already shows the value that was found.
  if (advice === undefined && !isNegated) return undefined;
  return noteUnused(word, 'value', values, advice ?? '`help expect` lists the keywords.');
}

function suggestKeyword(word: string): string | undefined {
  if (LOSS.test(word)) return 'To test for loss: `expect some write lost`, or `expect not some write lost`.';
  const keyword = KEYWORDS.find((known) => word.startsWith(known)) ?? likelyTypoOf(word, KEYWORDS);
  return keyword && `The keyword is used as in \`expect ${keyword}\`.`;
}

function suggestFromResult({ outcome, answered, stale, value }: ResultRecord): string | undefined {
  if (answered !== true) return `If you mean the outcome, write \`${outcome}\`.`;
  if (Array.isArray(value) && value.length > 1) return 'For several values, write `siblings` and list them.';
  if (stale === true) return 'For this result, write `stale`.';
  return value === null ? 'For no value, write `none`.' : undefined;
}

/** The note on a whole assertion. `result` is that of the assertion without the `not` before it. */
export function noteMisreading(
  context: CommandContext,
  assertion: Assertion,
  result: AssertionResult,
  isNegated: boolean,
): string | undefined {
  const { holds, inapplicable, record, stored } = result;
  if (assertion.kind === 'not') {
    // Undo this `not`. An inapplicable result was never negated.
    const innerResult = { ...result, holds: !holds && !inapplicable };
    return noteMisreading(context, assertion.assertion, innerResult, !isNegated);
  }

  if (holds) {
    const assertsAbsentKey = assertion.kind === 'holds' && stored === null;
    if (!assertsAbsentKey) return undefined;
    // A misspelt key has no value either. Before any operation, an absent key is a fair thing to assert.
    return usedWords(context).keys.size > 0 ? noteUnusedKey(context, assertion.key) : undefined;
  }

  const noteUnusedItem = (items: readonly string[] = []): string | undefined =>
    items.map((item) => noteUnusedValue(context, item, isNegated)).find(Boolean);
  switch (assertion.kind) {
    case 'value':
      return noteUnusedItem(assertion.items) ?? noteUnusedValue(context, assertion.value, isNegated, record);
    case 'siblings':
      return noteUnusedItem(assertion.values);
    case 'holds': {
      const isOneItem = Array.isArray(stored) && stored.flat().includes(assertion.value);
      if (isOneItem)
        return `One item never equals a whole set or list. To match it, write \`= ${displayValue(stored)}\`.`;
      const keyNote = stored === null ? noteUnusedKey(context, assertion.key) : undefined;
      return keyNote ?? noteUnusedValue(context, assertion.value, isNegated);
    }
    case 'outcome':
      if (assertion.outcome !== 'fail' || record?.outcome !== 'unknown') return undefined;
      return '`fail` means that it certainly had no effect, but this outcome is `unknown`. `not ok` covers both, and `ok` excludes both.';
    case 'error': {
      const { part } = assertion;
      if (record?.error === undefined || !isNegated) return undefined;
      // Several words that are not in this error, even in another case, are probably meant for a different one.
      const quotesAnotherError = part.includes(' ') && !record.error.toLowerCase().includes(part.toLowerCase());
      if (quotesAnotherError) return undefined;
      return `"${clipInput(part)}" was read as exact text, which "${clipInput(record.error, 100)}" lacks. \`error\` alone means any error.`;
    }
    case 'row':
      return noteMisspeltCell(assertion.cells, record?.table?.flatMap((row) => Object.values(row).map(String)) ?? []);
    default:
      return undefined;
  }
}

/** Numbered names, such as `shop-1` and `shop-2`, are alike without being misspelt. */
function noteMisspeltCell(expected: readonly string[], cells: readonly string[]): string | undefined {
  for (const word of expected.filter((cell) => !cells.includes(cell) && !/\d/.test(cell))) {
    const similar = cells.find((cell) => likelyTypoOf(word.toLowerCase(), [cell.toLowerCase()]));
    if (similar !== undefined)
      return `"${clipInput(word)}" was read as the exact text of a cell. Did you mean ${clipInput(similar)}?`;
  }
  return undefined;
}
