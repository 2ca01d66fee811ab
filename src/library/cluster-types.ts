import type { ClusterState, ResultRow, StoredValue } from '../view/json-types.ts';

/** A simulated cluster. The values that it returns are copies, which later commands leave alone. */
export interface Cluster {
  /**
   * Runs commands, separated by `;` or newlines, and returns the result of the last. The outcomes
   * `fail` and `unknown` are returned like any other. Nothing runs if there is a syntax error;
   * after any other error, the commands before it remain in effect.
   *
   * @throws CommandError if a command is malformed, refused or cancelled.
   * @throws ExpectationError if an `expect` does not hold.
   */
  run(commands: string, options?: RunOptions): RunResult;
  /** Returns an independent copy, including the history and any messages in flight. */
  fork(): Cluster;
  /** The client operations since the last `use`, in invocation order. `check` accepts them. */
  history(): ClusterOperation[];
  /** The nodes, their data and the active faults, as `show` reports them. */
  state(): ClusterState;
  /** A script for `cap-tutor run` that reproduces the current state. */
  script(): string;
}

export interface RunOptions {
  /**
   * Called before each command, and every few milliseconds while it runs. If it returns true or
   * throws, the command is undone and the rest are skipped.
   */
  readonly shouldCancel?: () => boolean;
}

/** A command's `cap-tutor run --json` row and its text. */
export interface RunResult extends ResultRow {
  /** What the prompt prints for the command, at 80 columns and without colour. */
  readonly text: string;
}

/** A client operation or a whole transaction, in the format of `history --json`. */
export interface ClusterOperation
  extends Pick<ResultRow, 'n' | 'kind' | 'at' | 'return' | 'expected' | 'process' | 'agreed' | 'sum'> {
  /** `unknown` also if the operation is still running. */
  readonly outcome: 'ok' | 'fail' | 'unknown';
  /** The duration in virtual milliseconds, unless the outcome is unknown. */
  readonly took?: number;
  readonly client: string;
  readonly node: string;
  /** Empty for a transaction. */
  readonly key: string;
  /** The value written or read. */
  readonly value?: StoredValue;
  /** The rank of the invocation among all calls and returns. */
  readonly call: number;
  /** True if a `cas` failed because the current value did not match. */
  readonly compared?: boolean;
  /** In a history with transactions: the operation's reads and writes. */
  readonly ops?: readonly (readonly [f: 'r' | 'w', key: string, value: StoredValue])[];
  /** What else it knew about a key's value, after the first `position` of its `ops`. */
  readonly constraints?: readonly (readonly [position: number, f: 'is' | 'is-not', key: string, value: StoredValue])[];
  /** In a history with transactions, in place of `agreed`: the agreed values of its keys. */
  readonly agreedValues?: readonly (readonly [key: string, value: StoredValue])[];
  /** True if a read returned concurrent values, which `check` refuses. */
  readonly siblings?: true;
}
