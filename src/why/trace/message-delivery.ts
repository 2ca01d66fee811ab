import type { MachineId, OpId } from '../../core/ids.ts';
import type { Line } from '../../view/block.ts';
import type { ExplanationBuilder } from '../explanation-builder.ts';
import { line, styledSpan } from '../text/format.ts';

/** Messages from one machine to another, classified as handled, lost or in flight. */
export interface DeliveryStatus {
  readonly from: MachineId;
  readonly to: MachineId;
  readonly sent: readonly number[];
  /** The trace rows in which messages were handled. */
  readonly handled: readonly number[];
  /** The trace rows in which messages were lost. */
  readonly lost: readonly number[];
  /** The send rows of messages that have been neither handled nor lost. */
  readonly inFlight: readonly number[];
}

export function classifyDeliveries(builder: ExplanationBuilder, from: MachineId, to: MachineId, sent: readonly number[]): DeliveryStatus {
  const handled: number[] = [];
  const lost: number[] = [];
  const inFlight: number[] = [];
  for (const row of sent) {
    const end = builder.index.deliveryOf(row);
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
export function describeUndelivered(builder: ExplanationBuilder, delivery: DeliveryStatus): Line {
  const name = styledSpan(builder.name(delivery.to), 'node');
  const paused = builder.faults.on(delivery.to, ['paused']);
  if (paused !== undefined) return line('is queued at ', name, ', paused by ', builder.citeFault(paused));
  const cause = explainSlowDelivery(builder, delivery);
  if (cause === undefined) return line('is still in flight');
  return line(builder.faults.on(delivery.to, ['slow']) === undefined ? 'is still in flight' : line('is queued at ', name), ', ', cause);
}

/** Names the fault that slows these messages, if any: "slowed by `slow c 2s` (command 5)". */
export function explainSlowDelivery(builder: ExplanationBuilder, { from, to, sent }: DeliveryStatus): Line | undefined {
  const slow = builder.faults.on(to, ['slow']);
  if (slow !== undefined) return line('slowed by ', builder.citeFault(slow));
  const row = sent.at(-1) ?? builder.index.lastRow;
  const op = builder.index.trace.op[row] as OpId;
  const onLink = builder.faults.onLink(builder.linkEndpoint(from, to, op), builder.linkEndpoint(to, from, op), row, row);
  const delay = onLink.find(({ kind }) => kind === 'delay');
  return delay === undefined ? undefined : line('delayed by ', builder.citeFault(delay));
}
