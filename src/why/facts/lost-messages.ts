import { maxOf } from '../../core/arrays.ts';
import type { MachineId } from '../../core/ids.ts';
import { TRACE_LOST, TRACE_MESSAGE } from '../../sim/trace.ts';
import type { IndexedRun } from '../indexed-run.ts';
import { durationsIn, nodesIn } from '../text/clause.ts';

// The lost messages behind a failure detection, a leader change or a replica's lag.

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
    if (lost > row || trace.machine(lost) !== self || peer >= run.context.machineCount || run.timeUs(lost) < sinceUs)
      return false;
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
 * The latest server messages to `node` that were lost since row `since` or, if there are none,
 * since it last received one.
 */
export function findMessagesLostTo(run: IndexedRun, node: MachineId, since: number): readonly number[] {
  const { trace, losses, lastRow } = run.index;
  const lost = losses.filter((row) => trace.machine(row) === node && trace.peer(row) < run.context.machineCount);
  const recent = lost.filter((row) => row >= since);
  if (recent.length > 0) return recent.slice(-8);
  const isFromPeer = (row: number): boolean =>
    trace.kind(row) === TRACE_MESSAGE && trace.machine(row) === node && trace.peer(row) !== node;
  let lastReceived = lastRow;
  while (lastReceived > 0 && !isFromPeer(lastReceived)) lastReceived--;
  return lost.filter((row) => row > lastReceived).slice(-8);
}
