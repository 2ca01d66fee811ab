import type { MachineId, OpId } from '../../core/ids.ts';

// What passes between the simulator and a learner's code. Payloads are JSON text, so that the two
// share no objects.

export const VERBS = ['set', 'read', 'add', 'cas'] as const;
export type Verb = (typeof VERBS)[number];

export type DiskRecord = readonly [key: string, json: string];

/** A `send` expects nothing back. An `ask` gets what the receiver's `onMessage` returns as an `answer` with its `id`. */
export type PeerMessage =
  | { readonly kind: 'send'; readonly body: string }
  | { readonly kind: 'ask' | 'answer'; readonly id: string; readonly body: string };

export interface BootInput {
  readonly kind: 'boot';
  readonly self: MachineId;
  readonly nodes: readonly string[];
  readonly seed: number;
  readonly disk: readonly DiskRecord[];
}

export type Input =
  | BootInput
  | {
      readonly kind: 'request';
      readonly call: OpId;
      readonly verb: Verb;
      readonly args: readonly (string | number | null)[];
    }
  | { readonly kind: 'message'; readonly from: MachineId; readonly message: PeerMessage }
  | { readonly kind: 'timer' | 'flushed'; readonly id: number };

export interface Reply {
  readonly kind: 'reply';
  readonly call: OpId;
  readonly verb: Verb;
  /** Null unless the operation is a `read` or `cas`. */
  readonly value: string | number | boolean | null;
}

/** The progress of an `ask`: it waits for `need` answers from the nodes `of`, and has those of the nodes `have`. */
export interface Wait {
  readonly kind: 'wait';
  readonly body: string;
  readonly need: number;
  readonly of: readonly MachineId[];
  readonly have: readonly MachineId[];
}

export type Output =
  | Reply
  | Wait
  | { readonly kind: 'refusal'; readonly call: OpId; readonly reason: string }
  | { readonly kind: 'send'; readonly to: MachineId; readonly message: PeerMessage }
  | { readonly kind: 'timer'; readonly id: number; readonly ms: number; readonly repeats: boolean }
  | { readonly kind: 'cancel'; readonly id: number }
  | { readonly kind: 'flush'; readonly id: number }
  | { readonly kind: 'write'; readonly record: DiskRecord }
  | { readonly kind: 'log'; readonly text: string };

/** A fault of the code itself, which stops its node. */
export interface Defect {
  /** Begins with the file and, if it is known, the line. */
  readonly text: string;
  /** True for an endless loop or unbounded memory, which are slow to reproduce. */
  readonly isRunaway: boolean;
}

export interface StepResult {
  readonly outputs: readonly Output[];
  /** The line of the last function or loop that ran. */
  readonly line: number;
  readonly defect: Defect | undefined;
}

/** One evaluation of the file. Its results depend only on its inputs so far, and their times. */
export type Instance = (input: Input, nowMs: number) => StepResult;

/** A compiled file. */
export interface Engine {
  readonly file: string;
  /** The operations that the file defines. */
  readonly verbs: readonly Verb[];
  readonly instantiate: () => Instance;
}

/** What the realm needs from the node that is running. */
export interface RealmHost {
  nowMs(): number;
  random(): number;
}

/**
 * A realm is the separate set of globals, with its own microtask queue, in which a learner's code runs. These are the
 * parts that come from inside it (frontends/labs implements them). Values for the code are made with them, so that they
 * have the realm's prototypes, and so that promise callbacks run on its queue, within a step.
 */
export interface Realm {
  /** The built-in globals, by name. */
  readonly globals: Readonly<Record<string, unknown>>;
  /** The error that the code throws to decline a request. It is not a defect. */
  readonly Refused: ErrorConstructor;
  readonly parseJson: (json: string) => unknown;
  readonly toArray: <T>(items: readonly T[]) => T[];
  readonly createPromise: <T>(executor: (resolve: (value: T) => void) => void) => Promise<T>;
  /** Calls `work` now, and passes on its result or error, after awaiting it if it is a promise. */
  readonly attempt: (work: () => unknown, onValue: (value: unknown) => void, onError: (error: unknown) => void) => void;
  /**
   * Returns `value`. If that is a promise, its rejection is noted for `takeUnhandled`. The code is rewritten to pass the
   * results of `new` and of async functions through this.
   */
  readonly track: <T>(value: T) => T;
  /** Returns and forgets the errors of the rejected promises that nothing has handled. */
  readonly takeUnhandled: () => readonly unknown[];
}

/**
 * Controls a realm from outside. Only a front end can provide one. It is unrelated to the reader's sandbox, which is a
 * cluster for trying commands. A step is the handling of one `Input`.
 */
export interface Sandbox {
  /** Makes the realm deterministic, with the time and random numbers of `host`. Call it before any code runs. */
  prepare(host: RealmHost): Realm;
  /** Evaluates an expression. Stack traces call its source `name`. */
  evaluate(expression: string, name: string): unknown;
  /** Runs the realm's microtasks, unless the caller knows of none. Entering the realm costs more than most steps do. */
  endStep(mayHaveMicrotasks: boolean): void;
  /** Says what the code has used up, if anything. `step` identifies the running handler. */
  checkResources(step: number): 'time' | 'memory' | undefined;
}
