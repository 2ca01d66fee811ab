import { pushAll } from '../../core/arrays.ts';
import { type MachineId, NO_OP, type OpId } from '../../core/ids.ts';
import { toPlainText } from '../../core/text.ts';
import { formatDuration } from '../../core/units.ts';
import { TRACE_HEARTBEAT, TRACE_REASON, TRACE_REPLIED, TRACE_SENT } from '../../sim/trace.ts';
import type { Line, TreeNode } from '../../view/block.ts';
import type { ExplanationBuilder, LostMessageGroup } from '../explanation-builder.ts';
import { count, describeFrequency, line, styledSpan, tree } from '../text/format.ts';
import { classifyDeliveries, type DeliveryStatus, describeUndelivered, explainSlowDelivery } from '../trace/message-delivery.ts';
import { collectQuorumWaits, findRequestsToPeer, isQuorumMet, lastRowOfWait, type QuorumWait } from '../trace/quorum-waits.ts';

/** The reason a response is missing. Peers with the same `key` are reported together. */
interface PeerCause {
  readonly key: string;
  readonly peers: MachineId[];
  /** The lost messages, used to name the affected links. */
  readonly lost: LostMessageGroup[];
  readonly render: (peers: readonly MachineId[], lost: readonly LostMessageGroup[]) => Line;
  readonly children: readonly TreeNode[];
}

/** Explains what a peer is itself waiting for, recursively. */
type ExplainWait = (inner: QuorumWait) => TreeNode;

export function explainMissingResponses(
  builder: ExplanationBuilder,
  wait: QuorumWait,
  missing: readonly MachineId[],
  seen: Set<number>,
  explainWait: ExplainWait,
): readonly TreeNode[] {
  const causes: PeerCause[] = [];
  for (const peer of missing) {
    const cause = explainPeer(builder, wait, peer, seen, explainWait);
    const same = cause.children.length > 0 ? undefined : causes.find((other) => other.key === cause.key && other.children.length === 0);
    if (same === undefined) causes.push(cause);
    else {
      same.peers.push(peer);
      pushAll(same.lost, cause.lost);
    }
  }
  return causes.map((cause) => tree(cause.render(cause.peers, cause.lost), cause.children));
}

function explainPeer(
  builder: ExplanationBuilder,
  wait: QuorumWait,
  peer: MachineId,
  seen: Set<number>,
  explainWait: ExplainWait,
): PeerCause {
  const requester = builder.name(wait.proc);
  const sent = findRequestsToPeer(builder, wait, peer);
  if (peer === wait.proc) return simpleCause('self', peer, () => line(`${requester} itself was not ready`));
  if (sent.length === 0) return explainNoRequest(builder, wait, peer);
  const outbound = classifyDeliveries(builder, wait.proc, peer, sent);
  if (outbound.handled.length > 0) return explainAfterDelivery(builder, wait, outbound, seen, explainWait);
  const frequency = describeFrequency(sent.map((row) => builder.timeUs(row)));
  if (outbound.lost.length === 0) {
    const status = describeUndelivered(builder, outbound);
    return simpleCause(`underway ${toPlainText(status)}`, peer, (peers) =>
      line(`the request from ${requester} to ${builder.names(peers)} `, status),
    );
  }
  const lost = [...builder.groupLosses(outbound.lost)];
  return {
    key: `lost ${lossKey(lost)} ${frequency}`,
    peers: [peer],
    lost,
    render: (peers, groups) =>
      line(
        `${requester} asked ${builder.names(peers)}${frequency === '' ? '' : ` ${frequency}`}, but the ${isSingle(groups) ? 'message was' : 'messages were'} `,
        builder.explainLosses(groups),
      ),
    children: [],
  };
}

function isSingle(groups: readonly LostMessageGroup[]): boolean {
  return groups.length === 1 && groups[0]?.rows.length === 1;
}

function simpleCause(key: string, peer: MachineId, render: PeerCause['render'], children: readonly TreeNode[] = []): PeerCause {
  return { key, peers: [peer], lost: [], render, children };
}

