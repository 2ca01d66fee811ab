import { deepEqual } from '../../core/copy.ts';
import { type MachineId, NO_OP, type OpId } from '../../core/ids.ts';
import { compareNumbers } from '../../core/order.ts';
import { formatDuration } from '../../core/units.ts';
import {
  TRACE_AWAITS,
  TRACE_FLUSH_DONE,
  TRACE_HEARTBEAT,
  TRACE_MESSAGE,
  TRACE_REASON,
  TRACE_REPLIED,
  TRACE_REQUEST,
  TRACE_SENT,
} from '../../sim/trace.ts';
import type { TreeNode } from '../../view/block.ts';
import { ExplanationBuilder } from '../explanation-builder.ts';
import { individualNodesIn } from '../text/clause.ts';
import { line, styledSpan, tree } from '../text/format.ts';
import { classifyDeliveries, describeUndelivered } from '../trace/message-delivery.ts';
import { findOperationReasons, formatReasonGroup, groupRepeatedReasons, mergeReasonsAcrossNodes } from '../trace/protocol-decisions.ts';
import { TraceIndex } from '../trace/trace-index.ts';
import type { MissedWrite, OperationToExplain, TraceContext } from '../types.ts';

/**
 * Explains a stale read: which replicas had the latest acknowledged write, which served the read,
 * and why those lacked it.
 */
export function explainStaleRead(builder: ExplanationBuilder, input: OperationToExplain, missedWrite: MissedWrite): readonly TreeNode[] {
  const queried = queriedReplicasOf(builder, input).toSorted(compareNumbers);
  // A single replica that served a stale value did not have the write then, even if it has received
  // it since.
  const replicas = input.replicaValues(input.key ?? '').filter(({ node }) => queried.length > 1 || !queried.includes(node));
  const holders = replicas.filter(({ value }) => deepEqual(value, missedWrite.value)).map(({ node }) => node);
  const staleNodes = queried.filter((node) => !holders.includes(node));
  const where = holders.length === 0 ? 'was not on any node' : `was on ${builder.names(holders)}`;
  const servedBy = queried.length === 0 ? '' : `; the read was served by ${builder.names(queried)}`;
  const agoUs = input.callUs - missedWrite.returnUs;
  const ago = agoUs < 1 ? 'just before' : `${formatDuration(agoUs)} earlier`;
  const head = line('the latest write, ', builder.citeCommand(missedWrite.op), `, was acknowledged ${ago} and ${where}${servedBy}`);
  const lossCauses =
    holders.length === 0 ? explainLostWrite(builder, missedWrite.op, input.key) : explainLossInRecovery(builder, missedWrite.op);
  const missed = (staleNodes.length === 0 ? queried : staleNodes).map((node) => explainMissingWrite(builder, input, missedWrite.op, node));
  const clocks = explainClockFaults(builder, [...queried, ...holders]);
  return [tree(head, [...lossCauses, ...(lossCauses.length > 0 ? [] : missed), ...clocks])];
}

/**
 * The replicas that served a read: those counted by the coordinator, or else the node that replied.
 */
export function queriedReplicasOf(builder: ExplanationBuilder, input: OperationToExplain): readonly MachineId[] {
  const { trace } = builder.index;
  const rows = builder.index.rowsOfOperation(input.op);
  const awaits = rows.findLast((row) => trace.kind[row] === TRACE_AWAITS && trace.need(row).have.length > 0);
  if (awaits !== undefined) return trace.need(awaits).have;
  const replied = rows.findLast((row) => trace.kind[row] === TRACE_REPLIED);
  if (replied !== undefined) return [trace.machine[replied] as MachineId];
  return input.outcome?.node === undefined ? [] : [input.outcome.node];
}

