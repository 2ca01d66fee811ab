import { type MachineId, NO_OP } from '../../core/ids.ts';
import { TRACE_REASON } from '../../sim/trace.ts';
import type { Line, TreeNode } from '../../view/block.ts';
import type { ExplanationBuilder } from '../explanation-builder.ts';
import { missingPeersOf } from '../facts/waits.ts';
import { clause } from '../text/clause.ts';
import { describeFrequency, line, styledSpan, tree } from '../text/format.ts';
import { formatClauseAsText } from '../text/format-clause.ts';
import { classifyDeliveries } from '../trace/message-delivery.ts';
import { findRequestsToPeer, lastRowOfWait, type QuorumWait } from '../trace/quorum-waits.ts';
import { explainMissingResponses } from './missing-responses.ts';

/**
 * Describes the responses that a node is waiting for, such as `confirmation that a still leads`.
 */
export function describeAwaitedResponses(builder: ExplanationBuilder, { need }: QuorumWait): string {
  return formatClauseAsText(clause(need.what, need.facts), builder.context);
}

/** Formats the responses received and required, with the responders: `1 of 2 (a)`. */
export function formatResponseCount(builder: ExplanationBuilder, { need }: QuorumWait): string {
  const responders = need.have.length === 0 ? '' : ` (${builder.names(need.have)})`;
  return `${need.have.length} of ${need.need}${responders}`;
}

/**
 * Explains an unmet quorum: what was awaited, how many responses arrived, and what happened to each
 * missing one.
 */
export function explainUnmetQuorum(builder: ExplanationBuilder, wait: QuorumWait, depth: number, seen: Set<number>): TreeNode {
  seen.add(lastRowOfWait(wait));
  return tree(describeUnmetQuorum(builder, wait), depth <= 0 ? [] : explainAllMissingPeers(builder, wait, depth, seen));
}

function explainAllMissingPeers(builder: ExplanationBuilder, wait: QuorumWait, depth: number, seen: Set<number>): readonly TreeNode[] {
  seen.add(lastRowOfWait(wait));
  return explainPeers(builder, wait, missingPeersOf(wait), depth, seen);
}

function explainPeers(
  builder: ExplanationBuilder,
  wait: QuorumWait,
  missing: readonly MachineId[],
  depth: number,
  seen: Set<number>,
): readonly TreeNode[] {
  return explainMissingResponses(builder, wait, missing, seen, (inner) => explainUnmetQuorum(builder, inner, depth - 1, seen));
}

/**
 * For a quorum that was reached, explains which other peers a fault kept from receiving the
 * request.
 */
export function explainUnreachablePeers(builder: ExplanationBuilder, wait: QuorumWait): readonly TreeNode[] {
  const blocked = missingPeersOf(wait).filter((peer) => {
    const sent = findRequestsToPeer(builder, wait, peer);
    const outbound = classifyDeliveries(builder, wait.proc, peer, sent);
    return (
      outbound.handled.length === 0 &&
      (outbound.lost.length > 0 || (outbound.inFlight.length > 0 && builder.faults.on(peer, ['paused']) !== undefined))
    );
  });
  return explainPeers(builder, wait, blocked, 0, new Set());
}

/**
 * Lists one node's unmet quorums for an operation under the reason it had to wait. `waits` must be
 * in time order and from the same node.
 */
export function explainUnmetQuorums(builder: ExplanationBuilder, waits: readonly QuorumWait[], depth: number, seen: Set<number>): TreeNode {
  const last = waits.at(-1) as QuorumWait;
  const reason = findWaitReason(builder, last);
  if (reason === undefined && waits.length === 1) return explainUnmetQuorum(builder, last, depth, seen);
  const head = reason === undefined ? line(styledSpan(builder.name(last.proc), 'node'), ' had to wait') : line(reason);
  const branches = waits.slice(-3).map((wait) => quorumBranch(builder, wait, depth - 1, seen));
  // Earlier waits are included only if their explanation fits on one line.
  const relevant = branches.filter((branch, i) => i === branches.length - 1 || branch.children.length === 0);
  return tree(head, relevant);
}

/** Describes one unmet quorum. A single cause goes on the same line; several become children. */
function quorumBranch(builder: ExplanationBuilder, wait: QuorumWait, depth: number, seen: Set<number>): TreeNode {
  const label = `waiting for ${describeAwaitedResponses(builder, wait)}${shouldShowCount(wait) ? `, got ${formatResponseCount(builder, wait)}` : ''}`;
  const causes = explainAllMissingPeers(builder, wait, depth, seen);
  const only = causes.length === 1 ? causes[0] : undefined;
  return only === undefined ? tree(line(label), causes) : tree(line(`${label}: `, only.line), only.children);
}

function shouldShowCount({ need }: QuorumWait): boolean {
  return need.of.length > 1 && (need.need > 1 || need.have.length > 0);
}

function describeUnmetQuorum(builder: ExplanationBuilder, wait: QuorumWait): Line {
  const reason = findWaitReason(builder, wait);
  const progress = shouldShowCount(wait) ? `: got ${formatResponseCount(builder, wait)}` : '';
  if (reason !== undefined) return line(reason, progress === '' ? '' : ` (${describeAwaitedResponses(builder, wait)}${progress})`);
  const frequency = wait.op === NO_OP ? describeFrequency(roundStartTimes(builder, wait)) : '';
  return line(
    styledSpan(builder.name(wait.proc), 'node'),
    ' waited for ',
    describeAwaitedResponses(builder, wait),
    frequency === '' ? '' : ` ${frequency}`,
    progress,
  );
}

/**
 * The start time of each attempt to reach the quorum. An attempt starts whenever the wait is
 * recorded with no response other than the node's own.
 */
function roundStartTimes(builder: ExplanationBuilder, wait: QuorumWait): readonly number[] {
  const { trace } = builder.index;
  return wait.rows.filter((row) => trace.need(row).have.length <= 1).map((row) => builder.timeUs(row));
}

/** The reason that the system recorded for the wait, if any. */
function findWaitReason(builder: ExplanationBuilder, wait: QuorumWait): Line | undefined {
  const { trace } = builder.index;
  const handlers = new Set(wait.rows.map((row) => builder.index.handlerOf(row)));
  const reasonRow = builder.index.reasons.findLast(
    (row) =>
      trace.kind[row] === TRACE_REASON &&
      trace.machine[row] === wait.proc &&
      trace.because(row).rule.effect === 'waited' &&
      (wait.op === NO_OP ? handlers.has(builder.index.handlerOf(row)) : trace.op[row] === wait.op),
  );
  return reasonRow === undefined ? undefined : builder.formatReason(reasonRow);
}
