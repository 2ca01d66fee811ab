import { isBareNumber } from '../../../reader/controller/line-meaning.ts';
import { LABELS } from '../../../reader/wording/labels.ts';
import { type InputEvent, keyId } from '../../terminal/keys.ts';
import { handleEditorInput, replaceEditorText } from '../../terminal/line-editor.ts';
import type { TuiState } from './tui-state.ts';

// Over a list, a numbered page or the player, `2` may mean an item, so it must not answer the question behind them.
// The number is held at the prompt, because words may follow it, as in `540 ms`.

/** True if `line` is only a number, and a list, a numbered page or the player covers the page. */
export function isHeldNumber({ overlay, player, presentation }: TuiState, line: string): boolean {
  const showsItems = overlay !== undefined && (overlay.kind !== 'page' || overlay.isNumbered === true);
  // In a presentation, a digit would vote at once, before the question is back on the screen.
  const hidesVote = overlay !== undefined && presentation !== undefined;
  return (showsItems || hidesVote || player !== undefined) && isBareNumber(line);
}

/** True for a key that discards a held number, and then acts on the overlay or the player. */
export function discardsNumber(state: TuiState, event: InputEvent): boolean {
  if (event.type !== 'key' || !isHeldNumber(state, state.editor.line.text)) return false;
  // ← and → step the player or the presentation. Otherwise they move the cursor within the number.
  const stepKeys = state.player === undefined && state.presentation === undefined ? [] : ['left', 'right'];
  return ['escape', 'up', 'down', 'pageup', 'pagedown', ...stepKeys].includes(keyId(event));
}

/** Edits a held number, or refuses it on Enter. Undefined if there is none, or if the event adds words to it. */
export function holdNumber(state: TuiState, event: InputEvent): TuiState | undefined {
  if (!isHeldNumber(state, state.editor.line.text + (event.type === 'key' ? '' : event.text))) return undefined;

  const notice = state.overlay?.kind === 'page' ? LABELS.numberOverPage : LABELS.numberOverList;
  const { editor, outcome } = handleEditorInput(state.editor, event);
  if (outcome.type === 'submit') return { ...state, editor: replaceEditorText(state.editor, ''), notice };
  // The host of a presentation does not press Enter after a digit, so they get the notice at once.
  return { ...state, editor, notice: state.presentation === undefined ? undefined : notice };
}
