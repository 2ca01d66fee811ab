import { NEVER } from '../../../history/columns.ts';
import type { CheckProgress } from '../../model.ts';
import type { SearchMemory, StepBudget } from '../../shared/search-limits.ts';
import { VisitedSet } from '../../shared/visited-set.ts';
import { type LinearizabilityResult, type ObjectHistory, operationOfEvent } from '../object-history.ts';
import { ILLEGAL_STEP, type ObjectModel } from '../sequential-specification.ts';
import { assignConcurrencySlots, PendingEventList } from './pending-events.ts';
import { SetInterner } from './set-interner.ts';

// The backtracking search of Wing & Gong (1993) with the improvements of Lowe (2017). It builds an order by taking one
// operation at a time. A remaining operation is open, and may come next, if it was called before the first remaining
// return. If `write 1`, `write 2` and `read 1` overlap and return in that order, the search takes `write 1`, which
// makes the read legal, then the read, and then `write 2`. It has succeeded once all completed operations are taken;
// those with unknown outcome are optional.
//
// If the model has `goals`, as a counter does, its updates commute. The search then picks an open read as its goal, and
// takes updates that lead to that read's result. It tries them in one order only, that of their position: completed
// updates by return, then those with unknown outcome by call.
//
// `i` names an operation, `u` an index into `unknown`, and an entry is the rank of an event in the `pending` list.
//
// An operation is completed if it returned. `history.events[rank]` is i + 1 for the call of operation i, and -(i + 1)
// for its return. Operations of one `model.kind` are equivalent: they behave identically in every state.

// The kinds of move. A forced move has no alternative. The others are tried in this order, each in its own phase.
/** Takes a read-only operation. */
const FORCED = -1;
const SET_GOAL = 0;
const TAKE_COMPLETED = 1;
const TAKE_UNKNOWN = 2;

const NO_GOAL = -1;
const NONE = -1;
/** The number of 32-bit words in a memoized configuration before its bitset of open operations. */
const HEADER_WORDS = 5;
/** Preparing a goal costs one step for every 2^7 units of the model's work. */
const GOAL_WORK_SHIFT = 7;

/** The search stack as parallel arrays, with one frame for each move. */
interface BacktrackStack {
  /** The completed operation that the move took, or `NONE`. */
  readonly completedOp: number[];
  /** The `u` of the operation with unknown outcome that the move took, or `NONE`. */
  readonly unknownIndex: number[];
  // The values to which the search's fields of these names return when the move is undone.
  readonly state: number[];
  readonly goal: number[];
  readonly lastPosition: number[];
  readonly phase: number[];
  readonly cursor: number[];
}

const STEPS_PER_YIELD = 10_000;

/**
 * Searches for an order of one object's operations that is legal for its model and respects real
 * time.
 */
export function* searchLinearization(
  history: ObjectHistory,
  model: ObjectModel,
  budget: StepBudget,
  memory: SearchMemory,
  wantOrder: boolean,
): Generator<CheckProgress, LinearizabilityResult> {
  const search = new LinearizationSearch(history, model, budget, memory);
  for (;;) {
    const result = search.run(wantOrder, budget.steps - STEPS_PER_YIELD);
    if (result !== undefined) return result;
    yield { done: 0, of: 0 };
  }
}

/**
 * A configuration consists of the first remaining return, the open calls before it, the state, the unknown-outcome
 * operations taken, the goal and `lastPosition`. Those reached by an unforced move are memoized, and skipped if such a
 * move reaches them again. Among equivalent operations only the first to return is tried, since any order that uses
 * another can swap the two.
 */
class LinearizationSearch {
  private readonly history: ObjectHistory;
  private readonly model: ObjectModel;
  private readonly budget: StepBudget;
  /** The events of the remaining completed operations. */
  private readonly pending: PendingEventList;

  /** The operations with unknown outcome, in call order. The next two arrays are indexed like it. */
  private readonly unknown: Int32Array;
  /** The `u` of the previous equivalent operation, or `NONE`. */
  private readonly previousEquivalent: Int32Array;
  private readonly unknownTaken: Uint8Array;
  private readonly sets: SetInterner;
  /** The interned set of unknown-outcome operations taken so far. */
  private takenSet = 0;

  /** For each completed operation, its bit in a configuration. Operations that do not overlap may share one. */
  private readonly slot: Int32Array;
  private readonly visited: VisitedSet;
  /** A buffer for the current configuration. */
  private readonly configuration: Int32Array;
  private readonly frames: BacktrackStack = {
    completedOp: [],
    unknownIndex: [],
    state: [],
    goal: [],
    lastPosition: [],
    phase: [],
    cursor: [],
  };

