import { groupBy, sum } from '../../core/arrays.ts';
import type { MachineId, OpId } from '../../core/ids.ts';
import { NO_OP } from '../../core/ids.ts';
import { compareNumbers } from '../../core/order.ts';
import { TRACE_INVOKED } from '../../sim/trace.ts';
import type { Diagnosis, Slow } from '../diagnosis/diagnose.ts';
import type { SegmentTotal } from '../facts/critical-path.ts';
import type { Fault } from '../facts/fault-timeline.ts';
import { findLeaderOutage } from '../facts/leaders.ts';
import { lifeOf } from '../facts/run-facts.ts';
import type { Obstacle } from '../facts/waits.ts';
import { findLocalWait, findObstacle, isUnattached, MESSAGE_OBSTACLES, periodBetween } from '../facts/waits.ts';
import type { IndexedRun } from '../indexed-run.ts';
import type { TimeClaim } from '../text/claim.ts';
import type { Clause } from '../text/clause.ts';
import { claimsOf, clause } from '../text/clause.ts';
import type { QuorumWait } from '../trace/quorum-waits.ts';
import { collectQuorumWaits } from '../trace/quorum-waits.ts';
import type { OperationToExplain } from '../types.ts';
import { describeLeaderStop } from './cluster-state.ts';
import { describeObstacles, describeWaitFor, nameWaiter } from './obstacles.ts';
import { describeClientFailover, endOf, findClientObstacles, MAX_FAULTS, preventQuorum } from './waiting.ts';

// Says where the time of a slow operation went. The evidence is its critical path, the chain of events that led to its
// result. `segments` are the times that this path spent on each link, disk and timer, largest first (see
// facts/critical-path.ts). An obstacle is a fault that kept a `waiter` from hearing from a `node` during a period. In a
// `QuorumWait`, the server `proc` waits for responses from the nodes `need.of`, and has those of `need.have`.
//
// Take `use postgresql; pause a 2s; set x 1 @a`, where the write takes 2 s. Its request waits until a resumes, so the
// largest segment is 2 s on the link between the client and a, with the pause as its obstacle. Then:
//
// 1. `describeRoundTrips` finds nothing, because the run has a fault.
// 2. That link took most of the time, but `describeTransit` rejects it: the request was queued, not travelling. For a
//    segment whose obstacle is a `delay`, the search would end here.
// 3. `findSlowingObstacles` returns the pause, because its segments make up over half of the 2 s.
// 4. The leader did not change, so `findAwaitedFailover` finds nothing.
// 5. The pause accounts for the whole time: "the client waited 2 s for a, which was paused by `pause a 2s`".

/** A wait that took this share of an operation's time is given its whole duration. */
const NEARLY_ALL = 0.99;
/** The share that is called "most". */
const MOST = 0.6;
/** A message that takes less than this share is no part of a round trip worth counting. */
const MIN_HOP_SHARE = 0.05;

const exceedsHalf = (us: number, tookUs: number): boolean => us * 2 > tookUs;

/**
 * Gives the first of these explanations that applies:
 *
 * - Distance: "most of the 240 ms was spent on 3 round trips, one after the other".
 * - One link: "most of the 301 ms was spent on messages between a and c".
 * - A failover: "the operation took 2 s: `crash a` had stopped the leader, a".
 * - Another fault: "the client waited 2 s for a, which was paused by `pause a 2s`".
 * - Otherwise "the operation took 5 s", and any local resource that it waited for, such as a lock.
 */
export function describeLatency(diagnosis: Diagnosis, { leaderChanges }: Slow): readonly Clause[] {
  const { run, input, segments } = diagnosis;
  const tookUs = endOf(input) - input.callUs;
  const claim: TimeClaim = { kind: 'time', op: input.op, tookUs };

  const roundTrips = describeRoundTrips(run, segments, claim);
  if (roundTrips !== undefined) return [roundTrips, ...describeForwarding(run, input, tookUs)];

  const [largest] = segments;
  if (largest?.kind === 'link' && largest.us > tookUs * MOST) {
    const transit = describeTransit(run, input, largest, claim);
    if (transit !== undefined)
      return [...describeClientFailover(run, input), transit, ...describeForwarding(run, input, tookUs)];
  }

  const obstacles = findSlowingObstacles(run, input, segments, tookUs);
  const duration = clause('{tookUs:time}', { tookUs }, claim);
  const took = clause('the operation took {duration:clause}', { duration });
  const outage = findAwaitedFailover(diagnosis, leaderChanges, obstacles, tookUs);
  if (outage !== undefined)
    return [clause('{took:clause}: {stop:clause}', { took, stop: describeLeaderStop(input, outage) })];

  // "Waited 2 s for a" is true only if the wait lasted as long as the operation. Otherwise the duration stands apart.
  const isWholeTime = obstacles.every((obstacle) => accountsForWholeTime(obstacle, tookUs));
  const [cause, ...others] = describeWaitFor(run, obstacles, isWholeTime ? duration : undefined).slice(0, MAX_FAULTS);
  if (cause === undefined) return [withLocalWait(run, input.op, took), ...describeForwarding(run, input, tookUs)];
  return [isWholeTime ? cause : clause('{took:clause}: {cause:clause}', { took, cause }), ...others];
}

