import { ADD, CAS, DEQUEUE } from '../../history/columns.ts';
import { NO_VALUE } from '../../history/value-dictionary.ts';
import type { CheckProgress } from '../model.ts';
import { SequenceInterner } from '../objects/search/sequence-interner.ts';
import { SetInterner } from '../objects/search/set-interner.ts';
import { ILLEGAL_STEP, type ObjectModel } from '../objects/sequential-specification.ts';
import { type SearchMemory, type StepBudget, withMemoryLimit } from '../shared/search-limits.ts';
import { VisitedSet } from '../shared/visited-set.ts';
import { createObjectModel, type SequentialProblem } from './checker-input.ts';
import { VectorInterner } from './vector-interner.ts';

// The search builds an order by taking one operation at a time, and `i` names one. A process's head is its next
// completed operation. If the heads are `write x 1`, `write x 2` and `read x 2`, taking the first write and then the
// second makes the read legal. The search has succeeded once all completed operations are taken; those with unknown
// outcome are optional.
//
// `problem` (checker-input.ts) gives each operation's `process` and `object`, its index in that object (`local`), and
// the number of its process's completed operations before it (`position`). `chains` lists the completed operations of
// each process. The nodes of `successors` are the operations, followed by auxiliary nodes that only pass on edges.

/** Adjacency lists: the successors of node i are `targets[start[i]]` up to, but excluding, `targets[start[i + 1]]`. */
export interface SuccessorLists {
  readonly start: Int32Array;
  readonly targets: Int32Array;
}

export interface OrderSearchResult {
  readonly valid: boolean | undefined;
  /** If valid: the operations in an order that explains the observed results. */
  readonly order?: readonly number[];
}

const NONE = -1;
/** The resume point of a move that has no alternative. */
const FORCED = -2;
const OPERATIONS_PER_YIELD = 10_000;

/**
 * Depth-first search for a total order that respects program order and `successors` and explains
 * every result. A legal read is taken immediately, since delaying it can never help; updates are
 * tried in call order. Failed configurations (process positions, unknown-outcome operations taken,
 * object states) are memoized.
 */
export function searchSequentialOrder(
  problem: SequentialProblem,
  successors: SuccessorLists,
  budget: StepBudget,
): Generator<CheckProgress, OrderSearchResult> {
  return withMemoryLimit<OrderSearchResult>(budget, { valid: undefined }, (memory) =>
    new SequentialSearch(problem, successors, budget, memory).run(),
  );
}

class SequentialSearch {
  private readonly problem: SequentialProblem;
  private readonly models: readonly ObjectModel[];
  private readonly successors: SuccessorLists;
  private readonly budget: StepBudget;
  /** For each node, the number of predecessors not yet taken. */
  private readonly inDegree: Int32Array;
  /** The position of each process's head in its chain. */
  private readonly heads: Int32Array;
  /** The state of each object. */
  private readonly states: Int32Array;

  /** The operations with unknown outcome, in call order. */
  private readonly unknown: Int32Array;
  /** The operations with unknown outcome that also depend on the state: `cas` and dequeue. */
  private readonly unknownConditionals: Int32Array;
  private readonly unknownTaken: Uint8Array;
  /**
   * For each operation with unknown outcome, the previous one of its kind at the same place in its process, or `NONE`.
   */
  private readonly previousEquivalent: Int32Array;
  /** Each operation's kind in its object's model. Operations of one object and kind are equivalent. */
  private readonly kind: Int32Array;
  /**
   * The number of remaining operations that observe each object. Once it is 0, the object's updates
   * can go in any order.
   */
  private readonly observersLeft: Int32Array;

  // A configuration is three interned ids, which are kept in step with `heads`, `states` and `unknownTaken`.
  private readonly stateVectors: VectorInterner;
  private readonly positionVectors: VectorInterner;
  private readonly sets: SetInterner;
  private stateVector: number;
  private positionVector: number;
  private takenSet = 0;
  private readonly visited: VisitedSet;
  /** A buffer for the current configuration. */
  private readonly configuration = new Int32Array(3);

  private completedTaken = 0;
  private readonly completedCount: number;
  /**
   * The search stack: each operation taken, its object's previous state and the point at which to
   * resume.
   */
  private readonly ops: number[] = [];
  private readonly previousStates: number[] = [];
  private readonly resumePoints: number[] = [];
  /** The `tryOrder` of the last update tried from the current configuration, or `NONE`. */
  private lastTried = NONE;

