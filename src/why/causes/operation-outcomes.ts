import type { MachineId } from '../../core/ids.ts';
import { formatDuration } from '../../core/units.ts';
import type { ExplanationRule } from '../../sim/explanation-rules.ts';
import type { CloseReason } from '../../sim/process.ts';
import {
  FIRST_ROW,
  NO_ROW,
  TRACE_AWAITS,
  TRACE_INVOKED,
  TRACE_REASON,
  TRACE_REPLIED,
  TRACE_SENT,
} from '../../sim/trace.ts';
import type { Line, TreeNode } from '../../view/block.ts';
import type { BrokenConnection, Diagnosis, Unavailable } from '../diagnosis/diagnose.ts';
import { findFaultsBehindEvents, findFaultsInWaits } from '../diagnosis/suspects.ts';
import { findUnmetWaits, involvedServers } from '../facts/waits.ts';
import type { IndexedRun } from '../indexed-run.ts';
import { nodesIn } from '../text/clause.ts';
import { line, styledSpan, tree } from '../text/format.ts';
import { classifyDeliveries, type DeliveryStatus, describeUndelivered } from '../trace/message-delivery.ts';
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

// The trees of `why more` for an operation that succeeded, failed, or has no known outcome. For example:
//
//   a waited for acknowledgement of the write: got 1 of 2 (a)
//   ├ a asked b and c, but the messages were lost on links a–b and a–c because of `partition a` (command 3)
//   └ after 2 s: a stepped down in term 2: it could not reach a quorum for 1 s (reachable: a)
//
// A reason is a protocol decision that a node recorded in the trace. The diagnosis's `path` is the critical path: the
// chain of events that led to the result. unmet-quorums.ts explains the arguments `depth` and `seen`.

/** How many of a success's first and last steps, and of its last quorums, are shown. */
const SUCCESS_LIMITS = {
  full: { firstSteps: 6, lastSteps: 3, quorums: 6 },
  brief: { firstSteps: 2, lastSteps: 0, quorums: 2 },
} as const;

// The other lists are cut to their latest items.
const MAX_EVENTS_BEFORE_REFUSAL = 4;
const MAX_REASONS_BEFORE_REFUSAL = 2;
const MAX_OTHER_REASONS = 3;
const MAX_OTHER_WAITS = 2;
const MAX_LEADER_CHANGES = 3;
const MAX_DETECTIONS = 2;

/** The levels of causes below the main wait of an unanswered operation, and below any other wait. */
const MAIN_WAIT_DEPTH = 3;
const OTHER_WAIT_DEPTH = 1;

/** If there are more background events than this, the operation's ending goes first, so that truncation keeps it. */
const MAX_EVENTS_BEFORE_ENDING = 3;

/**
 * Explains a successful operation: the protocol's steps, the quorums reached and where the time went. It is `brief`
 * beside the tree of a missed or lost write.
 */
