import type { HistoryColumns } from '../history/columns.ts';
import type { DataType } from './data-types.ts';
import type { UnsourcedRead } from './shared/explanation.ts';

/** A history together with the data type of each key in `columns.keys`. */
export interface TypedHistory {
  readonly columns: HistoryColumns;
  readonly types: readonly DataType[];
}

/** The step budget of a check and the details to include in its verdict. */
export interface CheckerOptions {
  /**
   * The step budget, at least 1. The verdict is `undecided` if it runs out. Each model defines its
   * own step, which never depends on wall-clock time.
   */
  readonly steps: number;
  /** Whether a valid verdict should include an order of operations that explains the history. */
  readonly order?: boolean;
  /**
   * If true, an invalid verdict may omit its witness, reason, prefix and unplaced operations, and
   * may leave other keys undecided.
   */
  readonly verdictOnly?: boolean;
  /**
   * The largest valid staleness: versions for k-staleness, microseconds for t-staleness. Unbounded
   * if absent.
   */
  readonly bound?: number;
  /** If true, a simulated run is checked without its setup and its earlier states (agreed-values.ts). */
  readonly ignoresSetup?: boolean;
}

/** Progress reported by a running check. */
export interface CheckProgress {
  readonly done: number;
  readonly of: number;
}

/** A limit at which a search gave up. */
export interface SearchLimit {
  /** A clause, such as "the step budget ran out". */
  readonly description: string;
  /** What a user of `cap-tutor check` can try. */
  readonly remedies: readonly string[];
}

export type Validity = true | false | 'undecided';

/**
 * The result of checking one key or a whole history. Operations are identified by their row in the
 * columns, which are in invocation order.
 */
export interface Finding {
  readonly valid: Validity;
  /** If invalid: the rows of the smallest counterexample found, ascending. */
  readonly witness?: readonly number[];
  /**
   * A sentence that explains an invalid or undecided result, or limits a valid one. `#n` refers to
   * the operation with id n.
   */
  readonly reason?: string;
  /** Set if a search gave up, which leaves the result undecided or, as `reason` says, inexact. */
  readonly limit?: SearchLimit;
  /** Set if the violation is a read of a value that nothing wrote. */
  readonly unsourcedRead?: UnsourcedRead | undefined;
  /** If invalid: the number of events in the longest valid prefix of the history. */
  readonly prefix?: number;
  /**
   * If invalid: the rows of the operations that cannot extend any order of the longest valid
   * prefix, ascending.
   */
  readonly unplaced?: readonly number[];
  /**
   * If valid and requested: all rows that took effect, in an order that explains the observed
   * results.
   */
  readonly order?: readonly number[];
}

export interface KeyFinding extends Finding {
  /** An index into `columns.keys`. */
  readonly key: number;
  readonly operations: number;
}

/**
 * A measurement reported with a verdict, such as `k` = 3, `staleness` = 12000 µs or `lost` = 2
 * elements.
 */
export interface Metric {
  readonly name: string;
  readonly value: number;
  readonly unit?: 'us' | 'operations' | 'elements' | 'versions';
}

/** A write that the last reads miss, with the finding that reports it. A later read may still return it. */
export interface MissedWrite {
  readonly row: number;
  readonly finding: Finding;
}

export interface Verdict extends Finding {
  /**
   * Per-key findings in the order of `columns.keys`, for models that check keys independently. The
   * verdict itself then repeats the earliest violation.
   */
  readonly keys?: readonly KeyFinding[];
  readonly figures?: readonly Metric[];
  /** Set for a simulated run that violates an eventual model only by missing these writes. */
  readonly missed?: readonly MissedWrite[];
}

/** A consistency model and its history checker. */
export interface ConsistencyModel {
  /** The name used on the command line, such as `linearizable` or `read-your-writes`. */
  readonly name: string;
  readonly aliases: readonly string[];
  /** A one-sentence statement of the guarantee. */
  readonly says: string;
  /** The paper and section that define the model. */
  readonly source: string;
  /** Names of the models that this one implies directly, on the data types that both support. */
  readonly implies: readonly string[];
  /** The unit of `CheckerOptions.bound`, for models that accept a bound. */
  readonly bound?: 'versions' | 'us';
  /**
   * True if the model depends on final reads, so later operations can make an invalid prefix valid.
   * For other models that would take a write of a value that had already been read, which no real
   * run produces.
   */
  readonly eventual?: true;
  /** True if `check` treats a compare-and-set as a plain write, so its comparison must be added as a read. */
  readonly needsCasReads?: true;
  /** True if the model constrains the order of each process's operations. */
  readonly needsProcesses?: true;
  /** Names of the supported data types. */
  readonly dataTypes: readonly string[];
  /**
   * Checks a history whose data types are all supported. Yields periodically so that the caller can
   * show progress or cancel.
   */
  check(recorded: TypedHistory, options: CheckerOptions): Generator<CheckProgress, Verdict>;
}

/** Invalid if any finding is invalid, valid if all are valid, otherwise undecided. */
export function combineValidity(findings: readonly Finding[]): Validity {
  if (findings.some(({ valid }) => valid === false)) return false;
  return findings.every(({ valid }) => valid === true) ? true : 'undecided';
}

/** Combines per-key findings into the verdict for the whole history. */
export function combineKeyFindings(keys: readonly KeyFinding[]): Verdict {
  const valid = combineValidity(keys);
  const [first, ...others] = keys.filter((finding) => finding.valid === valid);
  if (valid === true || first === undefined) return { valid, keys };
  // A prefix of the history is valid only if it is valid for every key, so report the shortest.
  const earliest = others.reduce(
    (best, other) => ((other.prefix ?? Infinity) < (best.prefix ?? Infinity) ? other : best),
    first,
  );
  const { key, operations, ...finding } = earliest;
  return { ...finding, keys };
}
