import { draftOf, editablePartOf, editDraft, textToEdit } from '../../../reader/controller/drafts.ts';
import { isShort, meaningOf } from '../../../reader/controller/line-meaning.ts';
import type { Drafts } from '../../../reader/progress/drafts.ts';
import type { TuiState } from './tui-state.ts';

// At a written question, the answer and commands are typed in the same field. This module decides which
// of the field's text belongs to the draft, so that a command never replaces it.

/** The content of the open answer field. */
export interface TypedAnswer {
  readonly text: string;
  /** The text that the reader has deleted to type another line, which may turn out to be a command. */
  readonly cleared: string;
}

export type AnswerFieldAction =
  /** The field has opened, or its text has changed. */
  | { readonly type: 'answer-typed'; readonly text: string }
  /** The field has closed. With `submit`, its text is entered next. With `cancel`, an `edit` ends too. */
  | { readonly type: 'answer-closed'; readonly reason: FieldExit };

export type FieldExit = 'submit' | 'cancel' | 'leave';

/** The field shows one row. */
export const asOneLine = (text: string): string => text.replace(/[\n\t]+/g, ' ');

const isAnswerText = (state: TuiState, text: string): boolean => meaningOf(state, text.trim()).kind === 'text';

/** What the reader has written in the field, as opposed to a command. */
function proseOf(state: TuiState, { text, cleared }: TypedAnswer): string {
  // A few words may be the start of a command.
  if (cleared !== '') return !isShort(text.trim()) && isAnswerText(state, text) ? text : cleared;
  // An answer may open with a question, so only Enter makes a long line a command.
  return !isShort(text.trim()) || isAnswerText(state, text) ? text : '';
}

/** After `edit`, the field's prose replaces the draft. Otherwise it is added to it. */
function addToDraft(state: TuiState, typed: TypedAnswer | undefined): TuiState {
  const part = editablePartOf(state);
  const prose = typed === undefined ? '' : proseOf(state, typed);
  if (part === undefined || prose.trim() === '' || prose === asOneLine(textToEdit(state))) return state;

  const earlier = state.offer?.kind === 'edit' ? undefined : draftOf(state, part);
  const { drafts } = editDraft(state, part, earlier === undefined ? prose : `${earlier.trimEnd()} ${prose}`);
  return { ...state, drafts };
}

/** The drafts to store, with the text of the open field. */
export const draftsToSave = (state: TuiState): Drafts => addToDraft(state, state.typedAnswer).drafts;

export function reduceAnswerField(state: TuiState, action: AnswerFieldAction): TuiState {
  const typed = state.typedAnswer ?? { text: '', cleared: '' };
  if (action.type === 'answer-typed') {
    const cleared = action.text === '' ? textToKeep(state, typed) : typed.cleared;
    return { ...state, typedAnswer: { text: action.text, cleared } };
  }

  const closed = { ...state, typedAnswer: undefined };
  switch (action.reason) {
    case 'submit':
      return isAnswerText(state, typed.text) ? closed : addToDraft(closed, { ...typed, text: '' });
    case 'cancel':
      return { ...addToDraft(closed, typed), offer: undefined, notice: undefined };
    case 'leave':
      return addToDraft(closed, typed);
  }
}

/** Several words that are deleted at once are kept. A last word or letter is the end of deliberate deleting. */
function textToKeep(state: TuiState, typed: TypedAnswer): string {
  const prose = /\S\s+\S/.test(typed.text) ? proseOf(state, typed) : typed.cleared;
  return prose === '' && state.offer?.kind === 'edit' ? asOneLine(textToEdit(state)) : prose;
}