  constructor(problem: SequentialProblem, successors: SuccessorLists, budget: StepBudget, memory: SearchMemory) {
    // There may be thousands of queues and lists, so they share one table.
    const sequences = new SequenceInterner(memory);
    const models = problem.objects.map((target) => createObjectModel(target, memory, sequences));
    this.problem = problem;
    this.models = models;
    this.successors = successors;
    this.budget = budget;
    this.visited = new VisitedSet(memory);

    const { count, completed, chains, object, local } = problem;
    this.inDegree = new Int32Array(successors.start.length);
    for (const to of successors.targets) this.inDegree[to]++;
    this.heads = new Int32Array(chains.length);
    this.states = new Int32Array(models.length);

    this.stateVectors = new VectorInterner(models.length, memory);
    this.stateVector = this.stateVectors.zeros();
    this.positionVectors = new VectorInterner(chains.length, memory);
    this.positionVector = this.positionVectors.zeros();

    this.unknown = Int32Array.from({ length: count }, (_, i) => i).filter((i) => completed[i] === 0);
    this.unknownConditionals = this.unknown.filter((i) => this.isConditional(i));
    this.completedCount = count - this.unknown.length;
    this.unknownTaken = new Uint8Array(count);
    this.sets = new SetInterner(count, memory);
    this.kind = Int32Array.from(object, (target, i) => models[target]?.kind[local[i]]);
    this.previousEquivalent = this.linkEquivalentUnknowns();

    this.observersLeft = new Int32Array(models.length);
    for (let i = 0; i < count; i++) {
      if (this.isReadOnly(i) || this.isConditional(i)) this.observersLeft[object[i]]++;
    }
  }

  private linkEquivalentUnknowns(): Int32Array {
    const { count, process, position, object } = this.problem;
    const previous = new Int32Array(count).fill(NONE);
    const latest = new Map<string, number>();
    for (const i of this.unknown) {
      const signature = `${process[i]} ${position[i]} ${object[i]} ${this.kind[i]}`;
      previous[i] = latest.get(signature) ?? NONE;
      latest.set(signature, i);
    }
    return previous;
  }

  *run(): Generator<CheckProgress, OrderSearchResult> {
    const limit = this.budget.steps;
    // One iteration may scan every process and every operation with unknown outcome.
    const turnsPerYield = Math.ceil(OPERATIONS_PER_YIELD / (this.heads.length + this.unknown.length + 1));
    for (let turn = 1; ; turn++) {
      if (turn % turnsPerYield === 0) yield { done: limit - this.budget.steps, of: limit };
      if (this.completedTaken === this.completedCount) return { valid: true, order: this.ops };
      if (this.takeForced() || this.takeNext()) {
        this.lastTried = NONE;
        continue;
      }
      if (this.budget.steps <= 0) return { valid: undefined };
      if (!this.backtrack()) return { valid: false };
    }
  }

  private modelOf(i: number): ObjectModel {
    return this.models[this.problem.object[i]];
  }

  private isReadOnly(i: number): boolean {
    return this.modelOf(i).readOnly[this.problem.local[i]] === 1;
  }

  /** True for an update that is legal only in certain states. */
  private isConditional(i: number): boolean {
    const { effect, expected } = this.problem.objects[this.problem.object[i]].operations;
    const n = this.problem.local[i];
    const hasReturnedSum = effect[n] === ADD && expected[n] !== NO_VALUE;
    return effect[n] === CAS || effect[n] === DEQUEUE || hasReturnedSum;
  }

  private stepOf(i: number): number {
    const object = this.problem.object[i];
    return this.models[object].step(this.states[object], this.problem.local[i]);
  }

  /** Takes a legal head that is read-only, or that updates an object which no remaining operation observes. */
  private takeForced(): boolean {
    const { chains, object } = this.problem;
    for (let p = 0; p < chains.length; p++) {
      const chain = chains[p];
      const at = this.heads[p];
      if (at === chain.length) continue;
      const i = chain[at];
      if (this.inDegree[i] > 0) continue;
      const observes = this.isReadOnly(i);
      if (!observes && this.observersLeft[object[i]] > 0) continue;
      const after = this.stepOf(i);
      if (after === ILLEGAL_STEP) continue;
      this.push(i, after, FORCED);
      return true;
    }
    return false;
  }

  /** Updates are tried in ascending order of this number: completed ones in call order, then the others. */
  private tryOrder(i: number): number {
    return this.problem.completed[i] === 1 ? i : this.problem.count + i;
  }

  /**
   * Takes the next untried update that leads to a new configuration. False if there is none, or the budget is empty.
   */
  private takeNext(): boolean {
    const { count, completed } = this.problem;
    for (;;) {
      // From `count` on, `tryOrder` numbers the operations with unknown outcome, so all heads have been tried.
      let i = this.lastTried < count ? this.nextHead() : NONE;
      if (i === NONE) i = this.nextUnknown();
      if (i === NONE) return false;
      this.lastTried = this.tryOrder(i);

      const after = this.stepOf(i);
      if (after === ILLEGAL_STEP || (completed[i] === 0 && !this.isWorthTaking(i, after))) continue;
      if (this.budget.steps-- <= 0) return false;
      this.push(i, after, this.lastTried);
      if (this.markVisited()) return true;
      this.pop();
    }
  }

  /** The first untried update among the heads whose predecessors are all taken, or `NONE`. */
  private nextHead(): number {
    const { chains } = this.problem;
    let best = this.problem.count;
    for (let p = 0; p < chains.length; p++) {
      const chain = chains[p];
      const at = this.heads[p];
      if (at === chain.length) continue;
      const i = chain[at];
      if (i <= this.lastTried || i >= best || this.inDegree[i] > 0 || this.isReadOnly(i)) continue;
      best = i;
    }
    return best === this.problem.count ? NONE : best;
  }

