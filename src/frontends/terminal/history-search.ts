import { type CommandHistory, type HistorySearch, searchHistory } from './command-history.ts';
import { type InputLine, previousGraphemeBoundary, splitGraphemes } from './input-line.ts';
import { type InputEvent, keyId, stripControlCharacters } from './keys.ts';

/** `search` is undefined once the search has been cancelled. */
interface SearchUpdate {
  readonly search: HistorySearch | undefined;
  readonly line: InputLine;
}

/** Returns undefined for a key that accepts the match and is then handled normally. */
export function handleSearchInput(
  search: HistorySearch,
  history: CommandHistory,
  line: InputLine,
  event: InputEvent,
): SearchUpdate | undefined {
  const continueSearch = (query: string, from: number, step: 1 | -1): SearchUpdate =>
    searchHistory(history, search, query, from, step, line);
  if (event.type !== 'key') return extendQuery(search, history, line, stripControlCharacters(event.text));
  switch (keyId(event)) {
    case 'C-r':
      return continueSearch(search.query, search.index - 1, -1);
    case 'C-s':
      return continueSearch(search.query, search.index + 1, 1);
    case 'backspace':
    case 'C-h': {
      const query = search.query.slice(0, previousGraphemeBoundary(search.query, search.query.length));
      if (query === '')
        return { search: { ...search, query, index: history.entries.length, failed: false }, line: search.origin };
      // A shorter query may have matched something newer: look again from the newest.
      return continueSearch(query, history.entries.length, -1);
    }
    case 'C-g':
    case 'C-c':
    case 'escape':
      return { search: undefined, line: search.origin };
    default:
      return undefined;
  }
}

/**
 * Searches after each character, so that the last match stays visible even if several characters
 * arrive at once.
 */
function extendQuery(
  initial: HistorySearch,
  history: CommandHistory,
  currentLine: InputLine,
  text: string,
): SearchUpdate {
  let search = initial;
  let line = currentLine;
  for (const letter of splitGraphemes(text)) {
    ({ search, line } = searchHistory(history, search, search.query + letter, search.index, -1, line));
  }
  return { search, line };
}