export function explainMissingWrite(builder: ExplanationBuilder, input: OperationToExplain, write: OpId, node: MachineId): TreeNode {
  const { index } = builder;
  const { trace } = index;
  const name = builder.name(node);
  const rows = index.rowsOfOperation(write);
  const notes = explainHints(builder, write, node);
  const ignored = findOperationReasons(builder, write, ['dropped', 'refused']).filter((row) => trace.machine[row] === node);
  if (ignored.length > 0) return tree(line(builder.formatReason(ignored.at(-1) as number)), notes);
  const unapplied = findUnappliedWriteEvents(builder, write, [node]).at(-1);
  if (unapplied !== undefined) {
    const late = findMessagesLostTo(builder, node, 1);
    const children = late.length === 0 ? [] : [tree(line(`messages to ${name} were `, builder.explainLosses(builder.groupLosses(late))))];
    return tree(line(builder.formatReason(unapplied)), [...children, ...notes]);
  }
  const sent = rows.filter(
    (row) =>
      trace.peer[row] === node && trace.machine[row] !== node && (trace.kind[row] === TRACE_SENT || trace.kind[row] === TRACE_HEARTBEAT),
  );
  const outbound = classifyDeliveries(builder, (trace.machine[sent[0] ?? 0] ?? -1) as MachineId, node, sent);
  if (outbound.lost.length > 0 && outbound.handled.length === 0) {
    return tree(
      line(styledSpan(name, 'node'), ' did not receive the write: it was ', builder.explainLosses(builder.groupLosses(outbound.lost))),
      notes,
    );
  }
  if (outbound.inFlight.length > 0 && outbound.handled.length === 0)
    return tree(line(`the write sent to ${name} `, describeUndelivered(builder, outbound)), notes);
  const outage = builder.findOutage(node, outbound.handled.at(-1) ?? index.lastRow);
  if (outage !== undefined) {
    builder.blame(outage.verb === 'powerloss' ? 'off' : 'down', outage.command, [node]);
    return tree(line(`${name} received the write, then went down because of `, builder.citeCommand(outage.command)), notes);
  }
  const readArrival = findRequestArrival(builder, input.op, node);
  const first = outbound.handled[0] ?? 0;
  if (first > 0 && readArrival > 0 && first > readArrival) {
    return tree(
      line(`the write reached ${name} ${formatDuration(builder.timeUs(first) - builder.timeUs(readArrival))} after the read did`),
      notes,
    );
  }
  if (hasApplied(builder, write, node)) return tree(line(`${name} had received the write, but returned a different result`), notes);
  const lost = findMessagesLostTo(builder, node, rows[0] ?? 1);
  if (lost.length > 0)
    return tree(
      line(
        styledSpan(name, 'node'),
        ` did not receive the write: messages to ${name} were `,
        builder.explainLosses(builder.groupLosses(lost)),
      ),
      notes,
    );
  return tree(
    line(
      styledSpan(name, 'node'),
      outbound.handled.length > 0 ? ' had received the write but not yet made it visible' : ' had not been sent the write yet',
    ),
    notes,
  );
}

/** True if the node itself acknowledged the write or merged it from a peer. */
export function hasApplied(builder: ExplanationBuilder, write: OpId, node: MachineId): boolean {
  return findOperationReasons(builder, write, ['answered', 'repaired']).some((row) => builder.index.trace.machine[row] === node);
}

function explainHints(builder: ExplanationBuilder, write: OpId, node: MachineId): readonly TreeNode[] {
  return groupRepeatedReasons(builder, findHintedHandoffEvents(builder, write, node))
    .slice(-2)
    .map((group) => tree(formatReasonGroup(builder, group)));
}

/**
 * Finds what other nodes recorded about `node` while handling the write, such as storing a hint for
 * it or excluding it.
 */
export function findHintedHandoffEvents(builder: ExplanationBuilder, write: OpId, node: MachineId): readonly number[] {
  const { trace } = builder.index;
  return findOperationReasons(builder, write).filter((row) => {
    const { rule, facts } = trace.because(row);
    return (
      trace.machine[row] !== node &&
      facts['from'] !== node &&
      rule.effect !== 'answered' &&
      rule.effect !== 'waited' &&
      individualNodesIn({ ...rule, facts }).includes(node)
    );
  });
}

