import { pushAll } from '../../core/arrays.ts';
import type { MachineId } from '../../core/ids.ts';
import { formatDuration } from '../../core/units.ts';
import type { CloseReason } from '../../sim/process.ts';
import { TRACE_AWAITS, TRACE_INVOKED, TRACE_REASON, TRACE_REPLIED, TRACE_SENT } from '../../sim/trace.ts';
import type { TreeNode } from '../../view/block.ts';
import type { BrokenConnection, Diagnosis, Unavailable } from '../diagnosis/diagnose.ts';
import { findFaultsBehindEvents, findFaultsInWaits } from '../diagnosis/suspects.ts';
import { findUnmetWaits, involvedServers } from '../facts/waits.ts';
import type { IndexedRun } from '../indexed-run.ts';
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
import type { OperationToExplain } from '../types.ts';
import { formatLatencyBreakdown } from './latency-breakdown.ts';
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
export function explainSuccess({ run, input, path, segments }: Diagnosis, limit: number): readonly TreeNode[] {
  const result: TreeNode[] = [];
  const waits = collectQuorumWaits(run, run.index.rowsOfOperation(input.op)).filter((item) => item.need.of.length > 1);
  const onPath = new Set(path);
  const groups = groupRepeatedReasons(run, findOperationReasons(run, input.op)).filter(
    ({ rule }) => input.writeLost !== true || rule.effect !== 'dropped',
  );
  const relevant = groups.filter((item) => item.rows.some((row) => onPath.has(run.index.handlerOf(row))));
  const steps = mergeReasonsAcrossNodes(run, relevant.length > 0 ? relevant : groups);
  // If the protocol took many steps, show only the first and last ones. For a stale read or lost
  // write, show only the first ones.
  const shown = [...steps.slice(0, limit), ...(limit > 2 ? steps.slice(limit).slice(-3) : [])];
  for (const step of shown) result.push(tree(step));
  for (const item of waits.slice(-limit)) {
    if (isQuorumMet(item) && relevant.length === 0)
      result.push(
        tree(
          line(
            `${run.name(item.proc)} waited for ${describeAwaitedResponses(run, item)} and got ${formatResponseCount(run, item)}`,
          ),
        ),
      );
    pushAll(
      result,
      explainUnreachablePeers(run, item).map((cause) => tree(line('not required: ', cause.line), cause.children)),
    );
  }
  const time = input.missedWrite === undefined ? formatLatencyBreakdown(run, segments) : undefined;
  if (time !== undefined) result.push(tree(time));
  return result;
}

/**
 * Explains a definite failure: which node rejected the operation and why, or which connection
 * failed.
 */
export function explainFailure({ run, input, path }: Diagnosis, result: Unavailable): readonly TreeNode[] {
  const { index } = run;
  const { trace } = index;
  const onPath = new Set(path);
  const refused = findOperationReasons(run, input.op, ['refused']);
  const chosen = refused.findLast((row) => onPath.has(index.handlerOf(row))) ?? refused.at(-1);
  const broken = explainBrokenConnection(run, result.broken);
  if (chosen === undefined)
    return [
      ...(broken.length > 0 ? broken : explainUndeliveredClientMessages(run, input)),
      ...otherReasons(run, input).flat(),
    ];
  const proc = trace.machine(chosen);
  const named = nodesIn(run.reasonAt(chosen));
  const detected = findBackgroundReasons(run, new Set([proc]), 1, chosen, ['detected', 'stepped-down']);
  const latest = new Map<string, number>();
  for (const row of detected) {
    latest.set(`${trace.because(row).rule.effect} ${nodesIn(run.reasonAt(row)).join()}`, row);
  }
  const children = [...latest.values()].slice(-4).map((row) => explainClusterEvent(run, [row], input.callUs));
  const before = groupRepeatedReasons(
    run,
    findOperationReasons(run, input.op).filter((row) => row < chosen && trace.kind(row) === TRACE_REASON),
  );
  const unmet = findUnmetWaits(run, input.op)
    .slice(0, 1)
    .map((wait) => explainUnmetQuorum(run, wait, 1, new Set()));
  const down =
    named.length > 0 || detected.length > 0
      ? []
      : explainUnmetBackgroundQuorums(run, new Set([proc]), 1, chosen, new Set());
  return [
    tree(line(run.formatReason(chosen)), [
      ...children,
      ...unmet,
      ...down,
      ...before.slice(-2).map((group) => tree(formatReasonGroup(run, group, input.callUs))),
    ]),
    ...broken,
  ];
}