  private state = 0;
  private goal: number = NO_GOAL;
  /** The position of the last update taken towards the goal, or 0. */
  private lastPosition = 0;
  private phase = SET_GOAL;
  /** How far the phase has got: the number of goals tried, the return rank last tried, or the next `u`. */
  private cursor = 0;
  /** The rank of the latest return that the search has reached. */
  private furthest = 0;
  /**
   * True while the model's table of candidate updates is valid for the goal. Taking an update keeps it valid, since the
   * table covers every suffix of the candidates. A new goal, a forced read or backtracking clears it, and `advance`
   * then calls `prepareGoal`.
   */
  private goalPrepared = false;

  constructor(history: ObjectHistory, model: ObjectModel, budget: StepBudget, memory: SearchMemory) {
    const { count, ret } = history;
    this.history = history;
    this.model = model;
    this.budget = budget;
    this.pending = new PendingEventList(history, (i) => ret[i] !== NEVER);

    this.unknown = Int32Array.from({ length: count }, (_, i) => i).filter((i) => ret[i] === NEVER);
    this.unknownTaken = new Uint8Array(this.unknown.length);
    this.sets = new SetInterner(this.unknown.length, memory);
    const latest = new Map<number, number>();
    this.previousEquivalent = this.unknown.map((i, u) => {
      const kind = model.kind[i];
      const equivalent = latest.get(kind) ?? NONE;
      latest.set(kind, u);
      return equivalent;
    });

    this.slot = assignConcurrencySlots(history);
    this.visited = new VisitedSet(memory);
    const lastSlot = this.slot.reduce((max, slot) => Math.max(max, slot), 0);
    this.configuration = new Int32Array(HEADER_WORDS + (lastSlot >> 5) + 1);
  }

  /**
   * Runs the search. Returns undefined when the budget drops to `pauseAt`; call again to resume. With an empty budget
   * it does not pause, since forced moves are free and may still complete the order.
   */
  run(wantOrder: boolean, pauseAt: number): LinearizabilityResult | undefined {
    while (this.budget.steps <= 0 || this.budget.steps > pauseAt) {
      if (this.pending.isEmpty) return wantOrder ? { valid: true, order: this.order() } : { valid: true };
      if (this.takeForced() || this.advance()) {
        this.phase = SET_GOAL;
        this.cursor = 0;
        continue;
      }
      if (this.budget.steps <= 0) return { valid: undefined };
      if (!this.backtrack()) return { valid: false, furthest: operationOfEvent(this.history.events[this.furthest]) };
    }
    return undefined;
  }

  private order(): readonly number[] {
    const { completedOp, unknownIndex } = this.frames;
    return completedOp.flatMap((i, n) => {
      if (i !== NONE) return [i];
      return unknownIndex[n] === NONE ? [] : [this.unknown[unknownIndex[n]]];
    });
  }

  /** The operation that is called at `entry`. Negative at a return, which ends a walk over the open operations. */
  private calledAt(entry: number): number {
    return this.history.events[entry] - 1;
  }

  /** The position of an operation with unknown outcome. It exceeds every rank. */
  private positionOfUnknown(u: number): number {
    return this.history.events.length + u;
  }

  /** Takes a read-only operation as soon as it is legal, because delaying it can never help. */
  private takeForced(): boolean {
    for (let entry = this.pending.next[0]; ; entry = this.pending.next[entry]) {
      const i = this.calledAt(entry);
      if (i < 0) return false;
      if (this.model.readOnly[i] === 0 || this.model.step(this.state, i) === ILLEGAL_STEP) continue;
      this.push(i, NONE, FORCED, 0);
      this.take(i);
      if (i === this.goal) this.goal = NO_GOAL;
      this.goalPrepared = false;
      return true;
    }
  }

  /** Makes the next untried move from this configuration. False if there is none, or the budget is empty. */
  private advance(): boolean {
    if (this.goal !== NO_GOAL && !this.goalPrepared) this.prepareGoal();
    if (this.phase === SET_GOAL) {
      if (this.goal === NO_GOAL && this.setGoal()) return true;
      this.phase = TAKE_COMPLETED;
      this.cursor = 0;
    }
    if (this.phase === TAKE_COMPLETED) {
      if (this.takeCompleted()) return true;
      this.phase = TAKE_UNKNOWN;
      this.cursor = 0;
    }
    return this.takeUnknown();
  }