/**
 * No request was sent to the peer, so infer the state of the link from other traffic between the
 * two nodes.
 */
function explainNoRequest(builder: ExplanationBuilder, wait: QuorumWait, peer: MachineId): PeerCause {
  const { index } = builder;
  const since = index.handlerOf(wait.rows[0] ?? 0);
  const lost = index.losses.filter((row) => {
    const { machine, peer: from } = index.trace;
    return row >= since && ((machine[row] === wait.proc && from[row] === peer) || (machine[row] === peer && from[row] === wait.proc));
  });
  const requester = builder.name(wait.proc);
  const recent = lost.slice(-8);
  const outage = recent.length === 0 ? builder.downBy(peer) : undefined;
  if (outage !== undefined) {
    builder.blame(outage.verb === 'powerloss' ? 'off' : 'down', outage.command, [peer]);
    return simpleCause(`down ${outage.command}`, peer, (peers) =>
      line(`${builder.names(peers)} had been down since `, builder.citeCommand(outage.command)),
    );
  }
  if (recent.length === 0) return simpleCause('unasked', peer, (peers) => line(`${requester} sent no request to ${builder.names(peers)}`));
  const groups = [...builder.groupLosses(recent)];
  return {
    key: `unasked ${lossKey(groups)}`,
    peers: [peer],
    lost: groups,
    render: (peers, all) =>
      line(`${requester} sent no request to ${builder.names(peers)}; other messages between them were `, builder.explainLosses(all)),
    children: [],
  };
}

function lossKey(groups: readonly LostMessageGroup[]): string {
  return groups.map(({ loss }) => `${loss.why} ${loss.command}`).join();
}

/**
 * The request was delivered, so explain what the peer did with it and what happened to the reply.
 */
function explainAfterDelivery(
  builder: ExplanationBuilder,
  wait: QuorumWait,
  outbound: DeliveryStatus,
  seen: Set<number>,
  explainWait: ExplainWait,
): PeerCause {
  const peer = outbound.to;
  const name = builder.name(peer);
  const inner = findNestedWait(builder, wait.op, peer, seen);
  if (inner !== undefined) {
    const nested = explainWait(inner);
    return simpleCause(
      `waits ${peer}`,
      peer,
      () => line(styledSpan(name, 'node'), ' received the request; ', nested.line),
      nested.children,
    );
  }
  const handlers = followSelfMessages(builder, outbound.handled);
  const inbound = classifyDeliveries(builder, peer, wait.proc, findReplies(builder, wait, peer, handlers));
  if (inbound.lost.length > 0 && inbound.handled.length === 0) {
    const lost = [...builder.groupLosses(inbound.lost)];
    const frequency = describeFrequency(inbound.lost.map((row) => builder.timeUs(row)));
    return {
      key: `unheard ${lossKey(lost)} ${frequency}`,
      peers: [peer],
      lost,
      render: (peers, groups) =>
        line(
          `${builder.names(peers)} replied${frequency === '' ? '' : ` ${frequency}`}, but the ${isSingle(groups) ? 'reply was' : 'replies were'} `,
          builder.explainLosses(groups),
        ),
      children: [],
    };
  }
  if (inbound.inFlight.length > 0 && inbound.handled.length === 0) {
    const status = describeUndelivered(builder, inbound);
    return simpleCause(`answer ${toPlainText(status)}`, peer, (peers) => line(`the reply from ${builder.names(peers)} `, status));
  }
  const lossNote = outbound.lost.length === 0 ? '' : ` (${count(outbound.lost.length, 'other message')} lost)`;
  if (outbound.lost.length > 0) builder.explainLosses(builder.groupLosses(outbound.lost));
  const late = describeLateReply(builder, outbound, inbound);
  if (late !== undefined) return simpleCause(`late ${peer}`, peer, () => line(`${name} replied `, late, lossNote));
  const reason = lastReasonIn(builder, handlers) ?? lastReasonIn(builder, inbound.handled);
  if (reason !== undefined) return simpleCause(`said ${reason}`, peer, () => line(`${name} received the request; `, reason, lossNote));
  const outage = builder.findOutage(peer, outbound.handled.at(-1) ?? 0);
  if (outage !== undefined) {
    builder.blame(outage.verb === 'powerloss' ? 'off' : 'down', outage.command, [peer]);
    return simpleCause(`fell ${outage.command}`, peer, (peers) =>
      line(`${builder.names(peers)} received the request but went down before replying because of `, builder.citeCommand(outage.command)),
    );
  }
  const description = inbound.handled.length > 0 ? 'replied, but not with the response needed' : 'received the request but had not replied';
  return simpleCause(description, peer, (peers) => line(`${builder.names(peers)} ${description}${lossNote}`));
}

