import { NEVER } from '../../../history/columns.ts';
import type { CheckProgress } from '../../model.ts';
import type { SearchMemory, StepBudget } from '../../shared/search-limits.ts';
import { VisitedSet } from '../../shared/visited-set.ts';
import type { LinearizabilityResult, ObjectHistory } from '../object-history.ts';
import { ILLEGAL_STEP, type ObjectModel } from '../sequential-specification.ts';
import { assignConcurrencySlots, PendingEventList } from './pending-events.ts';
import { SetInterner } from './set-interner.ts';

/**
 * The phases tried at each search node, in order: choose a goal (the next read to satisfy),
 * linearize a completed operation (in return order), linearize one with unknown outcome.
 */
const GOAL = 0;
const KNOWN = 1;
const UNKNOWN = 2;
/**
 * Means that the search is not working towards any read, and so linearizes the operation that
 * returns first.
 */
const NO_GOAL = -1;
/** The number of 32-bit words in a memoized search state before its bitset of open operations. */
const HEADER_WORDS = 5;

/**
 * The search stack as parallel arrays. Each frame records a move to undo and the point at which to
 * resume.
 */
interface BacktrackStack {
  readonly entry: number[];
  readonly unknownIndex: number[];
  readonly state: number[];
  readonly goal: number[];
  readonly last: number[];
  readonly phase: number[];
  readonly at: number[];
}

const FORCED = -1;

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
 * The search of Wing & Gong (1993) with the improvements of Lowe (2017), for any object. Calls and
 * returns of completed operations form a doubly linked list in rank order, with head 0. Taking an
 * operation unlinks both events, so the candidates are the calls before the first return.
 *
 * A configuration consists of that return, the remaining calls before it, the state, the
 * unknown-outcome operations taken and the goal. Failed configurations are memoized. Among
 * equivalent operations only the first to return is tried, since any order that uses another can
 * swap the two.
 */
class LinearizationSearch {
  private readonly history: ObjectHistory;
  private readonly model: ObjectModel;
  private readonly budget: StepBudget;
  private readonly pending: PendingEventList;
  private readonly unknown: Int32Array;
  /** For each operation with unknown outcome, the previous equivalent one, or -1. */
  private readonly previousEquivalent: Int32Array;
  private readonly taken: Uint8Array;
  private readonly sets: SetInterner;
  /** The interned set of unknown-outcome operations taken so far. */
  private takenSet = 0;
  private readonly slot: Int32Array;
  private readonly visited: VisitedSet;
  /** A buffer for the current configuration. */
  private readonly row: Int32Array;
  private readonly frames: BacktrackStack = {
    entry: [],
    unknownIndex: [],
    state: [],
    goal: [],
    last: [],
    phase: [],
    at: [],
  };
  private state = 0;
  private goal: number = NO_GOAL;
  /** The position, in return order, of the last update linearized to satisfy the target read. */
  private last = 0;
  private phase = GOAL;
  private at = 0;
  /** The rank of the latest return that the search has reached. */
  private furthest = 0;
  /**
   * True if the model has been given the candidate updates for the read that the search is trying
   * to satisfy.
   */
  private goalPrepared = false;

  constructor(history: ObjectHistory, model: ObjectModel, budget: StepBudget, memory: SearchMemory) {
    const { count, ret } = history;
    this.history = history;
    this.model = model;
    this.budget = budget;
    this.pending = new PendingEventList(history, (i) => ret[i] !== NEVER);
    this.unknown = Int32Array.from({ length: count }, (_, i) => i).filter((i) => ret[i] === NEVER);
    this.taken = new Uint8Array(this.unknown.length);
    this.sets = new SetInterner(this.unknown.length, memory);
    const latest = new Map<number, number>();
    this.previousEquivalent = this.unknown.map((i, u) => {
      const kind = model.kind[i];
      const equivalent = latest.get(kind) ?? -1;
      latest.set(kind, u);
      return equivalent;
    });
    this.slot = assignConcurrencySlots(history);
    this.visited = new VisitedSet(memory);
    this.row = new Int32Array(HEADER_WORDS + 1 + (this.slot.reduce((max, slot) => Math.max(max, slot), 0) >> 5));
  }

