import { type MachineId, NO_OP } from '../../core/ids.ts';
import { TRACE_REASON } from '../../sim/trace.ts';
import type { Line, TreeNode } from '../../view/block.ts';
import { missingPeersOf } from '../facts/waits.ts';
import type { IndexedRun } from '../indexed-run.ts';
import { clause } from '../text/clause.ts';
import { describeFrequency, line, styledSpan, tree } from '../text/format.ts';
import { formatClauseAsText } from '../text/format-clause.ts';
import { classifyDeliveries } from '../trace/message-delivery.ts';
import { findRequestsToPeer, lastRowOfWait, type QuorumWait } from '../trace/quorum-waits.ts';
import { explainMissingResponses } from './missing-responses.ts';

/**
 * Describes the responses that a node is waiting for, such as `confirmation that a still leads`.
 */
export function describeAwaitedResponses(run: IndexedRun, { need }: QuorumWait): string {
  return formatClauseAsText(clause(need.what, need.facts), run.context);
}

/** Formats the responses received and required, with the responders: `1 of 2 (a)`. */
export function formatResponseCount(run: IndexedRun, { need }: QuorumWait): string {
  const responders = need.have.length === 0 ? '' : ` (${run.names(need.have)})`;
  return `${need.have.length} of ${need.need}${responders}`;
}

/**
 * Explains an unmet quorum: what was awaited, how many responses arrived, and what happened to each
 * missing one.
 */
export function explainUnmetQuorum(run: IndexedRun, wait: QuorumWait, depth: number, seen: Set<number>): TreeNode {
  seen.add(lastRowOfWait(wait));
  return tree(describeUnmetQuorum(run, wait), depth <= 0 ? [] : explainAllMissingPeers(run, wait, depth, seen));
}

function explainAllMissingPeers(
  run: IndexedRun,
  wait: QuorumWait,
  depth: number,
  seen: Set<number>,
): readonly TreeNode[] {
  seen.add(lastRowOfWait(wait));
  return explainPeers(run, wait, missingPeersOf(wait), depth, seen);
}

function explainPeers(
  run: IndexedRun,
  wait: QuorumWait,
  missing: readonly MachineId[],
  depth: number,
  seen: Set<number>,
): readonly TreeNode[] {
  return explainMissingResponses(run, wait, missing, seen, (inner) => explainUnmetQuorum(run, inner, depth - 1, seen));
}

/**
 * For a quorum that was reached, explains which other peers a fault kept from receiving the
 * request.
 */
export function explainUnreachablePeers(run: IndexedRun, wait: QuorumWait): readonly TreeNode[] {
  const blocked = missingPeersOf(wait).filter((peer) => {
    const sent = findRequestsToPeer(run, wait, peer);
    const outbound = classifyDeliveries(run, wait.proc, peer, sent);
    if (outbound.handled.length > 0) return false;
    const isQueuedAtPausedPeer = outbound.inFlight.length > 0 && run.faults.on(peer, ['paused']) !== undefined;
    return outbound.lost.length > 0 || isQueuedAtPausedPeer;
  });
  return explainPeers(run, wait, blocked, 0, new Set());
}

/**
 * Lists one node's unmet quorums for an operation under the reason it had to wait. `waits` must be
 * in time order and from the same node.
 */
export function explainUnmetQuorums(
  run: IndexedRun,
  waits: readonly QuorumWait[],
  depth: number,
  seen: Set<number>,
): TreeNode {
  const last = waits.at(-1) as QuorumWait;
  const reason = findWaitReason(run, last);
  if (reason === undefined && waits.length === 1) return explainUnmetQuorum(run, last, depth, seen);
  const head = reason === undefined ? line(styledSpan(run.name(last.proc), 'node'), ' had to wait') : line(reason);
  const branches = waits.slice(-3).map((wait) => quorumBranch(run, wait, depth - 1, seen));
  // Earlier waits are included only if their explanation fits on one line.
  const relevant = branches.filter((branch, i) => i === branches.length - 1 || branch.children.length === 0);
  return tree(head, relevant);
}

/** Describes one unmet quorum. A single cause goes on the same line; several become children. */
function quorumBranch(run: IndexedRun, wait: QuorumWait, depth: number, seen: Set<number>): TreeNode {
  const label = `waiting for ${describeAwaitedResponses(run, wait)}${shouldShowCount(wait) ? `, got ${formatResponseCount(run, wait)}` : ''}`;
  const causes = explainAllMissingPeers(run, wait, depth, seen);
  const only = causes.length === 1 ? causes[0] : undefined;
  return only === undefined ? tree(line(label), causes) : tree(line(`${label}: `, only.line), only.children);
}

function shouldShowCount({ need }: QuorumWait): boolean {
  return need.of.length > 1 && (need.need > 1 || need.have.length > 0);
}

function describeUnmetQuorum(run: IndexedRun, wait: QuorumWait): Line {
  const reason = findWaitReason(run, wait);
  const progress = shouldShowCount(wait) ? `: got ${formatResponseCount(run, wait)}` : '';
  if (reason !== undefined)
    return line(reason, progress === '' ? '' : ` (${describeAwaitedResponses(run, wait)}${progress})`);
  const frequency = wait.op === NO_OP ? describeFrequency(roundStartTimes(run, wait)) : '';
  return line(
    styledSpan(run.name(wait.proc), 'node'),
    ' waited for ',
    describeAwaitedResponses(run, wait),
    frequency === '' ? '' : ` ${frequency}`,
    progress,
  );
}

/**
 * The start time of each attempt to reach the quorum. An attempt starts whenever the wait is
 * recorded with no response other than the node's own.
 */
function roundStartTimes(run: IndexedRun, wait: QuorumWait): readonly number[] {
  const { trace } = run.index;
  return wait.rows.filter((row) => trace.need(row).have.length <= 1).map((row) => run.timeUs(row));
}

/** The reason that the system recorded for the wait, if any. */
function findWaitReason(run: IndexedRun, wait: QuorumWait): Line | undefined {
  const { trace } = run.index;
  const handlers = new Set(wait.rows.map((row) => run.index.handlerOf(row)));
  const reasonRow = run.index.reasons.findLast(
    (row) =>
      trace.kind(row) === TRACE_REASON &&
      trace.machine(row) === wait.proc &&
      trace.because(row).rule.effect === 'waited' &&
      (wait.op === NO_OP ? handlers.has(run.index.handlerOf(row)) : trace.op(row) === wait.op),
  );
  return reasonRow === undefined ? undefined : run.formatReason(reasonRow);
}
