/**
 * One operation of a history given as an array. Events are ordered by `call` and `return`; on a
 * tie, calls come first.
 */
export interface HistoryOperation<Time extends number | bigint = number> {
  /** The process that ran the operation. A process runs one operation at a time. */
  readonly process: string | number;
  /**
   * `read`, `write`, `cas`, `append`, `add`, `remove`, `enqueue`, `dequeue`, `acquire`, `release`,
   * `generate` or `txn`, or a Jepsen synonym.
   */
  readonly f: string;
  /** Either all operations have a key, or none does. */
  readonly key?: string | number;
  /**
   * The value written, the result of a successful read, or a transaction's micro-operations, such
   * as `[["r", "x", [1, 2]], ["append", "y", 3]]`. `null` or absent means no value.
   */
  readonly value?: unknown;
  /** The expected value of a `cas`. */
  readonly expected?: unknown;
  /** True if a `cas` failed because it observed a value other than `expected`. */
  readonly compared?: boolean;
  /** The invocation time, in any unit: only the order matters. Use a bigint above 2^53. */
  readonly call: Time;
  /** The completion time. `null` or absent means that the outcome is unknown. */
  readonly return?: Time | null;
  /**
   * Defaults to `ok`, or to `unknown` without a `return`. `fail` means that the operation
   * definitely had no effect.
   */
  readonly status?: 'ok' | 'fail' | 'unknown';
}

export interface CheckOptions {
  /**
   * Consistency models by name, with optional bounds: `linearizable`, `k-staleness=2`,
   * `t-staleness=500ms`. Defaults to the strongest applicable model.
   */
  readonly models?: string | readonly string[];
  /**
   * The data type, such as `register`, `set` or `list-append`. Inferred from the operations by
   * default.
   */
  readonly type?: string;
  /** The format of text or byte input. Detected by default. */
  readonly format?: 'edn' | 'jsonl' | 'porcupine';
  /**
   * The number of search steps per model after which the result is `unknown`. A positive integer;
   * defaults to 20,000,000.
   */
  readonly steps?: number;
  /** Whether a valid result includes a legal order of the operations. Defaults to false. */
  readonly order?: boolean;
  /** The name of the history in messages. Defaults to `history`. */
  readonly name?: string;
}

/** Identifies an operation in the input. */
export interface OperationRef {
  /**
   * The number used in messages: the one in the input, or else the operation's 1-based position.
   */
  readonly id: number;
  /** The 1-based line of the invocation, or the 1-based index for array input. */
  readonly line: number;
}

/** A model's verdict on one key or on the whole history. */
export interface Finding {
  /** `unknown` if a search met its step or memory limit, or the history is inconclusive; `reason` says which. */
  readonly valid: boolean | 'unknown';
  /** A one-sentence explanation, in which `#n` refers to the operation with id n. */
  readonly reason?: string;
  /**
   * If invalid: the smallest counterexample found, in invocation order. It is itself an invalid
   * history.
   */
  readonly witness?: readonly OperationRef[];
  /** If invalid: the number of events in the longest valid prefix. */
  readonly prefix?: number;
  /** If invalid: the operations that cannot be placed in any legal order. */
  readonly unplaced?: readonly OperationRef[];
  /** If valid and `order` was requested: a legal order of the operations. */
  readonly order?: readonly OperationRef[];
}

export interface ModelResult extends Finding {
  readonly model: string;
  /** The verdict for each key, if the model checks keys independently. */
  readonly keys?: readonly (Finding & { readonly key: string; readonly operations: number })[];
  /** Measurements by name: `k` in versions, `staleness` in microseconds, `lost` in elements. */
  readonly figures: Readonly<Record<string, number>>;
}

export interface CheckResult {
  /** False if any model is violated, true if all hold, and otherwise `unknown`. */
  readonly valid: boolean | 'unknown';
  readonly operations: number;
  readonly keys: readonly string[];
  /** The type of each key, in the order of `keys`. */
  readonly types: readonly string[];
  readonly models: readonly ModelResult[];
  /** Assumptions made while parsing the history. */
  readonly notes: readonly string[];
}

/** Describes a consistency model. */
export interface ModelInfo {
  readonly name: string;
  readonly aliases: readonly string[];
  /** A short statement of the guarantee. */
  readonly says: string;
  readonly source: string;
  /** The models that this one directly implies. */
  readonly implies: readonly string[];
  /** The data types that this model can check. */
  readonly judges: readonly string[];
}