/**
 * Explains a pending or indeterminate operation: the unmet quorum and what happened to each missing
 * response.
 */
export function explainUnknownOutcome({ run, input }: Diagnosis, result: Unavailable): readonly TreeNode[] {
  const { index } = run;
  const seen = new Set<number>();
  const unmet = findUnmetWaits(run, input.op);
  const first = unmet[0];
  const main =
    first === undefined
      ? undefined
      : explainUnmetQuorums(
          run,
          unmet.filter((wait) => wait.proc === first.proc),
          3,
          seen,
        );
  const rest = unmet.filter((wait) => wait.proc !== first?.proc && !seen.has(lastRowOfWait(wait)));
  const others = rest.slice(-2).map((wait) => explainUnmetQuorum(run, wait, 1, seen));
  const machineIds = involvedServers(run, input.op);
  const called = index.rowsOfOperation(input.op)[0] ?? index.rowAt(input.callUs);
  const background = [
    ...explainUnmetBackgroundQuorums(run, machineIds, called, index.lastRow, seen),
    ...explainConcurrentEvents(run, input, machineIds, called),
  ];
  const timeout = explainTimeout(run, input, result.timeoutRow);
  const connectionErrors = explainBrokenConnection(run, result.broken);
  const broken = connectionErrors.length > 0 ? connectionErrors : explainUndeliveredClientMessages(run, input);
  const reasons = otherReasons(run, input, main !== undefined);
  if (main === undefined) return [...broken, ...reasons.flat(), ...background, ...timeout];
  const [early, late] = reasons;
  // If there are many background events, put the operation's ending first so that truncation keeps
  // it.
  const after = background.length > 3 ? [...late, ...timeout, ...background] : [...background, ...late, ...timeout];
  return [...broken, tree(main.line, [...early, ...main.children, ...after]), ...others];
}

/**
 * Describes cluster events while the operation waited. Failure detections are omitted if they only
 * repeat the faults that held up the operation itself.
 */
function explainConcurrentEvents(
  run: IndexedRun,
  input: OperationToExplain,
  machineIds: ReadonlySet<MachineId>,
  first: number,
): readonly TreeNode[] {
  const { lastRow } = run.index;
  const known = findFaultsInWaits(run, input);
  const isNews = findBackgroundReasons(run, machineIds, first, lastRow, ['detected'])
    .slice(-2)
    .some((row) => !findFaultsBehindEvents(run, [row]).some((command) => known.includes(command)));
  const detected = isNews
    ? describeLeaderChanges(run, machineIds, first, lastRow, input.callUs, ['detected']).slice(-2)
    : [];
  return [
    ...describeLeaderChanges(run, machineIds, first, run.index.lastRow, input.callUs, [
      'elected',
      'stepped-down',
    ]).slice(-3),
    ...detected,
  ];
}

/**
 * The last three protocol decisions recorded for the operation, split into those before and after
 * it began to wait. Omits the reasons for waiting that the quorum
 * explanation covers.
 */
function otherReasons(
  run: IndexedRun,
  input: OperationToExplain,
  hasQuorumTree = false,
): readonly [early: readonly TreeNode[], late: readonly TreeNode[]] {
  const { trace } = run.index;
  const waited = run.index.rowsOfOperation(input.op).find((row) => trace.kind(row) === TRACE_AWAITS) ?? 0;
  const rows = findOperationReasons(run, input.op).filter((row) => {
    const { effect } = trace.because(row).rule;
    return effect !== 'stored' && !(hasQuorumTree && effect === 'waited');
  });
  const groups = groupRepeatedReasons(run, rows).slice(-3);
  const isEarly = (group: ReasonGroup): boolean =>
    run.index.handlerOf(group.rows[0] ?? 0) <= run.index.handlerOf(waited);
  const lines = (part: readonly ReasonGroup[]): readonly TreeNode[] =>
    part.map((group) => tree(formatReasonGroup(run, group, input.callUs)));
  return [lines(groups.filter(isEarly)), lines(groups.filter((group) => !isEarly(group)))];
}

