import { groupBy, maxOf } from '../../core/arrays.ts';
import { type MachineId, NO_OP } from '../../core/ids.ts';
import { formatDuration } from '../../core/units.ts';
import type { ExplanationRule } from '../../sim/explanation-rules.ts';
import { TRACE_AWAITS } from '../../sim/trace.ts';
import type { Line, TreeNode } from '../../view/block.ts';
import { CLUSTER_EVENT_EFFECTS, findLostIncoming, findLostOutgoing } from '../facts/lost-messages.ts';
import type { IndexedRun } from '../indexed-run.ts';
import { count, describeFrequency, line, styledSpan, tree } from '../text/format.ts';
import { findBackgroundReasons, groupRepeatedReasons, type ReasonGroup } from '../trace/protocol-decisions.ts';
import { collectQuorumWaits, isQuorumMet, lastRowOfWait } from '../trace/quorum-waits.ts';
import { describeAwaitedResponses, explainUnmetQuorum, formatResponseCount } from './unmet-quorums.ts';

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
  const children: Line[] = [
    describeVotes(run, row),
    describeLostIncoming(run, row),
    describeLostOutgoing(run, row),
  ].filter((item) => item !== undefined);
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
  const inHandler =
    handler === 0 ? [] : index.effectsOf(handler).filter((item) => index.trace.kind(item) === TRACE_AWAITS);
  const met = collectQuorumWaits(run, inHandler).filter((item) => isQuorumMet(item) && item.need.have.length > 0);
  const last = met.at(-1);
  return last === undefined
    ? undefined
    : line(`${describeAwaitedResponses(run, last)}: ${formatResponseCount(run, last)}`);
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
      row >= first &&
      row <= last &&
      trace.kind(row) === TRACE_AWAITS &&
      trace.op(row) === NO_OP &&
      machineIds.has(trace.machine(row)),
  );
  return collectQuorumWaits(run, rows)
    .filter((wait) => !isQuorumMet(wait) && !seen.has(lastRowOfWait(wait)))
    .slice(-2)
    .map((wait) => explainUnmetQuorum(run, wait, 1, seen));
}
