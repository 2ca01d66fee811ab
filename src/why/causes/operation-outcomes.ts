import { pushAll } from '../../core/arrays.ts';
import type { MachineId } from '../../core/ids.ts';
import { formatDuration } from '../../core/units.ts';
import { CLOSE_REASONS } from '../../sim/network/calls.ts';
import type { CloseReason } from '../../sim/process.ts';
import {
  TRACE_AWAITS,
  TRACE_CALL_CLOSED,
  TRACE_FAULT,
  TRACE_INVOKED,
  TRACE_MESSAGE,
  TRACE_REASON,
  TRACE_REPLIED,
  TRACE_SENT,
  TRACE_TIMER,
} from '../../sim/trace.ts';
import type { TreeNode } from '../../view/block.ts';
import type { ExplanationBuilder } from '../explanation-builder.ts';
import { findUnmetWaits } from '../facts/waits.ts';
import { nodesIn } from '../text/clause.ts';
import { line, styledSpan, tree } from '../text/format.ts';
import { classifyDeliveries, describeUndelivered } from '../trace/message-delivery.ts';
import {
  findBackgroundReasons,
  findOperationReasons,
  formatReasonGroup,
  groupRepeatedReasons,
  mergeReasonsAcrossNodes,
  type ReasonGroup,
} from '../trace/protocol-decisions.ts';
import { collectQuorumWaits, isQuorumMet, lastRowOfWait } from '../trace/quorum-waits.ts';
import { isSlowOperation, type OperationToExplain } from '../types.ts';
import { criticalPathOf, formatLatencyBreakdown, latencyBreakdownOf } from './critical-path.ts';
import { describeLeaderChanges, explainClusterEvent, explainUnmetBackgroundQuorums } from './leader-changes.ts';
import {
  describeAwaitedResponses,
  explainUnmetQuorum,
  explainUnmetQuorums,
  explainUnreachablePeers,
  formatResponseCount,
} from './unmet-quorums.ts';

/**
 * Explains a successful operation: the protocol's steps, the quorums reached and where the time
 * went.
 */
export function explainSuccess(
  builder: ExplanationBuilder,
  input: OperationToExplain,
  finished: number,
  limit: number,
): readonly TreeNode[] {
  const result: TreeNode[] = [];
  const waits = collectQuorumWaits(builder, builder.index.rowsOfOperation(input.op)).filter((item) => item.need.of.length > 1);
  const path = criticalPathOf(builder, finished, input.op);
  const onPath = new Set(path);
  const groups = groupRepeatedReasons(builder, findOperationReasons(builder, input.op)).filter(
    ({ rule }) => input.writeLost !== true || rule.effect !== 'dropped',
  );
  const relevant = groups.filter((item) => item.rows.some((row) => onPath.has(builder.index.handlerOf(row))));
  const steps = mergeReasonsAcrossNodes(builder, relevant.length > 0 ? relevant : groups);
  // If the protocol took many steps, show only the first and last ones. For a stale read or lost
  // write, show only the first ones.
  const shown = [...steps.slice(0, limit), ...(limit > 2 ? steps.slice(limit).slice(-3) : [])];
  for (const step of shown) result.push(tree(step));
  // Lost messages are reported, but their faults are not blamed if the result was correct and fast
  // anyway.
  const blamedBefore = builder.blamed.length;
  for (const item of waits.slice(-limit)) {
    if (isQuorumMet(item) && relevant.length === 0)
      result.push(
        tree(
          line(
            `${builder.name(item.proc)} waited for ${describeAwaitedResponses(builder, item)} and got ${formatResponseCount(builder, item)}`,
          ),
        ),
      );
    pushAll(
      result,
      explainUnreachablePeers(builder, item).map((cause) => tree(line('not required: ', cause.line), cause.children)),
    );
  }
  if (input.missedWrite === undefined && input.writeLost !== true && !isSlowOperation(input)) builder.blamed.length = blamedBefore;
  const time =
    input.missedWrite === undefined ? formatLatencyBreakdown(builder, latencyBreakdownOf(builder, path, input.callUs)) : undefined;
  if (time !== undefined) result.push(tree(time));
  return result;
}

/**
 * Explains a definite failure: which node rejected the operation and why, or which connection
 * failed.
 */
