import type { MachineId } from '../../core/ids.ts';
import { TRACE_FAULT } from '../../sim/trace.ts';
import type { IndexedRun } from '../indexed-run.ts';
import type { OperationToExplain } from '../types.ts';
import type { Fault } from './fault-timeline.ts';
import type { LeaderPeriod } from './leadership.ts';
import { sourcesOf } from './reading.ts';
import type { Reading, Snapshot } from './run-facts.ts';
import { findObstacle, type Obstacle, periodBetween } from './waits.ts';
import type { WriteLife } from './write-life.ts';

// Questions about the leaders of a key, answered from the recorded `Leadership`: who led at a row, what kept a leader
// from serving, and who took over without a write.
//
// Several nodes can lead at once. After `use postgresql; partition a; promote b`, both a and b act as the primary. Then
// b is the promoted node, the one that an operator chose, and a is replaced. A write's `origin` is its first copy.

/** The nodes that lead the key's replicas after a row, with the latest to take over last. */
export function leadersOf({ context: { facts } }: IndexedRun, key: string, row: number): readonly LeaderPeriod[] {
  const replicas = facts.replicasOf(key);
  return facts.leadership.leadersAt(row).filter(({ node }) => replicas.includes(node));
}

/**
 * The node that should take the key's writes after a row: the promoted one, even while it is down, or else the latest
 * leader.
 */
export function currentLeaderOf(run: IndexedRun, key: string, row: number): LeaderPeriod | undefined {
  return run.context.facts.leadership.promotedAt(row) ?? leadersOf(run, key, row).at(-1);
}

/** True if an operator's command made the node leader. */
export function isManualTakeover({ context, index }: IndexedRun, { takeoverRow }: LeaderPeriod): boolean {
  return context.facts.adminCommands.includes(index.trace.op(takeoverRow));
}

/** True if, at a row, an operator has promoted another node than this one. */
export function isReplaced({ context }: IndexedRun, node: MachineId, row: number): boolean {
  const promoted = context.facts.leadership.promotedAt(row);
  return promoted !== undefined && promoted.node !== node;
}

/** What to call a node that leads at a row: `primary`, or `old primary` if an operator has replaced it. */
export function titleOf(run: IndexedRun, leader: MachineId, row: number): string {
  const { leaderTitle } = run.context.facts;
  return isReplaced(run, leader, row) ? `old ${leaderTitle}` : leaderTitle;
}

/**
 * The fault that had stopped the last leader, if no node leads at a row, or only a replaced one. With a key, that is
 * the key's last leader.
 */
export function findLeaderOutage(
  { context: { facts }, faults }: IndexedRun,
  row: number,
  key?: string,
): Fault | undefined {
  const promoted = facts.leadership.promotedAt(row);
  if (promoted !== undefined) return faults.on(promoted.node, ['down', 'off'], row);

  const isOfKey = (node: MachineId): boolean => key === undefined || facts.replicasOf(key).includes(node);
  const last = facts.leadership.periods.findLast((period) => period.row <= row && isOfKey(period.node));
  if (last === undefined || facts.leadership.leadersAt(row).length > 0) return undefined;
  return faults.on(last.node, ['down', 'off'], last.endRow);
}

/**
 * The fault that keeps the only leader from the replica that refused an operation, and from at least half of all
 * replicas.
 */
export function findLeaderIsolation(run: IndexedRun, { op, key, outcome }: OperationToExplain): Obstacle | undefined {
  const { lastRow } = run.index;
  if (key === undefined || outcome?.status !== 'fail' || outcome.node === undefined) return undefined;
  const [leader, rival] = leadersOf(run, key, lastRow);
  if (leader === undefined || rival !== undefined || leader !== currentLeaderOf(run, key, lastRow)) return undefined;

  const replicas = run.context.facts.replicasOf(key);
  const end = periodBetween(run, lastRow, lastRow);
  const others = replicas.filter((node) => node !== leader.node);
  const obstacles = others.flatMap((node) => findObstacle(run, node, leader.node, end, op, ['cut', 'paused']) ?? []);
  const isRefuserRunning = run.faults.on(outcome.node, ['down', 'off']) === undefined;
  const isIsolated = 2 * obstacles.length >= replicas.length;
  return isRefuserRunning && isIsolated ? obstacles.find(({ waiter }) => waiter === outcome.node) : undefined;
}

/**
 * True if the leader was down, paused or isolated throughout an operation, and no other node took over although one was
 * running.
 */
