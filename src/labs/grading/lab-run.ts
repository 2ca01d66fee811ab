import type { Lab } from '../../book/labs.ts';
import { expectationEvaluator } from '../../commands/hunt/expectations.ts';
import type { MachineId } from '../../core/ids.ts';
import { isProblem } from '../../core/problem.ts';
import { type StatementCache, Trial } from '../../hunt/trial.ts';
import type { ClusterSetup } from '../../session/state.ts';
import type { ResultRecord } from '../../view/view-model.ts';
import { defectOf } from '../system/inspect.ts';
import { findBrokenGuarantee, findDivergence, type RestartTest, type Violation } from './requirements.ts';

// `Lab.available` says which nodes must answer an operation:
// - `healthy`: every node, once the cluster has had no fault for `DEADLINE_US`;
// - `majority`: also a node that can reach a majority, after that long without a new fault or repair;
// - `isolated`: also any running node, at once, unless its disk has been slow. The nodes of such a store must
//   converge too: after that long without a fault or a write, they must all return the same, right value.
//
// A `Trial` (hunt/trial.ts) runs the commands and keeps their lines; `trial.n` is the number of the last.
// `world.changedUs` is the time of the last fault or repair, and -Infinity before the first.

/** How long a store has to recover after a fault or repair, and to converge after a write. */
export const DEADLINE_US = 10_000_000;

/** A `cas` that returned false (`compared`) is an answer too. */
const isAnswered = ({ outcome, compared }: ResultRecord): boolean => outcome === 'ok' || compared === true;

/**
 * One script on a fresh cluster, checked against a lab's requirements. The verdict depends only on
 * the lines, so that any script can be graded, and a failure can be shrunk.
 */
export class LabRun {
  readonly lab: Lab;
  readonly statements: StatementCache;
  readonly trial: Trial;
  violation: Violation | undefined;
  /** True if the code failed in a way that is slow to reproduce. */
  isRunaway = false;
  /** The first command that was rejected. */
  rejected: string | undefined;
  private readonly checksResults: boolean;
  /** Each node's incarnation after the last command. A new number means that it has restarted. */
  private readonly incarnations: number[];
  private readonly restarts: { readonly node: MachineId; readonly atUs: number }[] = [];
  /** The nodes whose disk has been slow. Its last flush may outlast the repair. */
  private readonly slowed = new Set<MachineId>();
  private lastWriteUs = 0;
  /**
   * The first of the current series of reads by which the store should have converged. Any other answer ends
   * the series.
   */
  private firstFinalRead: number | undefined;

  /** Without `checksResults`, only an error in the code fails the run. */
  constructor(lab: Lab, statements: StatementCache, setup: ClusterSetup, checksResults: boolean = true) {
    this.lab = lab;
    this.checksResults = checksResults;
    this.statements = statements;
    // A node stops by itself if it causes too many events.
    this.trial = new Trial(statements, setup, Number.POSITIVE_INFINITY);
    this.incarnations = this.trial.state.world.machines.map(({ processes }) => processes[0]?.incarnation ?? 0);
    this.violation = this.findDefect();
  }

  get isOver(): boolean {
    return this.violation !== undefined || this.rejected !== undefined;
  }

  /** How long the cluster has been healthy and without a write. */
  get quietUs(): number {
    const { nowUs, changedUs } = this.trial.state.world;
    // The cluster counts as healthy if its first node reaches all the others.
    return this.countUnreachable(0) === 0 ? nowUs - Math.max(changedUs, this.lastWriteUs) : 0;
  }

  /** Runs one line and checks its result. It does nothing once the run is over. */
  execute(line: string): void {
    if (this.isOver) return;
    const { trial } = this;
    const statement = this.statements.parse(line);
    if (!isProblem(statement) && statement.verb === 'expect') {
      this.violation = this.checkExpectation(line, statement.args);
      return;
    }
    if (!isProblem(statement) && statement.verb === this.lab.write) this.lastWriteUs = trial.state.world.nowUs;
    if (trial.execute(line) !== 'done') {
      this.rejected = line;
      return;
    }
    this.observeFaults();
    const result = this.checksResults ? trial.state.results.get(trial.n) : undefined;
    this.violation = this.findDefect() ?? (result && this.checkResult(result));
  }

  /** Lets a scheduler pass time through the trial, which records that as a `wait` or a `step`. */
  advance(passTime: (trial: Trial) => void): void {
    if (this.isOver) return;
    passTime(this.trial);
    this.violation = this.findDefect();
  }

