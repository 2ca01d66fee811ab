import type { MessageLoss } from '../sim/trace.ts';
import type { TraceIndex } from '../why/index.ts';

// What became of a message, which is given as the trace row of its sending. One that was neither delivered nor lost is
// still in flight.

export const wasDelivered = (index: TraceIndex, message: number): boolean => index.deliveryOf(message) > 0;

export const wasLost = (index: TraceIndex, message: number): boolean => index.deliveryOf(message) < 0;

/** Why a lost message was lost. */
export const lossOf = (index: TraceIndex, message: number): MessageLoss => index.trace.loss(-index.deliveryOf(message));
