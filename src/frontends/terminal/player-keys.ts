import { forwardAction, isLastStep, type PlayerAction, type PlayerState } from '../../reader/playback/player.ts';
import { type Line, styled } from '../../view/block.ts';

/** The player's keys and symbols, for `?`. */
export const PLAYER_HELP: readonly (readonly [key: string, help: string])[] = [
  ['← →', 'go one step back or forward (also PgUp, PgDn)'],
  ['Enter', 'go forward, and close the player after the last step'],
  ['Space', 'play or pause'],
  ['Home, End', 'go to the first or last step'],
  ['Esc', 'close the player'],
  ['letters', 'type a command, which closes the player'],
  ['●━━▶  ●──▶', 'a message of this step, and of an earlier one'],
  ['●━━▶✗', 'a message that was lost'],
  ['▶  ◆', 'a row and a node that changed in this step'],
  ['░', 'a partition'],
];

/** `id` is a key's name or text. */
export function playerActionForKey(player: PlayerState, id: string): PlayerAction | undefined {
  switch (id) {
    case 'return':
    case 'C-m':
      return forwardAction(player);
    case 'right':
    case 'pagedown':
      return { type: 'step-player', by: 1 };
    case 'left':
    case 'pageup':
      return { type: 'step-player', by: -1 };
    case 'home':
    case 'end':
      return { type: 'seek-player', step: id === 'home' ? 0 : player.play.steps.length - 1 };
    case ' ':
      return { type: 'toggle-player' };
    case 'escape':
    case 'C-c':
      return { type: 'close-player' };
    default:
      return undefined;
  }
}

export function playerKeyHint(player: PlayerState): Line {
  const hint = (key: string, action: string): Line => [styled(key, 'strong'), ` ${action}   `];
  const isAtEnd = isLastStep(player);
  return [
    ...hint('← →', 'step'),
    ...hint('Space', player.isPlaying ? 'pause' : isAtEnd ? 'replay' : 'play'),
    ...(isAtEnd ? hint('Enter', 'continues') : hint('Esc', 'close')),
    styled('? keys', 'dim'),
  ];
}
