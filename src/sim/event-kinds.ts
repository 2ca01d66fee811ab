/** Numeric codes for the kinds of event in the simulator's queue. */
export const EVENT_DELIVER = 0;
export const EVENT_TIMER = 1;
export const EVENT_INVOKE = 2;
export const EVENT_CALL_CLOSED = 3;
export const EVENT_FLUSHED = 4;
export const EVENT_RESUME = 5;
export const EVENT_RETRANSMIT = 6;
export const EVENT_CALL_TIMEOUT = 7;
export const EVENT_CANCEL = 8;
export const EVENT_EXIT = 9;
