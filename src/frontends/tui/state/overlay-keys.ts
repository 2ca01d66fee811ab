import type { Overlay } from '../../../reader/controller/book-state.ts';
import { withoutEffects } from '../../../reader/controller/book-state.ts';
import { computeLayout } from '../views/layout.ts';
import { maxOverlayScroll } from '../views/overlay.ts';
import { applyBookAction } from './book-actions.ts';
import type { TuiResult, TuiState } from './tui-state.ts';

const SCROLL_DELTAS: Readonly<Record<string, number>> = { up: -1, down: 1, home: -1_000_000, end: 1_000_000 };

/**
 * Handles a key in an overlay: arrows move, Enter opens the selection, and any other key closes the
 * overlay.
 */
export function handleOverlayKey(state: TuiState, overlay: Overlay, id: string): TuiResult {
  const pageRows = computeLayout(state).bodyHeight;
  const pageStep = Math.min(10, pageRows);
  const delta = id === 'pagedown' ? pageStep : id === 'pageup' ? -pageStep : SCROLL_DELTAS[id];
  if (overlay.kind === 'page') {
    const last = maxOverlayScroll(state, overlay);
    // A presentation remote has no Esc key, so it needs another way to close the overlay.
    if (state.presentation !== undefined && id === 'pagedown' && overlay.scrollOffset >= last)
      return applyBookAction(state, { type: 'dismiss' });
    const rows = (id === 'return' || id === ' ') && overlay.scrollOffset < last ? Math.max(1, pageRows - 2) : delta;
    if (rows === undefined) return applyBookAction(state, { type: 'dismiss' });
    return withoutEffects({
      ...state,
      overlay: { ...overlay, scrollOffset: Math.max(0, Math.min(last, overlay.scrollOffset + rows)) },
    });
  }
  if (delta !== undefined) return applyBookAction(state, { type: 'move-overlay-selection', by: delta });
  return applyBookAction(
    state,
    id === 'return' ? { type: 'open-overlay-item', index: overlay.selected } : { type: 'dismiss' },
  );
}
