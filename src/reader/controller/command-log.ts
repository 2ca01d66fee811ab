import { deepEqual } from '../../core/copy.ts';
import type { BookAction, BookState, CommandLogEntry } from './book-state.ts';

const LOG_LIMIT = 400;

export function appendToLog(state: BookState, entry: CommandLogEntry, snapshot = state.panel.snapshot): BookState {
  // Guidance describes one moment, so the next entry replaces it. Help with a `remark`, such as a hint, stays unless
  // the new entry repeats it.
  const kept = state.panel.log.filter(
    ({ isHelp, remark }) => isHelp !== true || (remark !== undefined && remark !== entry.remark),
  );
  const log = [...kept, entry].slice(-LOG_LIMIT);
  return {
    ...state,
    panel: { ...state.panel, open: true, log, scrollOffset: 0, ...(snapshot === undefined ? {} : { snapshot }) },
  };
}

/** Output from a link that has been closed or replaced is dropped. */
export function appendToLinkLog(
  state: BookState,
  { target, entry, snapshot }: Extract<BookAction, { readonly type: 'output' }>,
): BookState {
  const { link } = state;
  if (link === undefined || link.target !== target) return state;
  return {
    ...state,
    link: { ...link, log: [...link.log, entry].slice(-LOG_LIMIT), snapshot: snapshot ?? link.snapshot },
  };
}

/** The remark on the current attempt. Front ends keep it in view, below any later output. */
export const isAdvice = ({ isFeedback, remark }: CommandLogEntry): boolean =>
  isFeedback === true && remark !== undefined;

/** Withdraws the feedback that no longer applies, and adds the `current` entries that the log lacks. */
export function updateFeedback(state: BookState, current: readonly CommandLogEntry[]): BookState {
  const isAmong = (entries: readonly CommandLogEntry[], { blocks, remark }: CommandLogEntry): boolean =>
    entries.some((other) => other.remark === remark && deepEqual(other.blocks, blocks));
  const log = state.panel.log.filter((entry) => entry.isFeedback !== true || isAmong(current, entry));
  const withdrawn: BookState = { ...state, panel: { ...state.panel, log } };
  const missing = current.filter((entry) => !isAmong(log, entry));
  return missing.reduce((next, entry) => appendToLog(next, { ...entry, isFeedback: true }), withdrawn);
}
