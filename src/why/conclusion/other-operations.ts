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
import { findOperationReasons, lastSummary } from '../trace/protocol-decisions.ts';
import { groupObstacles } from './obstacles.ts';

// What had become of another operation that stood in the way of the one being explained.

/** The clients that hold the lock for which an operation waits. The description of the wait names them. */
export function findLockHolders(run: IndexedRun, op: OpId): readonly MachineId[] {
  const need = findLocalWait(run, op)?.need;
  return need === undefined ? [] : nodesIn(clause(need.what, need.facts)).filter((machine) => run.isClient(machine));
}

/**
 * Reports a lock holder that cannot finish because it is itself waiting for other nodes, as when its commit needs a
 * standby: "`alice: commit` keeps the lock until it gets … from b".
 */
export function describeBlockedHolder(run: IndexedRun, op: OpId): readonly Clause[] {
  const { index } = run;
  const [holder] = findLockHolders(run, op);
  if (holder === undefined) return [];

  const isPendingAtHolder = (other: OpId): boolean =>
    index.trace.machine(index.lastRowOfKind(other, TRACE_INVOKED)) === holder &&
    index.lastRowOfKind(other, TRACE_FINISHED) === 0;
  const pendingWrite = run.context.facts.writes.map(({ write }) => write.op).findLast(isPendingAtHolder);
  if (pendingWrite === undefined) return [];

  const wait = findUnmetWaits(run, pendingWrite).at(-1);
  if (wait === undefined) return [];
  const peers = missingPeersOf(wait).filter((peer) => peer !== wait.proc);
  if (peers.length === 0) return [];

  const facts = { other: wait.op, what: clause(wait.need.what, wait.need.facts), peers };
  return [clause('{other:command} keeps the lock until it gets {what:clause} from {peers:any}', facts)];
}

/**
 * A refusal may refer to an earlier operation, such as the statement that aborted its transaction. This says why that
 * one had failed ("`set x 6` had failed: another transaction changed x …"), or had not finished.
 */
export function describeEarlierOperation(run: IndexedRun, op: OpId): readonly Clause[] {
  const { index } = run;
  const earlier = findOperationInRefusal(run, op);
  if (earlier === undefined || index.lastRowOfKind(earlier, TRACE_INVOKED) === 0) return [];

  const hasFinished = index.lastRowOfKind(earlier, TRACE_FINISHED) > 0;
  if (!hasFinished) return describeBlockedStatement(run, earlier);
  return lastSummary(run, earlier, ['refused']).map((reason) =>
    clause('{earlier:command} had failed: {reason:clause}', { earlier, reason }),
  );
}

/** The operation that the last refusal of `op` refers to: in the fact that its rule names, or else in its text. */
function findOperationInRefusal(run: IndexedRun, op: OpId): OpId | undefined {
  const { trace } = run.index;
  const refusal = findOperationReasons(run, op, ['refused']).at(-1);
  if (refusal === undefined) return undefined;

  const { rule, facts } = trace.because(refusal);
  const request = rule.earlierRequest === undefined ? undefined : facts[rule.earlierRequest];
  return typeof request === 'number' ? trace.operationOf(request) : commandsCitedBy(run.reasonAt(refusal))[0];
}

/** "that statement was waiting for a, which was paused by `pause a`". */
function describeBlockedStatement(run: IndexedRun, op: OpId): readonly Clause[] {
  const { lastRow } = run.index;
  const attempt = findClientAttempts(run, op, run.timeUs(lastRow)).at(-1);
  if (attempt === undefined) return [];

  const now = periodBetween(run, lastRow, lastRow);
  const obstacle = findObstacle(run, attempt.client, attempt.server, now, op, ['off', 'cut', 'paused']);
  if (obstacle === undefined) return [];
  return groupObstacles(run, [obstacle]).map((group) =>
    clause('that statement was waiting for {nodes:nodes}, which {predicate:clause}', { ...group }),
  );
}
