import { groupBy, maxOf } from '../../core/arrays.ts';
import { type MachineId, NO_OP } from '../../core/ids.ts';
import { formatDuration } from '../../core/units.ts';
import type { ExplanationRule } from '../../sim/explanation-rules.ts';
import { TRACE_AWAITS, TRACE_LOST, TRACE_MESSAGE } from '../../sim/trace.ts';
import type { Line, TreeNode } from '../../view/block.ts';
import type { IndexedRun } from '../indexed-run.ts';
import { durationsIn, nodesIn } from '../text/clause.ts';
import { count, describeFrequency, line, styledSpan, tree } from '../text/format.ts';
import { findBackgroundReasons, groupRepeatedReasons, type ReasonGroup } from '../trace/protocol-decisions.ts';
import { collectQuorumWaits, isQuorumMet, lastRowOfWait } from '../trace/quorum-waits.ts';
import { describeAwaitedResponses, explainUnmetQuorum, formatResponseCount } from './unmet-quorums.ts';

/**
 * The kinds of recorded protocol decision that concern the whole cluster: leader changes and
 * failure detection.
 */
export const CLUSTER_EVENT_EFFECTS = ['elected', 'stepped-down', 'detected'] as const;

/**
 * Widens the search window, because a lost message may have been sent just before its receiver
 * began to wait.
 */
const IN_FLIGHT_MARGIN_US = 1000;

/**
 * Describes the leader changes and failure detections between two rows, with the lost messages that
 * caused them. Used to explain a `wait`, or an operation that found no leader. Times are relative
 * to `fromUs`.
 */
export function describeLeaderChanges(
  run: IndexedRun,
  machineIds: ReadonlySet<MachineId> | undefined,
  first: number,
  last: number,
  fromUs: number,
  effects: readonly ExplanationRule['effect'][] = CLUSTER_EVENT_EFFECTS,
): readonly TreeNode[] {
  const all = groupRepeatedReasons(run, findBackgroundReasons(run, machineIds, first, last, effects));
  const byRule = groupBy(all, ({ rule }) => rule.id);
  const listed = all.filter((group) => isListed(group, byRule.get(group.rule.id) ?? []));
  const rest = [...byRule.values()]
    .filter((similar) => similar.length > MAX_SIMILAR_EVENTS)
    .map((similar) => summarizeUnlisted(run, similar, fromUs));
  return [...listed.map((group) => explainClusterEvent(run, group.rows, fromUs)), ...rest];
}

/**
 * In a large cluster many nodes report the same event. Above this count, the first two are listed
 * and the rest are summarized.
 */
const MAX_SIMILAR_EVENTS = 5;

function isListed(group: ReasonGroup, similar: readonly ReasonGroup[]): boolean {
  return similar.length <= MAX_SIMILAR_EVENTS || similar.indexOf(group) < 2;
}

function summarizeUnlisted(run: IndexedRun, similar: readonly ReasonGroup[], fromUs: number): TreeNode {
  const lastUs = maxOf(similar.map(({ rows }) => run.timeUs(rows[0] ?? 0)));
  const last = similar.findLast(({ rows }) => run.timeUs(rows[0] ?? 0) === lastUs) as ReasonGroup;
  return tree(
    line(
      styledSpan('and ', 'dim'),
      `${count(similar.length - 2, 'similar event')}, the last after ${formatDuration(lastUs - fromUs)}: `,
      run.formatReason(last.rows[0] ?? 0),
    ),
  );
}

/**
 * Describes an event that one node recorded at `rows`, using the time and text of the first
 * occurrence and the number of repeats.
 */
export function explainClusterEvent(run: IndexedRun, rows: readonly number[], fromUs: number): TreeNode {
  const row = rows[0] ?? 0;
  const afterUs = run.timeUs(row) - fromUs;
  const when = afterUs < 0 ? `${formatDuration(-afterUs)} earlier: ` : `after ${formatDuration(afterUs)}: `;
  const frequency = describeFrequency(rows.map((item) => run.timeUs(item)));
  const head = line(styledSpan(when, 'dim'), run.formatReason(row), frequency === '' ? '' : ` (${frequency})`);
  const children: Line[] = [describeVotes(run, row), describeLostIncoming(run, row), describeLostOutgoing(run, row)].filter(
    (item) => item !== undefined,
  );
  return tree(
    head,
    children.map((item) => tree(item)),
  );
}

/**
 * Describes the quorum reached in the handler that recorded this event, such as the votes that
 * elected a leader.
 */
