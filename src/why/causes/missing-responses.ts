import { pushAll } from '../../core/arrays.ts';
import type { MachineId } from '../../core/ids.ts';
import { toPlainText } from '../../core/text.ts';
import { formatDuration } from '../../core/units.ts';
import { unreachable } from '../../core/unreachable.ts';
import { TRACE_REASON } from '../../sim/trace.ts';
import type { Line, TreeNode } from '../../view/block.ts';
import { type MissingReply, traceMissingReply } from '../facts/waits.ts';
import type { IndexedRun, LostMessageGroup } from '../indexed-run.ts';
import { count, describeFrequency, line, styledSpan, tree } from '../text/format.ts';
import { type DeliveryStatus, describeUndelivered, explainSlowDelivery } from '../trace/message-delivery.ts';
import type { QuorumWait } from '../trace/quorum-waits.ts';

// Says what became of each response that a node waited for in vain, for the trees that unmet-quorums.ts builds.
// `traceMissingReply` finds how far the request or its reply got, and this file words that. Peers with the same cause
// share a line: "a asked b and c, but the messages were lost on links a–b and a–c because of `partition a`".

/** Round trips at least this long are reported as late. */
const LATE_US = 20_000;
/** How many of the latest messages lost between two nodes are taken to show the state of their link. */
const RECENT_LOSSES = 8;

/** The reason that a response is missing. Causes with the same `key` and no children are merged into the first. */
interface PeerCause {
  readonly key: string;
  readonly peers: MachineId[];
  /** The lost messages, used to name the affected links. */
  readonly lost: LostMessageGroup[];
  /** Words the cause once merging is over, and `peers` and `lost` are complete. */
  readonly render: (peers: readonly MachineId[], lost: readonly LostMessageGroup[]) => Line;
  readonly children: readonly TreeNode[];
}

/** Explains what a peer is itself waiting for, recursively. */
type ExplainWait = (inner: QuorumWait) => TreeNode;

/** A line for each cause. `seen` has the last rows of the waits that are already explained, and not followed again. */
export function explainMissingResponses(
  run: IndexedRun,
  wait: QuorumWait,
  missing: readonly MachineId[],
  seen: Set<number>,
  explainWait: ExplainWait,
): readonly TreeNode[] {
  const causes: PeerCause[] = [];
  for (const peer of missing) {
    const cause = explainPeer(run, wait, peer, seen, explainWait);
    const canMerge = (other: PeerCause): boolean =>
      other.key === cause.key && other.children.length === 0 && cause.children.length === 0;
    const same = causes.find(canMerge);
    if (same === undefined) causes.push(cause);
    else {
      same.peers.push(peer);
      pushAll(same.lost, cause.lost);
    }
  }
  return causes.map((cause) => tree(cause.render(cause.peers, cause.lost), cause.children));
}

function explainPeer(
  run: IndexedRun,
  wait: QuorumWait,
  peer: MachineId,
  seen: Set<number>,
  explainWait: ExplainWait,
): PeerCause {
  const requester = run.name(wait.proc);
  const missing = traceMissingReply(run, wait, peer, seen);
  switch (missing.stage) {
    case 'own part':
      return simpleCause('self', peer, () => line(`${requester} itself was not ready`));
    case 'not asked':
      return explainNoRequest(run, wait, peer);
    case 'request undelivered':
    case 'reply undelivered':
      return explainUndelivered(run, requester, peer, missing.delivery);
    case 'waiting': {
      const nested = explainWait(missing.inner);
      const head = line(styledSpan(run.name(peer), 'node'), ' received the request; ', nested.line);
      return simpleCause(`waits ${peer}`, peer, () => head, nested.children);
    }
    case 'received':
      return explainAfterDelivery(run, missing);
    default:
      return unreachable(missing);
  }
}

/** Explains a request to the peer, or its reply, that was lost or is still on its way. */
function explainUndelivered(run: IndexedRun, requester: string, peer: MachineId, delivery: DeliveryStatus): PeerCause {
  const isRequest = delivery.to === peer;
  if (delivery.lost.length === 0) {
    const status = describeUndelivered(run, delivery);
    return simpleCause(`underway ${isRequest} ${toPlainText(status)}`, peer, (peers) =>
      line(isRequest ? `the request from ${requester} to ` : 'the reply from ', `${run.names(peers)} `, status),
    );
  }

  const lost = [...run.groupLosses(delivery.lost)];
  const frequency = describeFrequency(delivery.sent.map((row) => run.timeUs(row)));
  const [one, several] = isRequest ? ['message was', 'messages were'] : ['reply was', 'replies were'];
  return {
    key: `lost ${isRequest} ${lossKey(lost)} ${frequency}`,
    peers: [peer],
    lost,
    render: (peers, groups) =>
      line(
        isRequest ? `${requester} asked ${run.names(peers)}` : `${run.names(peers)} replied`,
        `${frequency === '' ? '' : ` ${frequency}`}, but the ${isSingle(groups) ? one : several} `,
        run.explainLosses(groups),
      ),
    children: [],
  };
}

