import { groupBy, sum } from '../../core/arrays.ts';
import type { MachineId } from '../../core/ids.ts';
import { NO_OP } from '../../core/ids.ts';
import { compareNumbers } from '../../core/order.ts';
import { TRACE_INVOKED } from '../../sim/trace.ts';
import type { Diagnosis, Slow } from '../diagnosis/diagnose.ts';
import type { SegmentTotal } from '../facts/critical-path.ts';
import { findLeaderOutage } from '../facts/leaders.ts';
import type { Obstacle } from '../facts/waits.ts';
import { findLocalWait, findObstacle, isUnattached, MESSAGE_OBSTACLES, periodBetween } from '../facts/waits.ts';
import type { IndexedRun } from '../indexed-run.ts';
import type { Claim } from '../text/claim.ts';
import type { Clause } from '../text/clause.ts';
import { claimsOf, clause } from '../text/clause.ts';
import type { QuorumWait } from '../trace/quorum-waits.ts';
import { collectQuorumWaits } from '../trace/quorum-waits.ts';
import type { OperationToExplain } from '../types.ts';
import { describeObstacles, describeWaitFor, nameWaiter } from './obstacles.ts';
import { describeClientFailover, endOf, findClientObstacles, MAX_FAULTS, preventQuorum } from './waiting.ts';

/** A wait that took this share of an operation's time is given its whole duration. */
const NEARLY_ALL = 0.99;
/** The share that is called "most". */
const MOST = 0.6;
/** A message that takes less than this share is no part of a round trip worth counting. */
const MIN_HOP_SHARE = 0.05;

/** Says where the time of a slow operation went. */
export function describeLatency({ run, input, segments }: Diagnosis, { leaderChanges }: Slow): readonly Clause[] {
  const { op, callUs } = input;
  const tookUs = endOf(input) - callUs;
  const claim = { kind: 'time', op, tookUs } as const;
  const [largest] = segments;
  const hops = segments.filter(({ kind, us, times }) => kind === 'link' && us / times > tookUs * MIN_HOP_SHARE);
  const roundTrips = sum(hops.map(({ times }) => times)) / 2;
  const isDistance = run.faults.isEmpty && sum(hops.map(({ us }) => us)) > tookUs * MOST;
  if (isDistance && roundTrips > 1 && Number.isInteger(roundTrips))
    return [
      clause(
        'most of the {tookUs:time} was spent on {roundTrips} round trips, one after the other',
        { tookUs, roundTrips },
        claim,
      ),
    ];
  if (largest?.kind === 'link' && largest.us > tookUs * MOST) {
    const transit = describeTransit(run, input, largest, claim);
    if (transit !== undefined) return [...describeClientFailover(run, input), transit];
  }
  const obstacles = findSlowingObstacles(run, input, segments, tookUs);
  const duration = clause('{tookUs:time}', { tookUs }, claim);
  const took = clause('the operation took {duration:clause}', { duration });
  const outage = leaderChanges.length === 0 ? undefined : findLeaderOutage(run, run.index.rowsOfOperation(op)[0] ?? 0);
  // A client can wait for a dead node long after the election is over.
  const awaitedElection =
    obstacles.length === 0 || leaderChanges.some((row) => (run.timeUs(row) - callUs) * 2 > tookUs);
  if (outage !== undefined && awaitedElection && obstacles.every(({ fault }) => fault.command === outage.command)) {
    const facts = { took, command: outage.command, title: input.facts.leaderTitle, nodes: outage.nodes };
    return [clause('{took:clause}: {command:command} had stopped the {title}, {nodes:nodes}', facts)];
  }
  const isWhole = obstacles.every(
    ({ period, fault }) =>
      fault.kind === 'slow' || Math.min(period.toUs, fault.toUs) - period.fromUs >= tookUs * NEARLY_ALL,
  );
  const [cause, ...others] = describeWaitFor(run, obstacles, isWhole ? duration : undefined).slice(0, MAX_FAULTS);
  if (cause === undefined) {
    const local = findLocalWait(run, op);
    return [
      local === undefined
        ? took
        : clause('{took:clause}: it waited for {what:clause}', {
            took,
            what: clause(local.need.what, local.need.facts),
          }),
    ];
  }
  return [isWhole ? cause : clause('{took:clause}: {cause:clause}', { took, cause }), ...others];
}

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
    .findLast(({ kind, command }) => kind === 'cut' && run.context.findings?.causes.includes(command));
  if (obstacle === undefined && healed !== undefined) {
    const template =
      'the operation took {tookUs:time}: the connection between {ends:clause} was still recovering from {command:command}';
    return clause(template, { ...facts, command: healed.command }, claim);
  }
  const transit = clause('most of the {tookUs:time} was spent on messages between {ends:clause}', facts, {
    ...claim,
    inTransit: [from, to],
  });
  if (obstacle === undefined) return transit;
  const claims = describeObstacles(run, [obstacle]).flatMap(claimsOf);
  const delayed = clause(
    '{transit:clause}, delayed by {command:command}',
    { transit, command: obstacle.fault.command },
    ...claims,
  );
  return withPhase(run, input, link, delayed);
}

