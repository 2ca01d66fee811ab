import { groupBy, maxOf } from '../../core/arrays.ts';
import { type MachineId, NO_OP } from '../../core/ids.ts';
import { formatDuration } from '../../core/units.ts';
import type { ExplanationRule } from '../../sim/explanation-rules.ts';
import { TRACE_AWAITS, TRACE_LOST, TRACE_MESSAGE } from '../../sim/trace.ts';
import type { Line, TreeNode } from '../../view/block.ts';
import type { ExplanationBuilder } from '../explanation-builder.ts';
import { durationsIn, nodesIn } from '../text/clause.ts';
import { count, describeFrequency, line, styledSpan, tree } from '../text/format.ts';
import { findBackgroundReasons, groupRepeatedReasons, type ReasonGroup } from '../trace/protocol-decisions.ts';
import { collectQuorumWaits, isQuorumMet, lastRowOfWait } from '../trace/quorum-waits.ts';
import { describeAwaitedResponses, explainUnmetQuorum, formatResponseCount } from './unmet-quorums.ts';

/**
 * The kinds of recorded protocol decision that concern the whole cluster: leader changes and
 * failure detection.
 */
const CLUSTER_EVENT_EFFECTS = ['elected', 'stepped-down', 'detected'] as const;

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
  builder: ExplanationBuilder,
  machineIds: ReadonlySet<MachineId> | undefined,
  first: number,
  last: number,
  fromUs: number,
  effects: readonly ExplanationRule['effect'][] = CLUSTER_EVENT_EFFECTS,
): readonly TreeNode[] {
  const all = groupRepeatedReasons(builder, findBackgroundReasons(builder, machineIds, first, last, effects));
  const byRule = groupBy(all, ({ rule }) => rule.id);
  const listed = all.filter((group) => isListed(group, byRule.get(group.rule.id) ?? []));
  const rest = [...byRule.values()]
    .filter((similar) => similar.length > MAX_SIMILAR_EVENTS)
    .map((similar) => summarizeUnlisted(builder, similar, fromUs));
  return [...listed.map((group) => explainClusterEvent(builder, group.rows, fromUs)), ...rest];
}

/**
 * In a large cluster many nodes report the same event. Above this count, the first two are listed
 * and the rest are summarized.
 */
const MAX_SIMILAR_EVENTS = 5;

function isListed(group: ReasonGroup, similar: readonly ReasonGroup[]): boolean {
  return similar.length <= MAX_SIMILAR_EVENTS || similar.indexOf(group) < 2;
}

function summarizeUnlisted(builder: ExplanationBuilder, similar: readonly ReasonGroup[], fromUs: number): TreeNode {
  const lastUs = maxOf(similar.map(({ rows }) => builder.timeUs(rows[0] ?? 0)));
  const last = similar.findLast(({ rows }) => builder.timeUs(rows[0] ?? 0) === lastUs) as ReasonGroup;
  return tree(
    line(
      styledSpan('and ', 'dim'),
      `${count(similar.length - 2, 'similar event')}, the last after ${formatDuration(lastUs - fromUs)}: `,
      builder.formatReason(last.rows[0] ?? 0),
    ),
  );
}

/**
 * Describes an event that one node recorded at `rows`, using the time and text of the first
 * occurrence and the number of repeats.
 */
