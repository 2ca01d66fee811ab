import { withoutEffects } from '../../../reader/controller/book-state.ts';
import type { Presenting } from '../../../reader/presentation/state.ts';
import { playingRun, runAwaitingAnswer } from '../../../reader/state/reader-state.ts';
import { renderPresentationPage } from '../views/presentation-page.ts';
import { renderSandboxPanel } from '../views/sandbox-panel.ts';
import { andThen, applyBookAction } from './book-actions.ts';
import { hasMoreBelow, scrollPanel } from './scroll.ts';
import type { TuiResult, TuiState } from './tui-state.ts';

type State = Presenting<TuiState>;

/** Handles a key on an empty prompt. Returns undefined for keys that work as in the book. */
export function handlePresentationKey(state: State, id: string): TuiResult | undefined {
  switch (id) {
    case 'return':
    case 'C-m':
    case ' ':
    case 'right':
    case 'pagedown':
      return goForward(state);
    case 'left':
    case 'pageup':
      return goBackward(state);
    default:
      if (!/^[1-9]$/.test(id)) return undefined;
      // The question may open as soon as the animation ends.
      return andThen(applyBookAction(state, { type: 'skip-animation' }), (next) =>
        choose({ ...state, ...next }, Number(id) - 1),
      );
  }
}

/** A question that is still below the screen must not be answered by accident. */
const choose = (state: State, index: number): TuiResult =>
  runAwaitingAnswer(state.reading) !== undefined && renderPresentationPage(state).hasMore
    ? turnScreen(state, 1)
    : applyBookAction(state, { type: 'choose', index });

/**
 * Handles the forward key. Scrolls or closes the panel of typed commands if it is open; otherwise
 * finishes the animation, scrolls or takes the next step.
 */
export function goForward(state: State): TuiResult {
  if (state.panel.open)
    return hasMoreBelow(state) ? withoutEffects(scrollPanel(state, 1)) : applyBookAction(state, { type: 'dismiss' });
  return playingRun(state.reading) === undefined && hasMoreBelow(state)
    ? turnScreen(state, 1)
    : applyBookAction(state, { type: 'advance' });
}

function goBackward(state: State): TuiResult {
  if (state.panel.open)
    return renderSandboxPanel(state).top > 0
      ? withoutEffects(scrollPanel(state, -1))
      : applyBookAction(state, { type: 'dismiss' });
  return renderPresentationPage(state).screen > 0
    ? turnScreen(state, -1)
    : applyBookAction(state, { type: 'step-back' });
}

const turnScreen = (state: State, by: 1 | -1): TuiResult =>
  withoutEffects({
    ...state,
    presentation: { ...state.presentation, screen: renderPresentationPage(state).screen + by },
  });