/** Counts the round trips of an operation that was slow without any fault, if there were several. */
function describeRoundTrips(run: IndexedRun, segments: readonly SegmentTotal[], claim: TimeClaim): Clause | undefined {
  const { tookUs } = claim;
  const hops = segments.filter(({ kind, us, times }) => kind === 'link' && us / times > tookUs * MIN_HOP_SHARE);
  // `times` counts a link's messages in both directions, and a round trip has two.
  const roundTrips = sum(hops.map(({ times }) => times)) / 2;
  const isDueToDistance = run.faults.isEmpty && sum(hops.map(({ us }) => us)) > tookUs * MOST;
  if (!isDueToDistance || roundTrips <= 1 || !Number.isInteger(roundTrips)) return undefined;

  const template = 'most of the {tookUs:time} was spent on {roundTrips} round trips, one after the other';
  return clause(template, { tookUs, roundTrips }, claim);
}

/** "a forwarded the write to the leader, d, in another site", if that message took a notable share of the time. */
function describeForwarding(
  run: IndexedRun,
  { op, facts, outcome }: OperationToExplain,
  tookUs: number,
): readonly Clause[] {
  const { index } = run;
  const origin = lifeOf(facts, op)?.origin;
  if (origin?.isExact !== true || facts.leadership.periodOf(origin.node, origin.row) === undefined) return [];
  const message = index.causalChain(origin.row).find((row) => index.isBetweenMachines(row));
  if (message === undefined || index.trace.machine(message) !== outcome?.node) return [];
  if (run.timeUs(index.deliveryOf(message)) - run.timeUs(message) < tookUs * MIN_HOP_SHARE) return [];

  const [node, leader] = [outcome.node, origin.node];
  const site = facts.siteOf?.get(node) === facts.siteOf?.get(leader) ? '' : ', in another site';
  return [
    clause(`{node:node} forwarded the write to the {title}, {leader:node}${site}`, {
      node,
      leader,
      title: facts.leaderTitle,
    }),
  ];
}

/** The fault that had stopped the leader, if the operation waited for a new one and no other fault held it up. */
function findAwaitedFailover(
  { run, input }: Diagnosis,
  leaderChanges: readonly number[],
  obstacles: readonly Obstacle[],
  tookUs: number,
): Fault | undefined {
  if (leaderChanges.length === 0) return undefined;
  const outage = findLeaderOutage(run, run.index.rowsOfOperation(input.op)[0] ?? 0, input.key);
  if (outage === undefined || obstacles.some(({ fault }) => fault.command !== outage.command)) return undefined;

  // A client can wait for a dead node long after the election is over.
  const awaitedElection =
    obstacles.length === 0 || leaderChanges.some((row) => exceedsHalf(run.timeUs(row) - input.callUs, tookUs));
  return awaitedElection ? outage : undefined;
}

/** A slow node always counts, because it is not worded as a wait: "the operation took 4 s: a was slowed by …". */
function accountsForWholeTime({ period, fault }: Obstacle, tookUs: number): boolean {
  return fault.kind === 'slow' || Math.min(period.toUs, fault.toUs) - period.fromUs >= tookUs * NEARLY_ALL;
}

/** Adds "it waited for …" to `took`, if a node made the operation wait for a local resource. */
function withLocalWait(run: IndexedRun, op: OpId, took: Clause): Clause {
  const wait = findLocalWait(run, op);
  if (wait === undefined) return took;
  return clause('{took:clause}: it waited for {what:clause}', { took, what: clause(wait.need.what, wait.need.facts) });
}

/**
 * "most of the 301 ms was spent on messages between a and c, delayed by `delay a -> c 300ms`". Undefined if the
 * messages were not merely travelling: if a fault other than a delay held them up, or an end was slow or paused. If no
 * fault held them up, but a replay blames an earlier cut whose backlog the link still had, it "was still recovering".
 */