export function explainClusterEvent(builder: ExplanationBuilder, rows: readonly number[], fromUs: number): TreeNode {
  const row = rows[0] ?? 0;
  const afterUs = builder.timeUs(row) - fromUs;
  const when = afterUs < 0 ? `${formatDuration(-afterUs)} earlier: ` : `after ${formatDuration(afterUs)}: `;
  const frequency = describeFrequency(rows.map((item) => builder.timeUs(item)));
  const head = line(styledSpan(when, 'dim'), builder.formatReason(row), frequency === '' ? '' : ` (${frequency})`);
  const children: Line[] = [describeVotes(builder, row), describeLostIncoming(builder, row), describeLostOutgoing(builder, row)].filter(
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
function describeVotes(builder: ExplanationBuilder, row: number): Line | undefined {
  const { index } = builder;
  const handler = index.handlerOf(row);
  const inHandler = handler === 0 ? [] : index.effectsOf(handler).filter((item) => index.trace.kind[item] === TRACE_AWAITS);
  const met = collectQuorumWaits(builder, inHandler).filter((item) => isQuorumMet(item) && item.need.have.length > 0);
  const last = met.at(-1);
  return last === undefined ? undefined : line(`${describeAwaitedResponses(builder, last)}: ${formatResponseCount(builder, last)}`);
}

/**
 * Describes the messages to this node that were lost within the timeout named by the rule. For a
 * failure detection, only messages from the suspected nodes count.
 */
function describeLostIncoming(builder: ExplanationBuilder, row: number): Line | undefined {
  const lost = findLostIncoming(builder, row);
  if (lost.length === 0) return undefined;
  const { trace } = builder.index;
  const groups = builder.groupLosses(lost);
  const peers = [...new Set(lost.map((lostRow) => trace.peer[lostRow] as MachineId))];
  const self = trace.machine[row] as MachineId;
  return line(
    `${count(lost.length, 'message')} from ${builder.names(peers)} to ${builder.name(self)} ${lost.length === 1 ? 'was' : 'were'} `,
    builder.explainLosses(groups),
  );
}

/**
 * Describes the lost messages that the node sent on detecting a failure, if a different fault
 * caused their loss.
 */
function describeLostOutgoing(builder: ExplanationBuilder, row: number): Line | undefined {
  const { index } = builder;
  const { trace } = index;
  if (trace.because(row).rule.effect !== 'detected') return undefined;
  const alreadyBlamed = new Set(findLostIncoming(builder, row).map((lostRow) => trace.loss(lostRow).command));
  const lost = index
    .effectsOf(index.handlerOf(row))
    .filter((lostRow) => trace.kind[lostRow] === TRACE_LOST && !alreadyBlamed.has(trace.loss(lostRow).command));
  if (lost.length === 0) return undefined;
  const peers = [...new Set(lost.map((lostRow) => trace.machine[lostRow] as MachineId))];
  return line(`its messages to ${builder.names(peers)} were `, builder.explainLosses(builder.groupLosses(lost)));
}

function findLostIncoming(builder: ExplanationBuilder, row: number): readonly number[] {
  const { trace, losses } = builder.index;
  const self = trace.machine[row] as MachineId;
  const { rule } = trace.because(row);
  const named = rule.effect === 'detected' ? nodesIn(builder.reasonAt(row)).filter((proc) => proc !== self) : [];
  const windowUs = maxOf(durationsIn(builder.reasonAt(row)), 0);
  // Without a timeout to bound the search, look for lost messages only if the event is a failure
  // detection, starting from the peer's last delivered message.
  if (windowUs === 0 && rule.effect !== 'detected') return [];
  const sinceUs = windowUs === 0 ? 0 : builder.timeUs(row) - windowUs - IN_FLIGHT_MARGIN_US;
  const lastReceived = windowUs === 0 ? lastReceivedByPeer(builder, self, row) : new Map<MachineId, number>();
  return losses.filter((lost) => {
    const peer = trace.peer[lost] as MachineId;
    if (lost > row || trace.machine[lost] !== self || peer >= builder.context.machineCount || builder.timeUs(lost) < sinceUs) return false;
    return lost > (lastReceived.get(peer) ?? 0) && (named.length === 0 || named.includes(peer));
  });
}

/** For each peer, the last row before `before` in which the node handled a message from it. */
function lastReceivedByPeer(builder: ExplanationBuilder, self: MachineId, before: number): ReadonlyMap<MachineId, number> {
  const { kind, machine, peer } = builder.index.trace;
  const result = new Map<MachineId, number>();
  for (let row = before - 1; row > 0; row--) {
    if (kind[row] !== TRACE_MESSAGE || machine[row] !== self) continue;
    const from = peer[row] as MachineId;
    if (!result.has(from)) result.set(from, row);
  }
  return result;
}

/**
 * Explains the last two unmet quorums between two rows that belong to no operation, such as votes
 * and quorum checks.
 */
export function explainUnmetBackgroundQuorums(
  builder: ExplanationBuilder,
  machineIds: ReadonlySet<MachineId>,
  first: number,
  last: number,
  seen: Set<number>,
): readonly TreeNode[] {
  const { index } = builder;
  const { trace } = index;
  const rows = index.reasons.filter(
    (row) =>
      row >= first &&
      row <= last &&
      trace.kind[row] === TRACE_AWAITS &&
      trace.op[row] === NO_OP &&
      machineIds.has(trace.machine[row] as MachineId),
  );
  return collectQuorumWaits(builder, rows)
    .filter((wait) => !isQuorumMet(wait) && !seen.has(lastRowOfWait(wait)))
    .slice(-2)
    .map((wait) => explainUnmetQuorum(builder, wait, 1, seen));
}
