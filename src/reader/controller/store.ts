import type { BookState } from './book-state.ts';
import type { ReaderHost } from './host.ts';

export interface StoreOptions<State, Action, Effect> {
  /** `reduceBook`, or a front end's reducer that wraps it to add view state. */
  readonly reduce: (state: State, action: Action) => { readonly state: State; readonly effects: readonly Effect[] };
  readonly performEffect: (effect: Effect, state: State) => void;
  readonly schedule: ReaderHost['schedule'];
  readonly onChange?: (state: State, before: State) => void;
}

/** Holds the state. Actions are reduced synchronously; notifications to subscribers are batched. */
export class BookStore<State extends BookState, Action, Effect> {
  private currentState: State;
  private readonly listeners = new Set<() => void>();
  private scheduled = false;
  private readonly options: StoreOptions<State, Action, Effect>;

  constructor(state: State, options: StoreOptions<State, Action, Effect>) {
    this.currentState = state;
    this.options = options;
  }

  get state(): State {
    return this.currentState;
  }

  dispatch(action: Action): void {
    const before = this.currentState;
    const { state, effects } = this.options.reduce(before, action);
    this.currentState = state;
    if (state !== before) {
      this.options.onChange?.(state, before);
      this.scheduleNotify();
    }
    for (const effect of effects) this.options.performEffect(effect, state);
  }

  /** An arrow function, because React needs a stable, bound reference. */
  readonly subscribe = (listener: () => void): (() => void) => {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  };

  private scheduleNotify(): void {
    if (this.scheduled) return;
    this.scheduled = true;
    this.options.schedule(() => {
      this.scheduled = false;
      for (const listener of this.listeners) listener();
    });
  }
}
