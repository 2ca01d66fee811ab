import { groupBy, minOf, sum } from '../../core/arrays.ts';
import type { MachineId } from '../../core/ids.ts';
import { compareNumbers } from '../../core/order.ts';
import { CLOSE_REASONS } from '../../sim/network/calls.ts';
import type { CloseReason } from '../../sim/process.ts';
import { TRACE_CALL_CLOSED, TRACE_FINISHED, TRACE_REPLIED } from '../../sim/trace.ts';
import { criticalPathOf, latencyBreakdownOf, type SegmentTotal } from '../causes/critical-path.ts';
import {
  findClientAttempts,
  findLocalWait,
  findObstacle,
  findUnmetWaits,
  MESSAGE_OBSTACLES,
  missingPeersOf,
  OBSTACLES,
  type Obstacle,
  periodBetween,
  traceMissingReply,
} from '../facts/waits.ts';
import type { IndexedRun } from '../indexed-run.ts';
import type { Claim, ObstacleKind } from '../text/claim.ts';
import { type Clause, claimsOf, clause, commandsCitedBy, nodesIn } from '../text/clause.ts';
import { collectQuorumWaits, lastRowOfWait, type QuorumWait } from '../trace/quorum-waits.ts';
import { isSlowOperation, type OperationToExplain } from '../types.ts';
import { describeObstacles, describeWaitFor, groupObstacles, nameWaiter } from './obstacles.ts';
import { describeBlockedHolder, findLockHolders } from './other-operations.ts';

// Who waited for whom during an operation, and which fault held them up. The run's trace ends
// where the operation did.

const MAX_FAULTS = 3;
/** A wait that took this share of an operation's time is given its whole duration. */
const NEARLY_ALL = 0.99;

const endOf = ({ returnUs, facts }: OperationToExplain): number => returnUs ?? facts.now.atUs;

function findClientObstacles(run: IndexedRun, input: OperationToExplain, kinds: readonly ObstacleKind[]): readonly Obstacle[] {
  const obstacles = findClientAttempts(run, input.op, endOf(input)).flatMap(
    ({ client, server, period }) => findObstacle(run, client, server, period, input.op, kinds) ?? [],
  );
  // A process that is down need not be the one that serves the client.
  return obstacles.filter(({ fault }) => fault.process === undefined);
}

/** A wait that did not end, with the faults that affected the peers from which nothing came. */
interface BlockedWait {
  readonly wait: QuorumWait;
  readonly obstacles: readonly Obstacle[];
}

/** Follows a server's last unmet wait, through the peers that were themselves waiting, to a fault. */
function findBlockedWait(run: IndexedRun, input: OperationToExplain): BlockedWait | undefined {
  const unmet = findUnmetWaits(run, input.op);
  const seen = new Set<number>();
  let wait = unmet.findLast(({ proc }) => proc === unmet[0]?.proc);
  while (wait !== undefined) {
    const current = wait;
    seen.add(lastRowOfWait(current));
    const period = periodBetween(run, current.rows[0] ?? 0, run.index.lastRow, endOf(input));
    const missing = missingPeersOf(current);
    const obstaclesOf = (kinds: readonly ObstacleKind[]): readonly Obstacle[] =>
      missing.flatMap((peer) => findObstacle(run, current.proc, peer, period, input.op, kinds) ?? []);
    const replies = obstaclesOf(MESSAGE_OBSTACLES).length > 0 ? [] : missing.map((peer) => traceMissingReply(run, current, peer, seen));
    wait = replies.find((reply) => reply.stage === 'waiting')?.inner;
    if (wait !== undefined) continue;
    const obstacles = obstaclesOf(OBSTACLES);
    return { wait: current, obstacles: preventQuorum(current, obstacles) ? obstacles : [] };
  }
  return undefined;
}