export function explainFailure(builder: ExplanationBuilder, input: OperationToExplain, finished: number): readonly TreeNode[] {
  const { index } = builder;
  const { trace } = index;
  const onPath = new Set(criticalPathOf(builder, finished, input.op));
  const refused = findOperationReasons(builder, input.op, ['refused']);
  const chosen = refused.findLast((row) => onPath.has(index.handlerOf(row))) ?? refused.at(-1);
  const broken = explainBrokenConnection(builder, [...onPath]);
  if (chosen === undefined)
    return [...(broken.length > 0 ? broken : explainUndeliveredClientMessages(builder, input)), ...otherReasons(builder, input).flat()];
  const proc = trace.machine[chosen] as MachineId;
  const named = nodesIn(builder.reasonAt(chosen));
  const detected = findBackgroundReasons(builder, new Set([proc]), 1, chosen, ['detected', 'stepped-down']);
  const latest = new Map<string, number>();
  for (const row of detected) {
    latest.set(`${trace.because(row).rule.effect} ${nodesIn(builder.reasonAt(row)).join()}`, row);
  }
  const children = [...latest.values()].slice(-4).map((row) => explainClusterEvent(builder, [row], input.callUs));
  const before = groupRepeatedReasons(
    builder,
    findOperationReasons(builder, input.op).filter((row) => row < chosen && trace.kind[row] === TRACE_REASON),
  );
  const unmet = findUnmetWaits(builder, input.op)
    .slice(0, 1)
    .map((wait) => explainUnmetQuorum(builder, wait, 1, new Set()));
  const down = named.length > 0 || detected.length > 0 ? [] : explainUnmetBackgroundQuorums(builder, new Set([proc]), 1, chosen, new Set());
  return [
    tree(line(builder.formatReason(chosen)), [
      ...children,
      ...unmet,
      ...down,
      ...before.slice(-2).map((group) => tree(formatReasonGroup(builder, group, input.callUs))),
    ]),
    ...broken,
  ];
}

/**
 * Explains a pending or indeterminate operation: the unmet quorum and what happened to each missing
 * response.
 */
export function explainUnknownOutcome(builder: ExplanationBuilder, input: OperationToExplain, finished: number): readonly TreeNode[] {
  const { index } = builder;
  const path = finished === 0 ? [] : criticalPathOf(builder, finished, input.op);
  const seen = new Set<number>();
  const unmet = findUnmetWaits(builder, input.op);
  const first = unmet[0];
  const main =
    first === undefined
      ? undefined
      : explainUnmetQuorums(
          builder,
          unmet.filter((wait) => wait.proc === first.proc),
          3,
          seen,
        );
  const rest = unmet.filter((wait) => wait.proc !== first?.proc && !seen.has(lastRowOfWait(wait)));
  const others = rest.slice(-2).map((wait) => explainUnmetQuorum(builder, wait, 1, seen));
  const machineIds = involvedServers(builder, input);
  const called = index.rowsOfOperation(input.op)[0] ?? index.rowAt(input.callUs);
  const background = [
    ...explainUnmetBackgroundQuorums(builder, machineIds, called, index.lastRow, seen),
    ...explainConcurrentEvents(builder, input, machineIds, called),
  ];
  const timeout = explainTimeout(builder, input, path);
  const connectionErrors = explainBrokenConnection(builder, path);
  const broken = connectionErrors.length > 0 ? connectionErrors : explainUndeliveredClientMessages(builder, input);
  const reasons = otherReasons(builder, input, main !== undefined);
  if (main === undefined) return [...broken, ...reasons.flat(), ...background, ...timeout];
  const [early, late] = reasons;
  // If there are many background events, put the operation's ending first so that truncation keeps
  // it.
  const after = background.length > 3 ? [...late, ...timeout, ...background] : [...background, ...late, ...timeout];
  return [...broken, tree(main.line, [...early, ...main.children, ...after]), ...others];
}

/** The servers that handled an event for this operation. */
function involvedServers(builder: ExplanationBuilder, input: OperationToExplain): ReadonlySet<MachineId> {
  const { trace } = builder.index;
  const rows = builder.index.rowsOfOperation(input.op).filter((row) => (trace.kind[row] as number) <= TRACE_MESSAGE);
  return new Set(rows.map((row) => trace.machine[row] as MachineId).filter((proc) => !builder.isClient(proc)));
}

/**
 * Describes cluster events while the operation waited. Failure detections are omitted if they only
 * repeat faults already blamed.
 */
function explainConcurrentEvents(
  builder: ExplanationBuilder,
  input: OperationToExplain,
  machineIds: ReadonlySet<MachineId>,
  first: number,
): readonly TreeNode[] {
  const existing = new Set(builder.blamed.map(({ command }) => command));
  const found = describeLeaderChanges(builder, machineIds, first, builder.index.lastRow, input.callUs, ['detected']);
  const isNew = builder.blamed.some(({ command }) => !existing.has(command));
  const detected = isNew || existing.size === 0 ? found.slice(-2) : [];
  return [
    ...describeLeaderChanges(builder, machineIds, first, builder.index.lastRow, input.callUs, ['elected', 'stepped-down']).slice(-3),
    ...detected,
  ];
}

/**
 * The last three protocol decisions recorded for the operation, split into those before and after
 * it began to wait. Omits the reasons for waiting that the quorum
 * explanation covers.
 */
