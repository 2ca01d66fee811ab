import { type MachineId, NO_OP, type OpId } from '../../core/ids.ts';
import { compareNumbers } from '../../core/order.ts';
import { formatDuration } from '../../core/units.ts';
import { TRACE_AWAITS, TRACE_HEARTBEAT, TRACE_MESSAGE, TRACE_REASON, TRACE_REPLIED, TRACE_REQUEST, TRACE_SENT } from '../../sim/trace.ts';
import type { TreeNode } from '../../view/block.ts';
import { lifeOf } from '../facts/run-facts.ts';
import type { IndexedRun } from '../indexed-run.ts';
import { individualNodesIn } from '../text/clause.ts';
import { line, styledSpan, tree } from '../text/format.ts';
import { classifyDeliveries, describeUndelivered } from '../trace/message-delivery.ts';
import { findOperationReasons, formatReasonGroup, groupRepeatedReasons } from '../trace/protocol-decisions.ts';
import type { MissedWrite, OperationToExplain } from '../types.ts';

/**
 * Explains a stale read: which replicas had the latest acknowledged write, which served the read,
 * and why those lacked it. `losses` say what removed the write, if anything did.
 */
export function explainStaleRead(
  run: IndexedRun,
  input: OperationToExplain,
  missedWrite: MissedWrite,
  losses: readonly TreeNode[],
): readonly TreeNode[] {
  const queried = queriedReplicasOf(run, input).toSorted(compareNumbers);
  const holders = lifeOf(input.facts, missedWrite.op, input.key)?.nodesWith(['visible', 'stored'], run.index.lastRow);
  const where = holders === undefined ? '' : ` and ${holders.length === 0 ? 'was not on any node' : `was on ${run.names(holders)}`}`;
  const servedBy = queried.length === 0 ? '' : `; the read was served by ${run.names(queried)}`;
  const agoUs = input.callUs - missedWrite.returnUs;
  const ago = agoUs < 1 ? 'just before' : `${formatDuration(agoUs)} earlier`;
  const head = line('the latest write, ', run.citeCommand(missedWrite.op), `, was acknowledged ${ago}${where}${servedBy}`);
  if (losses.length > 0) return [tree(head, losses)];
  // A wrong clock can invalidate a lease or a timestamp.
  const clocks = run.faults
    .active(['skew', 'drift'])
    .filter(({ nodes }) => nodes.some((node) => queried.includes(node) || holders?.includes(node)))
    .map((fault) => tree(line(`the clock on ${run.names(fault.nodes)} is wrong because of `, run.citeFault(fault))));
  return [tree(head, [...queried.map((node) => explainMissingWrite(run, input, missedWrite.op, node)), ...clocks])];
}

/**
 * The replicas that served a read: those counted by the coordinator, or else the node that replied.
 */
export function queriedReplicasOf(run: IndexedRun, input: OperationToExplain): readonly MachineId[] {
  const { trace } = run.index;
  const rows = run.index.rowsOfOperation(input.op);
  const awaits = rows.findLast((row) => trace.kind[row] === TRACE_AWAITS && trace.need(row).have.length > 0);
  if (awaits !== undefined) return trace.need(awaits).have;
  const replied = rows.findLast((row) => trace.kind[row] === TRACE_REPLIED);
  if (replied !== undefined) return [trace.machine[replied] as MachineId];
  return input.outcome?.node === undefined ? [] : [input.outcome.node];
}

