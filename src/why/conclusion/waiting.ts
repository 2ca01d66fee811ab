import { type MachineId, NO_OP, type OpId } from '../../core/ids.ts';
import { majoritySize } from '../../core/majority.ts';
import { compareNumbers } from '../../core/order.ts';
import type { CloseReason } from '../../sim/process.ts';
import { FIRST_ROW, TRACE_FINISHED, TRACE_REPLIED, TRACE_RESPONSE } from '../../sim/trace.ts';
import type { BrokenConnection, Diagnosis, Unavailable } from '../diagnosis/diagnose.ts';
import type { FailedElection } from '../facts/elections.ts';
import { findFailedElection, findSuccession } from '../facts/elections.ts';
import { findDetached } from '../facts/node-conditions.ts';
import {
  findClientAttempts,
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
import type { ObstacleKind } from '../text/claim.ts';
import { type Clause, clause, commandsCitedBy, nodesIn } from '../text/clause.ts';
import { findOperationReasons, summarizeReasons, unreachableIn } from '../trace/protocol-decisions.ts';
import { lastRowOfWait, type QuorumWait } from '../trace/quorum-waits.ts';
import { isSlowOperation, type OperationToExplain } from '../types.ts';
import { describeObstacles, describeWaitFor, groupObstacles, withObstacles } from './obstacles.ts';
import { describeBlockedHolder, findLockHolders } from './other-operations.ts';

// Says who waited for whom during an operation, and which fault held them up. The run's trace ends where the operation
// did. There are two kinds of wait:
//
// - A client waits for a server, in one or more attempts: "the client waited for a, which was paused by `pause a`".
// - A server waits for its peers, in a `QuorumWait`: "a waited for …, but b was down after `crash b`". The wait is
//   unmet if it has too few responses. Its `proc` is the server, and its `need` has the peers asked (`of`), those
//   that responded (`have`), and the number required (`need`).
//
// An obstacle is a fault that kept a `node` from serving a `waiter`. facts/waits.ts finds waits and obstacles.
// `stated` are the sentences that precede these. Each words a decision that a node recorded (its `rule`).

export const MAX_FAULTS = 3;

/** When the operation ended or, while it is pending, the present time. */
export const endOf = ({ returnUs, facts }: OperationToExplain): number => returnUs ?? facts.now.atUs;

/** The faults of these kinds that kept the client from its server, at most one for each attempt. */
export function findClientObstacles(
  run: IndexedRun,
  input: OperationToExplain,
  kinds: readonly ObstacleKind[],
): readonly Obstacle[] {
  const obstacles = findClientAttempts(run, input.op, endOf(input)).flatMap(
    ({ client, server, period }) => findObstacle(run, client, server, period, input.op, kinds) ?? [],
  );
  // A fault with a `process` stopped just that one, such as a kubelet, which need not be the one that serves clients.
  return obstacles.filter(({ fault }) => fault.process === undefined);
}

/** A wait that did not end, with the faults of the peers from which nothing came. None if they do not explain it. */
interface UnmetWait {
  readonly wait: QuorumWait;
  readonly obstacles: readonly Obstacle[];
}

/**
 * Follows a server's last unmet wait, through the peers that were themselves waiting, to a fault. If a follower waits
 * for its leader, which waits for a majority, the result is the leader's wait.
 */
function findInnermostWait(run: IndexedRun, input: OperationToExplain): UnmetWait | undefined {
  // The list starts with the waits of the server that last received the request.
  const unmet = findUnmetWaits(run, input.op);
  const outermost = unmet.findLast(({ proc }) => proc === unmet[0]?.proc);
  return outermost && followWait(run, input, outermost, new Set());
}

/** `seen` collects the last row of each wait visited, so that a cycle of waits ends. */
function followWait(run: IndexedRun, input: OperationToExplain, wait: QuorumWait, seen: Set<number>): UnmetWait {
  seen.add(lastRowOfWait(wait));
  const period = periodBetween(run, wait.rows[0] ?? 0, run.index.lastRow, endOf(input));
  const missing = missingPeersOf(wait);
  const obstaclesOf = (kinds: readonly ObstacleKind[]): readonly Obstacle[] =>
    missing.flatMap((peer) => findObstacle(run, wait.proc, peer, period, input.op, kinds) ?? []);

  // If no fault held up the messages, a peer may be waiting in its turn.
  if (obstaclesOf(MESSAGE_OBSTACLES).length === 0) {
    const replies = missing.map((peer) => traceMissingReply(run, wait, peer, seen));
    const inner = replies.find((reply) => reply.stage === 'waiting')?.inner;
    if (inner !== undefined) return followWait(run, input, inner, seen);
  }

  // The faults count if they left too few peers, or if the other peers refused their votes. A detached peer has no
  // fault, but could not respond either, as when it follows another leader after a `promote`.
  const obstacles = obstaclesOf(OBSTACLES);
  const hasRefusals = (findFailedElection(run, wait)?.refusals.length ?? 0) > 0;
  const unobstructed = missing.filter((peer) => obstacles.every(({ node }) => node !== peer));
  const detached = findDetached(run, unobstructed, wait.proc, run.index.lastRow);
  const areDecisive = preventQuorum(wait, obstacles, detached.length) || hasRefusals;
  return { wait, obstacles: areDecisive ? obstacles : [] };
}

/**
 * True if the obstacles left too few peers for a quorum. `detachedCount` further peers were not replicating from the
 * node.
 */
export function preventQuorum(
  { need }: QuorumWait,
  obstacles: readonly Obstacle[],
  detachedCount: number = 0,
): boolean {
  return obstacles.length > 0 && need.of.length - obstacles.length - detachedCount < need.need;
}

/** A connection that timed out is told as a wait instead. */
const CONNECTION_FAILURES: Readonly<Partial<Record<CloseReason, string>>> = {
  refused: '{server:node} refused the connection',
  reset: 'the connection to {server:node} broke',
  closed: '{server:node} closed the connection',
};

/** For a connection whose failure ended the operation: "a refused the connection, because it was down after …". */
function describeBrokenConnection(
  { run, input }: Pick<Diagnosis, 'run' | 'input'>,
  broken: BrokenConnection | undefined,
): readonly Clause[] {
  if (broken === undefined || !broken.isFinal || broken.client === broken.server) return [];
  // A transaction has its connection already, so a server that is down cannot refuse it.
  const wasEstablished = input.inTransaction === true && input.outcome?.status === 'unknown';
  const reason = broken.reason === 'refused' && wasEstablished ? 'reset' : broken.reason;
  const template = CONNECTION_FAILURES[reason];
  if (template === undefined) return [];

  const failure = clause(template, { server: broken.server });
  const outage = findServerOutage(run, broken);
  const [cause] = groupObstacles(run, outage === undefined ? [] : [outage]);
  if (cause === undefined) return [failure];

  const subject = reason === 'refused' ? 'it' : '{nodes:nodes}';
  return [clause(`{failure:clause}, because ${subject} {predicate:clause}`, { failure, ...cause })];
}

/** The crash or power loss that killed the server during the call, or because of which a message was lost. */
function findServerOutage(run: IndexedRun, broken: BrokenConnection): Obstacle | undefined {
  const { row, client, server, killedBy, lostRow } = broken;
  const command = killedBy ?? (lostRow === undefined ? undefined : run.index.trace.loss(lostRow).command);
  const fault = run.faults.during(server, 0, row).find((each) => each.command === command);
  if (fault === undefined) return undefined;

  // A fault that precedes the trace has no row.
  const start = Math.max(fault.row, FIRST_ROW);
  return findObstacle(run, client, server, periodBetween(run, start, start), NO_OP, ['off', 'down']);
}

/**
 * Says who never replied to an operation that failed or got no answer, and why. It chooses among a broken connection,
 * the server's wait, the client's wait and a lock holder's, in that order.
 */
export function describeUnansweredWait(
  { run, input }: Diagnosis,
  result: Unavailable,
  stated: readonly Clause[],
): readonly Clause[] {
  // Any stated decision but an election is taken to say what the server needed, as in "QUORUM needs 2 replicas".
  const isNeedStated = stated.some(({ rule }) => rule?.effect !== 'elected');
  const broken = describeBrokenConnection({ run, input }, result.broken);
  const serverWait = findInnermostWait(run, input);
  /** The server's wait, if a fault is known to have blocked it. */
  const blockedWait = serverWait !== undefined && serverWait.obstacles.length > 0 ? serverWait : undefined;

  // A quick refusal has no wait to tell of, unless an election failed.
  const hasFailed = input.outcome?.status === 'fail';
  const lackedVotes = blockedWait?.wait.need.isElection === true;
  if (hasFailed && !isSlowOperation(input) && !lackedVotes) return isNeedStated ? [] : broken;

  // The sentence about the connection cites the crash or power loss that broke it.
  const wasBrokenByCommand = broken.some((failure) => commandsCitedBy(failure).length > 0);
  if (wasBrokenByCommand)
    return blockedWait === undefined ? broken : [...describeServerWait(run, blockedWait, isNeedStated), ...broken];

  const attempts = findClientAttempts(run, input.op, endOf(input));
  const ofClient = findClientObstacles(run, input, MESSAGE_OBSTACLES);
  const clientCouldNotReach = (server: MachineId | undefined): boolean => ofClient.some(({ node }) => node === server);
  const missedLastServer = clientCouldNotReach(attempts.at(-1)?.server);

  // A fault held up the client's only attempt, but the server did reply. The fault does not explain its refusal.
  const wasAnswered = attempts.length === 1 && run.index.lastRowOfKind(input.op, TRACE_REPLIED) > 0;
  if (hasFailed && wasAnswered && missedLastServer) return [];

  // The client reached a server, which a fault then blocked.
  if (blockedWait !== undefined) {
    if (!missedLastServer) return describeServerWait(run, blockedWait, isNeedStated);
    // The client reached the blocked server, but not the one that it tried last. In HBase after `partition a`, a waits
    // for HDFS, and the client at a then fails to reach b and c. Those retries are only a consequence of a's wait.
    if (!clientCouldNotReach(blockedWait.wait.proc)) {
      return [...describeServerWait(run, blockedWait, false), ...describeFailedRetries(blockedWait, ofClient)];
    }
  }

  // A fault held up the client's own messages, or its server's disk.
  const obstacles = ofClient.length > 0 ? ofClient : findClientObstacles(run, input, ['slow disk']);
  if (obstacles.length > 0) {
    const sentences = isNeedStated ? describeObstacles(run, obstacles) : describeWaitFor(run, obstacles);
    return sentences.slice(-MAX_FAULTS);
  }

  const blockedHolder = describeBlockedHolder(run, input.op);
  if (blockedHolder.length > 0) return blockedHolder;

  // No fault explains the wait. Say what was awaited, unless the rules have done so and have named any lock holders.
  const namedNodes = stated.flatMap(nodesIn);
  if (isNeedStated && findLockHolders(run, input.op).every((holder) => namedNodes.includes(holder))) return [];
  return serverWait === undefined || broken.length > 0 ? broken : describeServerWait(run, serverWait, false);
}

/** Names the nodes that the client could not reach, apart from those that the server waited for. */
function describeFailedRetries({ obstacles }: UnmetWait, ofClient: readonly Obstacle[]): readonly Clause[] {
  const unreached = ofClient
    .map(({ node }) => node)
    .filter((node) => obstacles.every((obstacle) => obstacle.node !== node));
  const nodes = [...new Set(unreached)].sort(compareNumbers);
  return nodes.length === 0 ? [] : [clause('the client could not reach {nodes:any} either', { nodes })];
}

/** For a request that the client did not even send, names the outage of the node that its rule mentions. */
export function describeEarlierOutage(
  run: IndexedRun,
  input: OperationToExplain,
  stated: readonly Clause[],
): readonly Clause[] {
  if (input.outcome === undefined || findClientAttempts(run, input.op, endOf(input)).length > 0) return [];
  const { lastRow, trace } = run.index;
  const client = trace.machine(run.index.lastRowOfKind(input.op, TRACE_FINISHED));
  const period = periodBetween(run, lastRow, lastRow);
  const obstacles = stated
    .flatMap(nodesIn)
    .flatMap((node) => findObstacle(run, client, node, period, input.op, ['off', 'down']) ?? []);
  return describeObstacles(run, obstacles);
}

/**
 * Says what a fault did to the peers that a refusing node lacked ("b was down after `crash b`"), if the fault is one of
 * several redundant causes: faults of which removing just one would change nothing. The later sentence about those
 * causes only names them. Faults that a sentence in `told` cites are left out.
 */
export function describeMissingPeers(run: IndexedRun, op: OpId, told: readonly Clause[]): readonly Clause[] {
  const { trace } = run.index;
  const row = findOperationReasons(run, op, ['refused']).at(-1);
  if (row === undefined) return [];

  const redundant = (run.context.findings?.counterfactuals ?? [])
    .filter(({ removed, hidesOthers }) => removed.length > 1 && !hidesOthers)
    .flatMap(({ removed }) => removed.flatMap(({ commands }) => commands));
  const cited = told.flatMap(commandsCitedBy);
  const period = periodBetween(run, row, row);
  const obstacles = unreachableIn(trace.because(row).facts)
    .flatMap(
      (peer) => findObstacle(run, trace.machine(row), peer, period, NO_OP, ['off', 'down', 'cut', 'paused']) ?? [],
    )
    .filter(({ fault }) => redundant.includes(fault.command) && !cited.includes(fault.command));
  return describeObstacles(run, obstacles).slice(0, MAX_FAULTS);
}

/**
 * "a waited for …, but b was down after `crash b`". If `isNeedStated`, an earlier sentence has given the first half.
 * A server's own fault, such as a slow disk, and a wait for an election have wordings of their own.
 */
function describeServerWait(run: IndexedRun, { wait, obstacles }: UnmetWait, isNeedStated: boolean): readonly Clause[] {
  const isOwnFault = obstacles.length === 1 && obstacles[0]?.node === wait.proc;
  if (isOwnFault) return describeWaitFor(run, obstacles);

  const causes = describeObstacles(run, obstacles).slice(0, MAX_FAULTS);
  const election = findFailedElection(run, wait);
  if (election !== undefined) return describeFailedElection(run, election, causes);

  const { periods } = run.context.facts.leadership;
  const hadNoLeader = periods.length > 0 && periods.every(({ endRow }) => endRow < (wait.rows[0] ?? 0));
  const isDelayed = obstacles.length > 0 && obstacles.every(({ fault }) => fault.kind === 'delay');
  if (hadNoLeader && isDelayed) return [clause('no election finished within the election timeout'), ...causes];
  if (wait.need.isElection) return causes;

  const succession = describeSuccession(run, wait, causes);
  if (isNeedStated) return [...causes, ...succession];

  const what = clause(wait.need.what, wait.need.facts);
  const waiting = clause('{node:node} waited for {what:clause}', { node: wait.proc, what });
  const [first, ...rest] = causes;
  const opening = first === undefined ? waiting : clause('{waiting:clause}, but {first:clause}', { waiting, first });
  return [opening, ...rest, ...succession];
}

/** For a node that waited in vain for its leader: says who took over meanwhile, or why nobody could. */
function describeSuccession(run: IndexedRun, wait: QuorumWait, stated: readonly Clause[]): readonly Clause[] {
  const succession = findSuccession(run, wait);
  const title = run.context.facts.leaderTitle;
  if (succession === undefined) return [];
  if (succession.kind === 'no majority') {
    const template =
      'electing another {title} needs a majority, {need} of {size} nodes, which {node:node} could not reach';
    const { voters } = succession;
    const lack = clause(template, { title, node: wait.proc, need: majoritySize(voters.length), size: voters.length });
    const end = periodBetween(run, run.index.lastRow, run.index.lastRow);
    const outages = voters.flatMap(
      (voter) => findObstacle(run, wait.proc, voter, end, NO_OP, ['off', 'down', 'cut', 'paused']) ?? [],
    );
    const untold = outages.filter(({ fault }) => !stated.flatMap(commandsCitedBy).includes(fault.command));
    return [withObstacles(run, lack, [], untold)];
  }

  const { node, takeoverRow } = succession.leader;
  const atUs = run.timeUs(takeoverRow);
  const facts = { node, title, us: atUs - run.timeUs(wait.rows[0] ?? 0) };
  const template = '{node:node} was elected {title} after {us:time}, but a forwarded request is not sent again';
  return [clause(template, facts, { kind: 'leaders', nodes: [node], atUs })];
}

/** Gives the votes that a node had and needed, and why the others were missing. */
function describeFailedElection(
  run: IndexedRun,
  election: FailedElection,
  causes: readonly Clause[],
): readonly Clause[] {
  const { node, voters, need, votes, stepDown, refusals } = election;
  const facts = { node, need, votes, size: voters.length };
  return [
    ...summarizeReasons(run, stepDown === undefined ? [] : [stepDown]),
    clause('an election needs a majority, {need} of {size} votes, and {node:node} had only {votes}', facts),
    ...causes,
    ...summarizeReasons(run, refusals).slice(-1),
  ];
}

/** For a client whose first server was down: "a was down after `crash a`, so the client used b". */
export function describeClientFailover(run: IndexedRun, input: OperationToExplain): readonly Clause[] {
  const node = input.outcome?.node;
  return node === undefined ? [] : describeDetour(run, input.op, node, endOf(input));
}

/** Like `describeClientFailover`, for any operation that had reached `node` by `toUs`. */
export function describeDetour(run: IndexedRun, op: OpId, node: MachineId, toUs: number): readonly Clause[] {
  const [first] = findClientAttempts(run, op, toUs);
  const outage = first && findObstacle(run, first.client, first.server, first.period, op, ['down']);
  if (outage === undefined || outage.node === node || outage.fault.process !== undefined) return [];
  return describeObstacles(run, [outage]).map((cause) =>
    clause('{cause:clause}, so the client used {node:node}', { cause, node }),
  );
}

/** "b referred the client to a as the master", if the client went straight on to that node and was held up there. */
export function describeRedirection(run: IndexedRun, input: OperationToExplain): readonly Clause[] {
  const { leadership, leaderTitle: title } = input.facts;
  const [first, second, ...others] = findClientAttempts(run, input.op, endOf(input));
  if (first === undefined || second === undefined || others.length > 0) return [];

  const { trace } = run.index;
  const { client, server, period } = second;
  const handler = run.index.handlerOf(period.first);
  const isReferred = trace.kind(handler) === TRACE_RESPONSE && trace.peer(handler) === first.server;
  const hasLed = leadership.periods.some(({ node, row }) => node === server && row <= period.first);
  if (!isReferred || !hasLed || findObstacle(run, client, server, period, input.op) === undefined) return [];
  return [
    clause('{first:node} referred the client to {server:node} as the {title}', { first: first.server, server, title }),
  ];
}
