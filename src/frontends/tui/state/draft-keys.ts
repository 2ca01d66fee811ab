import { bookRequestOf } from '../../../commands/prompt/interpret.ts';
import { parseBookCommand } from '../../../lang/book-commands.ts';
import { type LineMeaning, withoutEffects } from '../../../reader/controller/book-state.ts';
import { openQuestionOf } from '../../../reader/controller/disclosure.ts';
import { draftOf, editablePartOf, lastChangeOf, upcomingWrittenPartOf } from '../../../reader/controller/drafts.ts';
import { meaningOf } from '../../../reader/controller/line-meaning.ts';
import { isWrittenExercise } from '../../../reader/state/page-parts.ts';
import { playingRun, revealedParts } from '../../../reader/state/reader-state.ts';
import { addToHistory } from '../../terminal/command-history.ts';
import { applyBookAction } from './book-actions.ts';
import { hasMoreBelow, showDraft } from './scroll.ts';
import type { TuiResult, TuiState } from './tui-state.ts';

// What the keys do beside a draft, which is a written answer that has not been submitted.
//
// The first empty line asks, and a second one directly after it submits. Only `skip` reads on and leaves the draft.

const ASK = 'Press Enter again to submit your draft, or type another line, or skip.';
const SUBMIT_OR_SKIP = 'Your draft is not submitted. Type submit, or skip to go on without it.';
const RAN_AS_COMMAND = 'That is a command. To add it to your draft, end it with a full stop.';

/** The draft that stops Enter from reading on. Another open question, or an example that plays, gets Enter first. */
export function pendingDraftOf(state: TuiState): string | undefined {
  const part = editablePartOf(state);
  const draft = draftOf(state, part);
  if (draft === undefined || draft === state.skippedDraft) return undefined;
  return (openQuestionOf(state) ?? part) === part && playingRun(state.reading) === undefined ? draft : undefined;
}

/** Handles an empty line. Undefined if it has nothing to do with a draft. */
export function handleEmptyLine(state: TuiState, submits: boolean): TuiResult | undefined {
  if (pendingDraftOf(state) === undefined) return undefined;
  if (submits) return applyBookAction(state, { type: 'submit-line', line: 'submit' });
  return hasMoreBelow(state)
    ? undefined
    : withoutEffects({ ...showDraft(state), enterSubmits: true, canRecallLine: false, notice: ASK });
}

/** Reads on, as Space and `next` do. They neither submit a draft nor leave it behind. */
export const advanceUnlessDraft = (state: TuiState): TuiResult =>
  pendingDraftOf(state) === undefined
    ? applyBookAction(state, { type: 'advance' })
    : withoutEffects({ ...state, notice: SUBMIT_OR_SKIP });

/** Runs a command. Beside a draft, `skip` goes on even if the question has been answered. */
export function runCommand(state: TuiState, line: string): TuiResult {
  const draft = pendingDraftOf(state);
  const verb = draft === undefined ? undefined : parseBookCommand(bookRequestOf(line) ?? line)?.verb;
  if (verb === 'next') return advanceUnlessDraft(state);
  if (draft === undefined || verb !== 'skip') return applyBookAction(state, { type: 'run-command', line });

  const skipped = { ...state, skippedDraft: draft };
  return applyBookAction(
    skipped,
    openQuestionOf(state) === undefined ? { type: 'advance' } : { type: 'pass-question' },
  );
}

/** Prepares the next key, after a line was entered in the state `before`: ↑ may recall the line. */
export function prepareNextKey(state: TuiState, before: TuiState, line: string, kind: LineMeaning['kind']): TuiState {
  if (kind === 'text') return { ...state, canRecallLine: false };
  const upcoming = upcomingWrittenPartOf(state);
  const part = upcoming ?? revealedParts(state.reading).at(-1);
  if (!isWrittenExercise(part) || state.presentation !== undefined) return state;

  if (kind === 'undo') {
    const added = lastChangeOf(before)?.added ?? '';
    const editor = { ...state.editor, history: addToHistory(state.editor.history, [added]) };
    return { ...state, editor, canRecallLine: added !== '' };
  }

  // "Find the leader" and "Stop selling" are commands, but may be meant as the answer.
  const isPhrase = kind === 'command' && /\s.*\w$/.test(line) && state.reading === before.reading;
  const mayBeAnswer =
    isPhrase && (upcoming ?? openQuestionOf(state)) === part && meaningOf(before, `${line}.`).kind === 'text';
  const notice = state.notice ?? (mayBeAnswer ? RAN_AS_COMMAND : undefined);
  return { ...state, notice, canRecallLine: isPhrase || kind === 'refused' };
}