  /**
   * Runs the search. Returns undefined when the budget drops to `pauseAt`; call again to resume.
   */
  run(wantOrder: boolean, pauseAt: number): LinearizabilityResult | undefined {
    while (this.budget.steps <= 0 || this.budget.steps > pauseAt) {
      if (this.pending.isEmpty) return wantOrder ? { valid: true, order: this.order() } : { valid: true };
      if (this.takeForced() || this.advance()) {
        this.phase = GOAL;
        this.at = 0;
      } else {
        if (this.budget.steps <= 0) return { valid: undefined };
        if (!this.backtrack()) return { valid: false, furthest: -this.history.events[this.furthest] - 1 };
      }
    }
    return undefined;
  }

  private order(): readonly number[] {
    const { entry, unknownIndex } = this.frames;
    return entry.flatMap((e, n) => {
      if (e > 0) return [this.history.events[e] - 1];
      return unknownIndex[n] >= 0 ? [this.unknown[unknownIndex[n]]] : [];
    });
  }

  /** Takes a read-only operation as soon as it is legal, because delaying it can never help. */
  private takeForced(): boolean {
    const { events } = this.history;
    for (let entry = this.pending.next[0]; ; entry = this.pending.next[entry]) {
      const i = events[entry] - 1;
      if (i < 0) return false;
      if (this.model.readOnly[i] === 0 || this.model.step(this.state, i) === ILLEGAL_STEP) continue;
      this.push(entry, -1, FORCED, 0);
      this.take(i);
      if (i === this.goal) this.goal = NO_GOAL;
      this.goalPrepared = false;
      return true;
    }
  }

  private advance(): boolean {
    if (this.goal !== NO_GOAL && !this.goalPrepared) this.prepareGoal();
    if (this.phase === GOAL) {
      if (this.goal === NO_GOAL && this.setGoal()) return true;
      this.phase = KNOWN;
      this.at = 0;
    }
    if (this.phase === KNOWN) {
      if (this.takeKnown()) return true;
      this.phase = UNKNOWN;
      this.at = 0;
    }
    return this.takeUnknown();
  }

  /**
   * True if update `i` should be tried now. If the model has goals, it must be the first to return
   * or lead to the current goal. Such updates commute, so they are tried in one order only: by
   * return, then those with unknown outcome.
   */
  private isWorthTaking(i: number, position: number, first: number): boolean {
    const { goals } = this.model;
    if (goals === undefined) return true;
    if (this.goal === NO_GOAL) return i === first;
    return position > this.last && goals.canReach(this.state, this.goal, i);
  }

