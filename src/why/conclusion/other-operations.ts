import type { MachineId, OpId } from '../../core/ids.ts';
import { TRACE_FINISHED, TRACE_INVOKED } from '../../sim/trace.ts';
import {
  findClientAttempts,
  findLocalWait,
  findObstacle,
  findUnmetWaits,
  missingPeersOf,
  periodBetween,
} from '../facts/waits.ts';
import type { IndexedRun } from '../indexed-run.ts';
import { type Clause, clause, commandsCitedBy, nodesIn } from '../text/clause.ts';
import { findOperationReasons, summarizeReasons } from '../trace/protocol-decisions.ts';
import { groupObstacles } from './obstacles.ts';

// What had become of another operation that stood in the way of the one being explained.

/** The clients that hold the lock for which an operation waits. */
export function findLockHolders(run: IndexedRun, op: OpId): readonly MachineId[] {
  const need = findLocalWait(run, op)?.need;
  return need === undefined ? [] : nodesIn(clause(need.what, need.facts)).filter((machine) => run.isClient(machine));
}

/** Reports a lock holder that cannot finish because it is itself waiting for other nodes. */
export function describeBlockedHolder(run: IndexedRun, op: OpId): readonly Clause[] {
  const { index } = run;
  const [holder] = findLockHolders(run, op);
  if (holder === undefined) return [];
  const isPending = (other: OpId): boolean =>
    index.trace.machine(index.lastRowOfKind(other, TRACE_INVOKED)) === holder &&
    index.lastRowOfKind(other, TRACE_FINISHED) === 0;
  const other = run.context.facts.writes.map(({ write }) => write.op).findLast(isPending);
  const wait = other === undefined ? undefined : findUnmetWaits(run, other).at(-1);
  const peers = wait === undefined ? [] : missingPeersOf(wait).filter((peer) => peer !== wait.proc);
  if (wait === undefined || peers.length === 0) return [];
  const what = clause(wait.need.what, wait.need.facts);
  return [
    clause('{other:command} keeps the lock until it gets {what:clause} from {peers:any}', {
      other: wait.op,
      what,
      peers,
    }),
  ];
}

/** Says why an earlier operation that a refusal refers to had failed, or had not finished. */
export function describeEarlierOperation(run: IndexedRun, op: OpId): readonly Clause[] {
  const { index } = run;
  const refusal = findOperationReasons(run, op, ['refused']).at(-1);
  if (refusal === undefined) return [];
  const { rule, facts } = index.trace.because(refusal);
  const request = rule.earlierRequest === undefined ? undefined : facts[rule.earlierRequest];
  const [earlier] =
    typeof request === 'number' ? [index.trace.operationOf(request)] : commandsCitedBy(run.reasonAt(refusal));
  if (earlier === undefined || index.lastRowOfKind(earlier, TRACE_INVOKED) === 0) return [];
  if (index.lastRowOfKind(earlier, TRACE_FINISHED) > 0)
    return summarizeReasons(run, findOperationReasons(run, earlier, ['refused']))
      .slice(-1)
      .map((reason) => clause('{earlier:command} had failed: {reason:clause}', { earlier, reason }));
  const attempt = findClientAttempts(run, earlier, run.timeUs(index.lastRow)).at(-1);
  const now = periodBetween(run, index.lastRow, index.lastRow);
  const obstacle = attempt && findObstacle(run, attempt.client, attempt.server, now, earlier, ['off', 'cut', 'paused']);
  return groupObstacles(run, obstacle === undefined ? [] : [obstacle]).map((group) =>
    clause('that statement was waiting for {nodes:nodes}, which {predicate:clause}', { ...group }),
  );
}
