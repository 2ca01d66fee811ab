import { maxOf } from '../../core/arrays.ts';
import type { MachineId } from '../../core/ids.ts';
import { majoritySize } from '../../core/majority.ts';
import type { IndexedRun } from '../indexed-run.ts';
import { findBackgroundReasons, findReasons } from '../trace/protocol-decisions.ts';
import type { QuorumWait } from '../trace/quorum-waits.ts';
import { leadersOf } from './leaders.ts';
import type { LeaderPeriod } from './leadership.ts';
import { missingPeersOf } from './waits.ts';
import type { WriteLife } from './write-life.ts';

// The elections that failed an operation, and those that a write came through.
//
// A node records what it waits for, whether votes or a reply from its leader, as a `QuorumWait`. The wait's `proc` is
// that node. Its `need` has the nodes asked (`of`), those that responded (`have`), and the number required (`need`).

/** An election that a node could not win while an operation needed it to have a leader. */
export interface FailedElection {
  readonly node: MachineId;
  readonly voters: readonly MachineId[];
  readonly need: number;
  /** The most votes that it had at any time. */
  readonly votes: number;
  /** The row in which it had stepped down, if it was the leader before. */
  readonly stepDown: number | undefined;
  /** The rows in which nodes that it could reach refused their votes. */
  readonly refusals: readonly number[];
}

/** Undefined if the wait is not for votes, or if the node had enough of them at some time. */
export function findFailedElection(run: IndexedRun, wait: QuorumWait): FailedElection | undefined {
  if (wait.need.isElection !== true) return undefined;
  const { trace, lastRow } = run.index;
  const { proc: node, need } = wait;
  const votes = maxOf(wait.rows.map((row) => trace.need(row).have.length));
  if (votes >= need.need) return undefined;

  const first = wait.rows[0] ?? 0;
  const ofOtherVoters = findBackgroundReasons(run, new Set(missingPeersOf(wait)), first, lastRow, [
    'detected',
    'refused',
  ]);
  const refusals = ofOtherVoters.filter((row) => trace.because(row).facts['candidate'] === node);
  return { node, voters: need.of, need: need.need, votes, stepDown: findStepDown(run, node, first), refusals };
}

/**
 * The row of the decision that ended the node's last period as leader before `row`, if that was its last change of
 * role.
 */
function findStepDown(run: IndexedRun, node: MachineId, row: number): number | undefined {
  const period = run.context.facts.leadership.periods.findLast((each) => each.node === node && each.row <= row);
  if (period === undefined) return undefined;

  const lastChange = findBackgroundReasons(run, new Set([node]), period.row, row, ['elected', 'stepped-down']).at(-1);
  return lastChange !== undefined && run.index.handlerOf(lastChange) === period.endRow ? lastChange : undefined;
}

export type Succession =
  | { readonly kind: 'elected'; readonly leader: LeaderPeriod }
  | { readonly kind: 'no majority'; readonly voters: readonly MachineId[] };

/**
 * What became of the leadership on a node's side while it waited for a leader that was out of its reach: another node
 * was elected, or the side had no majority. Undefined for any other wait, and if an election is still possible.
 */
export function findSuccession(
  { context, faults, index }: IndexedRun,
  { proc, need, rows }: QuorumWait,
): Succession | undefined {
  const { leadership, before } = context.facts;
  const { lastRow } = index;
  const [first = 0] = rows;
  const [awaited, ...others] = need.of;
  if (awaited === undefined || others.length > 0 || !before.voters.includes(proc)) return undefined;
  const hadLed = leadership.periods.some(({ node, row }) => node === awaited && row <= first);
  if (!hadLed) return undefined;

  const isReachable = (node: MachineId): boolean =>
    node === proc || faults.outages(node, proc, lastRow, lastRow).length === 0;
  if (isReachable(awaited)) return undefined;

  const leader = leadership
    .leadersAt(lastRow)
    .findLast(({ node, takeoverRow }) => takeoverRow > first && isReachable(node));
  if (leader !== undefined) return { kind: 'elected', leader };

  const { voters } = before;
  return voters.filter(isReachable).length < majoritySize(voters.length) ? { kind: 'no majority', voters } : undefined;
}

/** A change of leader between a write and a later row, in which the new leader had the write. */
export interface SurvivedElection {
  readonly leader: LeaderPeriod;
  /** The row in which the leader that had accepted the write ceased to lead, or was replaced. */
  readonly vacancyRow: number;
  /** The rows of the decisions that kept other nodes from winning. */
  readonly safeguards: readonly number[];
}

/** The takeover by the latest leader at `row`, if it came after the write and that node had the write then. */
export function findSurvivedElection(run: IndexedRun, life: WriteLife, row: number): SurvivedElection | undefined {
  const leader = leadersOf(run, life.write.key, row).at(-1);
  const writeRow = life.origin?.row;
  if (leader === undefined || writeRow === undefined || leader.takeoverRow <= writeRow) return undefined;
  if (life.stateOn(leader.node, leader.takeoverRow) === undefined) return undefined;

  // A decision against a particular candidate protected this write only if the candidate lacked it.
  const isSafeguard = (decision: number): boolean => {
    const { rule, facts } = run.index.trace.because(decision);
    if (rule.protectsWrites !== true) return false;
    const { candidate } = facts;
    return typeof candidate !== 'number' || life.stateOn(candidate, decision) === undefined;
  };
  const endOfTakeover = run.index.effectsOf(leader.takeoverRow).at(-1) ?? leader.takeoverRow;
  const safeguards = findReasons(run, writeRow, endOfTakeover, ['refused', 'noted', 'elected']).filter(isSafeguard);

  const oldLeaders = leadersOf(run, life.write.key, writeRow);
  const vacancyRow = Math.min(leader.takeoverRow, ...oldLeaders.map(({ endRow }) => endRow));
  return { leader, vacancyRow, safeguards };
}
