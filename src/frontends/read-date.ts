import type { WallClockTime } from '../reader/practice/schedule.ts';
import { toMoment } from '../reader/practice/schedule.ts';

/** The current time, with the date in the user's time zone. */
export function readDate(): WallClockTime {
  const date = new Date();
  return toMoment(date.getTime(), date.getTimezoneOffset());
}