/**
 * Reports which node or client timed out, if a timer ended the operation without recording a
 * reason.
 */
function explainTimeout(run: IndexedRun, input: OperationToExplain, timerRow: number | undefined): readonly TreeNode[] {
  const { index } = run;
  if (timerRow === undefined) return [];
  if (index.effectsOf(timerRow).some((row) => index.trace.kind(row) === TRACE_REASON)) return [];
  const name = run.name(index.trace.machine(timerRow));
  return [tree(line(`${name} gave up after ${formatDuration(run.timeUs(timerRow) - input.callUs)}`))];
}

const CONNECTION_FAILURES: Readonly<Record<CloseReason, string>> = {
  refused: 'refused the connection',
  reset: 'reset the connection',
  unreachable: 'did not respond',
  closed: 'closed the connection',
  silent: 'did not respond, so the connection timed out',
};

/** Reports a broken or refused connection on the operation's critical path. */
function explainBrokenConnection(run: IndexedRun, broken: BrokenConnection | undefined): readonly TreeNode[] {
  if (broken === undefined) return [];
  const { server, reason, killedBy, lostRow } = broken;
  const name = run.name(server);
  if (killedBy !== undefined)
    return [tree(line(`the process handling the request on ${name} was killed by `, run.citeCommand(killedBy)))];
  const failure = CONNECTION_FAILURES[reason];
  if (lostRow === undefined) return [tree(line(`${name} ${failure}`))];
  const loss = run.index.trace.loss(lostRow);
  const why = run.explainLosses(run.groupLosses([lostRow]));
  if (loss.why === 'off')
    return [tree(line(`${name} ${failure} because it had no power after `, run.citeCommand(loss.command)))];
  if (loss.why !== 'down') return [tree(line(`${name} ${failure}: the request was `, why))];
  return [
    tree(
      line(`${name} ${failure} because it was `, styledSpan('down', 'fault'), ' after ', run.citeCommand(loss.command)),
    ),
  ];
}

/**
 * Reports requests and replies between the client and the servers that were lost or are still in
 * flight.
 */
function explainUndeliveredClientMessages(run: IndexedRun, input: OperationToExplain): readonly TreeNode[] {
  const { index } = run;
  const { trace } = index;
  const rows = index.rowsOfOperation(input.op);
  const called = rows.find((row) => trace.kind(row) === TRACE_INVOKED);
  if (called === undefined) return [];
  const client = trace.machine(called);
  const requests = rows.filter((row) => trace.kind(row) === TRACE_SENT && trace.machine(row) === client);
  const replies = rows.filter((row) => trace.kind(row) === TRACE_REPLIED);
  const result: TreeNode[] = [];
  for (const server of new Set(requests.map((row) => trace.peer(row)))) {
    const outbound = classifyDeliveries(
      run,
      client,
      server,
      requests.filter((row) => trace.peer(row) === server),
    );
    const inbound = classifyDeliveries(
      run,
      server,
      client,
      replies.filter((row) => trace.machine(row) === server),
    );
    const name = run.name(server);
    if (outbound.handled.length === 0 && outbound.lost.length > 0)
      result.push(tree(line(`the request to ${name} was `, run.explainLosses(run.groupLosses(outbound.lost)))));
    else if (outbound.handled.length === 0 && outbound.inFlight.length > 0)
      result.push(tree(line(`the request to ${name} `, describeUndelivered(run, outbound))));
    else if (inbound.lost.length > 0 && inbound.handled.length === 0)
      result.push(
        tree(
          line(
            styledSpan(name, 'node'),
            ' replied, but the reply was ',
            run.explainLosses(run.groupLosses(inbound.lost)),
          ),
        ),
      );
    else if (inbound.inFlight.length > 0 && inbound.handled.length === 0)
      result.push(tree(line(`the reply from ${name} `, describeUndelivered(run, inbound))));
  }
  return result;
}