/** Finds the reasons these nodes recorded for holding a write without making it visible. */
export function findUnappliedWriteEvents(builder: ExplanationBuilder, write: OpId, nodes: readonly MachineId[]): readonly number[] {
  const { trace } = builder.index;
  return findOperationReasons(builder, write, ['waited']).filter((row) => nodes.includes(trace.machine[row] as MachineId));
}

function findRequestArrival(builder: ExplanationBuilder, op: OpId, node: MachineId): number {
  const { trace } = builder.index;
  return (
    builder.index
      .rowsOfOperation(op)
      .find((row) => trace.machine[row] === node && (trace.kind[row] === TRACE_MESSAGE || trace.kind[row] === TRACE_REQUEST)) ?? 0
  );
}

/**
 * The latest server messages to `node` that were lost since row `since` or, if there are none,
 * since it last received one.
 */
function findMessagesLostTo(builder: ExplanationBuilder, node: MachineId, since: number): readonly number[] {
  const { trace, losses, lastRow } = builder.index;
  const lost = losses.filter((row) => trace.machine[row] === node && (trace.peer[row] as MachineId) < builder.context.machineCount);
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

/** Reports clock skew and drift on the given nodes, which can invalidate leases and timestamps. */
export function explainClockFaults(builder: ExplanationBuilder, nodes?: readonly MachineId[]): readonly TreeNode[] {
  return builder
    .clockFaults()
    .filter((fault) => nodes === undefined || fault.nodes.some((node) => nodes.includes(node)))
    .map((fault) => tree(builder.explainClockFault(fault)));
}

/**
 * Explains the loss of an acknowledged write: the protocol discarded it, power failed before a
 * flush, or a crash lost it from memory.
 */
export function explainLostWrite(builder: ExplanationBuilder, write: OpId, key: string | undefined): readonly TreeNode[] {
  const own = findOperationReasons(builder, write, ['dropped', 'refused']);
  const related = findPurgeEvents(builder, write, key);
  const reasons = mergeReasonsAcrossNodes(builder, groupRepeatedReasons(builder, own.length > 0 ? own : related)).map((reason) =>
    tree(reason),
  );
  const unflushed = explainLossByPowerFailure(builder, write);
  const wasLostInRecovery = own.length === 0 && explainLossInRecovery(builder, write).length > 0;
  const causes = wasLostInRecovery ? [...unflushed, ...reasons] : [...reasons, ...unflushed];
  return causes.length > 0 ? causes : explainLossByCrash(builder, write);
}

/** Returns a test for whether the trace shows a node discarding a write or losing it unflushed. */
export function lossDetectorFor(context: TraceContext): (write: OpId) => boolean {
  let builder: ExplanationBuilder | undefined;
  return (write) => {
    builder ??= new ExplanationBuilder(context, new TraceIndex(context.trace));
    return findOperationReasons(builder, write, ['dropped']).length > 0 || findUnflushedNodes(builder, write).size > 0;
  };
}

/**
 * Finds rows in which other commands later discarded data for the write or its key, such as a
 * purged tombstone.
 */
export function findPurgeEvents(builder: ExplanationBuilder, write: OpId, key: string | undefined): readonly number[] {
  const { trace } = builder.index;
  const since = builder.index.rowsOfOperation(write)[0] ?? 1;
  return builder.index.reasons.filter((row) => {
    if (row < since || trace.kind[row] !== TRACE_REASON || trace.op[row] === write) return false;
    const { rule, facts } = trace.because(row);
    return rule.effect === 'dropped' && (facts['op'] === write || (key !== undefined && facts['key'] === key));
  });
}

/**
 * Explains a write that a power loss removed from the log and that recovery then discarded. Such a
 * write is lost even while a lagging replica still holds it.
 */
export function explainLossInRecovery(builder: ExplanationBuilder, write: OpId): readonly TreeNode[] {
  const wasDiscarded = findPurgeEvents(builder, write, undefined).some((row) => builder.index.trace.op[row] === NO_OP);
  return wasDiscarded ? explainLossByPowerFailure(builder, write) : [];
}

/** The command that purged the write, or NO_OP if there is none. */
export function findPurgingCommand(builder: ExplanationBuilder, input: OperationToExplain, write: OpId): OpId {
  const row = findPurgeEvents(builder, write, input.key).findLast((candidate) => builder.index.trace.op[candidate] !== NO_OP);
  return row === undefined ? NO_OP : (builder.index.trace.op[row] as OpId);
}

/**
 * Explains a write that was lost because the acknowledging node held it only in memory and then
 * crashed.
 */
function explainLossByCrash(builder: ExplanationBuilder, write: OpId): readonly TreeNode[] {
  const rows = builder.index.rowsOfOperation(write);
  const receivedAt = rows.find((row) => builder.index.trace.kind[row] === TRACE_REPLIED) ?? 0;
  const node = builder.index.trace.machine[receivedAt] as MachineId;
  const outage =
    receivedAt === 0
      ? undefined
      : builder.faults.find(({ row, verb, nodes }) => row > receivedAt && verb === 'crash' && nodes.includes(node));
  return outage === undefined
    ? []
    : [
        tree(
          line(
            styledSpan(builder.name(node), 'node'),
            ' had the write only in memory and lost it in ',
            builder.citeCommand(outage.command),
          ),
        ),
      ];
}

/** For each `powerloss` command, the nodes that had received the write but not flushed it. */
export function findUnflushedNodes(builder: ExplanationBuilder, write: OpId): ReadonlyMap<number, readonly MachineId[]> {
  const { trace } = builder.index;
  const byCommand = new Map<number, MachineId[]>();
  const arrivals = arrivalsOf(builder, write);
  for (let node = 0; node < builder.context.machineCount; node++) {
    const receivedAt = arrivals.find((row) => trace.machine[row] === node);
    const outage =
      receivedAt === undefined
        ? undefined
        : builder.faults.find((fault) => fault.row > receivedAt && fault.verb === 'powerloss' && fault.nodes.includes(node));
    if (receivedAt === undefined || outage === undefined || flushedBetween(builder, node, receivedAt, outage.row)) continue;
    byCommand.set(outage.command, [...(byCommand.get(outage.command) ?? []), node]);
  }
  return byCommand;
}

function explainLossByPowerFailure(builder: ExplanationBuilder, write: OpId): readonly TreeNode[] {
  return [...findUnflushedNodes(builder, write)].map(([command, nodes]) =>
    tree(line(styledSpan(builder.names(nodes), 'node'), ` had not flushed the write to disk before `, builder.citeCommand(command))),
  );
}

/**
 * Rows in which a node received the write, directly or one hop later. The extra hop is needed
 * because log replication messages are not tagged with an operation.
 */
function arrivalsOf({ index }: ExplanationBuilder, write: OpId): readonly number[] {
  const { kind, cause } = index.trace;
  const own = index.rowsOfOperation(write).filter((row) => kind[row] === TRACE_MESSAGE || kind[row] === TRACE_REQUEST);
  const forwarded: number[] = [];
  for (let row = own[0] ?? index.lastRow; row <= index.lastRow; row++)
    if (kind[row] === TRACE_MESSAGE && own.includes(cause[cause[row] as number] as number)) forwarded.push(row);
  return [...own, ...forwarded];
}

function flushedBetween(builder: ExplanationBuilder, node: MachineId, first: number, last: number): boolean {
  const { kind, machine } = builder.index.trace;
  for (let row = first; row <= last; row++) if (kind[row] === TRACE_FLUSH_DONE && machine[row] === node) return true;
  return false;
}