/** False if the other peers were enough. */
function preventQuorum({ need }: QuorumWait, obstacles: readonly Obstacle[]): boolean {
  return obstacles.length > 0 && need.of.length - obstacles.length < need.need;
}

const CONNECTION_FAILURES: Readonly<Record<CloseReason, string>> = {
  refused: '{server:node} refused the connection',
  reset: 'the connection to {server:node} broke',
  closed: '{server:node} closed the connection',
  unreachable: '{server:node} did not respond',
  silent: '{server:node} did not respond',
};

/** Describes the failure of the connection that ended the operation, if one did. */
function describeBrokenConnection(run: IndexedRun, input: OperationToExplain): readonly Clause[] {
  const { trace } = run.index;
  const path = criticalPathOf(run, run.index.lastRowOfKind(input.op, TRACE_FINISHED), input.op);
  const row = path.find((candidate) => (trace.kind[candidate] as number) <= TRACE_CALL_CLOSED);
  if (row === undefined || trace.kind[row] !== TRACE_CALL_CLOSED || trace.peer[row] === trace.machine[row]) return [];
  const [client, server] = [trace.machine[row] as MachineId, trace.peer[row] as MachineId];
  const reason = CLOSE_REASONS[trace.ref[row] as number] ?? 'closed';
  const failure = clause(CONNECTION_FAILURES[reason], { server });
  if (reason === 'closed') return [failure];
  if (reason !== 'refused' && reason !== 'reset') return [];
  const period = periodBetween(run, run.index.rowAt(input.callUs), row);
  const outage = findObstacle(run, client, server, period, input.op, ['off', 'down']);
  const [cause] = groupObstacles(run, outage === undefined ? [] : [outage]);
  const template =
    reason === 'refused' ? '{failure:clause}, because it {predicate:clause}' : '{failure:clause}, because {nodes:nodes} {predicate:clause}';
  return [cause === undefined ? failure : clause(template, { failure, ...cause })];
}

/**
 * Says who never replied to an operation that failed or got no answer, and why. The rules in `stated`
 * may have said what the server needed.
 */
export function describeUnansweredWait(run: IndexedRun, input: OperationToExplain, stated: readonly Clause[]): readonly Clause[] {
  const isIntroduced = stated.some(({ rule }) => rule?.effect !== 'elected');
  const broken = describeBrokenConnection(run, input);
  if (input.outcome?.status === 'fail' && !isSlowOperation(input)) return isIntroduced ? [] : broken;
  const attempts = findClientAttempts(run, input.op, endOf(input));
  const ofClient = findClientObstacles(run, input, MESSAGE_OBSTACLES);
  const isLastBlocked = ofClient.some(({ node }) => node === attempts.at(-1)?.server);
  const blocked = findBlockedWait(run, input);
  const hasBlockedWait = blocked !== undefined && blocked.obstacles.length > 0;
  if (broken.some((failure) => commandsCitedBy(failure).length > 0))
    return [...(hasBlockedWait ? describeBlockedWait(run, blocked, isIntroduced) : []), ...broken];
  // A refusal that was merely late has nothing to do with what delayed it.
  const wasAnswered = attempts.length === 1 && run.index.lastRowOfKind(input.op, TRACE_REPLIED) > 0;
  if (isLastBlocked && wasAnswered && input.outcome?.status === 'fail') return [];
  // Retries at other nodes that fail too are a consequence of the first server's wait.
  const isOwnFault = isLastBlocked && ofClient.some(({ node }) => node === blocked?.wait.proc);
  if (hasBlockedWait && !isOwnFault) {
    const unreached = ofClient.filter(({ node }) => blocked.obstacles.every((obstacle) => obstacle.node !== node));
    const nodes = [...new Set(unreached.map(({ node }) => node))].sort(compareNumbers);
    const retries = isLastBlocked && nodes.length > 0 ? [clause('the client could not reach {nodes:any} either', { nodes })] : [];
    return [...describeBlockedWait(run, blocked, isIntroduced && !isLastBlocked), ...retries];
  }
  const obstacles = ofClient.length > 0 ? ofClient : findClientObstacles(run, input, ['slow disk']);
  if (obstacles.length > 0) return (isIntroduced ? describeObstacles : describeWaitFor)(run, obstacles).slice(-MAX_FAULTS);
  const blockedHolder = describeBlockedHolder(run, input.op);
  if (blockedHolder.length > 0) return blockedHolder;
  if (isIntroduced && findLockHolders(run, input.op).every((holder) => stated.flatMap(nodesIn).includes(holder))) return [];
  return blocked === undefined || broken.length > 0 ? broken : describeBlockedWait(run, blocked, false);
}

