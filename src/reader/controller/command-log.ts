import type { BookAction, BookState, CommandLogEntry } from './book-state.ts';

const LOG_LIMIT = 400;

export function appendToLog(state: BookState, entry: CommandLogEntry, snapshot = state.panel.snapshot): BookState {
  const log = [...state.panel.log, entry].slice(-LOG_LIMIT);
  return { ...state, panel: { ...state.panel, open: true, log, scrollOffset: 0, ...(snapshot === undefined ? {} : { snapshot }) } };
}

/** Output from a link that has been closed or replaced is dropped. */
export function appendToLinkLog(
  state: BookState,
  { target, entry, snapshot }: Extract<BookAction, { readonly type: 'output' }>,
): BookState {
  const { link } = state;
  if (link === undefined || link.target !== target) return state;
  return { ...state, link: { ...link, log: [...link.log, entry].slice(-LOG_LIMIT), snapshot: snapshot ?? link.snapshot } };
}
