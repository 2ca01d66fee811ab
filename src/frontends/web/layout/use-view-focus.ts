import { useEffect, useRef } from 'react';
import type { View } from '../state/page-state.ts';

/** Moves the focus to a new view's title, unless it is in the panel, which has only changed size. A level focuses its prompt. */
export function useViewFocus(view: View | 'level'): void {
  const shown = useRef(view);
  useEffect(() => {
    if (shown.current === view) return;
    shown.current = view;
    const focused = document.activeElement;
    if (view === 'level' || (focused?.closest('.cluster-panel') && focused.checkVisibility())) return;
    document
      .querySelector<HTMLElement>(view === 'playground' ? '.playground h1' : '#book-text h1')
      ?.focus({ preventScroll: true });
  }, [view]);
}
