import { FAIL, OK, UNKNOWN } from '../columns.ts';

/** The types of a Jepsen event. The general parser and the fast path both represent a type by its index here. */
export const EVENT_TYPES: readonly string[] = ['invoke', 'ok', 'fail', 'info'];

export const INVOKE = EVENT_TYPES.indexOf('invoke');

/** The status that each type of completion gives its operation. */
export const COMPLETION_STATUS: Readonly<Record<number, number>> = {
  [EVENT_TYPES.indexOf('ok')]: OK,
  [EVENT_TYPES.indexOf('fail')]: FAIL,
  [EVENT_TYPES.indexOf('info')]: UNKNOWN,
};
