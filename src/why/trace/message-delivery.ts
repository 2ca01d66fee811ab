import type { MachineId } from '../../core/ids.ts';
import type { Line } from '../../view/block.ts';
import type { IndexedRun } from '../indexed-run.ts';
import { line, styledSpan } from '../text/format.ts';

/** Messages from one machine to another, classified as handled, lost or in flight. */
export interface DeliveryStatus {
  readonly from: MachineId;
  readonly to: MachineId;
  /** The trace rows in which the messages were sent. */
  readonly sent: readonly number[];
  /** The trace rows in which messages were handled. */
  readonly handled: readonly number[];
  /** The trace rows in which messages were lost. */
  readonly lost: readonly number[];
  /** The send rows of messages that have been neither handled nor lost. */
  readonly inFlight: readonly number[];
}

export function classifyDeliveries(
  run: IndexedRun,
  from: MachineId,
  to: MachineId,
  sent: readonly number[],
): DeliveryStatus {
  const handled: number[] = [];
  const lost: number[] = [];
  const inFlight: number[] = [];
  for (const row of sent) {
    // The row in which the message was handled, the negated row of its loss, or 0.
    const end = run.index.deliveryOf(row);
    if (end > 0) handled.push(end);
    else if (end < 0) lost.push(-end);
    else inFlight.push(row);
  }
  return { from, to, sent, handled, lost, inFlight };
}

/**
 * Describes messages that have neither arrived nor been lost: "is queued at b, paused by `pause b`
 * (command 4)".
 */
export function describeUndelivered(run: IndexedRun, delivery: DeliveryStatus): Line {
  const name = styledSpan(run.name(delivery.to), 'node');
  const paused = run.faults.on(delivery.to, ['paused']);
  if (paused !== undefined) return line('is queued at ', name, ', paused by ', run.citeCommand(paused.command));

  const cause = explainSlowDelivery(run, delivery);
  if (cause === undefined) return line('is still in flight');
  const isReceiverSlow = run.faults.on(delivery.to, ['slow']) !== undefined;
  return isReceiverSlow ? line('is queued at ', name, ', ', cause) : line('is still in flight', ', ', cause);
}

/** Names the fault that slows these messages, if any: "slowed by `slow c 2s` (command 5)". */
export function explainSlowDelivery(run: IndexedRun, { from, to, sent }: DeliveryStatus): Line | undefined {
  const slow = run.faults.on(to, ['slow']);
  if (slow !== undefined) return line('slowed by ', run.citeCommand(slow.command));

  // Otherwise, look for a delay on the link when the last message was sent.
  const row = sent.at(-1) ?? run.index.lastRow;
  const op = run.index.trace.op(row);
  const onLink = run.faults.onLink(run.linkEndpoint(from, to, op), run.linkEndpoint(to, from, op), row, row);
  const delay = onLink.find(({ kind }) => kind === 'delay');
  return delay === undefined ? undefined : line('delayed by ', run.citeCommand(delay.command));
}
