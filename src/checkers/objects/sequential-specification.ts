/** Returned by `step` for an operation that is not legal in the given state. */
export const ILLEGAL_STEP = -1;

/**
 * The sequential specification of an object, as used by the searches. States are interned as
 * numbers, and 0 is the initial state.
 */
export interface ObjectModel {
  /** For each operation, 1 if it never changes the state. */
  readonly readOnly: Uint8Array;
  /**
   * Each operation's equivalence class. Operations of one kind behave identically in every state.
   */
  readonly kind: Int32Array;
  /**
   * The state after operation `i`, or `ILLEGAL_STEP` if it is illegal or would make a remaining
   * operation impossible.
   */
  step(state: number, i: number): number;
  /** Called when the search appends an operation to its order, and when it backtracks over one. */
  onTake(i: number): void;
  onUndo(i: number): void;
  /**
   * Present if all updates commute. Their order between two reads is then irrelevant, so the search
   * picks the next read and chooses updates to satisfy it.
   */
  readonly goals?: GoalHeuristic;
  /** True if every update overwrites the whole state. */
  readonly overwrites?: true;
}

/** Guides the search towards a goal: the state observed by a chosen read. */
interface GoalHeuristic {
  /**
   * Estimates how far a state is from the one that the read `goal` observed. The search tries the
   * nearest read first.
   */
  distance(state: number, goal: number): number;
  /**
   * Prepares `canReach` for the candidate updates, given in the order they will be tried. Returns
   * the amount of work done.
   */
  prepare(state: number, goal: number, candidates: readonly number[]): number;
  /** True if operation `i` and some subset of the later candidates can produce the goal's state. */
  canReach(state: number, goal: number, i: number): boolean;
}