/** For a request that the client did not even send, names the outage of the node that its rule mentions. */
export function describeEarlierOutage(run: IndexedRun, input: OperationToExplain, stated: readonly Clause[]): readonly Clause[] {
  if (input.outcome === undefined || findClientAttempts(run, input.op, endOf(input)).length > 0) return [];
  const { lastRow, trace } = run.index;
  const client = trace.machine[run.index.lastRowOfKind(input.op, TRACE_FINISHED)] as MachineId;
  const period = periodBetween(run, lastRow, lastRow);
  const obstacles = stated.flatMap(nodesIn).flatMap((node) => findObstacle(run, client, node, period, input.op, ['off', 'down']) ?? []);
  return describeObstacles(run, obstacles);
}

function describeBlockedWait(run: IndexedRun, { wait, obstacles }: BlockedWait, isIntroduced: boolean): readonly Clause[] {
  if (obstacles.length === 1 && obstacles[0]?.node === wait.proc) return describeWaitFor(run, obstacles);
  const causes = describeObstacles(run, obstacles).slice(0, MAX_FAULTS);
  if (isIntroduced) return causes;
  const waiting = clause('{node:node} waited for {what:clause}', { node: wait.proc, what: clause(wait.need.what, wait.need.facts) });
  const [first, ...rest] = causes;
  return [first === undefined ? waiting : clause('{waiting:clause}, but {first:clause}', { waiting, first }), ...rest];
}

/** Says where the time of a slow operation went. */
export function describeLatency(run: IndexedRun, input: OperationToExplain): readonly Clause[] {
  const { op, callUs } = input;
  const tookUs = endOf(input) - callUs;
  const path = criticalPathOf(run, run.index.lastRowOfKind(op, TRACE_FINISHED), op);
  const segments = latencyBreakdownOf(run, path, callUs);
  const claim = { kind: 'time', op, tookUs } as const;
  const [largest] = segments;
  if (largest?.kind === 'link' && largest.us * 2 > tookUs) {
    const transit = describeTransit(run, input, largest, claim);
    if (transit !== undefined) return [transit];
  }
  const obstacles = findSlowingObstacles(run, input, segments, tookUs);
  const duration = clause('{tookUs:time}', { tookUs }, claim);
  const took = clause('the operation took {duration:clause}', { duration });
  const isWhole = obstacles.every(({ period, fault }) => fault.kind === 'slow' || period.toUs - period.fromUs >= tookUs * NEARLY_ALL);
  const [cause, ...others] = describeWaitFor(run, obstacles, isWhole ? duration : undefined).slice(0, MAX_FAULTS);
  if (cause === undefined) {
    const local = findLocalWait(run, op);
    return [
      local === undefined
        ? took
        : clause('{took:clause}: it waited for {what:clause}', { took, what: clause(local.need.what, local.need.facts) }),
    ];
  }
  return [isWhole ? cause : clause('{took:clause}: {cause:clause}', { took, cause }), ...others];
}

/** A connection retransmits at least this often, so it has recovered this long after a partition. */
const MAX_RETRANSMISSION_US = 120_000_000;

