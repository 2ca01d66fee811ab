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
  const leadership = run.context.facts.leadership.periods.findLast(
    (period) => period.node === node && period.row <= first,
  );
  const change = findBackgroundReasons(run, new Set([node]), leadership?.row ?? lastRow, first, [
    'elected',
    'stepped-down',
  ]).at(-1);
  const hasSteppedDown =
    leadership !== undefined && change !== undefined && run.index.handlerOf(change) === leadership.endRow;
  const answers = findBackgroundReasons(run, new Set(missingPeersOf(wait)), first, lastRow, ['detected', 'refused']);
  return {
    node,
    voters: need.of,
    need: need.need,
    votes,
    stepDown: hasSteppedDown ? change : undefined,
    refusals: answers.filter((row) => trace.because(row).facts['candidate'] === node),
  };
}

export type Succession =
  | { readonly kind: 'elected'; readonly leader: LeaderPeriod }
  | { readonly kind: 'no majority'; readonly voters: readonly MachineId[] };

/** What became of the leadership on a node's side while it waited for a leader that was out of its reach. */
export function findSuccession(
  { context, faults, index }: IndexedRun,
  { proc, need, rows }: QuorumWait,
): Succession | undefined {
  const { leadership, before } = context.facts;
  const { lastRow } = index;
  const [first = 0] = rows;
  const [awaited, ...others] = need.of;
  const wasLeader = leadership.periods.some(({ node, row }) => node === awaited && row <= first);
  if (awaited === undefined || others.length > 0 || !wasLeader || !before.voters.includes(proc)) return undefined;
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

export function findSurvivedElection(run: IndexedRun, life: WriteLife, row: number): SurvivedElection | undefined {
  const { trace } = run.index;
  const leader = leadersOf(run, life.write.key, row).at(-1);
  const first = life.origin?.row;
  if (leader === undefined || first === undefined || leader.takeoverRow <= first) return undefined;
  if (life.stateOn(leader.node, leader.takeoverRow) === undefined) return undefined;
  const last = run.index.effectsOf(leader.takeoverRow).at(-1) ?? leader.takeoverRow;
  const safeguards = findReasons(run, first, last, ['refused', 'noted', 'elected']).filter((each) => {
    const { rule, facts } = trace.because(each);
    const { candidate } = facts;
    return (
      rule.protectsWrites === true && (typeof candidate !== 'number' || life.stateOn(candidate, each) === undefined)
    );
  });
  const vacancyRow = Math.min(leader.takeoverRow, ...leadersOf(run, life.write.key, first).map(({ endRow }) => endRow));
  return { leader, vacancyRow, safeguards };
}