export function explainSuccess(
  { run, input, path, segments }: Diagnosis,
  detail: 'full' | 'brief',
): readonly TreeNode[] {
  const { firstSteps, lastSteps, quorums } = SUCCESS_LIMITS[detail];
  const onPath = new Set(path);
  const groups = groupRepeatedReasons(run, findOperationReasons(run, input.op)).filter(
    ({ rule }) => input.writeLost !== true || rule.effect !== 'dropped',
  );
  const critical = groups.filter(({ rows }) => rows.some((row) => onPath.has(run.index.handlerOf(row))));
  const steps = mergeReasonsAcrossNodes(run, critical.length > 0 ? critical : groups);
  const shown = steps.filter((_, i) => i < firstSteps || i >= steps.length - lastSteps);
  const result = shown.map((step) => tree(step));

  const waits = collectQuorumWaits(run, run.index.rowsOfOperation(input.op)).filter(({ need }) => need.of.length > 1);
  for (const wait of waits.slice(-quorums)) {
    if (isQuorumMet(wait) && critical.length === 0) {
      const awaited = describeAwaitedResponses(run, wait);
      result.push(tree(line(`${run.name(wait.proc)} waited for ${awaited} and got ${formatResponseCount(run, wait)}`)));
    }
    for (const cause of explainUnreachablePeers(run, wait))
      result.push(tree(line('not required: ', cause.line), cause.children));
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
  const onPath = new Set(path);
  const refusals = findOperationReasons(run, input.op, ['refused']);
  const refusal = refusals.findLast((row) => onPath.has(run.index.handlerOf(row))) ?? refusals.at(-1);
  if (refusal !== undefined) {
    const connection = result.broken === undefined ? [] : [explainBrokenConnection(run, result.broken)];
    return [explainRefusal(run, input, refusal), ...connection];
  }

  const { early, late } = explainOtherReasons(run, input, { omitsWaits: false });
  return [...explainClientConnection(run, input, result), ...early, ...late];
}

/** The refusal that a node recorded in a row, and below it what led to that. */
function explainRefusal(run: IndexedRun, { op, callUs }: OperationToExplain, refusal: number): TreeNode {
  const { trace } = run.index;
  const refuser = new Set([trace.machine(refusal)]);

  // Of the refuser's events with the same effect that name the same nodes, the latest is kept.
  const eventRows = findBackgroundReasons(run, refuser, FIRST_ROW, refusal, ['detected', 'stepped-down']);
  const latest = new Map<string, number>();
  for (const row of eventRows)
    latest.set(`${trace.because(row).rule.effect} ${nodesIn(run.reasonAt(row)).join()}`, row);
  const shownRows = [...latest.values()].slice(-MAX_EVENTS_BEFORE_REFUSAL);
  const events = shownRows.map((row) => explainClusterEvent(run, [row], callUs));

  const ownWait = findUnmetWaits(run, op)
    .slice(0, 1)
    .map((wait) => explainUnmetQuorum(run, wait, OTHER_WAIT_DEPTH, new Set()));
  // If nothing else shows which nodes the refuser lacked, its elections and quorum checks may.
  const isExplained = nodesIn(run.reasonAt(refusal)).length > 0 || eventRows.length > 0;
  const backgroundWaits = isExplained ? [] : explainUnmetBackgroundQuorums(run, refuser, FIRST_ROW, refusal, new Set());

  const earlierRows = findOperationReasons(run, op).filter((row) => row < refusal);
  const earlierReasons = groupRepeatedReasons(run, earlierRows)
    .slice(-MAX_REASONS_BEFORE_REFUSAL)
    .map((group) => tree(formatReasonGroup(run, group, callUs)));
  return tree(line(run.formatReason(refusal)), [...events, ...ownWait, ...backgroundWaits, ...earlierReasons]);
}

/**
 * Explains a pending or indeterminate operation: the unmet quorum and what happened to each missing
 * response.
 */
export function explainUnknownOutcome({ run, input }: Diagnosis, result: Unavailable): readonly TreeNode[] {
  const { index } = run;
  // Each step adds the waits that it explains to `seen`, and the later steps leave those out.
  const seen = new Set<number>();

  // The main tree has the waits of one node: if possible, the server that last received the request.
  const unmet = findUnmetWaits(run, input.op);
  const mainWaiter = unmet[0]?.proc;
  const mainWaits = unmet.filter(({ proc }) => proc === mainWaiter);
  const main = mainWaits.length === 0 ? undefined : explainUnmetQuorums(run, mainWaits, MAIN_WAIT_DEPTH, seen);
  const otherWaits = unmet.filter((wait) => wait.proc !== mainWaiter && !seen.has(lastRowOfWait(wait)));
  const others = otherWaits
    .slice(-MAX_OTHER_WAITS)
    .map((wait) => explainUnmetQuorum(run, wait, OTHER_WAIT_DEPTH, seen));

  const servers = involvedServers(run, input.op);
  const callRow = index.rowsOfOperation(input.op)[0] ?? index.rowAt(input.callUs);
  const background = [
    ...explainUnmetBackgroundQuorums(run, servers, callRow, index.lastRow, seen),
    ...explainConcurrentEvents(run, input, servers, callRow),
  ];

  const timeout = explainTimeout(run, input, result.timeoutRow);
  const connection = explainClientConnection(run, input, result);
  const { early, late } = explainOtherReasons(run, input, { omitsWaits: main !== undefined });
  if (main === undefined) return [...connection, ...early, ...late, ...background, ...timeout];

  const ending = [...late, ...timeout];
  const rest = background.length > MAX_EVENTS_BEFORE_ENDING ? [...ending, ...background] : [...background, ...ending];
  return [...connection, tree(main.line, [...early, ...main.children, ...rest]), ...others];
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
  const describe = (...effects: ExplanationRule['effect'][]): readonly TreeNode[] =>
    describeLeaderChanges(run, machineIds, first, lastRow, input.callUs, effects);
  const leaderChanges = describe('elected', 'stepped-down').slice(-MAX_LEADER_CHANGES);

  const known = findFaultsInWaits(run, input);
  const repeatsKnownFault = (row: number): boolean =>
    findFaultsBehindEvents(run, [row]).some((command) => known.includes(command));
  const detections = findBackgroundReasons(run, machineIds, first, lastRow, ['detected']).slice(-MAX_DETECTIONS);
  if (detections.every(repeatsKnownFault)) return leaderChanges;
  return [...leaderChanges, ...describe('detected').slice(-MAX_DETECTIONS)];
}

/**
 * The operation's last reasons, split into those up to the start of its first wait and those after it. With
 * `omitsWaits`, the reasons for waiting are left to the tree of the unmet quorum.
 */
function explainOtherReasons(
  run: IndexedRun,
  input: OperationToExplain,
  { omitsWaits }: { readonly omitsWaits: boolean },
): { readonly early: readonly TreeNode[]; readonly late: readonly TreeNode[] } {
  const { trace } = run.index;
  const rows = findOperationReasons(run, input.op).filter((row) => {
    const { effect } = trace.because(row).rule;
    return effect !== 'stored' && !(omitsWaits && effect === 'waited');
  });
  const groups = groupRepeatedReasons(run, rows).slice(-MAX_OTHER_REASONS);

  const firstWait = run.index.rowsOfOperation(input.op).find((row) => trace.kind(row) === TRACE_AWAITS) ?? NO_ROW;
  const isEarly = (group: ReasonGroup): boolean =>
    run.index.handlerOf(group.rows[0] ?? NO_ROW) <= run.index.handlerOf(firstWait);
  const toTree = (group: ReasonGroup): TreeNode => tree(formatReasonGroup(run, group, input.callUs));
  return { early: groups.filter(isEarly).map(toTree), late: groups.filter((group) => !isEarly(group)).map(toTree) };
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

/** The connection that broke or, if none did, the client's requests and replies that did not arrive. */
function explainClientConnection(
  run: IndexedRun,
  input: OperationToExplain,
  { broken }: Unavailable,
): readonly TreeNode[] {
  return broken === undefined ? explainUndeliveredClientMessages(run, input) : [explainBrokenConnection(run, broken)];
}

/** Reports a broken or refused connection on the operation's critical path. */
function explainBrokenConnection(run: IndexedRun, { server, reason, killedBy, lostRow }: BrokenConnection): TreeNode {
  const name = run.name(server);
  if (killedBy !== undefined)
    return tree(line(`the process handling the request on ${name} was killed by `, run.citeCommand(killedBy)));
  const failure = `${name} ${CONNECTION_FAILURES[reason]}`;
  if (lostRow === undefined) return tree(line(failure));

  const { why, command } = run.index.trace.loss(lostRow);
  if (why === 'off') return tree(line(`${failure} because it had no power after `, run.citeCommand(command)));
  if (why === 'down')
    return tree(line(`${failure} because it was `, styledSpan('down', 'fault'), ' after ', run.citeCommand(command)));
  return tree(line(`${failure}: the request was `, run.explainLosses(run.groupLosses([lostRow]))));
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

  const servers = new Set(requests.map((row) => trace.peer(row)));
  return [...servers].flatMap((server) => {
    const toServer = requests.filter((row) => trace.peer(row) === server);
    const fromServer = replies.filter((row) => trace.machine(row) === server);
    const outbound = classifyDeliveries(run, client, server, toServer);
    const inbound = classifyDeliveries(run, server, client, fromServer);
    const problem = describeUndeliveredExchange(run, run.name(server), outbound, inbound);
    return problem === undefined ? [] : [tree(problem)];
  });
}

/** Says what became of the requests to a server if none arrived, or else of its replies if none arrived. */
function describeUndeliveredExchange(
  run: IndexedRun,
  server: string,
  requests: DeliveryStatus,
  replies: DeliveryStatus,
): Line | undefined {
  const explainLoss = ({ lost }: DeliveryStatus): Line => run.explainLosses(run.groupLosses(lost));
  if (requests.handled.length === 0) {
    if (requests.lost.length > 0) return line(`the request to ${server} was `, explainLoss(requests));
    if (requests.inFlight.length > 0) return line(`the request to ${server} `, describeUndelivered(run, requests));
  }
  if (replies.handled.length === 0) {
    if (replies.lost.length > 0)
      return line(styledSpan(server, 'node'), ' replied, but the reply was ', explainLoss(replies));
    if (replies.inFlight.length > 0) return line(`the reply from ${server} `, describeUndelivered(run, replies));
  }
  return undefined;
}
