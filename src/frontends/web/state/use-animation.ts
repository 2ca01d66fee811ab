import { useEffect } from 'react';
import { playingRun, runStateOf } from '../../../reader/state/reader-state.ts';
import type { Book } from '../book-context.ts';
import { useMediaQuery } from './use-media-query.ts';

export const useReducedMotion = (): boolean => useMediaQuery('(prefers-reduced-motion: reduce)');

/** Advances the playing example on each frame. With reduced motion, shows its result at once. */
export function useAnimation({ state: { reading }, dispatch }: Book): void {
  const reducedMotion = useReducedMotion();
  const playing = playingRun(reading);
  const recording = playing && runStateOf(reading, playing).recording;
  useTicks(recording !== undefined && !reducedMotion, dispatch);
  useEffect(() => {
    if (recording !== undefined && reducedMotion) dispatch({ type: 'skip-animation' });
  }, [recording, reducedMotion, dispatch]);
}

/** While `isActive`, reports the real time that has passed on each frame. */
export function useTicks(
  isActive: boolean,
  dispatch: (tick: { readonly type: 'tick'; readonly ms: number }) => void,
): void {
  useEffect(() => {
    if (!isActive) return undefined;
    let last: number | undefined;
    let frame = requestAnimationFrame(function tick(now: number): void {
      frame = requestAnimationFrame(tick);
      dispatch({ type: 'tick', ms: now - (last ?? now) });
      last = now;
    });
    return () => cancelAnimationFrame(frame);
  }, [isActive, dispatch]);
}