/**
 * Describes a late reply and its cause: "only after 3 s, delayed by `delay b c 3s` (command 4)".
 */
function describeLateReply(builder: ExplanationBuilder, outbound: DeliveryStatus, inbound: DeliveryStatus): Line | undefined {
  const requestRow = outbound.sent.find((row) => builder.index.deliveryOf(row) > 0);
  const replyRow = inbound.handled[0];
  if (requestRow === undefined || replyRow === undefined) return undefined;
  const cause = explainSlowDelivery(builder, outbound);
  const us = builder.timeUs(replyRow) - builder.timeUs(requestRow);
  return cause === undefined || us < LATE_US ? undefined : line(`only after ${formatDuration(us)}, `, cause);
}

/** Round trips at least this long are reported as late. */
const LATE_US = 20_000;

/** Finds a quorum that the peer is itself still waiting for on behalf of this operation. */
function findNestedWait(builder: ExplanationBuilder, op: OpId, peer: MachineId, seen: Set<number>): QuorumWait | undefined {
  if (op === NO_OP) return undefined;
  const waits = collectQuorumWaits(builder, builder.index.rowsOfOperation(op)).filter(
    (wait) => wait.proc === peer && !isQuorumMet(wait) && !seen.has(lastRowOfWait(wait)),
  );
  return waits.at(-1);
}

/**
 * Returns the given handler rows and those that they triggered through messages from the node to
 * itself.
 */
function followSelfMessages(builder: ExplanationBuilder, arrived: readonly number[]): readonly number[] {
  const { trace } = builder.index;
  const result = [...arrived];
  for (let i = 0; i < result.length && result.length < 200; i++) {
    for (const row of builder.index.effectsOf(result[i] as number)) {
      const end = builder.index.isMessage(row) && trace.peer[row] === trace.machine[row] ? builder.index.deliveryOf(row) : 0;
      if (end > 0 && !result.includes(end)) result.push(end);
    }
  }
  return result;
}

function findReplies(builder: ExplanationBuilder, wait: QuorumWait, peer: MachineId, handlers: readonly number[]): readonly number[] {
  const { index } = builder;
  const { trace } = index;
  const isReply = (row: number): boolean =>
    trace.machine[row] === peer &&
    trace.peer[row] === wait.proc &&
    (trace.kind[row] === TRACE_SENT || trace.kind[row] === TRACE_HEARTBEAT || trace.kind[row] === TRACE_REPLIED);
  const direct = handlers.flatMap((handler) => index.effectsOf(handler).filter(isReply));
  if (direct.length > 0 || wait.op === NO_OP) return direct;
  return index.rowsOfOperation(wait.op).filter(isReply);
}

/** The text of the last protocol decision recorded by any of these event handlers. */
function lastReasonIn(builder: ExplanationBuilder, handlers: readonly number[]): string | undefined {
  const { trace } = builder.index;
  const rows = handlers.flatMap((handler) => builder.index.effectsOf(handler)).filter((row) => trace.kind[row] === TRACE_REASON);
  const last = rows.at(-1);
  return last === undefined ? undefined : builder.formatReason(last);
}