  /**
   * True if update `i` should be tried now. If the model has goals, it must lead to the current goal, or else, while
   * there is none, be `first`, the operation that returns first.
   */
  private isWorthTaking(i: number, position: number, first: number): boolean {
    const { goals } = this.model;
    if (goals === undefined) return true;
    if (this.goal === NO_GOAL) return i === first;
    return position > this.lastPosition && goals.canReach(this.state, this.goal, i);
  }

  /** Takes the next open, completed update, by return, that is legal and leads to a new configuration. */
  private takeCompleted(): boolean {
    const { history, model } = this;
    const first = this.firstToReturn();
    for (;;) {
      const i = this.nextByReturn(this.cursor);
      if (i === NONE) return false;
      const position = history.ret[i];
      this.cursor = position;
      if (!this.isWorthTaking(i, position, first) || this.hasEarlierEquivalent(i)) continue;
      const after = model.step(this.state, i);
      if (after === ILLEGAL_STEP) continue;

      if (this.budget.steps-- <= 0) return false;
      const last = this.goal === NO_GOAL ? 0 : position;
      this.take(i);
      if (this.markVisited(after, this.goal, last)) {
        this.push(i, NONE, TAKE_COMPLETED, position);
        this.state = after;
        this.lastPosition = last;
        return true;
      }
      this.undo(i);
    }
  }

  /**
   * Takes an operation with unknown outcome, but only if it changes the state, is the oldest of its
   * kind and has no completed equivalent available.
   */
  private takeUnknown(): boolean {
    const { history, model } = this;
    const firstReturn = this.pending.firstReturn();
    const first = this.firstToReturn();
    for (let u = this.cursor; u < this.unknown.length; u++) {
      const i = this.unknown[u];
      if (history.call[i] > firstReturn) return false;
      const equivalent = this.previousEquivalent[u];
      const position = this.positionOfUnknown(u);
      if (this.unknownTaken[u] === 1 || (equivalent !== NONE && this.unknownTaken[equivalent] === 0)) continue;
      if (!this.isWorthTaking(i, position, first) || this.hasEarlierEquivalent(i)) continue;
      const after = model.step(this.state, i);
      // An operation with unknown outcome is optional, so taking it cannot help if it changes nothing.
      if (after === ILLEGAL_STEP || after === this.state) continue;

      if (this.budget.steps-- <= 0) return false;
      const last = this.goal === NO_GOAL ? 0 : position;
      this.toggleUnknown(u, i);
      if (this.markVisited(after, this.goal, last)) {
        this.push(NONE, u, TAKE_UNKNOWN, u + 1);
        this.state = after;
        this.lastPosition = last;
        return true;
      }
      this.toggleUnknown(u, i);
    }
    return false;
  }

  /** Makes the next untried open read the goal. False if there is none, or the budget is empty. */
  private setGoal(): boolean {
    const goals = this.candidateGoals();
    while (this.cursor < goals.length) {
      const goal = goals[this.cursor++];
      if (this.budget.steps-- <= 0) return false;
      if (!this.markVisited(this.state, goal, 0)) continue;
      this.push(NONE, NONE, SET_GOAL, this.cursor);
      this.goal = goal;
      this.lastPosition = 0;
      this.goalPrepared = false;
      return true;
    }
    return false;
  }

  /**
   * Collects the updates that can lead to the goal: by return, then those with unknown outcome. No
   * remaining read may be skipped, so they must have been called before the first such read
   * returns.
   */
  private prepareGoal(): void {
    const { history, model, unknown, lastPosition } = this;
    const { events, ret } = history;
    this.goalPrepared = true;
    const candidates: number[] = [];
    let entry = this.pending.next[0];
    for (; ; entry = this.pending.next[entry]) {
      const event = events[entry];
      const i = operationOfEvent(event);
      if (model.readOnly[i] === 0 && event > 0 && ret[i] > lastPosition) candidates.push(i);
      if (model.readOnly[i] === 1 && event < 0) break;
    }
    candidates.sort((a, b) => ret[a] - ret[b]);

    // `entry` is now the rank of the first return of a remaining read.
    for (const [u, i] of unknown.entries()) {
      if (this.unknownTaken[u] === 0 && this.positionOfUnknown(u) > lastPosition && history.call[i] < entry)
        candidates.push(i);
    }
    const work = model.goals?.prepare(this.state, this.goal, candidates) ?? 0;
    this.budget.steps -= work >> GOAL_WORK_SHIFT;
  }