function otherReasons(
  builder: ExplanationBuilder,
  input: OperationToExplain,
  hasQuorumTree = false,
): readonly [early: readonly TreeNode[], late: readonly TreeNode[]] {
  const { trace } = builder.index;
  const waited = builder.index.rowsOfOperation(input.op).find((row) => trace.kind[row] === TRACE_AWAITS) ?? 0;
  const rows = findOperationReasons(builder, input.op).filter((row) => {
    const { effect } = trace.because(row).rule;
    return effect !== 'stored' && !(hasQuorumTree && effect === 'waited');
  });
  const groups = groupRepeatedReasons(builder, rows).slice(-3);
  const isEarly = (group: ReasonGroup): boolean => builder.index.handlerOf(group.rows[0] ?? 0) <= builder.index.handlerOf(waited);
  const lines = (part: readonly ReasonGroup[]): readonly TreeNode[] =>
    part.map((group) => tree(formatReasonGroup(builder, group, input.callUs)));
  return [lines(groups.filter(isEarly)), lines(groups.filter((group) => !isEarly(group)))];
}

/**
 * Reports which node or client timed out, if a timer ended the operation without recording a
 * reason.
 */
function explainTimeout(builder: ExplanationBuilder, input: OperationToExplain, path: readonly number[]): readonly TreeNode[] {
  const { index } = builder;
  const timerRow = path.find((row) => index.trace.kind[row] === TRACE_TIMER);
  if (timerRow === undefined) return [];
  if (index.effectsOf(timerRow).some((row) => index.trace.kind[row] === TRACE_REASON)) return [];
  const name = builder.name(index.trace.machine[timerRow] as MachineId);
  return [tree(line(`${name} gave up after ${formatDuration(builder.timeUs(timerRow) - input.callUs)}`))];
}

const CONNECTION_FAILURES: Readonly<Record<CloseReason, string>> = {
  refused: 'refused the connection',
  reset: 'reset the connection',
  unreachable: 'did not respond',
  closed: 'closed the connection',
  silent: 'did not respond, so the connection timed out',
};

/** Reports a broken or refused connection on the operation's critical path. */
function explainBrokenConnection(builder: ExplanationBuilder, path: readonly number[]): readonly TreeNode[] {
  const { index } = builder;
  const { trace } = index;
  const row = path.find((candidate) => trace.kind[candidate] === TRACE_CALL_CLOSED) ?? 0;
  if (row === 0) return [];
  const server = trace.peer[row] as MachineId;
  const cause = trace.cause[row] as number;
  const name = builder.name(server);
  if (trace.kind[cause] === TRACE_FAULT) {
    const { command } = trace.fault(cause);
    builder.blame('down', command, [server]);
    return [tree(line(`the process handling the request on ${name} was killed by `, builder.citeCommand(command)))];
  }
  const lost = -index.deliveryOf(cause);
  const failure = CONNECTION_FAILURES[CLOSE_REASONS[trace.ref[row] as number] ?? 'closed'];
  const loss = lost > 0 ? trace.loss(lost) : undefined;
  if (loss === undefined || lost <= 0) return [tree(line(`${name} ${failure}`))];
  const why = builder.explainLosses(builder.groupLosses([lost]));
  if (loss.why === 'off') return [tree(line(`${name} ${failure} because it had no power after `, builder.citeCommand(loss.command)))];
  if (loss.why !== 'down') return [tree(line(`${name} ${failure}: the request was `, why))];
  return [tree(line(`${name} ${failure} because it was `, styledSpan('down', 'down'), ' after ', builder.citeCommand(loss.command)))];
}

/**
 * Reports requests and replies between the client and the servers that were lost or are still in
 * flight.
 */
function explainUndeliveredClientMessages(builder: ExplanationBuilder, input: OperationToExplain): readonly TreeNode[] {
  const { index } = builder;
  const { trace } = index;
  const rows = index.rowsOfOperation(input.op);
  const called = rows.find((row) => trace.kind[row] === TRACE_INVOKED);
  if (called === undefined) return [];
  const client = trace.machine[called] as MachineId;
  const requests = rows.filter((row) => trace.kind[row] === TRACE_SENT && trace.machine[row] === client);
  const replies = rows.filter((row) => trace.kind[row] === TRACE_REPLIED);
  const result: TreeNode[] = [];
  for (const server of new Set(requests.map((row) => trace.peer[row] as MachineId))) {
    const outbound = classifyDeliveries(
      builder,
      client,
      server,
      requests.filter((row) => trace.peer[row] === server),
    );
    const inbound = classifyDeliveries(
      builder,
      server,
      client,
      replies.filter((row) => trace.machine[row] === server),
    );
    const name = builder.name(server);
    if (outbound.handled.length === 0 && outbound.lost.length > 0)
      result.push(tree(line(`the request to ${name} was `, builder.explainLosses(builder.groupLosses(outbound.lost)))));
    else if (outbound.handled.length === 0 && outbound.inFlight.length > 0)
      result.push(tree(line(`the request to ${name} `, describeUndelivered(builder, outbound))));
    else if (inbound.lost.length > 0 && inbound.handled.length === 0)
      result.push(
        tree(line(styledSpan(name, 'node'), ' replied, but the reply was ', builder.explainLosses(builder.groupLosses(inbound.lost)))),
      );
    else if (inbound.inFlight.length > 0 && inbound.handled.length === 0)
      result.push(tree(line(`the reply from ${name} `, describeUndelivered(builder, inbound))));
  }
  return result;
}
