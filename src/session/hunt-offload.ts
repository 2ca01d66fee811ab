import type { TrackedWrite } from '../view/tracked-writes.ts';

/** Everything that determines a hunt's result, as data that can be sent to another thread. */
export interface HuntTask {
  readonly system: string;
  /** The arguments of `use`, without the seed. */
  readonly cluster: string;
  readonly property: string;
  /** The options as typed, such as `{ runs: '500' }`. */
  readonly options: Readonly<Record<string, string>>;
  readonly trackedWrites: readonly TrackedWrite[] | undefined;
}

export interface HuntReport {
  readonly lines: readonly string[];
  readonly row: { readonly runs: number; readonly script?: readonly string[] };
}

export type HuntStatus =
  | { readonly state: 'running'; readonly progressText: string }
  | { readonly state: 'done'; readonly report: HuntReport }
  /** The other thread could not start or finish, so the session runs the hunt itself. */
  | { readonly state: 'unavailable' };

export interface OffloadedHunt {
  poll(): HuntStatus;
  /** Called once, when the hunt has ended or is cancelled. */
  stop(): void;
}

/**
 * Starts a hunt on another thread. The session polls it once per step, so a front end that provides
 * this must return to its event loop between steps. Forks do not inherit it.
 */
export type HuntOffload = (task: HuntTask) => OffloadedHunt;
