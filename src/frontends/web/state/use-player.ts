import { useCallback, useEffect } from 'react';
import type { BookAction } from '../../../reader/controller/book-state.ts';
import { stepDurationMs, TRAVEL_MS, travelProgress } from '../../../reader/playback/player.ts';
import type { Book } from '../book-context.ts';
import { useReducedMotion, useTicks } from './use-animation.ts';

/**
 * Starts a player that has just opened, lets its time pass, and gives it the terminal's keys.
 *
 * The player shows the steps of `play`. A step has two phases: its messages travel for `TRAVEL_MS`, and then the
 * picture rests while the caption is read. A reader who prefers reduced motion starts the player by hand, and sees no
 * travel.
 */
export function usePlayer({ state: { player, speed = 1 }, dispatch }: Book): void {
  const reducedMotion = useReducedMotion();
  const play = player?.play;
  const isAtStart = player?.step === 0 && player.elapsedMs === 0 && !player.isPlaying;
  const isTravelling = player !== undefined && travelProgress(player) < 1;
  const restMs = player?.isPlaying === true && !isTravelling ? stepDurationMs(player) - player.elapsedMs : undefined;

  useEffect(() => {
    if (isAtStart && !reducedMotion) dispatch({ type: 'toggle-player' });
    else if (isTravelling && reducedMotion) dispatch({ type: 'tick', ms: TRAVEL_MS });
  }, [isAtStart, isTravelling, reducedMotion, dispatch]);

  const tickAtSpeed = useCallback(
    ({ ms }: { readonly ms: number }) => dispatch({ type: 'tick', ms: ms * speed }),
    [speed, dispatch],
  );
  useTicks(isTravelling && !reducedMotion, tickAtSpeed);

  // Nothing moves for the rest of a step, so it needs no frames.
  useEffect(() => {
    if (restMs === undefined) return undefined;
    const timer = setTimeout(() => dispatch({ type: 'tick', ms: restMs }), restMs / speed);
    return () => clearTimeout(timer);
  }, [restMs, speed, dispatch]);

  useEffect(() => (play === undefined ? undefined : lendFocus()), [play]);

  useEffect(() => {
    if (play === undefined) return undefined;
    const handleKey = (event: KeyboardEvent): void => {
      const action = KEYS[event.key];
      const hasModifier = event.ctrlKey || event.metaKey || event.altKey || event.shiftKey;
      if (action === undefined || event.isComposing || hasModifier || isUsedByFocus(event.key)) return;
      event.preventDefault();
      event.stopPropagation();
      dispatch(action);
    };
    document.addEventListener('keydown', handleKey, { capture: true });
    return () => document.removeEventListener('keydown', handleKey, { capture: true });
  }, [play, dispatch]);
}

/**
 * Moves the focus from a control that opened the player, or that the player hides, to the play
 * button, so that Space pauses instead of starting again. From the lesson's button it moves to the
 * next step, so that Enter keeps going. Returns how to give the focus back once the player has gone.
 */
function lendFocus(): (() => void) | undefined {
  const opener = document.activeElement;
  const isVisible = (element: Element): boolean => element.checkVisibility({ visibilityProperty: true });
  if (!(opener instanceof HTMLElement)) return undefined;
  const keepsFocus = isVisible(opener) && !opener.matches('.example-actions *, .play-output *');
  if (keepsFocus) return undefined;

  const isReadingOn = opener.matches('.next-step *, [data-part]');
  const selector = isReadingOn ? '.player-forward' : '[data-action="toggle-player"]';
  Array.from(document.querySelectorAll<HTMLElement>(selector)).find(isVisible)?.focus({ preventScroll: true });
  return () => {
    if (document.activeElement === document.body) opener.focus({ preventScroll: true });
  };
}

const KEYS: Readonly<Record<string, BookAction>> = {
  ArrowLeft: { type: 'step-player', by: -1 },
  ArrowRight: { type: 'step-player', by: 1 },
  PageUp: { type: 'step-player', by: -1 },
  PageDown: { type: 'step-player', by: 1 },
  Home: { type: 'seek-player', step: 0 },
  End: { type: 'seek-player', step: Infinity },
  Enter: { type: 'advance' },
  ' ': { type: 'toggle-player' },
  Escape: { type: 'close-player' },
};

/**
 * True if the focused element needs this key itself. As in the terminal, an empty prompt leaves the keys to the player.
 */
function isUsedByFocus(key: string): boolean {
  const focused = document.activeElement;
  if (document.querySelector('dialog[open], [role=menu]') !== null || focused?.matches('input:not([type=range])'))
    return true;
  // The landing page's story starts by itself, so the keys still scroll that page.
  if (document.querySelector('.landing-cluster:not(:focus-within)') !== null) return true;
  // A presentation clicker, which sends Page Up and Page Down, still works after the speed has been chosen.
  if (focused instanceof HTMLSelectElement) return !key.startsWith('Page');
  if (focused instanceof HTMLTextAreaElement) return focused.value !== '';
  if (key === 'Enter' || key === ' ') return focused?.matches('a, button, summary, [role=button]') === true;
  // The toolbar is the diagram, in which the arrows move between nodes and links.
  return key.startsWith('Arrow') && focused?.matches('[role=toolbar] *') === true;
}
