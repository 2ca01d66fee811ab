import type { Chapter } from '../../book/types.ts';
import { openSession } from '../../commands/index.ts';
import { JobRunner } from '../../reader/controller/job-runner.ts';
import { BookStore } from '../../reader/controller/store.ts';
import { startPresentation } from '../../reader/presentation/start.ts';
import type { PresentationPosition } from '../../reader/presentation/state.ts';
import { EXIT_CODE } from '../exit-codes.ts';
import { supportsColour } from '../io/output.ts';
import { NODE_HOST } from './node-host.ts';
import { prefetchNextPage } from './prefetch.ts';
import { performEffect, runScreen } from './run-screen.ts';
import { createTuiState, reduce } from './state/reducer.ts';
import type { TuiAction, TuiState, TuiStore } from './state/tui-state.ts';

export interface PresentationOptions {
  readonly chapter: Chapter;
  readonly position?: PresentationPosition | undefined;
  readonly ascii: boolean;
  readonly notice?: string | undefined;
  /** Called once the simulator has loaded and the store accepts actions. */
  readonly onOpen?: (store: TuiStore) => void;
  /** Called when the screen closes, also on a signal. Returns a last message, if any. */
  readonly onClose?: () => string | undefined;
}

/**
 * Presents a chapter full screen and resolves with the exit code. The host's reading progress and
 * command history are neither read nor written.
 */
export async function openPresentation({
  chapter,
  position,
  ascii,
  notice,
  onOpen,
  onClose,
}: PresentationOptions): Promise<number> {
  const { stdout } = process;
  const jobs = new JobRunner(openSession, NODE_HOST, (action) => store.dispatch(action));
  const state = createTuiState({
    ...startPresentation(chapter, position),
    size: { columns: stdout.columns || 80, rows: stdout.rows || 24 },
    look: { colour: supportsColour(stdout), ascii },
    history: [],
    notice,
  });
  const store: TuiStore = new BookStore(state, {
    reduce: (current: TuiState, action: TuiAction) =>
      reduce(current, action, (line, cursor) => jobs.complete(current, line, cursor)),
    schedule: NODE_HOST.schedule,
    performEffect: (effect, current) => performEffect(effect, current, jobs),
    onChange: (current, before) => {
      if (current.presentation?.step !== before.presentation?.step) prefetchNextPage(current, jobs);
    },
  });
  const begin = (): void => {
    store.dispatch({ type: 'opened', at: undefined });
    onOpen?.(store);
  };
  await runScreen(store, begin, () => onClose?.());
  return store.state.exitCode ?? EXIT_CODE.ok;
}
