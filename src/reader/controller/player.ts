import { findPlay } from '../../view/play/captions.ts';
import { forwardAction, openPlayer, type PlayerState, reducePlayer, tickPlayer } from '../playback/player.ts';
import type { BookAction, BookState, ReducerResult } from './book-state.ts';
import { withoutEffects } from './book-state.ts';

/** Handles the actions that an open player takes before the page does. */
export function applyPlayerAction(state: BookState, player: PlayerState, action: BookAction): ReducerResult | undefined {
  switch (action.type) {
    case 'step-player':
    case 'seek-player':
    case 'toggle-player':
    case 'close-player':
      return withoutEffects({ ...state, player: reducePlayer(player, action) });
    case 'advance':
      return applyPlayerAction(state, player, forwardAction(player));
    case 'dismiss':
      return state.overlay === undefined ? applyPlayerAction(state, player, { type: 'close-player' }) : undefined;
    case 'tick':
      return withoutEffects({ ...state, player: tickPlayer(player, action.ms) });
    default:
      return undefined;
  }
}

/** The actions with which the reader turns to something else. */
const CLOSES_PLAYER: ReadonlySet<BookAction['type']> = new Set([
  'choose',
  'submit-line',
  'submit-answer',
  'run-command',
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
export function openPlayerOnOutput(state: BookState, { entry, isReplayed }: Extract<BookAction, { readonly type: 'output' }>): BookState {
  const isShown = (state.link ?? state.panel).log.at(-1) === entry;
  const play = isShown && isReplayed !== true ? findPlay(entry.blocks) : undefined;
  return play === undefined ? state : { ...state, player: openPlayer(play) };
}
