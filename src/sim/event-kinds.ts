// The kinds of event in the simulator's queue. `SimEvent` in entities.ts lists the arguments of each.

/** A message arrives, from a peer or on a call. */
export const EVENT_DELIVER = 0;
export const EVENT_TIMER = 1;
/** A client library receives a new operation. */
export const EVENT_INVOKE = 2;
/** One end of a call learns that the call has failed or been closed. */
export const EVENT_CALL_CLOSED = 3;
/** A disk flush completes. The event's body is the list of effects that waited for it, if any. */
export const EVENT_FLUSHED = 4;
/** A timed pause of a machine ends. */
export const EVENT_RESUME = 5;
/** A connection sends its lost messages again. */
export const EVENT_RETRANSMIT = 6;
/** A call that has lost contact times out, or a keepalive finds that one end has forgotten it. */
export const EVENT_CALL_TIMEOUT = 7;
/** A client library learns that an operation was cancelled. */
export const EVENT_CANCEL = 8;
/** A process ends at its own request. */
export const EVENT_EXIT = 9;