/** Names the phase that used a slow link, if it was the only one of several to do so. */
function withPhase(run: IndexedRun, { op }: OperationToExplain, { from, to }: SegmentTotal, transit: Clause): Clause {
  const waits = collectQuorumWaits(run, run.index.rowsOfOperation(op));
  const peerOf = ({ proc }: QuorumWait): MachineId => (proc === from ? to : from);
  const [wait, other] = waits.filter((each) => [from, to].includes(each.proc) && each.need.have.includes(peerOf(each)));
  if (wait === undefined || other !== undefined || wait === waits.at(-1)) return transit;
  const facts = { transit, peer: peerOf(wait), what: clause(wait.need.what, wait.need.facts) };
  return clause('{transit:clause}. The operation waited for {peer:node} only while it collected {what:clause}', facts);
}

/** The faults on the critical path or, if a timer took the time, those that made it run out. */
function findSlowingObstacles(
  run: IndexedRun,
  input: OperationToExplain,
  segments: readonly SegmentTotal[],
  tookUs: number,
): readonly Obstacle[] {
  const isMostOfTheTime = (us: number): boolean => us * 2 > tookUs;

  const invoked = run.index.lastRowOfKind(input.op, TRACE_INVOKED);
  if (isMostOfTheTime(run.timeUs(invoked) - input.callUs)) {
    const client = run.index.trace.machine(invoked);
    const period = { first: 0, last: invoked, fromUs: input.callUs, toUs: run.timeUs(invoked) };
    const pause = findObstacle(run, client, client, period, NO_OP, ['paused']);
    return pause === undefined ? [] : [pause];
  }

  const waits = collectQuorumWaits(run, run.index.rowsOfOperation(input.op));
  const bystanders: Obstacle[] = [];
  for (const ofFault of groupBy(segments, ({ obstacle }) => obstacle?.fault.command).values()) {
    const obstacle = ofFault[0]?.obstacle;
    if (obstacle === undefined || !isMostOfTheTime(sum(ofFault.map(({ us }) => us)))) continue;
    if (delayedOperation(run, input, obstacle, waits)) return withOtherServers(run, obstacle, ofFault);

    const ofClient = findClientObstacles(run, input, [obstacle.fault.kind]).findLast(
      ({ node }) => node === obstacle.node,
    );
    if (ofClient !== undefined) return [ofClient];
    bystanders.push(obstacle);
  }

  // A client may also contact other nodes, for metadata, so a server's long wait comes first.
  for (const wait of waits) {
    const { proc, rows } = wait;
    const period = periodBetween(run, rows[0] ?? 0, run.index.lastRow);
    if (!isMostOfTheTime(period.toUs - period.fromUs)) continue;

    // A wait can end by giving up on a peer, as when Kafka shrinks its in-sync set.
    const need = run.index.trace.need(rows[0] ?? 0);
    const obstacles = need.of.flatMap((peer) => findObstacle(run, proc, peer, period, input.op) ?? []);
    const unattached = need.of.filter((peer) => isUnattached(run, peer, proc, period.first, period.last));
    if (!preventQuorum({ ...wait, need }, obstacles, unattached.length)) continue;

    // A crash may have been noticed at once, whereas silence takes a timeout.
    const silent = obstacles.filter(({ fault }) => fault.kind !== 'down');
    return silent.length > 0 ? silent : obstacles;
  }

  return bystanders.length > 0 ? bystanders : findClientObstacles(run, input, MESSAGE_OBSTACLES);
}

/** The critical path can run through background messages, whose senders were not waiting for this operation. */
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
