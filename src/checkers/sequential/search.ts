import { CAS, DEQUEUE } from '../../history/columns.ts';
import type { CheckProgress } from '../model.ts';
import { SequenceInterner } from '../objects/search/sequence-interner.ts';
import { SetInterner } from '../objects/search/set-interner.ts';
import { ILLEGAL_STEP, type ObjectModel } from '../objects/sequential-specification.ts';
import { type SearchMemory, type StepBudget, withMemoryLimit } from '../shared/search-limits.ts';
import { VisitedSet } from '../shared/visited-set.ts';
import { createObjectModel, type SequentialProblem } from './checker-input.ts';
import { VectorInterner } from './vector-interner.ts';

/**
 * Adjacency lists: the successors of node i are `to[from[i]]` up to, but excluding,
 * `to[from[i + 1]]`.
 */
export interface SuccessorLists {
  readonly from: Int32Array;
  readonly to: Int32Array;
}

export interface OrderSearchResult {
  readonly valid: boolean | undefined;
  /** If valid: the operations in an order that explains the observed results. */
  readonly order?: readonly number[];
}

const FORCED = -1;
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
  /** The position of each process's next operation. */
  private readonly heads: Int32Array;
  private readonly states: Int32Array;
  private readonly unknown: Int32Array;
  /** The operations with unknown outcome that also depend on the state: `cas` and dequeue. */
  private readonly unknownConditionals: Int32Array;
  private readonly taken: Uint8Array;
  private readonly previousEquivalent: Int32Array;
  private readonly kind: Int32Array;
  /**
   * The number of remaining operations that observe each object. Once it is 0, the object's updates
   * can go in any order.
   */
  private readonly observersLeft: Int32Array;
  private readonly stateVectors: VectorInterner;
  private readonly positionVectors: VectorInterner;
  private readonly sets: SetInterner;
  private stateVector: number;
  private positions: number;
  private takenSet = 0;
  private readonly visited: VisitedSet;
  /** A buffer for the current configuration. */
  private readonly row = new Int32Array(3);
  private done = 0;
  private readonly completedCount: number;
  /**
   * The search stack: each operation taken, its object's previous state and the point at which to
   * resume.
   */
  private readonly ops: number[] = [];
  private readonly previousStates: number[] = [];
  private readonly resumePoints: number[] = [];
  private at = -1;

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
    this.inDegree = new Int32Array(successors.from.length);
    for (const to of successors.to) this.inDegree[to]++;
    this.heads = new Int32Array(chains.length);
    this.states = new Int32Array(models.length);
    this.stateVectors = new VectorInterner(models.length, memory);
    this.stateVector = this.stateVectors.zeros();
    this.positionVectors = new VectorInterner(chains.length, memory);
    this.positions = this.positionVectors.zeros();
    this.unknown = Int32Array.from({ length: count }, (_, i) => i).filter((i) => completed[i] === 0);
    this.unknownConditionals = this.unknown.filter((i) => this.isConditional(i));
    this.completedCount = count - this.unknown.length;
    this.taken = new Uint8Array(count);
    this.sets = new SetInterner(count, memory);
    this.kind = Int32Array.from(object, (target, i) => models[target]?.kind[local[i]]);
    const latest = new Map<string, number>();
    this.previousEquivalent = new Int32Array(count).fill(-1);
    for (const i of this.unknown) {
      const kind = `${problem.process[i]} ${problem.position[i]} ${object[i]} ${this.kind[i]}`;
      this.previousEquivalent[i] = latest.get(kind) ?? -1;
      latest.set(kind, i);
    }
    this.observersLeft = new Int32Array(models.length);
    for (let i = 0; i < count; i++) {
      if (this.modelOf(i).readOnly[local[i]] === 1 || this.isConditional(i))
        this.observersLeft[object[i]] = this.observersLeft[object[i]] + 1;
    }
  }

  *run(): Generator<CheckProgress, OrderSearchResult> {
    const limit = this.budget.steps;
    // One iteration may scan every process and every operation with unknown outcome.
    const turns = Math.ceil(OPERATIONS_PER_YIELD / (this.heads.length + this.unknown.length + 1));
    for (let turn = 1; ; turn++) {
      if (turn % turns === 0) yield { done: limit - this.budget.steps, of: limit };
      if (this.done === this.completedCount) return { valid: true, order: this.ops };
      if (this.takeForced() || this.takeNext()) {
        this.at = -1;
        continue;
      }
      if (this.budget.steps <= 0) return { valid: undefined };
      if (!this.backtrack()) return { valid: false };
    }
  }

  private modelOf(i: number): ObjectModel {
    return this.models[this.problem.object[i]];
  }

  /** True for an update that is legal only in certain states. */
  private isConditional(i: number): boolean {
    const target = this.problem.objects[this.problem.object[i]];
    const effect = target?.operations.effect[this.problem.local[i]];
    return effect === CAS || effect === DEQUEUE;
  }

  private stepOf(i: number): number {
    const object = this.problem.object[i];
    return this.models[object].step(this.states[object], this.problem.local[i]);
  }

  private takeForced(): boolean {
    const { chains, object, local } = this.problem;
    for (let p = 0; p < chains.length; p++) {
      const chain = chains[p];
      const at = this.heads[p];
      if (at === chain.length) continue;
      const i = chain[at];
      if (this.inDegree[i] > 0) continue;
      const observes = this.modelOf(i).readOnly[local[i]] === 1;
      if (!observes && this.observersLeft[object[i]] > 0) continue;
      const after = this.stepOf(i);
      if (after === ILLEGAL_STEP) continue;
      this.push(i, after, FORCED);
      return true;
    }
    return false;
  }

  /** Takes the next untried update in call order, completed ones first. */
  private takeNext(): boolean {
    const { problem } = this;
    const last = problem.count;
    for (;;) {
      const i = this.at < last ? this.nextHead() : this.nextUnknown();
      if (i < 0) {
        if (this.at >= last) return false;
        this.at = last;
        continue;
      }
      const certain = problem.completed[i] === 1;
      this.at = certain ? i : last + 1 + i;
      const after = this.stepOf(i);
      if (after === ILLEGAL_STEP || (!certain && !this.isWorthTaking(i, after))) continue;
      if (this.budget.steps-- <= 0) return false;
      this.push(i, after, this.at);
      if (this.markVisited()) return true;
      this.pop();
    }
  }

  private nextHead(): number {
    const { chains, local } = this.problem;
    let best = this.problem.count;
    for (let p = 0; p < chains.length; p++) {
      const chain = chains[p];
      const at = this.heads[p];
      if (at === chain.length) continue;
      const i = chain[at];
      if (i <= this.at || i >= best || this.inDegree[i] > 0 || this.modelOf(i).readOnly[local[i]] === 1) continue;
      best = i;
    }
    return best === this.problem.count ? -1 : best;
  }

  /**
   * The next eligible operation with unknown outcome. Skips any that has an older or a completed
   * equivalent available.
   */
  private nextUnknown(): number {
    const { process, position } = this.problem;
    for (const i of this.unknown) {
      if (this.problem.count + 1 + i <= this.at || this.taken[i] === 1) continue;
      const equivalent = this.previousEquivalent[i];
      if (this.heads[process[i]] < position[i] || this.inDegree[i] > 0) continue;
      if ((equivalent >= 0 && this.taken[equivalent] === 0) || this.hasCompletedEquivalent(i)) continue;
      return i;
    }
    return -1;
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
      this.unknownConditionals.some((other) => this.taken[other] === 0 && enables(other))
    );
  }

  private push(i: number, after: number, at: number): void {
    const object = this.problem.object[i];
    this.ops.push(i);
    this.previousStates.push(this.states[object]);
    this.resumePoints.push(at);
    this.move(i, 1);
    this.setState(object, after);
  }

  private pop(): number {
    const i = this.ops.pop() as number;
    this.setState(this.problem.object[i], this.previousStates.pop() as number);
    this.move(i, -1);
    return this.resumePoints.pop() as number;
  }

  private setState(object: number, state: number): void {
    if (this.states[object] === state) return;
    this.states[object] = state;
    this.stateVector = this.stateVectors.with(this.stateVector, object, state);
  }

  private move(i: number, delta: 1 | -1): void {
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
      this.positions = this.positionVectors.with(this.positions, p, this.heads[p]);
      this.done += delta;
    } else {
      this.taken[i] = delta === 1 ? 1 : 0;
      this.takenSet = this.sets.toggle(this.takenSet, i);
    }
    this.release(i, delta);
  }

  /**
   * Updates the successors' in-degrees when an operation is taken or undone. An auxiliary node
   * counts as taken once its in-degree is 0.
   */
  private release(op: number, delta: 1 | -1): void {
    const { from, to } = this.successors;
    const { inDegree } = this;
    const pending = [op];
    for (let node = pending.pop(); node !== undefined; node = pending.pop()) {
      for (let e = from[node]; e < from[node + 1]; e++) {
        const next = to[e];
        const left = inDegree[next];
        inDegree[next] = left - delta;
        if (next >= this.problem.count && (delta === 1 ? left === 1 : left === 0)) pending.push(next);
      }
    }
  }

  /** Undoes moves back to the last choice point. False if there is none. */
  private backtrack(): boolean {
    while (this.ops.length > 0) {
      this.at = this.pop();
      if (this.at !== FORCED) return true;
    }
    return false;
  }

  private markVisited(): boolean {
    const { row } = this;
    row[0] = this.positions;
    row[1] = this.stateVector;
    row[2] = this.takenSet;
    return this.visited.add(row);
  }
}