function explainMissingWrite(run: IndexedRun, input: OperationToExplain, write: OpId, node: MachineId): TreeNode {
  const { index } = run;
  const { trace } = index;
  const name = run.name(node);
  const rows = index.rowsOfOperation(write);
  const notes = explainHints(run, write, node);
  const ignored = findOperationReasons(run, write, ['dropped', 'refused']).filter((row) => trace.machine[row] === node);
  if (ignored.length > 0) return tree(line(run.formatReason(ignored.at(-1) as number)), notes);
  const unapplied = findUnappliedWriteEvents(run, write, [node]).at(-1);
  if (unapplied !== undefined) {
    const late = findMessagesLostTo(run, node, 1);
    const children = late.length === 0 ? [] : [tree(line(`messages to ${name} were `, run.explainLosses(run.groupLosses(late))))];
    return tree(line(run.formatReason(unapplied)), [...children, ...notes]);
  }
  const sent = rows.filter(
    (row) =>
      trace.peer[row] === node && trace.machine[row] !== node && (trace.kind[row] === TRACE_SENT || trace.kind[row] === TRACE_HEARTBEAT),
  );
  const outbound = classifyDeliveries(run, (trace.machine[sent[0] ?? 0] ?? -1) as MachineId, node, sent);
  if (outbound.lost.length > 0 && outbound.handled.length === 0) {
    return tree(
      line(styledSpan(name, 'node'), ' did not receive the write: it was ', run.explainLosses(run.groupLosses(outbound.lost))),
      notes,
    );
  }
  if (outbound.inFlight.length > 0 && outbound.handled.length === 0)
    return tree(line(`the write sent to ${name} `, describeUndelivered(run, outbound)), notes);
  const outage = run.faults.nodeFaults.findLast(
    ({ kind, nodes, row }) => (kind === 'down' || kind === 'off') && nodes[0] === node && row > (outbound.handled.at(-1) ?? index.lastRow),
  );
  if (outage !== undefined) return tree(line(`${name} received the write, then went down because of `, run.citeFault(outage)), notes);
  const readArrival = findRequestArrival(run, input.op, node);
  const first = outbound.handled[0] ?? 0;
  if (first > 0 && readArrival > 0 && first > readArrival) {
    return tree(line(`the write reached ${name} ${formatDuration(run.timeUs(first) - run.timeUs(readArrival))} after the read did`), notes);
  }
  const state = lifeOf(input.facts, write, input.key)?.stateOn(node, readArrival);
  if (state === 'visible' || state === 'superseded')
    return tree(line(`${name} had received the write, but returned a different result`), notes);
  const lost = findMessagesLostTo(run, node, rows[0] ?? 1);
  if (lost.length > 0)
    return tree(
      line(styledSpan(name, 'node'), ` did not receive the write: messages to ${name} were `, run.explainLosses(run.groupLosses(lost))),
      notes,
    );
  return tree(
    line(
      styledSpan(name, 'node'),
      state === 'stored' ? ' had received the write but not yet made it visible' : ' did not have the write yet',
    ),
    notes,
  );
}

function explainHints(run: IndexedRun, write: OpId, node: MachineId): readonly TreeNode[] {
  return groupRepeatedReasons(run, findHintedHandoffEvents(run, write, node))
    .slice(-2)
    .map((group) => tree(formatReasonGroup(run, group)));
}

/**
 * Finds what other nodes recorded about `node` while handling the write, such as storing a hint for
 * it or excluding it.
 */
export function findHintedHandoffEvents(run: IndexedRun, write: OpId, node: MachineId): readonly number[] {
  const { trace } = run.index;
  return findOperationReasons(run, write).filter((row) => {
    const { rule, facts } = trace.because(row);
    return (
      trace.machine[row] !== node &&
      !run.isClient(trace.machine[row] as MachineId) &&
      facts['from'] !== node &&
      rule.effect !== 'answered' &&
      rule.effect !== 'waited' &&
      individualNodesIn(run.reasonAt(row)).includes(node)
    );
  });
}

/** Finds the reasons these nodes recorded for holding a write without making it visible. */
export function findUnappliedWriteEvents(run: IndexedRun, write: OpId, nodes: readonly MachineId[]): readonly number[] {
  const { trace } = run.index;
  return findOperationReasons(run, write, ['waited']).filter((row) => nodes.includes(trace.machine[row] as MachineId));
}

function findRequestArrival(run: IndexedRun, op: OpId, node: MachineId): number {
  const { trace } = run.index;
  return (
    run.index
      .rowsOfOperation(op)
      .find((row) => trace.machine[row] === node && (trace.kind[row] === TRACE_MESSAGE || trace.kind[row] === TRACE_REQUEST)) ?? 0
  );
}

/**
 * The latest server messages to `node` that were lost since row `since` or, if there are none,
 * since it last received one.
 */
function findMessagesLostTo(run: IndexedRun, node: MachineId, since: number): readonly number[] {
  const { trace, losses, lastRow } = run.index;
  const lost = losses.filter((row) => trace.machine[row] === node && (trace.peer[row] as MachineId) < run.context.machineCount);
  const recent = lost.filter((row) => row >= since);
  if (recent.length > 0) return recent.slice(-8);
  let lastReceived = lastRow;
  while (
    lastReceived > 0 &&
    !(trace.kind[lastReceived] === TRACE_MESSAGE && trace.machine[lastReceived] === node && trace.peer[lastReceived] !== node)
  )
    lastReceived--;
  return lost.filter((row) => row > lastReceived).slice(-8);
}

/** Finds the rows in which nodes purged a tombstone for the key after the write. */
export function findPurgeEvents(run: IndexedRun, write: OpId, key: string | undefined): readonly number[] {
  const { trace, reasons } = run.index;
  const since = run.index.rowsOfOperation(write)[0] ?? 1;
  return reasons.filter((row) => {
    if (row < since || trace.kind[row] !== TRACE_REASON) return false;
    const { rule, facts } = trace.because(row);
    return rule.purgesTombstone === true && facts['key'] === key;
  });
}

/** The command that purged the write, or NO_OP if there is none. */
export function findPurgingCommand(run: IndexedRun, input: OperationToExplain, write: OpId): OpId {
  const row = findPurgeEvents(run, write, input.key).findLast((candidate) => run.index.trace.op[candidate] !== NO_OP);
  return row === undefined ? NO_OP : (run.index.trace.op[row] as OpId);
}
