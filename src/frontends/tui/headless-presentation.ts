import type { Chapter } from '../../book/types.ts';
import { JobRunner } from '../../reader/controller/job-runner.ts';
import { startPresentation } from '../../reader/presentation/start.ts';
import type { PresentationPosition, Presenting } from '../../reader/presentation/state.ts';
import { monitoredSessions } from '../io/lesson-progress.ts';
import { keyEvent } from '../terminal/keys.ts';
import { NODE_HOST } from './node-host.ts';
import { createTuiState, reduce } from './state/reducer.ts';
import type { TuiAction, TuiState } from './state/tui-state.ts';
import { renderScreenText } from './views/frame.ts';

export interface HeadlessOptions extends Partial<Pick<TuiState, 'size' | 'look'>> {
  readonly position?: PresentationPosition | undefined;
  /** See `SessionOptions`. */
  readonly listsRecentKeys?: boolean;
}

/**
 * Computes a presentation's frames without a terminal or a clock. Each action runs its simulations
 * to completion, and animations advance only on `tick` actions. The systems must be loaded first.
 */
export class HeadlessPresentation {
  private currentState: Presenting<TuiState>;
  private readonly tasks: (() => void)[] = [];
  private readonly jobs: JobRunner;

  constructor(
    chapter: Chapter,
    {
      size = { columns: 80, rows: 24 },
      look = { colour: false, ascii: false },
      position,
      listsRecentKeys,
    }: HeadlessOptions = {},
  ) {
    const open = monitoredSessions(chapter.file);
    this.jobs = new JobRunner(
      (options) => open({ ...options, listsRecentKeys }),
      { ...NODE_HOST, nowMs: () => 0, schedule: (task) => void this.tasks.push(task) },
      (action) => this.apply(action),
    );
    const start = startPresentation(chapter, position);
    this.currentState = { ...createTuiState({ ...start, size, look, history: [] }), presentation: start.presentation };
    this.dispatch({ type: 'opened', at: undefined });
  }

  get state(): Presenting<TuiState> {
    return this.currentState;
  }

  get screen(): string {
    return renderScreenText(this.currentState);
  }

  /** Several actions arrive together, before any simulation runs. */
  dispatch(...actions: readonly TuiAction[]): void {
    for (const action of actions) this.apply(action);
    while (this.tasks.length > 0) this.tasks.shift()?.();
  }

  /** Presses a named key, such as `pagedown`, and skips the animation that it starts. */
  press(name: string): void {
    this.dispatch({ type: 'input', event: keyEvent(name) });
    this.dispatch({ type: 'skip-animation' });
  }

  private apply(action: TuiAction): void {
    const { state, effects } = reduce(this.currentState, action);
    this.currentState = { ...this.currentState, ...state };
    for (const effect of effects) if (effect.type !== 'save-history') this.jobs.perform(effect, state);
  }
}
