import type { MachineId } from '../../core/ids.ts';
import type { DecisionScope, RuleFacts, Symptom } from '../../sim/explanation-rules.ts';
import { TRACE_REASON } from '../../sim/trace.ts';
import type { IndexedRun } from '../indexed-run.ts';
import { isSlowOperation, type OperationToExplain } from '../types.ts';

const MAX_DECISIONS = 2;

/**
 * Finds the trace rows of the decisions that determined an operation's result, such as a failed
 * election, and blames the commands behind them. Only the latest decision on each topic up to
 * `lastRow` counts.
 */
export function findDecidingReasons(run: IndexedRun, input: OperationToExplain, lastRow: number): readonly number[] {
  const { trace } = run.index;
  const involved = new Set(run.index.rowsOfOperation(input.op).map((row) => trace.machine[row]));
  const symptom = symptomOf(input);
  const symptoms: readonly Symptom[] = input.missedWrite?.isLost === true ? [symptom, 'lost'] : [symptom];
  const own = findOwnReasons(run, input);
  const concerns = (row: number, { local, sharedFact }: DecisionScope, facts: RuleFacts): boolean =>
    (facts['key'] ?? input.key) === input.key &&
    (local !== true || involved.has(trace.machine[row])) &&
    (sharedFact === undefined ||
      (facts[sharedFact] !== undefined && own.some((other) => trace.because(other).facts[sharedFact] === facts[sharedFact])));
  const rows = findStandingDecisions(run, lastRow, concerns)
    .filter((row) => symptoms.some((seen) => trace.because(row).rule.decides?.explains?.includes(seen)))
    .slice(-MAX_DECISIONS);
  for (const row of [...rows, ...(symptom === 'ok' ? [] : own)]) blameCausesOf(run, row);
  return rows;
}

/** The rows of the latest decision on each topic up to a row, among those that `concerns` accepts. */
export function findStandingDecisions(
  { index: { trace, reasons } }: IndexedRun,
  lastRow: number,
  concerns: (row: number, scope: DecisionScope, facts: RuleFacts) => boolean = () => true,
): readonly number[] {
  const latest = new Map<string, number>();
  for (const row of reasons) {
    if (row > lastRow || trace.kind[row] !== TRACE_REASON) continue;
    const { rule, facts } = trace.because(row);
    if (rule.decides === undefined || !concerns(row, rule.decides, facts)) continue;
    const topic = rule.decides.local === true ? `${rule.decides.topic} ${trace.machine[row]}` : rule.decides.topic;
    latest.delete(topic);
    latest.set(topic, row);
  }
  return [...latest.values()];
}

function findOwnReasons({ index }: IndexedRun, { op }: OperationToExplain): readonly number[] {
  return index.rowsOfOperation(op).filter((row) => index.trace.kind[row] === TRACE_REASON);
}

export function symptomOf(input: OperationToExplain): Symptom {
  if (input.outcome?.status !== 'ok') return 'unavailable';
  if (input.writeLost === true) return 'lost';
  if (input.missedWrite !== undefined || input.vanishedWrite !== undefined) return 'stale';
  return isSlowOperation(input) ? 'slow' : 'ok';
}

/** Blames the commands that a reason identifies through its `causedBy` and `unreachable` facts. */
export function blameCausesOf(run: IndexedRun, row: number): void {
  const { trace } = run.index;
  const { causedBy, unreachable = [] } = trace.because(row).facts;
  if (typeof causedBy === 'number') run.blame('command', trace.operationOf(causedBy), []);
  if (typeof unreachable === 'string') return;
  for (const peer of [unreachable].flat()) blameUnreachable(run, trace.machine[row] as MachineId, peer, row);
}

/** Blames the fault that kept `self` from hearing from `peer` at a trace row, if there is one. */
function blameUnreachable(run: IndexedRun, self: MachineId, peer: MachineId, row: number): void {
  const fault = run.faults.on(peer, ['down', 'off', 'paused'], row);
  if (fault !== undefined) {
    run.blame(fault.kind, fault.command, [peer]);
    return;
  }
  const { trace, losses } = run.index;
  const touches = (lost: number, node: MachineId): boolean => trace.machine[lost] === node || trace.peer[lost] === node;
  const candidates = losses.filter((lost) => lost <= row && touches(lost, peer) && ['cut', 'loss'].includes(trace.loss(lost).why));
  // The peer may report through a third node, as a kubelet does through an API server.
  const lost = candidates.findLast((candidate) => touches(candidate, self)) ?? candidates.at(-1);
  if (lost !== undefined) run.explainLosses(run.groupLosses([lost]));
}