function describeTransit(
  run: IndexedRun,
  input: OperationToExplain,
  link: SegmentTotal,
  claim: TimeClaim,
): Clause | undefined {
  const { faults, index } = run;
  const { from, to, obstacle } = link;
  const first = index.rowAt(input.callUs);
  const holdsMessages = (node: MachineId): boolean =>
    faults.during(node, first, index.lastRow).some(({ kind }) => kind === 'slow' || kind === 'paused');
  const hasOtherFault = obstacle !== undefined && obstacle.fault.kind !== 'delay';
  if (hasOtherFault || [from, to].some(holdsMessages)) return undefined;

  const facts = { tookUs: claim.tookUs, ends: [from, to].sort(compareNumbers).map((end) => nameWaiter(run, end)) };
  const earlierCut = faults
    .onLink(run.linkEndpoint(from, to, input.op), run.linkEndpoint(to, from, input.op), 0, index.lastRow)
    .findLast(({ kind, command }) => kind === 'cut' && run.context.findings?.causes.includes(command));
  if (obstacle === undefined && earlierCut !== undefined && hasBacklog(run, link, earlierCut, first)) {
    const template =
      'the operation took {tookUs:time}: the connection between {ends:clause} was still recovering from {command:command}';
    return clause(template, { ...facts, command: earlierCut.command }, claim);
  }

  const transit = clause('most of the {tookUs:time} was spent on messages between {ends:clause}', facts, {
    ...claim,
    inTransit: [from, to],
  });
  if (obstacle === undefined) return withMovedLeader(run, input, link, transit);

  const claims = describeObstacles(run, [obstacle]).flatMap(claimsOf);
  const delayed = clause(
    '{transit:clause}, delayed by {command:command}',
    { transit, command: obstacle.fault.command },
    ...claims,
  );
  return withPhase(run, input, link, delayed);
}

/** Adds "b had taken over as the primary after `partition a`", if b is an end of the link and a replay blames that fault. */
function withMovedLeader(
  run: IndexedRun,
  { facts }: OperationToExplain,
  { from, to, row }: SegmentTotal,
  transit: Clause,
): Clause {
  const period = facts.leadership.periodOf(from, row) ?? facts.leadership.periodOf(to, row);
  const previous = period && facts.leadership.periods.findLast((each) => each.row < period.takeoverRow);
  if (period === undefined || previous === undefined || previous.node === period.node) return transit;
  const outage = run.faults
    .outages(previous.node, period.node, period.takeoverRow, period.takeoverRow)
    .find(({ command }) => run.context.findings?.causes.includes(command));
  if (outage === undefined) return transit;

  const template = '{transit:clause}. {leader:node} had taken over as the {title} after {command:command}';
  return clause(template, { transit, leader: period.node, title: facts.leaderTitle, command: outage.command });
}

/** True if a message that was sent on the link before the cut ended had yet to arrive at row `first`. */
function hasBacklog({ index }: IndexedRun, { from, to }: SegmentTotal, cut: Fault, first: number): boolean {
  const sent = [...index.messagesBetween(from, to, 0, cut.endRow), ...index.messagesBetween(to, from, 0, cut.endRow)];
  return sent.some((message) => index.deliveryOf(message) >= first);
}

/**
 * An operation may wait for responses in several phases, such as a read and then a write. If just one phase used the
 * slow link, and not the last, this adds "The operation waited for a only while it collected responses to the read".
 */
function withPhase(run: IndexedRun, { op }: OperationToExplain, { from, to }: SegmentTotal, transit: Clause): Clause {
  const phases = collectQuorumWaits(run, run.index.rowsOfOperation(op));
  const peerOf = ({ proc }: QuorumWait): MachineId => (proc === from ? to : from);
  const usedLink = (wait: QuorumWait): boolean =>
    [from, to].includes(wait.proc) && wait.need.have.includes(peerOf(wait));
  const [phase, other] = phases.filter(usedLink);
  if (phase === undefined || other !== undefined || phase === phases.at(-1)) return transit;

  const facts = { transit, peer: peerOf(phase), what: clause(phase.need.what, phase.need.facts) };
  return clause('{transit:clause}. The operation waited for {peer:node} only while it collected {what:clause}', facts);
}

/**
 * The faults on the critical path or, if a timer took the time, those that made it run out. In order of preference:
 *
 * 1. a pause of the client, before the operation began
 * 2. a fault that held up the operation for over half of its time
 * 3. the faults that kept a server from its quorum in a long wait
 * 4. a fault that took over half of the time, but held up only background messages on the path
 * 5. the faults between the client and the servers that it tried
 */