export function lacksFailover(run: IndexedRun, input: OperationToExplain): boolean {
  if (findLeaderIsolation(run, input) !== undefined) return true;

  const { faults, index } = run;
  const { key = '', op, outcome } = input;
  const [leader, rival] = leadersOf(run, key, index.lastRow);
  const pause = leader !== undefined && rival === undefined ? faults.on(leader.node, ['paused']) : undefined;
  const outage = findLeaderOutage(run, index.lastRow, input.key) ?? pause;
  const startRow = index.rowsOfOperation(op)[0] ?? index.lastRow;
  if (outage === undefined || outage.row > startRow) return false;

  const isSurvivor = (node: MachineId): boolean =>
    !outage.nodes.includes(node) && faults.on(node, ['down', 'off']) === undefined;
  const survivors = run.context.facts.replicasOf(key).filter(isSurvivor);
  // A failover would not have helped a request to another node that is down.
  const isConcerned = outcome?.node === undefined || [...survivors, ...outage.nodes].includes(outcome.node);
  return survivors.length > 0 && isConcerned;
}

/**
 * The nodes that consider themselves leader, if there are several. A paused node is left out, because it serves nobody.
 */
export function findRivalLeaders(run: IndexedRun, key: string, { row, atUs }: Snapshot): readonly MachineId[] {
  const isPaused = (node: MachineId): boolean =>
    run.faults.during(node, row, row).some(({ kind, toUs }) => kind === 'paused' && toUs > atUs);
  const nodes = leadersOf(run, key, row).flatMap(({ node }) => (isPaused(node) ? [] : [node]));
  return nodes.length < 2 ? [] : nodes;
}

/**
 * Finds a node that became the leader without a write, and had never had it by `row`. That is the first such node to
 * take over after the write or, failing that, one that had already taken over from the node that accepted it.
 */
export function findLeaderWithout(run: IndexedRun, life: WriteLife, row: number): LeaderPeriod | undefined {
  const { origin, write } = life;
  if (origin === undefined) return undefined;
  // A write that a replica accepted would not have reached a new leader anyway.
  const leadersAtWrite = leadersOf(run, write.key, origin.row);
  if (!leadersAtWrite.some(({ node }) => node === origin.node)) return undefined;

  const { leadership, replicasOf } = run.context.facts;
  // A node with a version that supersedes the write need never have received it.
  const neverHadWrite = (node: MachineId): boolean =>
    life.changes.every((change) => change.node !== node || change.row > row || change.after === 'superseded');
  const isWithoutWrite = ({ node }: LeaderPeriod): boolean =>
    node !== origin.node && replicasOf(write.key).includes(node) && neverHadWrite(node);

  const later = leadership.periods.find(
    (period) => period.takeoverRow > origin.row && period.takeoverRow <= row && isWithoutWrite(period),
  );
  if (later !== undefined) return later;

  const [old, current] = leadersAtWrite.slice(-2);
  const electedSuccessor = old?.node === origin.node ? current : undefined;
  const successor = leadership.promotedAt(origin.row) ?? electedSuccessor;
  return successor !== undefined && isWithoutWrite(successor) ? successor : undefined;
}

/** Like `findLeaderWithout` at the end of the trace, but undefined if a later leader has the write. */
export function findLastLeaderWithout(run: IndexedRun, life: WriteLife): LeaderPeriod | undefined {
  const { lastRow } = run.index;
  const leader = findLeaderWithout(run, life, lastRow);
  const latest = currentLeaderOf(run, life.write.key, lastRow);
  const isRestored =
    latest !== undefined && latest.takeoverRow > (leader?.takeoverRow ?? 0) && life.stateOn(latest.node) !== undefined;
  return isRestored ? undefined : leader;
}

/**
 * If another node than the leader served a read: the leader, provided that it lacked the write that was read, and that
 * a fault had erased copies of that write.
 */
export function findDivergedLeader(run: IndexedRun, reading: Reading | undefined): MachineId | undefined {
  const life = sourcesOf(reading).at(-1);
  if (reading === undefined || life === undefined) return undefined;
  const { row } = reading;
  const leader = currentLeaderOf(run, life.write.key, row)?.node;
  if (leader === undefined || leader === reading.node) return undefined;

  const wasErased = life.dropsBy(row).some((drop) => run.index.trace.kind(drop.row) === TRACE_FAULT);
  return wasErased && life.stateOn(leader, row) === undefined ? leader : undefined;
}
