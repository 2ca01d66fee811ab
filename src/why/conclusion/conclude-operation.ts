import { findLocalWait } from '../facts/waits.ts';
import type { IndexedRun } from '../indexed-run.ts';
import { type Clause, commandsCitedBy } from '../text/clause.ts';
import { isSlowOperation, type OperationToExplain } from '../types.ts';
import { describeFormerLeader, describeVacancy } from './cluster-state.ts';
import { concludeCommand } from './conclude-command.ts';
import { type Conclusion, NO_CONCLUSION, namesElection } from './conclusion.ts';
import { describeRefusedStart } from './obstacles.ts';
import { describeEarlierOperation, describeExpectedWrite } from './other-operations.ts';
import { concludeStaleRead, concludeVanishedValue, describeSource } from './read-result.ts';
import { describeEarlierOutage, describeLatency, describeUnansweredWait } from './waiting.ts';
import { concludeAcknowledgedWrite, describeUncertainWrite } from './write-fate.ts';

/**
 * `run` ends where the operation did, and `wholeRun` has the whole trace. `stated` are the
 * rules that the caller gives as well, which the conclusion need not repeat.
 */
export function concludeOperation(run: IndexedRun, wholeRun: IndexedRun, input: OperationToExplain, stated: readonly Clause[]): Conclusion {
  const { outcome, missedWrite, vanishedWrite, source } = input;
  const hasElection = namesElection(stated);
  if (outcome?.status !== 'ok') {
    const isQueued = outcome === undefined && findLocalWait(run, input.op) !== undefined;
    const now = outcome?.status === 'fail' || isQueued ? [] : describeUncertainWrite(wholeRun, input, hasElection);
    const waits = describeUnansweredWait(run, input, stated);
    const deposition = outcome?.status === 'fail' && !hasElection ? describeFormerLeader(run, input) : [];
    const reasons = [
      ...deposition,
      ...waits,
      ...describeEarlierOperation(run, input.op),
      ...describeExpectedWrite(input),
      ...describeEarlierOutage(run, input, stated),
    ];
    const vacancy = [...stated, ...reasons].flatMap(commandsCitedBy).length === 0 ? describeVacancy(run) : [];
    return { told: [], reasons: [...reasons, ...vacancy, ...describeRefusedStart(run)], now };
  }
  if (missedWrite !== undefined) return concludeStaleRead(run, wholeRun, input, missedWrite, hasElection);
  if (vanishedWrite !== undefined) return concludeVanishedValue(run, wholeRun, input, vanishedWrite, hasElection);
  const fate = input.facts.adminCommands.includes(input.op)
    ? { ...NO_CONCLUSION, now: concludeCommand(wholeRun, false) }
    : source === undefined
      ? concludeAcknowledgedWrite(wholeRun, input, stated)
      : { ...NO_CONCLUSION, told: describeSource(input, source) };
  return isSlowOperation(input) && input.writeLost !== true ? { ...fate, told: [...describeLatency(run, input), ...fate.told] } : fate;
}