function findSlowingObstacles(
  run: IndexedRun,
  input: OperationToExplain,
  segments: readonly SegmentTotal[],
  tookUs: number,
): readonly Obstacle[] {
  // A paused client starts its operation late.
  const invoked = run.index.lastRowOfKind(input.op, TRACE_INVOKED);
  if (exceedsHalf(run.timeUs(invoked) - input.callUs, tookUs)) {
    const client = run.index.trace.machine(invoked);
    const period = { first: 0, last: invoked, fromUs: input.callUs, toUs: run.timeUs(invoked) };
    const pause = findObstacle(run, client, client, period, NO_OP, ['paused']);
    return pause === undefined ? [] : [pause];
  }

  // Case 2: a fault whose segments add up to over half of the time. Those of case 4 are collected on the way.
  const waits = collectQuorumWaits(run, run.index.rowsOfOperation(input.op));
  const ofBackground: Obstacle[] = [];
  for (const ofFault of groupBy(segments, ({ obstacle }) => obstacle?.fault.command).values()) {
    const obstacle = ofFault[0]?.obstacle;
    if (obstacle === undefined || !exceedsHalf(sum(ofFault.map(({ us }) => us)), tookUs)) continue;
    if (delayedOperation(run, input, obstacle, waits)) return withOtherServers(run, obstacle, ofFault);

    // The path ran through background messages, but such a fault may have kept the client from the same node too.
    const ofClient = findClientObstacles(run, input, [obstacle.fault.kind]).findLast(
      ({ node }) => node === obstacle.node,
    );
    if (ofClient !== undefined) return [ofClient];
    ofBackground.push(obstacle);
  }

  // Cases 3 to 5. A client may also contact other nodes, for metadata, so a server's long wait comes first.
  const ofServer = findObstaclesOfLongWait(run, input.op, waits, tookUs);
  if (ofServer.length > 0) return ofServer;
  return ofBackground.length > 0 ? ofBackground : findClientObstacles(run, input, MESSAGE_OBSTACLES);
}

/** The faults that left a server too few peers for a quorum, in a wait that began in the operation's first half. */
function findObstaclesOfLongWait(
  run: IndexedRun,
  op: OpId,
  waits: readonly QuorumWait[],
  tookUs: number,
): readonly Obstacle[] {
  for (const wait of waits) {
    const { proc: server, rows } = wait;
    const period = periodBetween(run, rows[0] ?? 0, run.index.lastRow);
    if (!exceedsHalf(period.toUs - period.fromUs, tookUs)) continue;

    // Take the quorum that was needed at first. A wait can end by giving up on a peer, as when Kafka shrinks its
    // in-sync set.
    const need = run.index.trace.need(period.first);
    const obstacles = need.of.flatMap((peer) => findObstacle(run, server, peer, period, op) ?? []);
    // After a manual failover, some peers may follow another leader, and so cannot respond either.
    const unattached = need.of.filter((peer) => isUnattached(run, peer, server, period.first, period.last));
    if (!preventQuorum({ ...wait, need }, obstacles, unattached.length)) continue;

    // A crash may have been noticed at once, whereas silence takes a timeout.
    const silent = obstacles.filter(({ fault }) => fault.kind !== 'down');
    return silent.length > 0 ? silent : obstacles;
  }
  return [];
}

/**
 * True if the obstacle held up an event of the operation itself, or a node that was waiting on its behalf. The critical
 * path can also run through background messages, whose senders were not waiting for this operation.
 */
function delayedOperation(
  run: IndexedRun,
  { op }: OperationToExplain,
  { waiter, node, period }: Obstacle,
  waits: readonly QuorumWait[],
): boolean {
  if (run.index.trace.op(period.last) === op) return true;
  return waits.some(({ proc, need, rows }) => {
    const awaitsNode = proc === node || need.of.includes(node);
    return proc === waiter && awaitsNode && run.timeUs(rows[0] ?? 0) < period.toUs;
  });
}

/** One fault can keep a client from several servers in turn. */
function withOtherServers(run: IndexedRun, first: Obstacle, segments: readonly SegmentTotal[]): readonly Obstacle[] {
  if (!run.isClient(first.waiter)) return [first];
  const obstacles = segments.flatMap(({ obstacle }) => obstacle ?? []);
  return [first, ...obstacles.filter(({ waiter, node }) => waiter === first.waiter && node !== first.node)];
}
