import type { MachineId } from '../../core/ids.ts';
import type { RuleFact, Symptom } from '../../sim/explanation-rules.ts';
import { TRACE_REASON } from '../../sim/trace.ts';
import type { ExplanationBuilder } from '../explanation-builder.ts';
import { isSlowOperation, type OperationToExplain } from '../types.ts';

const MAX_DECISIONS = 2;

/**
 * Finds the trace rows of the decisions that determined an operation's result, such as a failed
 * election, and blames the commands behind them. Only the latest decision on each topic counts.
 */
export function findDecidingReasons(builder: ExplanationBuilder, input: OperationToExplain): readonly number[] {
  const { trace, reasons } = builder.index;
  const involved = new Set(builder.index.rowsOfOperation(input.op).map((row) => trace.machine[row]));
  const symptom = symptomOf(input);
  const symptoms: readonly Symptom[] = input.missedWrite?.isLost === true ? [symptom, 'lost'] : [symptom];
  const own = findOwnReasons(builder, input);
  const hasFact = (name: string, value: RuleFact | undefined): boolean =>
    value !== undefined && own.some((row) => trace.because(row).facts[name] === value);
  const latest = new Map<string, number>();
  for (const row of reasons) {
    if (trace.kind[row] !== TRACE_REASON) continue;
    const { rule, facts } = trace.because(row);
    const { decides } = rule;
    if (decides === undefined || (facts['key'] !== undefined && facts['key'] !== input.key)) continue;
    if (decides.local === true && !involved.has(trace.machine[row])) continue;
    const { sharedFact } = decides;
    if (sharedFact !== undefined && !hasFact(sharedFact, facts[sharedFact])) continue;
    const topic = decides.local === true ? `${decides.topic} ${trace.machine[row]}` : decides.topic;
    latest.delete(topic);
    if (symptoms.some((seen) => decides.explains?.includes(seen))) latest.set(topic, row);
  }
  const rows = [...latest.values()].slice(-MAX_DECISIONS);
  for (const row of [...rows, ...(symptom === 'ok' ? [] : own)]) blameCausesOf(builder, row);
  return rows;
}

function findOwnReasons({ index }: ExplanationBuilder, { op }: OperationToExplain): readonly number[] {
  return index.rowsOfOperation(op).filter((row) => index.trace.kind[row] === TRACE_REASON);
}

export function symptomOf(input: OperationToExplain): Symptom {
  if (input.outcome?.status !== 'ok') return 'unavailable';
  if (input.writeLost === true) return 'lost';
  if (input.missedWrite !== undefined || input.vanishedWrite !== undefined) return 'stale';
  return isSlowOperation(input) ? 'slow' : 'ok';
}

/** Blames the commands that a reason identifies through its `causedBy` and `unreachable` facts. */
export function blameCausesOf(builder: ExplanationBuilder, row: number): void {
  const { trace } = builder.index;
  const { causedBy, unreachable = [] } = trace.because(row).facts;
  if (typeof causedBy === 'number') builder.blame('command', trace.operationOf(causedBy), []);
  if (typeof unreachable === 'string') return;
  for (const peer of [unreachable].flat()) blameUnreachable(builder, trace.machine[row] as MachineId, peer, row);
}

/** Blames the fault that kept `self` from hearing from `peer` at a trace row, if there is one. */
function blameUnreachable(builder: ExplanationBuilder, self: MachineId, peer: MachineId, row: number): void {
  const fault = builder.faults.on(peer, ['down', 'off', 'paused'], row);
  if (fault !== undefined) {
    builder.blame(fault.kind, fault.command, [peer]);
    return;
  }
  const { trace, losses } = builder.index;
  const touches = (lost: number, node: MachineId): boolean => trace.machine[lost] === node || trace.peer[lost] === node;
  const candidates = losses.filter((lost) => lost <= row && touches(lost, peer) && ['cut', 'loss'].includes(trace.loss(lost).why));
  // The peer may report through a third node, as a kubelet does through an API server.
  const lost = candidates.findLast((candidate) => touches(candidate, self)) ?? candidates.at(-1);
  if (lost !== undefined) builder.explainLosses(builder.groupLosses([lost]));
}
