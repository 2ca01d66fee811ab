import { checkOperations } from '../checkers/index.ts';
import type { Finding, Verdict } from '../checkers/model.ts';
import { maxOf } from '../core/arrays.ts';
import { isProblem } from '../core/problem.ts';
import { unreachable } from '../core/unreachable.ts';
import type { Operation } from '../history/operation.ts';
import { listDefects } from '../session/defects.ts';
import { operationHistoryOf } from '../session/history-operations.ts';
import { isBeyondRecovery } from '../session/leaders.ts';
import { canFollowWrites } from '../session/write-fate.ts';
import { findPendingWork } from '../sim/idle-skip.ts';
import type { ResultRecord } from '../view/view-model.ts';
import type { ExpectationChecker, HuntGoal, HuntProperty } from './target-violation.ts';
import type { Trial } from './trial.ts';

/** The budget of one consistency check. A run that exceeds it is inconclusive. */
const MAX_CHECKER_STEPS = 200_000;

export interface GoalViolation {
  /** A one-sentence explanation for the user. */
  readonly reason: string;
  /** Lines appended to the script to show the violation. */
  readonly ending: readonly string[];
  /** The number of script lines, from the start, needed to reproduce the violation. */
  readonly length: number;
  /** If set, the script also shows the cluster state after this many lines. */
  readonly showStateAfter?: number;
}

/**
 * Watches one run for the violation that the hunt seeks. Call `checkAfterLine` after each line, and `checkAtEnd` if
 * none of those calls found a violation. If `checksEveryEvent` is true, also call `observeLeaders` between the events
 * of a wait.
 */
export class RunMonitor {
  private readonly goal: HuntGoal;
  private readonly expectations: ExpectationChecker;
  /**
   * The leader of each term, and the last script line after which it was still leader (0 if it
   * gained and lost leadership within one command).
   */
  private readonly leaderByTerm = new Map<number, { readonly nodeId: number; lastSeenLine: number }>();
  private twoLeaders: GoalViolation | undefined;
  /** The result against which the expectation was last checked. */
  private lastCheckedResult: ResultRecord | undefined;
  /** The number of the command since which the cluster has been healthy and quiescent. */
  private quiescentSince: number | undefined;

  constructor(goal: HuntGoal, expectations: ExpectationChecker) {
    this.goal = goal;
    this.expectations = expectations;
  }

  /**
   * True if the violation must be checked for after every simulator event, not only between
   * commands.
   */
  get checksEveryEvent(): boolean {
    return this.goal.property.kind === 'leaders';
  }

  get needsFinalReads(): boolean {
    const { property } = this.goal;
    return (
      property.kind === 'stale' ||
      property.kind === 'model' ||
      (property.kind === 'expect' && property.subject === 'result')
    );
  }

  /** Records the current leaders. Returns true once a term has had two. */
  observeLeaders(trial: Trial): boolean {
    const { size } = trial.state.world;
    for (let nodeId = 0; nodeId < size; nodeId++) {
      const term = trial.leaderTerm(nodeId);
      if (term === 0) continue;
      const known = this.leaderByTerm.get(term);
      if (known === undefined) this.leaderByTerm.set(term, { nodeId, lastSeenLine: 0 });
      else if (known.nodeId !== nodeId && this.twoLeaders === undefined)
        this.twoLeaders = twoLeadersViolation(trial, known, nodeId, term);
    }
    return this.twoLeaders !== undefined;
  }

  checkAfterLine(trial: Trial): GoalViolation | undefined {
    // A defect counts as a violation, whatever the goal is.
    const [defect] = listDefects(trial.state);
    if (defect !== undefined) return { reason: defect, ending: ['show'], length: trial.lines.length };

    const { property } = this.goal;
    if (property.kind === 'leaders') return this.checkLeaders(trial);
    if (property.kind === 'expect' && property.subject === 'result') return this.checkNewResult(trial, property);
    if (property.kind === 'model' && property.model.eventual === true)
      this.quiescentSince = isHealthyAndQuiescent(trial) ? (this.quiescentSince ?? trial.n) : undefined;
    return undefined;
  }

  private checkNewResult(trial: Trial, property: Extract<HuntProperty, { kind: 'expect' }>): GoalViolation | undefined {
    const { lastResult } = trial.state;
    if (lastResult === this.lastCheckedResult) return undefined;
    this.lastCheckedResult = lastResult;
    // An expectation need not apply to every result.
    const violation = checkExpectation(trial, property, this.expectations);
    return violation === 'unchecked' ? undefined : violation;
  }

  private checkLeaders(trial: Trial): GoalViolation | undefined {
    this.observeLeaders(trial);
    if (this.twoLeaders !== undefined) return { ...this.twoLeaders, length: trial.lines.length };
    for (const [term, leader] of this.leaderByTerm)
      if (trial.leaderTerm(leader.nodeId) === term) leader.lastSeenLine = trial.lines.length;
    return undefined;
  }

