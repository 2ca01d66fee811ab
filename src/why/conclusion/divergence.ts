import type { MachineId } from '../../core/ids.ts';
import { NO_OP } from '../../core/ids.ts';
import { assertDefined } from '../../core/unreachable.ts';
import { describeDefault } from '../causes/defaults-and-recovery.ts';
import { leadersOf } from '../facts/leaders.ts';
import { findDetached } from '../facts/node-conditions.ts';
import { findReplicationObstacles, findUnappliedWriteEvents, isOffPath } from '../facts/replication.ts';
import { findObstacle, periodBetween } from '../facts/waits.ts';
import type { WriteLife } from '../facts/write-life.ts';
import type { IndexedRun } from '../indexed-run.ts';
import type { Clause } from '../text/clause.ts';
import { clause } from '../text/clause.ts';
import { findLatestDecisions, lastSummary, summarizeReasons } from '../trace/protocol-decisions.ts';
import { listComparedReplicas } from './cluster-state.ts';
import { claimCopies, describeFailedRepairs, describeHints } from './copies.ts';
import { describeConditions } from './node-conditions.ts';
import { withObstacles } from './obstacles.ts';
import { withPromotion } from './promotion.ts';

/** Says why some replicas still do not show the key's latest write after a wait. */
export function describeDivergence(run: IndexedRun, lives: readonly WriteLife[], key: string): readonly Clause[] {
  const { after } = run.context.facts;
  const replicas = listComparedReplicas(run, key, after);
  const lackOf = (life: WriteLife): readonly MachineId[] =>
    replicas.filter((node) => (life.stateOn(node, after.row) ?? 'hinted') === 'hinted');
  const backlogOf = (life: WriteLife): readonly MachineId[] =>
    replicas.filter((node) => life.stateOn(node, after.row) === 'stored');
  const spread = lives.filter(
    (life) => life.write.key === key && life.nodesWith(['visible', 'hinted'], after.row).length > 0,
  );
  const missed = spread.findLast((life) => lackOf(life).length > 0);
  const unapplied = spread.findLast((life) => backlogOf(life).length > 0);
  return [
    ...(missed === undefined ? [] : describeLack(run, missed, lackOf(missed))),
    ...(unapplied === undefined ? [] : describeBacklog(run, unapplied, backlogOf(unapplied))),
  ];
}

function describeLack(run: IndexedRun, life: WriteLife, nodes: readonly MachineId[]): readonly Clause[] {
  const { after, leadership, repairCommand } = run.context.facts;
  const { op } = life.write;
  const lack = (lacking: readonly MachineId[]): Clause =>
    clause(
      '{lacking:nodes} still lacked {op:command}',
      { lacking, op },
      claimCopies(life, lacking, 'missing', after.atUs),
    );
  const option = run.context.defaults?.find(({ when }) => when === 'diverged');
  const failures = describeFailedRepairs(run, op);
  if (option !== undefined) return [lack(nodes), describeDefault(option), ...failures];
  const { origin } = life;
  if (origin !== undefined && nodes.every((node) => isOffPath(run, origin, node)))
    return [lack(nodes), ...lastSummary(run, op, ['stored'])];

  const obstacles = nodes.flatMap((node) =>
    findReplicationObstacles(run, { node: findFeeder(run, life, node), row: after.row }, [node], after.row, after.atUs),
  );
  const explained = nodes.filter((node) => obstacles.some((obstacle) => obstacle.node === node));
  // If a replica that the leader can reach lacks the write too, the fault may not be the reason.
  const leader = leadersOf(run, life.write.key, after.row).at(-1)?.node;
  const isReached = (node: MachineId): boolean => {
    const upstream = leadership.upstreamAt(node, after.row);
    return node !== leader && upstream?.isConnected === true && upstream.source === leader && !explained.includes(node);
  };
  if (explained.length > 0 && nodes.some(isReached)) return [];

  const heldUp = explained.length > 0 ? explained : nodes;
  if (obstacles.length > 0)
    return [
      withObstacles(run, lack(heldUp), heldUp, obstacles),
      ...describeHints(life.nodesWith(['hinted'], after.row)),
    ];

  const { trace } = run.index;
  const decisions = findLatestDecisions(
    run,
    after.row,
    (row, { local }) => local === true && nodes.includes(trace.machine(row)),
  ).filter((row) => trace.because(row).rule.decides?.explains?.includes('stale'));
  if (decisions.length > 0) return [lack(nodes), ...summarizeReasons(run, decisions, 'decisionSummary').slice(-1)];
  const advice =
    repairCommand === undefined
      ? []
      : [clause('{repairCommand:code} copies missed writes between replicas', { repairCommand })];
  const detached = findDetached(run, nodes, life.origin?.node, after.row);
  const statement = detached.length > 0 ? lack(nodes) : withPromotion(run, lack(nodes), life, nodes);
  return [
    withObstacles(run, statement, nodes, findReplicationObstacles(run, life.origin, nodes, life.origin?.row ?? 0)),
    ...describeConditions(run, detached),
    ...(failures.length > 0 ? failures : advice),
  ];
}

/** The node from which `node` would get the write: its own source, the leader, or else the first that has it. */
function findFeeder(run: IndexedRun, life: WriteLife, node: MachineId): MachineId {
  const { after, leadership } = run.context.facts;
  const holders = [...life.nodesWith(['visible'], after.row), ...life.nodesWith(['hinted'], after.row)];
  const preferred = [
    leadership.upstreamAt(node, after.row)?.source,
    leadersOf(run, life.write.key, after.row).at(-1)?.node,
  ];
  const feeder = preferred.find((other) => other !== undefined && life.stateOn(other, after.row) !== undefined);
  return feeder ?? assertDefined(holders[0], 'some node has the write');
}

/** Names the rule or the slow disk that keeps each of the nodes from applying a write that it has. */
function describeBacklog(run: IndexedRun, life: WriteLife, nodes: readonly MachineId[]): readonly Clause[] {
  const { after } = run.context.facts;
  const { op } = life.write;
  const followers = nodes.filter((node) => node !== life.origin?.node);
  const period = periodBetween(run, life.origin?.row ?? after.row, after.row, after.atUs);
  const stalls = followers.flatMap((node) => findObstacle(run, node, node, period, NO_OP, ['slow disk']) ?? []);
  const slow = stalls.map(({ node }) => node);
  const backlog = clause(
    '{slow:nodes} had received {op:command}, but had not applied it',
    { slow, op },
    claimCopies(life, slow, 'not visible', after.atUs),
  );
  const stated = summarizeReasons(run, findUnappliedWriteEvents(run, op, followers)).slice(-1);
  return [...(slow.length === 0 ? [] : [withObstacles(run, backlog, slow, stalls)]), ...stated];
}