  /** The open read-only operations, sorted by distance from the current state, then by return. */
  private candidateGoals(): readonly number[] {
    const { ret } = this.history;
    const { model, state } = this;
    const heuristic = model.goals;
    if (heuristic === undefined) return [];
    const goals: number[] = [];
    for (let entry = this.pending.next[0]; ; entry = this.pending.next[entry]) {
      const i = this.calledAt(entry);
      if (i < 0) break;
      if (model.readOnly[i] === 1) goals.push(i);
    }
    const distances = new Map(goals.map((goal) => [goal, heuristic.distance(state, goal)]));
    return goals.sort((a, b) => (distances.get(a) as number) - (distances.get(b) as number) || ret[a] - ret[b]);
  }

  /** The open update that returns first after rank `after`, or `NONE`. */
  private nextByReturn(after: number): number {
    const { ret } = this.history;
    let best = NONE;
    let soonest = NEVER;
    for (let entry = this.pending.next[0]; ; entry = this.pending.next[entry]) {
      const i = this.calledAt(entry);
      if (i < 0) return best;
      const end = ret[i];
      if (end <= after || end >= soonest || this.model.readOnly[i] === 1) continue;
      best = i;
      soonest = end;
    }
  }

  /** True if an open, completed operation of the same kind returns before `i`. */
  private hasEarlierEquivalent(i: number): boolean {
    const { ret } = this.history;
    const { kind } = this.model;
    for (let entry = this.pending.next[0]; ; entry = this.pending.next[entry]) {
      const other = this.calledAt(entry);
      if (other < 0) return false;
      if (kind[other] === kind[i] && ret[other] < ret[i]) return true;
    }
  }

  /** Records a move, before it changes the fields. `phase` and `cursor` say where its alternatives begin. */
  private push(completedOp: number, unknownIndex: number, phase: number, cursor: number): void {
    const { frames } = this;
    frames.completedOp.push(completedOp);
    frames.unknownIndex.push(unknownIndex);
    frames.state.push(this.state);
    frames.goal.push(this.goal);
    frames.lastPosition.push(this.lastPosition);
    frames.phase.push(phase);
    frames.cursor.push(cursor);
  }

  /** Undoes moves back to the last choice point. False if there is none. */
  private backtrack(): boolean {
    const { frames } = this;
    this.goalPrepared = false;
    for (let i = frames.completedOp.pop(); i !== undefined; i = frames.completedOp.pop()) {
      const unknownIndex = frames.unknownIndex.pop() as number;
      if (i !== NONE) this.undo(i);
      else if (unknownIndex !== NONE) this.toggleUnknown(unknownIndex, this.unknown[unknownIndex]);
      this.state = frames.state.pop() as number;
      this.goal = frames.goal.pop() as number;
      this.lastPosition = frames.lastPosition.pop() as number;
      this.phase = frames.phase.pop() as number;
      this.cursor = frames.cursor.pop() as number;
      if (this.phase !== FORCED) return true;
    }
    return false;
  }

  /** Records the configuration. Returns true if it had not been visited. */
  private markVisited(state: number, goal: number, lastPosition: number): boolean {
    const { configuration, pending } = this;
    configuration.fill(0);
    let entry = pending.next[0];
    for (; entry !== pending.end; entry = pending.next[entry]) {
      const i = this.calledAt(entry);
      if (i < 0) break;
      const slot = this.slot[i];
      configuration[HEADER_WORDS + (slot >> 5)] |= 1 << (slot & 31);
    }

    // `entry` is now the first remaining return, or the end of the list.
    if (entry > this.furthest) this.furthest = entry;
    configuration[0] = entry;
    configuration[1] = state;
    configuration[2] = goal;
    configuration[3] = lastPosition;
    configuration[4] = this.takenSet;
    return this.visited.add(configuration);
  }

  /** The remaining operation that returns first. */
  private firstToReturn(): number {
    return operationOfEvent(this.history.events[this.pending.firstReturn()]);
  }

  private toggleUnknown(u: number, i: number): void {
    const taken = 1 - this.unknownTaken[u];
    this.unknownTaken[u] = taken;
    this.takenSet = this.sets.toggle(this.takenSet, u);
    if (taken === 1) this.model.onTake(i);
    else this.model.onUndo(i);
  }

  private take(i: number): void {
    this.pending.take(i);
    this.model.onTake(i);
  }

  private undo(i: number): void {
    this.pending.undo(i);
    this.model.onUndo(i);
  }
}