  private takeKnown(): boolean {
    const { history, model } = this;
    const first = this.firstToReturn();
    for (;;) {
      const entry = this.nextByReturn(this.at);
      if (entry < 0) return false;
      const i = history.events[entry] - 1;
      const position = history.ret[i];
      this.at = position;
      if (!this.isWorthTaking(i, position, first) || this.hasEarlierEquivalent(i)) continue;
      const after = model.step(this.state, i);
      if (after === ILLEGAL_STEP) continue;
      if (this.budget.steps-- <= 0) return false;
      const last = this.goal === NO_GOAL ? 0 : position;
      this.take(i);
      if (this.markVisited(after, this.goal, last)) {
        this.push(entry, -1, KNOWN, position);
        this.state = after;
        this.last = last;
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
    const before = this.pending.firstReturn();
    const first = this.firstToReturn();
    for (let u = this.at; u < this.unknown.length; u++) {
      const i = this.unknown[u];
      if (history.call[i] > before) return false;
      const equivalent = this.previousEquivalent[u];
      const position = history.events.length + u;
      if (this.taken[u] === 1 || (equivalent >= 0 && this.taken[equivalent] === 0)) continue;
      if (!this.isWorthTaking(i, position, first) || this.hasEarlierEquivalent(i)) continue;
      const after = model.step(this.state, i);
      if (after === ILLEGAL_STEP || after === this.state) continue;
      if (this.budget.steps-- <= 0) return false;
      const last = this.goal === NO_GOAL ? 0 : position;
      this.toggleUnknown(u, i);
      if (this.markVisited(after, this.goal, last)) {
        this.push(0, u, UNKNOWN, u + 1);
        this.state = after;
        this.last = last;
        return true;
      }
      this.toggleUnknown(u, i);
    }
    return false;
  }

  private setGoal(): boolean {
    const goals = this.candidateGoals();
    while (this.at < goals.length) {
      const goal = goals[this.at++];
      if (this.budget.steps-- <= 0) return false;
      if (!this.markVisited(this.state, goal, 0)) continue;
      this.push(0, -1, GOAL, this.at);
      this.goal = goal;
      this.last = 0;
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
    const { history, model, unknown, last } = this;
    const { events, ret } = history;
    this.goalPrepared = true;
    const candidates: number[] = [];
    let entry = this.pending.next[0];
    for (; ; entry = this.pending.next[entry]) {
      const event = events[entry];
      const i = Math.abs(event) - 1;
      if (model.readOnly[i] === 0 && event > 0 && ret[i] > last) candidates.push(i);
      if (model.readOnly[i] === 1 && event < 0) break;
    }
    candidates.sort((a, b) => ret[a] - ret[b]);
    for (const [u, i] of unknown.entries()) {
      if (this.taken[u] === 0 && history.events.length + u > last && history.call[i] < entry) candidates.push(i);
    }
    this.budget.steps -= (model.goals?.prepare(this.state, this.goal, candidates) ?? 0) >> 7;
  }

  /** The open read-only operations, sorted by distance from the current state, then by return. */
  private candidateGoals(): readonly number[] {
    const { events, ret } = this.history;
    const { model, state } = this;
    const heuristic = model.goals;
    if (heuristic === undefined) return [];
    const goals: number[] = [];
    for (let entry = this.pending.next[0]; ; entry = this.pending.next[entry]) {
      const i = events[entry] - 1;
      if (i < 0) break;
      if (model.readOnly[i] === 1) goals.push(i);
    }
    const distances = new Map(goals.map((goal) => [goal, heuristic.distance(state, goal)]));
    return goals.sort((a, b) => (distances.get(a) as number) - (distances.get(b) as number) || ret[a] - ret[b]);
  }

  /** The list entry of the open update that returns first after rank `after`, or -1. */
  private nextByReturn(after: number): number {
    const { events, ret } = this.history;
    let best = -1;
    let soonest = NEVER;
    for (let entry = this.pending.next[0]; ; entry = this.pending.next[entry]) {
      const i = events[entry] - 1;
      if (i < 0) return best;
      const end = ret[i];
      if (end <= after || end >= soonest || this.model.readOnly[i] === 1) continue;
      best = entry;
      soonest = end;
    }
  }

  private hasEarlierEquivalent(i: number): boolean {
    const { events, ret } = this.history;
    const { kind } = this.model;
    for (let entry = this.pending.next[0]; ; entry = this.pending.next[entry]) {
      const other = events[entry] - 1;
      if (other < 0) return false;
      if (kind[other] === kind[i] && ret[other] < ret[i]) return true;
    }
  }

  private push(entry: number, unknownIndex: number, phase: number, at: number): void {
    const { frames } = this;
    frames.entry.push(entry);
    frames.unknownIndex.push(unknownIndex);
    frames.state.push(this.state);
    frames.goal.push(this.goal);
    frames.last.push(this.last);
    frames.phase.push(phase);
    frames.at.push(at);
  }

  /** Undoes moves back to the last choice point. False if there is none. */
  private backtrack(): boolean {
    const { frames } = this;
    this.goalPrepared = false;
    for (let entry = frames.entry.pop(); entry !== undefined; entry = frames.entry.pop()) {
      const unknownIndex = frames.unknownIndex.pop() as number;
      if (entry > 0) this.undo(this.history.events[entry] - 1);
      else if (unknownIndex >= 0) this.toggleUnknown(unknownIndex, this.unknown[unknownIndex]);
      this.state = frames.state.pop() as number;
      this.goal = frames.goal.pop() as number;
      this.last = frames.last.pop() as number;
      this.phase = frames.phase.pop() as number;
      this.at = frames.at.pop() as number;
      if (this.phase !== FORCED) return true;
    }
    return false;
  }

  /** Records the configuration. Returns true if it had not been visited. */
  private markVisited(state: number, goal: number, last: number): boolean {
    const { row } = this;
    const { events } = this.history;
    row.fill(0);
    let entry = this.pending.next[0];
    for (let i = (events[entry] ?? 0) - 1; i >= 0; i = (events[entry] ?? 0) - 1) {
      const slot = this.slot[i];
      const word = HEADER_WORDS + (slot >> 5);
      row[word] = row[word] | (1 << (slot & 31));
      entry = this.pending.next[entry];
    }
    row[0] = entry;
    if (entry > this.furthest) this.furthest = entry;
    row[1] = state;
    row[2] = goal;
    row[3] = last;
    row[4] = this.takenSet;
    return this.visited.add(row);
  }

  /** The remaining operation that returns first. */
  private firstToReturn(): number {
    return -this.history.events[this.pending.firstReturn()] - 1;
  }

  private toggleUnknown(u: number, i: number): void {
    const taken = 1 - this.taken[u];
    this.taken[u] = taken;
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
