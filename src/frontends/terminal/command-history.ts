import { createInputLine, type InputLine, moveCursor } from './input-line.ts';

/**
 * Previously entered lines, oldest first, followed by the current draft. As in readline, edits to
 * recalled lines are kept while browsing; they are discarded on submit.
 */
export interface CommandHistory {
  readonly entries: readonly string[];
  /** The entry shown at the prompt; `entries.length` means the current draft. */
  readonly index: number;
  /** The edited text of entries that the user has navigated away from. */
  readonly drafts: ReadonlyMap<number, string>;
}

const MAX_ENTRIES = 1000;

/** Creates a history from saved lines, oldest first. */
export function createCommandHistory(entries: readonly string[]): CommandHistory {
  const recent = entries.filter((entry, i) => entry.trim() !== '' && entry !== entries[i - 1]).slice(-MAX_ENTRIES);
  return { entries: recent, index: recent.length, drafts: new Map() };
}

/** Appends submitted lines, skipping blank lines and consecutive duplicates. */
export function addToHistory(history: CommandHistory, lines: readonly string[]): CommandHistory {
  return createCommandHistory([...history.entries, ...lines]);
}

/**
 * Moves to another entry and saves the current line as a draft. Returns undefined if there is no
 * entry in that direction.
 */
export function recallHistoryEntry(
  history: CommandHistory,
  line: InputLine,
  to: number,
): { history: CommandHistory; line: InputLine } | undefined {
  const index = Math.max(0, Math.min(history.entries.length, to));
  if (index === history.index) return undefined;
  const drafts = new Map(history.drafts).set(history.index, line.text);
  return { history: { ...history, index, drafts }, line: createInputLine(textAt(history, drafts, index)) };
}

function textAt(history: CommandHistory, drafts: ReadonlyMap<number, string>, index: number): string {
  return drafts.get(index) ?? history.entries[index] ?? '';
}

/** An incremental search through the history (Ctrl-R). */
export interface HistorySearch {
  readonly query: string;
  /** The last matching entry, from which the search continues. */
  readonly index: number;
  /** True if no further entry matches. The last match stays on screen. */
  readonly failed: boolean;
  /** The line to restore if the search is cancelled. */
  readonly origin: InputLine;
}

/** Begins a search from the newest entry. */
export function startHistorySearch(history: CommandHistory, origin: InputLine): HistorySearch {
  return { query: '', index: history.entries.length, failed: false, origin };
}

/**
 * Searches for `query` from entry `from` towards older (`step` -1) or newer (`step` 1) entries.
 * Returns the new search state and the line to show.
 */
export function searchHistory(
  history: CommandHistory,
  search: HistorySearch,
  query: string,
  from: number,
  step: 1 | -1,
  currentLine: InputLine,
): { search: HistorySearch; line: InputLine } {
  if (query === '') return { search: { ...search, query, failed: false }, line: currentLine };
  for (let i = Math.min(from, history.entries.length - 1); i >= 0 && i < history.entries.length; i += step) {
    const entry = history.entries[i] ?? '';
    const column = entry.indexOf(query);
    if (column >= 0)
      return {
        search: { ...search, query, index: i, failed: false },
        line: moveCursor(createInputLine(entry), column),
      };
  }
  return { search: { ...search, query, failed: true }, line: currentLine };
}
