import { type InputLine, joinAtCursor } from './input-line.ts';

/** A possible completion. `text` replaces the range, and ends in a space if it completes a word. */
export interface CompletionCandidate {
  readonly text: string;
}

/** The candidates for a range of the line, given in UTF-16 offsets. */
export interface Completion {
  readonly from: number;
  readonly to: number;
  readonly candidates: readonly CompletionCandidate[];
}

/** Returns the completions at the cursor, if there are any. */
export type Completer = (line: string, cursor: number) => Completion | undefined;

/**
 * The result of pressing Tab: the line with the common prefix inserted, and the remaining
 * candidates in `list`.
 */
export interface CompletionResult {
  readonly line: InputLine;
  readonly progress: boolean;
  readonly list: readonly CompletionCandidate[];
}

/**
 * Inserts the candidates' common prefix. Leaves the line unchanged if that prefix is shorter than
 * the typed text, as can happen with fuzzy matches.
 */
export function applyCompletion(line: InputLine, completer: Completer): CompletionResult {
  const completion = completer(line.text, line.pos);
  const unchanged = { line, progress: false, list: [] };
  if (!completion || completion.candidates.length === 0) return unchanged;
  const { from, to, candidates } = completion;
  // Ignore an out-of-range completion, which would produce an invalid cursor position.
  if (!(from >= 0 && from <= to && to <= line.text.length)) return unchanged;
  const typed = line.text.slice(from, to);
  const prefix = commonPrefix(candidates.map((c) => c.text));
  const list = candidates.length > 1 ? candidates : [];
  if (prefix === typed || prefix.length < typed.length) return { line, progress: false, list };
  // Avoid a double space after a completed word.
  const rest = line.text.slice(to);
  const suffix = prefix.endsWith(' ') && rest.startsWith(' ') ? rest.slice(1) : rest;
  return { line: joinAtCursor(line.text.slice(0, from) + prefix, suffix), progress: true, list };
}

function commonPrefix(texts: readonly string[]): string {
  const [first = '', ...others] = texts;
  let length = first.length;
  for (const text of others) {
    let i = 0;
    while (i < length && i < text.length && text[i] === first[i]) i++;
    length = i;
  }
  // Do not split a surrogate pair.
  const last = first.charCodeAt(length - 1);
  return first.slice(0, last >= 0xd800 && last <= 0xdbff ? length - 1 : length);
}