function isSingle(groups: readonly LostMessageGroup[]): boolean {
  return groups.length === 1 && groups[0]?.rows.length === 1;
}

function simpleCause(
  key: string,
  peer: MachineId,
  render: PeerCause['render'],
  children: readonly TreeNode[] = [],
): PeerCause {
  return { key, peers: [peer], lost: [], render, children };
}

/**
 * No request was sent to the peer, so infer the state of the link from other traffic between the
 * two nodes.
 */
function explainNoRequest(run: IndexedRun, wait: QuorumWait, peer: MachineId): PeerCause {
  const { index } = run;
  const since = index.handlerOf(wait.rows[0] ?? 0);
  const lost = index.losses.filter((row) => {
    const [from, to] = [index.trace.machine(row), index.trace.peer(row)];
    const isBetweenThem = (from === wait.proc && to === peer) || (from === peer && to === wait.proc);
    return row >= since && isBetweenThem;
  });
  const requester = run.name(wait.proc);
  const recent = lost.slice(-RECENT_LOSSES);

  const outage = recent.length === 0 ? run.faults.on(peer, ['down', 'off']) : undefined;
  if (outage !== undefined) {
    const cause = run.citeCommand(outage.command);
    return simpleCause(`down ${outage.command}`, peer, (peers) =>
      line(`${run.names(peers)} had been down since `, cause),
    );
  }
  if (recent.length === 0)
    return simpleCause('unasked', peer, (peers) => line(`${requester} sent no request to ${run.names(peers)}`));

  const groups = [...run.groupLosses(recent)];
  return {
    key: `unasked ${lossKey(groups)}`,
    peers: [peer],
    lost: groups,
    render: (peers, all) =>
      line(
        `${requester} sent no request to ${run.names(peers)}; other messages between them were `,
        run.explainLosses(all),
      ),
    children: [],
  };
}

/** Equal for messages that were lost in the same ways, to the same faults. */
function lossKey(groups: readonly LostMessageGroup[]): string {
  return groups.map(({ loss }) => `${loss.why} ${loss.command}`).join();
}

/** The request was delivered, so explain what the peer did with it. */
function explainAfterDelivery(
  run: IndexedRun,
  { request: outbound, reply: inbound, handlers }: Extract<MissingReply, { stage: 'received' }>,
): PeerCause {
  const peer = outbound.to;
  const name = run.name(peer);
  const lossNote = outbound.lost.length === 0 ? '' : ` (${count(outbound.lost.length, 'other message')} lost)`;

  const late = describeLateReply(run, outbound, inbound);
  if (late !== undefined) return simpleCause(`late ${peer}`, peer, () => line(`${name} replied `, late, lossNote));

  const reason = lastReasonIn(run, handlers) ?? lastReasonIn(run, inbound.handled);
  if (reason !== undefined)
    return simpleCause(`said ${peer}`, peer, () => line(`${name} received the request; `, reason, lossNote));

  const outage = run.faults
    .during(peer, outbound.handled.at(-1) ?? 0, run.index.lastRow)
    .findLast(({ kind }) => kind === 'down' || kind === 'off');
  if (outage !== undefined) {
    const cause = run.citeCommand(outage.command);
    return simpleCause(`fell ${outage.command}`, peer, (peers) =>
      line(`${run.names(peers)} received the request but went down before replying because of `, cause),
    );
  }

  const description =
    inbound.handled.length > 0
      ? 'replied, but not with the response needed'
      : 'received the request but had not replied';
  return simpleCause(description, peer, (peers) => line(`${run.names(peers)} ${description}${lossNote}`));
}

/**
 * Describes a late reply and its cause: "only after 3 s, delayed by `delay b c 3s` (command 4)".
 */
function describeLateReply(run: IndexedRun, outbound: DeliveryStatus, inbound: DeliveryStatus): Line | undefined {
  const requestRow = outbound.sent.find((row) => run.index.deliveryOf(row) > 0);
  const replyRow = inbound.handled[0];
  if (requestRow === undefined || replyRow === undefined) return undefined;
  const cause = explainSlowDelivery(run, outbound);
  const us = run.timeUs(replyRow) - run.timeUs(requestRow);
  return cause === undefined || us < LATE_US ? undefined : line(`only after ${formatDuration(us)}, `, cause);
}

/** The text of the last protocol decision recorded by any of these event handlers. */
function lastReasonIn(run: IndexedRun, handlers: readonly number[]): Line | undefined {
  const { trace } = run.index;
  const rows = handlers
    .flatMap((handler) => run.index.effectsOf(handler))
    .filter((row) => trace.kind(row) === TRACE_REASON);
  const last = rows.at(-1);
  return last === undefined ? undefined : run.formatReason(last);
}
