import { distance } from 'fastest-levenshtein';

/** Longer input is not compared in full. */
const MAX_TYPED_LENGTH = 40;

/** The known word closest to `typed`, if it is close enough to be a typo. Ties go to the earlier word. */
export function didYouMean(typed: string, known: Iterable<string>): string | undefined {
  const word = typed.slice(0, MAX_TYPED_LENGTH).toLowerCase();
  let best: string | undefined;
  let bestDistance = maxEdits(word.length) + 1;
  for (const candidate of known) {
    const candidateDistance = typoDistance(word, candidate.toLowerCase());
    if (candidateDistance < bestDistance) {
      bestDistance = candidateDistance;
      best = candidate;
    }
  }
  return best;
}

/** Like `didYouMean`, but for a chapter's file name, such as `04-copies`, it is enough that the number matches. */
export function suggestLessonName(typed: string, known: readonly string[]): string | undefined {
  const prefix = /^\d+-/.exec(typed)?.[0];
  return didYouMean(typed, known) ?? known.find((name) => prefix !== undefined && name.startsWith(prefix));
}

function maxEdits(length: number): number {
  // A single letter is one edit from any other, so it may differ only in case.
  if (length < 2) return 0;
  // Allow two edits from four letters up, because a transposition (`raed`) is the most common typo and costs two.
  return length < 4 ? 1 : Math.max(2, Math.floor(length / 3));
}

/** The edit distance, except that an abbreviation counts as one edit, and swapped letters as one and a half. */
function typoDistance(typed: string, word: string): number {
  if (typed.length >= 2 && word.startsWith(typed)) return 1;
  const edits = distance(typed, word);
  // Swapped letters are more likely than two other edits: `dealy` is `delay`, not `heal`.
  const isSwap = edits === 2 && typed.length >= 4 && isMisspelling(typed, word);
  return isSwap ? 1.5 : edits;
}

/** True if one edit, or reordering its letters, turns `typed` into `word`. */
export function isMisspelling(typed: string, word: string): boolean {
  if (Math.abs(typed.length - word.length) > 1) return false;
  return (
    distance(typed, word) <= 1 || (typed.length === word.length && [...word].every((letter) => typed.includes(letter)))
  );
}

/** Words of at least this length may begin with the wrong letter. */
const MEDIUM_WORD = 6;
/** Words of at least this length may have two slips. */
const LONG_WORD = 9;

/**
 * Stricter than `didYouMean`, for input that may not be meant as one of the words at all. It allows
 * one slip: a letter that is wrong, missing, extra or swapped with the next. A short word must begin
 * with the right letter, unless that is swapped.
 */
export function likelyTypoOf(typed: string, known: Iterable<string>): string | undefined {
  if (typed.length < 3 || typed.length > MAX_TYPED_LENGTH) return undefined;
  const words = [...known];
  // Each way to swap two neighbouring letters.
  const swaps = [...typed]
    .slice(1)
    .map((letter, i) => typed.slice(0, i) + letter + typed.charAt(i) + typed.slice(i + 2));
  const swapped = words.find((word) => swaps.includes(word));
  if (swapped !== undefined) return swapped;

  const candidates = typed.length >= MEDIUM_WORD ? words : words.filter((word) => word[0] === typed[0]);
  const within = (edits: number): string | undefined => candidates.find((word) => distance(typed, word) <= edits);
  return within(1) ?? (typed.length >= LONG_WORD ? within(2) : undefined);
}