function describeVotes(run: IndexedRun, row: number): Line | undefined {
  const { index } = run;
  const handler = index.handlerOf(row);
  const inHandler = handler === 0 ? [] : index.effectsOf(handler).filter((item) => index.trace.kind(item) === TRACE_AWAITS);
  const met = collectQuorumWaits(run, inHandler).filter((item) => isQuorumMet(item) && item.need.have.length > 0);
  const last = met.at(-1);
  return last === undefined ? undefined : line(`${describeAwaitedResponses(run, last)}: ${formatResponseCount(run, last)}`);
}

/**
 * Describes the messages to this node that were lost within the timeout named by the rule. For a
 * failure detection, only messages from the suspected nodes count.
 */
function describeLostIncoming(run: IndexedRun, row: number): Line | undefined {
  const lost = findLostIncoming(run, row);
  if (lost.length === 0) return undefined;
  const { trace } = run.index;
  const groups = run.groupLosses(lost);
  const peers = [...new Set(lost.map((lostRow) => trace.peer(lostRow)))];
  const self = trace.machine(row);
  return line(
    `${count(lost.length, 'message')} from ${run.names(peers)} to ${run.name(self)} ${lost.length === 1 ? 'was' : 'were'} `,
    run.explainLosses(groups),
  );
}

/**
 * Describes the lost messages that the node sent on detecting a failure, if a different fault
 * caused their loss.
 */
function describeLostOutgoing(run: IndexedRun, row: number): Line | undefined {
  const { trace } = run.index;
  const alreadyCited = new Set(findLostIncoming(run, row).map((lostRow) => trace.loss(lostRow).command));
  const lost = findLostOutgoing(run, row).filter((lostRow) => !alreadyCited.has(trace.loss(lostRow).command));
  if (lost.length === 0) return undefined;
  const peers = [...new Set(lost.map((lostRow) => trace.machine(lostRow)))];
  return line(`its messages to ${run.names(peers)} were `, run.explainLosses(run.groupLosses(lost)));
}

/** The lost messages that a node sent on detecting a failure. */
export function findLostOutgoing({ index }: IndexedRun, row: number): readonly number[] {
  if (index.trace.because(row).rule.effect !== 'detected') return [];
  return index.effectsOf(index.handlerOf(row)).filter((effect) => index.trace.kind(effect) === TRACE_LOST);
}

/** The lost messages whose absence led to a failure detection or leader change. */
export function findLostIncoming(run: IndexedRun, row: number): readonly number[] {
  const { trace, losses } = run.index;
  const self = trace.machine(row);
  const { rule } = trace.because(row);
  const named = rule.effect === 'detected' ? nodesIn(run.reasonAt(row)).filter((proc) => proc !== self) : [];
  const windowUs = maxOf(durationsIn(run.reasonAt(row)), 0);
  // Without a timeout to bound the search, look for lost messages only if the event is a failure
  // detection, starting from the peer's last delivered message.
  if (windowUs === 0 && rule.effect !== 'detected') return [];
  const sinceUs = windowUs === 0 ? 0 : run.timeUs(row) - windowUs - IN_FLIGHT_MARGIN_US;
  const lastReceived = windowUs === 0 ? lastReceivedByPeer(run, self, row) : new Map<MachineId, number>();
  return losses.filter((lost) => {
    const peer = trace.peer(lost);
    if (lost > row || trace.machine(lost) !== self || peer >= run.context.machineCount || run.timeUs(lost) < sinceUs) return false;
    return lost > (lastReceived.get(peer) ?? 0) && (named.length === 0 || named.includes(peer));
  });
}

/** For each peer, the last row before `before` in which the node handled a message from it. */
function lastReceivedByPeer(run: IndexedRun, self: MachineId, before: number): ReadonlyMap<MachineId, number> {
  const { trace } = run.index;
  const result = new Map<MachineId, number>();
  for (let row = before - 1; row > 0; row--) {
    if (trace.kind(row) !== TRACE_MESSAGE || trace.machine(row) !== self) continue;
    const from = trace.peer(row);
    if (!result.has(from)) result.set(from, row);
  }
  return result;
}

/**
 * Explains the last two unmet quorums between two rows that belong to no operation, such as votes
 * and quorum checks.
 */
export function explainUnmetBackgroundQuorums(
  run: IndexedRun,
  machineIds: ReadonlySet<MachineId>,
  first: number,
  last: number,
  seen: Set<number>,
): readonly TreeNode[] {
  const { index } = run;
  const { trace } = index;
  const rows = index.reasons.filter(
    (row) =>
      row >= first && row <= last && trace.kind(row) === TRACE_AWAITS && trace.op(row) === NO_OP && machineIds.has(trace.machine(row)),
  );
  return collectQuorumWaits(run, rows)
    .filter((wait) => !isQuorumMet(wait) && !seen.has(lastRowOfWait(wait)))
    .slice(-2)
    .map((wait) => explainUnmetQuorum(run, wait, 1, seen));
}
