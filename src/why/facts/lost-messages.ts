import { maxOf } from '../../core/arrays.ts';
import type { MachineId } from '../../core/ids.ts';
import { TRACE_LOST, TRACE_MESSAGE } from '../../sim/trace.ts';
import type { IndexedRun } from '../indexed-run.ts';
import { durationsIn, nodesIn } from '../text/clause.ts';

// Finds the lost messages behind a failure detection, a leader change or a replica's lag, so that the fault which lost
// them can be blamed. If b starts an election because it has heard nothing for 1 s, they are the messages to b that
// were lost in that second.
//
// The functions return `TRACE_LOST` rows. In such a row, `machine` is the intended receiver, and `peer` the sender.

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

const MAX_LOSSES = 8;

/** The lost messages that a node sent on detecting a failure. */
export function findLostOutgoing({ index }: IndexedRun, row: number): readonly number[] {
  if (index.trace.because(row).rule.effect !== 'detected') return [];
  return index.effectsOf(index.handlerOf(row)).filter((effect) => index.trace.kind(effect) === TRACE_LOST);
}

/** The lost messages whose absence led to the failure detection or leader change that is recorded in `row`. */
export function findLostIncoming(run: IndexedRun, row: number): readonly number[] {
  const { trace } = run.index;
  const self = trace.machine(row);
  const reason = run.reasonAt(row);
  const isDetection = trace.because(row).rule.effect === 'detected';

  // A detection may name the peers that it concerns. Otherwise messages from any server count.
  const suspected = isDetection ? nodesIn(reason).filter((node) => node !== self) : [];
  const isRelevant = (peer: MachineId): boolean =>
    !run.isClient(peer) && (suspected.length === 0 || suspected.includes(peer));
  const losses = run.index.losses.filter(
    (lost) => lost <= row && trace.machine(lost) === self && isRelevant(trace.peer(lost)),
  );

  // The longest duration that the reason mentions is taken for its timeout.
  const timeoutUs = maxOf(durationsIn(reason), 0);
  if (timeoutUs > 0) {
    const sinceUs = run.timeUs(row) - timeoutUs - IN_FLIGHT_MARGIN_US;
    return losses.filter((lost) => run.timeUs(lost) >= sinceUs);
  }

  // Without a timeout to bound the search, look for lost messages only if the event is a failure detection, starting
  // from the peer's last delivered message.
  if (!isDetection) return [];
  const lastReceived = lastReceivedByPeer(run, self, row);
  return losses.filter((lost) => lost > (lastReceived.get(trace.peer(lost)) ?? 0));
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
 * The latest server messages to `node` that were lost since row `since` or, if there are none,
 * since it last received one.
 */
export function findMessagesLostTo(run: IndexedRun, node: MachineId, since: number): readonly number[] {
  const { trace, losses, lastRow } = run.index;
  const lost = losses.filter((row) => trace.machine(row) === node && trace.peer(row) < run.context.machineCount);
  const recent = lost.filter((row) => row >= since);
  if (recent.length > 0) return recent.slice(-MAX_LOSSES);

  const isFromPeer = (row: number): boolean =>
    trace.kind(row) === TRACE_MESSAGE && trace.machine(row) === node && trace.peer(row) !== node;
  let lastReceived = lastRow;
  while (lastReceived > 0 && !isFromPeer(lastReceived)) lastReceived--;
  return lost.filter((row) => row > lastReceived).slice(-MAX_LOSSES);
}
