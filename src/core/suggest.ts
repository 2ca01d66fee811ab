import { distance } from 'fastest-levenshtein';

/**
 * The known word closest to `typed`, if it is close enough to be a typo. Ties go to the earlier
 * word.
 */
export function didYouMean(typed: string, known: Iterable<string>): string | undefined {
  const word = typed.slice(0, 40).toLowerCase();
  let best: string | undefined;
  // Allow two edits from four letters up, because a transposition (`raed`) is the most common typo
  // and costs two. A single letter is one edit from any other, so it may differ only in case.
  let bestDistance = word.length < 2 ? 1 : Math.max(word.length >= 4 ? 2 : 1, Math.floor(word.length / 3)) + 1;
  for (const candidate of known) {
    const lower = candidate.toLowerCase();
    const edits = lower.startsWith(word) && word.length >= 2 ? 1 : distance(word, lower);
    // Swapped letters are more likely than two other edits: `dealy` is `delay`, not `heal`.
    const d = edits === 2 && word.length >= 4 && isMisspelling(word, lower) ? 1.5 : edits;
    if (d < bestDistance) {
      bestDistance = d;
      best = candidate;
    }
  }
  return best;
}

/** True if one edit, or reordering its letters, turns `typed` into `word`. */
export function isMisspelling(typed: string, word: string): boolean {
  if (Math.abs(typed.length - word.length) > 1) return false;
  return (
    distance(typed, word) <= 1 || (typed.length === word.length && [...word].every((letter) => typed.includes(letter)))
  );
}

/** Words of at least this length may have two slips. */
const LONG_WORD = 9;

/**
 * Stricter than `didYouMean`, for input that may not be meant as one of the words at all. It allows
 * one slip: a letter that is wrong, missing, extra or swapped with the next. A short word must begin
 * with the right letter, unless that is swapped.
 */
export function likelyTypoOf(typed: string, known: Iterable<string>): string | undefined {
  if (typed.length < 3 || typed.length > 40) return undefined;
  const swaps = [...typed]
    .slice(1)
    .map((letter, i) => typed.slice(0, i) + letter + typed.charAt(i) + typed.slice(i + 2));
  const words = [...known];
  const within = (edits: number): string | undefined =>
    words.find((word) => (word[0] === typed[0] || typed.length >= 6) && distance(typed, word) <= edits);
  return words.find((word) => swaps.includes(word)) ?? within(1) ?? (typed.length >= LONG_WORD ? within(2) : undefined);
}
