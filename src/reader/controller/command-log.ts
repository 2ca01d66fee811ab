import type { BookAction, BookState, CommandLogEntry } from './book-state.ts';

const LOG_LIMIT = 400;

export function appendToLog(state: BookState, entry: CommandLogEntry, snapshot = state.panel.snapshot): BookState {
  // Guidance describes one moment, so the next entry replaces it. Hints stay.
  const kept = state.panel.log.filter(({ isHelp, remark }) => isHelp !== true || (remark !== undefined && remark !== entry.remark));
  const log = [...kept, entry].slice(-LOG_LIMIT);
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

/** Removes all feedback on attempts, except the latest entry that holds the `current` one. */
export function withdrawStaleFeedback(log: readonly CommandLogEntry[], current: string | undefined): readonly CommandLogEntry[] {
  const kept = log.findLast(({ isFeedback, remark }) => isFeedback === true && remark === current);
  return log.filter((entry) => entry.isFeedback !== true || entry === kept);
}
