import type { BookState, LinkTarget, ReducerResult } from './book-state.ts';

/** Runs a `#run=` fragment in a new sandbox, which replaces that of any earlier link. */
export function openLink(state: BookState, fragment: string): ReducerResult {
  const target: LinkTarget = { kind: 'link' };
  return {
    state: { ...state, overlay: undefined, link: { target, log: [], snapshot: undefined } },
    effects: [...closeLink(state).effects, { type: 'run-line', target, line: fragment }],
  };
}

export function closeLink({ link, ...state }: BookState): ReducerResult {
  return { state, effects: link === undefined ? [] : [{ type: 'cancel', only: link.target }] };
}

/** Closes the link's sandbox if a user action has continued with the book. */
export function closeLinkOnReturn(before: BookState, result: ReducerResult): ReducerResult {
  const { state, effects } = result;
  const hasReturned =
    state.reading !== before.reading ||
    state.panel.log !== before.panel.log ||
    effects.some(({ type }) => type === 'exercise-command');
  if (state.link === undefined || !hasReturned) return result;
  const closed = closeLink(state);
  return { state: closed.state, effects: [...closed.effects, ...effects] };
}
