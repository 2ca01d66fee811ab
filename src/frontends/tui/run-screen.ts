import type { JobRunner } from '../../reader/controller/job-runner.ts';
import { loadSystems } from '../../systems/index.ts';
import { openScreen } from './ink/screen.ts';
import type { ProgressSaver } from './progress-saver.ts';
import type { TuiEffect, TuiState, TuiStore } from './state/tui-state.ts';
import { renderScreenText } from './views/frame.ts';

/**
 * Paints the first frame before loading the systems and Ink, which dominate startup time. The
 * terminal buffers input meanwhile. `save` runs on every exit path, and returns what was lost.
 */
export async function runScreen(store: TuiStore, begin: () => void, save: () => string | undefined): Promise<void> {
  const screen = openScreen(process);
  screen.onClose(save);
  try {
    screen.painter.write(renderScreenText(store.state));
    screen.painter.paint();
    await loadSystems();
    begin();
    const { showBook } = await import('./ink/app.tsx');
    await showBook(store, process, screen);
  } finally {
    screen.close();
  }
}

/** Without a `saver`, typed commands are not stored. */
export function performEffect(effect: TuiEffect, state: TuiState, jobs: JobRunner, saver?: ProgressSaver): void {
  if (effect.type === 'save-history') saver?.addToHistory(effect.lines);
  else jobs.perform(effect, state);
}