/** Describes time spent on one link, unless the messages were really waiting at one of its ends. */
function describeTransit(
  run: IndexedRun,
  input: OperationToExplain,
  link: SegmentTotal,
  claim: Extract<Claim, { kind: 'time' }>,
): Clause | undefined {
  const { faults, index } = run;
  const { from, to, obstacle } = link;
  const first = index.rowAt(input.callUs);
  const holdsMessages = (node: MachineId): boolean =>
    faults.during(node, first, index.lastRow).some(({ kind }) => kind === 'slow' || kind === 'paused');
  if ((obstacle?.fault.kind ?? 'delay') !== 'delay' || [from, to].some(holdsMessages)) return undefined;
  const facts = { tookUs: claim.tookUs, ends: [from, to].sort(compareNumbers).map((end) => nameWaiter(run, end)) };
  const healed = faults
    .onLink(run.linkEndpoint(from, to, input.op), run.linkEndpoint(to, from, input.op), 0, index.lastRow)
    .findLast(({ kind, toUs }) => kind === 'cut' && toUs + MAX_RETRANSMISSION_US > input.callUs);
  if (obstacle === undefined && healed !== undefined && isStalled(run, link)) {
    run.blame('cut', healed.command, healed.nodes);
    const template = 'the operation took {tookUs:time}: the connection between {ends:clause} was still recovering from {command:command}';
    return clause(template, { ...facts, command: healed.command }, claim);
  }
  const transit = clause('most of the {tookUs:time} was spent on messages between {ends:clause}', facts, {
    ...claim,
    inTransit: [from, to],
  });
  if (obstacle === undefined) return transit;
  const claims = describeObstacles(run, [obstacle]).flatMap(claimsOf);
  return clause('{transit:clause}, delayed by {command:command}', { transit, command: obstacle.fault.command }, ...claims);
}

/** True if the messages took far longer than the link's fastest message. */
function isStalled(run: IndexedRun, { from, to, us, times }: SegmentTotal): boolean {
  const { index } = run;
  const messages = [...index.messagesBetween(from, to, 1), ...index.messagesBetween(to, from, 1)].filter(
    (row) => index.deliveryOf(row) > 0,
  );
  return us / times > 2 * minOf(messages.map((row) => run.timeUs(index.deliveryOf(row)) - run.timeUs(row)));
}

/** The faults on the critical path or, if a timer took the time, those that made it run out. */
function findSlowingObstacles(
  run: IndexedRun,
  input: OperationToExplain,
  segments: readonly SegmentTotal[],
  tookUs: number,
): readonly Obstacle[] {
  const waits = collectQuorumWaits(run, run.index.rowsOfOperation(input.op));
  const byFault = groupBy(segments, ({ obstacle }) => obstacle?.fault.command);
  for (const same of byFault.values()) {
    const obstacle = same[0]?.obstacle;
    if (obstacle === undefined || sum(same.map(({ us }) => us)) * 2 <= tookUs) continue;
    // The path can run through background messages, whose senders were not waiting for this operation.
    const wasWaiting = run.index.trace.op[obstacle.period.last] === input.op || waits.some(({ proc }) => proc === obstacle.waiter);
    const ofClient = findClientObstacles(run, input, [obstacle.fault.kind]).filter(({ node }) => node === obstacle.node);
    return wasWaiting || ofClient.length === 0 ? [obstacle] : ofClient.slice(-1);
  }
  // A client may also contact other nodes, for metadata, so a server's long wait comes first.
  for (const wait of waits) {
    const { proc, need, rows } = wait;
    const period = periodBetween(run, rows[0] ?? 0, run.index.lastRow);
    const obstacles = need.of.flatMap((peer) => findObstacle(run, proc, peer, period, input.op) ?? []);
    if (preventQuorum(wait, obstacles) && (period.toUs - period.fromUs) * 2 > tookUs) return obstacles;
  }
  return findClientObstacles(run, input, MESSAGE_OBSTACLES);
}
