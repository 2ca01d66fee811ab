import { findPlay } from '../../view/play/captions.ts';
import type { Play } from '../../view/view-model.ts';
import { forwardAction, isLastStep, openPlayer, type PlayerAction, reducePlayer } from '../playback/player.ts';
import type { RunPart } from '../state/page-parts.ts';
import {
  expandedParts,
  playOf,
  type ReaderState,
  revealAfterPlay,
  runStateOf,
  withRunState,
} from '../state/reader-state.ts';
import { type BookAction, type BookState, type ReducerResult, withoutEffects } from './book-state.ts';

// Connects the player (playback/player.ts) to the book. The player shows a `Play`: the steps of the command with the
// number `play.n`. That comes either from an example's recording, or from the output of a `play` that the reader typed.
// The identity of the `Play` tells which.

/** While the player is open, the actions that would move through the page move through its steps. */
export function redirectToPlayer({ player, overlay }: BookState, action: BookAction): BookAction {
  if (player === undefined) return action;
  if (action.type === 'advance') return forwardAction(player);
  // At the first step, a presenter's `step-back` goes to the presentation.
  if (action.type === 'step-back' && player.step > 0) return { type: 'step-player', by: -1 };
  return action.type === 'dismiss' && overlay === undefined ? { type: 'close-player' } : action;
}

export function applyPlayerAction(state: BookState, action: PlayerAction): BookState {
  if (state.player === undefined) return state;
  const player = reducePlayer(state.player, action);
  return {
    ...state,
    player,
    reading: player === undefined ? revealAfterPlay(state.reading, state.player.play) : state.reading,
  };
}

/** An example's steps are found when they are first asked for, and then kept in its recording. */
export function playExample(state: BookState, run: RunPart): ReducerResult {
  const { recording, state: runState } = runStateOf(state.reading, run);
  const scene = state.reading.scenes[state.reading.scene];
  if (runState !== 'done' || recording === undefined || scene === undefined) return withoutEffects(state);
  if (recording.play !== undefined) return withoutEffects(showExamplePlay(state, run, recording.play));
  return { state, effects: [{ type: 'find-play', scene, run, recording }] };
}

export function showExamplePlay(state: BookState, run: RunPart, play: Play): BookState {
  const { recording } = runStateOf(state.reading, run);
  // The reader may have left the page while the steps were being found.
  if (recording === undefined || !expandedParts(state.reading).includes(run)) return state;
  const reading = withRunState(state.reading, run, { recording: { ...recording, play }, isPlayed: true });
  return { ...state, reading, player: openPlayer(play) };
}

/** The actions with which the reader turns to something else. */
const CLOSES_PLAYER: ReadonlySet<BookAction['type']> = new Set([
  'choose',
  'submit-line',
  'submit-answer',
  'written-input',
  'run-command',
  'click-command',
  'open-link',
  'close-link',
  'follow-link',
  'select-example',
  'try-example',
  'pass-question',
  'open-overlay-item',
  'go-to-position',
  'replace-chapter',
]);

export const closePlayerFor = (state: BookState, { type }: BookAction): BookState =>
  state.player !== undefined && CLOSES_PLAYER.has(type) ? { ...state, player: undefined } : state;

/** Opens the player if a command has just printed the steps of `play`. */
export function openPlayerOnOutput(
  state: BookState,
  { entry, isReplayed }: Extract<BookAction, { readonly type: 'output' }>,
): BookState {
  // Output from a link that has been closed never reaches the log, and a replayed bookmark must not open the player.
  const isShown = (state.link ?? state.panel).log.at(-1) === entry;
  const play = isShown && isReplayed !== true ? findPlay(entry.blocks) : undefined;
  return play === undefined ? state : { ...state, player: openPlayer(play) };
}

/**
 * The number of the first typed command whose output would announce what the player has yet to show. Infinity if there
 * is none.
 */
export function firstUnplayedCommand({ player, link, panel }: BookState): number {
  const isFromLog = player !== undefined && findPlay((link ?? panel).log.at(-1)?.blocks ?? []) === player.play;
  return isFromLog && !isLastStep(player) ? player.play.n : Number.POSITIVE_INFINITY;
}

/** The example of the lesson that the player is showing. */
export const playedExample = ({ player, reading }: BookState): RunPart | undefined =>
  player &&
  expandedParts(reading).find((part): part is RunPart => part.kind === 'run' && playOf(reading, part) === player.play);

/** The page as it is drawn beside the player: the played command has no result until the last step. */
export function withoutUnplayedResults(state: BookState): ReaderState {
  const { player, reading } = state;
  const run = playedExample(state);
  if (player === undefined || run === undefined || isLastStep(player)) return reading;
  const steps = runStateOf(reading, run).recording?.steps ?? [];
  // Shows only the example's commands before the played one.
  return withRunState(reading, run, { shownSteps: steps.findLastIndex(({ n }) => n < player.play.n) + 1 });
}