  /**
   * The next eligible operation with unknown outcome. Skips any that has an older or a completed
   * equivalent available.
   */
  private nextUnknown(): number {
    const { process, position } = this.problem;
    for (const i of this.unknown) {
      if (this.tryOrder(i) <= this.lastTried || this.unknownTaken[i] === 1) continue;
      const equivalent = this.previousEquivalent[i];
      // It must wait for the earlier completed operations of its process, and for its predecessors in the graph.
      if (this.heads[process[i]] < position[i] || this.inDegree[i] > 0) continue;
      if ((equivalent !== NONE && this.unknownTaken[equivalent] === 0) || this.hasCompletedEquivalent(i)) continue;
      return i;
    }
    return NONE;
  }

  private hasCompletedEquivalent(i: number): boolean {
    const { chains, object } = this.problem;
    return chains.some((chain, p) => {
      const head = chain[this.heads[p]];
      return (
        head !== undefined &&
        object[head] === object[i] &&
        this.kind[head] === this.kind[i] &&
        this.inDegree[head] === 0
      );
    });
  }

  /**
   * True if an operation with unknown outcome is useful now. An overwritten write leaves no trace,
   * so a register write matters only if it immediately enables another operation.
   */
  private isWorthTaking(i: number, after: number): boolean {
    const { chains, object, local } = this.problem;
    const model = this.modelOf(i);
    const state = this.states[object[i]];
    if (after === state) return false;
    if (model.overwrites !== true) return true;
    const enables = (other: number | undefined): boolean =>
      other !== undefined &&
      object[other] === object[i] &&
      model.step(state, local[other]) === ILLEGAL_STEP &&
      model.step(after, local[other]) !== ILLEGAL_STEP;
    return (
      chains.some((chain, p) => enables(chain[this.heads[p]])) ||
      this.unknownConditionals.some((other) => this.unknownTaken[other] === 0 && enables(other))
    );
  }

  private push(i: number, after: number, resumePoint: number): void {
    const object = this.problem.object[i];
    this.ops.push(i);
    this.previousStates.push(this.states[object]);
    this.resumePoints.push(resumePoint);
    this.recordTaken(i, 1);
    this.setState(object, after);
  }

  /** Undoes the last move, and returns its resume point. */
  private pop(): number {
    const i = this.ops.pop() as number;
    this.setState(this.problem.object[i], this.previousStates.pop() as number);
    this.recordTaken(i, -1);
    return this.resumePoints.pop() as number;
  }

  private setState(object: number, state: number): void {
    if (this.states[object] === state) return;
    this.states[object] = state;
    this.stateVector = this.stateVectors.with(this.stateVector, object, state);
  }

  /** Records that operation `i` is taken (1) or undone (-1). */
  private recordTaken(i: number, delta: 1 | -1): void {
    const { problem, models } = this;
    const object = problem.object[i];
    const local = problem.local[i];
    const model = models[object];
    if (delta === 1) model.onTake(local);
    else model.onUndo(local);
    if (model.readOnly[local] === 1 || this.isConditional(i)) this.observersLeft[object] -= delta;
    if (problem.completed[i] === 1) {
      const p = problem.process[i];
      this.heads[p] += delta;
      this.positionVector = this.positionVectors.with(this.positionVector, p, this.heads[p]);
      this.completedTaken += delta;
    } else {
      this.unknownTaken[i] = delta === 1 ? 1 : 0;
      this.takenSet = this.sets.toggle(this.takenSet, i);
    }
    this.updateInDegrees(i, delta);
  }

  /**
   * Updates the successors' in-degrees when an operation is taken or undone. An auxiliary node
   * counts as taken once its in-degree is 0.
   */
  private updateInDegrees(op: number, delta: 1 | -1): void {
    const { start, targets } = this.successors;
    const { inDegree } = this;
    const pending = [op];
    for (let node = pending.pop(); node !== undefined; node = pending.pop()) {
      for (let k = start[node]; k < start[node + 1]; k++) {
        const next = targets[k];
        const wasFree = inDegree[next] === 0;
        inDegree[next] -= delta;
        const isFree = inDegree[next] === 0;
        const isAuxNode = next >= this.problem.count;
        if (isAuxNode && isFree !== wasFree) pending.push(next);
      }
    }
  }

  /** Undoes moves back to the last choice point. False if there is none. */
  private backtrack(): boolean {
    while (this.ops.length > 0) {
      this.lastTried = this.pop();
      if (this.lastTried !== FORCED) return true;
    }
    return false;
  }

  /** Records the configuration. Returns true if it had not been visited. */
  private markVisited(): boolean {
    const { configuration } = this;
    configuration[0] = this.positionVector;
    configuration[1] = this.stateVector;
    configuration[2] = this.takenSet;
    return this.visited.add(configuration);
  }
}