  /** Returns `unchecked` if the run shows neither a violation nor that there is none. */
  checkAtEnd(trial: Trial): GoalViolation | 'unchecked' | undefined {
    const { property } = this.goal;
    switch (property.kind) {
      case 'leaders':
        return undefined;
      case 'stale':
        return findStaleRead(trial);
      case 'expect':
        if (property.subject === 'result') return undefined;
        return isHealthyAndQuiescent(trial) ? checkExpectation(trial, property, this.expectations) : 'unchecked';
      case 'model':
        return this.checkModel(trial, property);
      default:
        return unreachable(property);
    }
  }

  private checkModel(
    trial: Trial,
    { model, bound }: Extract<HuntProperty, { kind: 'model' }>,
  ): GoalViolation | 'unchecked' | undefined {
    const operations = operationHistoryOf(trial.state);
    // Single-value models do not apply to reads that return siblings, and `check` rejects such
    // histories.
    if (operations.some(({ siblings }) => siblings === true)) return 'unchecked';

    // The rule about the setup only makes a model stricter, so a hunt can save its cost.
    const options = { steps: MAX_CHECKER_STEPS, ignoresSetup: true, ...(bound !== undefined && { bound }) };
    const verdict = checkOperations(model, operations, options);
    const { valid, witness = [] } = verdict;
    if (valid !== false) return valid === true ? undefined : 'unchecked';

    // A read before quiescence does not prove a loss, because a later read may still see the write.
    const lastOp = maxOf(
      witness.map((row) => operations[row]?.id ?? 0),
      0,
    );
    const endsAfterQuiescence = this.quiescentSince !== undefined && lastOp > this.quiescentSince;
    if (model.eventual === true && !endsAfterQuiescence) return 'unchecked';
    const finding = findFinalViolation(trial, verdict, operations);
    if (finding === undefined) return 'unchecked';

    const unit = model.bound === 'us' ? 'us' : '';
    const name = bound === undefined ? model.name : `${model.name}=${bound}${unit}`;
    const ending = [`check ${name}`];
    if (bound === undefined) ending.push(`expect check ${name} violated`);
    return { reason: finding.reason ?? `the history is not ${name}`, ending, length: trial.lines.length };
  }
}

/** As in `check`, a write that the last reads miss counts only if it is beyond recovery. */
function findFinalViolation(trial: Trial, verdict: Verdict, operations: readonly Operation[]): Finding | undefined {
  const { missed } = verdict;
  if (missed === undefined || !canFollowWrites(trial.state)) return verdict;

  const writes = missed.map(({ row }) => operations[row] as Operation);
  const state = trial.replayFollowing(new Set(writes.map(({ key }) => key)));
  return missed.find((each) => isBeyondRecovery(state, each, operations))?.finding;
}

/**
 * True if the faults are repaired and no work is in flight, so any remaining anomaly is permanent.
 */
function isHealthyAndQuiescent({ state }: Trial): boolean {
  const { world } = state;
  if (world.network.rules.length > 0) return false;
  for (const node of world.machines)
    if (!node.up || node.paused || node.slowUs > 0 || node.slowDiskUs > 0 || node.rate !== 1) return false;
  return findPendingWork(world) === undefined;
}

/**
 * Reports two leaders in one term. Returns undefined if the first gained and lost leadership within
 * one command, because no script could show it.
 */
function twoLeadersViolation(
  trial: Trial,
  first: { readonly nodeId: number; readonly lastSeenLine: number },
  second: number,
  term: number,
): GoalViolation | undefined {
  const { state } = trial;
  const areSimultaneous = trial.leaderTerm(first.nodeId) === term;
  if (!areSimultaneous && first.lastSeenLine === 0) return undefined;

  const reason = `${state.name(first.nodeId)} and ${state.name(second)} both led term ${term}`;
  const violation = { reason, ending: ['state'], length: trial.lines.length };
  if (areSimultaneous) return violation;
  return { ...violation, reason: `${reason}, one after the other`, showStateAfter: first.lastSeenLine };
}

function findStaleRead(trial: Trial): GoalViolation | undefined {
  const { results, lastResult } = trial.state;
  // Command 1 is `use`.
  for (let n = 2; n <= trial.n; n++) {
    const row = results.get(n);
    if (row?.stale !== true) continue;
    const missed = row.latest === null ? 'a delete' : formatValue(row.latest);
    return {
      reason: `command ${n} read ${formatValue(row.value)} though ${missed} had already been acknowledged`,
      ending: [lastResult?.n === n ? 'expect stale' : `expect op ${n} stale`],
      length: trial.lines.length,
    };
  }
  return undefined;
}

function formatValue(value: ResultRecord['value']): string {
  return value === null || value === undefined ? 'no value' : String(value);
}

function checkExpectation(
  trial: Trial,
  { line, args, ending }: Extract<HuntProperty, { kind: 'expect' }>,
  expectations: ExpectationChecker,
): GoalViolation | 'unchecked' | undefined {
  const finding = expectations.check(trial.readOnlyContext(line), args);
  if (isProblem(finding) || finding.held === undefined) return 'unchecked';
  if (finding.held) return undefined;
  return { reason: finding.actual, ending, length: trial.lines.length };
}