  /** Checks the whole history. A broken guarantee says more than the symptom that ended the run. */
  finish(): Violation | undefined {
    if (this.checksResults && this.violation?.check !== 'no errors')
      this.violation = findBrokenGuarantee(this.lab, this.trial.state, this.hasRestarted) ?? this.violation;
    return this.violation;
  }

  /** True if the operations since command `first` are as they must be after the deadline. */
  hasRecovered(first: number): boolean {
    const { state, n: last } = this.trial;
    for (let n = first; n <= last; n++) {
      const result = state.results.get(n);
      if (result !== undefined && !isAnswered(result)) return false;
    }
    return this.lab.available !== 'isolated' || findDivergence(this.lab, state, first, this.hasRestarted) === undefined;
  }

  private readonly hasRestarted: RestartTest = (node, fromUs, toUs) =>
    this.restarts.some((restart) => restart.node === node && restart.atUs > fromUs && restart.atUs <= toUs);

  private observeFaults(): void {
    for (const { self: node, processes, slowDiskUs } of this.trial.state.world.machines) {
      const incarnation = processes[0]?.incarnation ?? 0;
      if (incarnation !== this.incarnations[node]) this.restarts.push({ node, atUs: this.trial.state.world.changedUs });
      this.incarnations[node] = incarnation;
      if (slowDiskUs > 0) this.slowed.add(node);
    }
  }

  private findDefect(): Violation | undefined {
    for (const machine of this.trial.state.world.machines) {
      const defect = defectOf(machine);
      if (defect === undefined) continue;
      this.isRunaway = defect.isRunaway;
      return { check: 'no errors', reason: defect.text };
    }
    return undefined;
  }

  private checkExpectation(line: string, args: unknown): Violation | undefined {
    const finding = expectationEvaluator.check(this.trial.readOnlyContext(line), args);
    if (isProblem(finding)) throw new Error(`the lab ${this.lab.name} has a faulty script: ${finding}`);
    if (finding.held === true) return undefined;
    const reason = `the last result should be ${line.slice('expect '.length)}`;
    return { check: 'expectation', reason, op: this.trial.n, expectation: line };
  }

  /** Checks an operation that ran in the foreground. */
  private checkResult(result: ResultRecord): Violation | undefined {
    const { lab, trial } = this;
    const { state } = trial;
    const node = state.nodeId(result.node ?? '');
    const isPastDeadline = result.atUs - Math.max(0, state.world.changedUs) >= DEADLINE_US;
    const unreachable = isPastDeadline ? this.countUnreachable(node) : undefined;
    if (!isAnswered(result)) {
      const duty = this.describeDuty(node, unreachable);
      const failure = result.outcome === 'fail' ? 'refused an operation' : 'did not answer';
      return duty === undefined
        ? undefined
        : { check: 'available', reason: `${result.node} ${failure}, ${duty}`, op: result.n };
    }

    if (lab.available !== 'isolated') return undefined;
    const isFinal = unreachable === 0 && result.atUs - this.lastWriteUs >= DEADLINE_US && result.kind === 'read';
    this.firstFinalRead = isFinal ? (this.firstFinalRead ?? result.n) : undefined;
    return this.firstFinalRead === undefined
      ? undefined
      : findDivergence(lab, state, this.firstFinalRead, this.hasRestarted);
  }

  /**
   * Says why a node has to answer, if it does. `unreachable` is the result of `countUnreachable`, or
   * undefined before the deadline.
   */
  private describeDuty(node: MachineId, unreachable: number | undefined): string | undefined {
    const { lab, trial } = this;
    if (unreachable === 0) return 'although the cluster had been healthy for 10 s';
    if (lab.available === 'isolated')
      return trial.node(node).up && !this.slowed.has(node) ? 'although it was running' : undefined;
    const hasMajority = unreachable !== undefined && 2 * unreachable < lab.nodes.length;
    return lab.available === 'majority' && hasMajority ? 'although a majority had been reachable for 10 s' : undefined;
  }

  /**
   * Counts the nodes that are down or in another partition. Undefined if `from` is down, or there are other
   * faults too.
   */
  private countUnreachable(from: MachineId): number | undefined {
    const { machines, network } = this.trial.state.world;
    if (!this.trial.node(from).up || machines.some(({ slowDiskUs }) => slowDiskUs > 0)) return undefined;
    if (network.rules.some(({ kind }) => kind !== 'partition')) return undefined;
    return machines.filter(({ self, up }) => !up || (self !== from && !network.areConnected(from, self))).length;
  }
}
