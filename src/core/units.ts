import { Problem } from './problem.ts';
import { clipInput } from './text.ts';

/** Simulated time is measured in integer microseconds. */
export const US_PER_MS = 1000;
export const US_PER_S = 1_000_000;
/** The microseconds in each unit. */
const UNITS: Readonly<Record<string, number>> = {
  us: 1,
  ms: 1000,
  s: US_PER_S,
  m: 60 * US_PER_S,
  h: 3600 * US_PER_S,
  d: 86_400 * US_PER_S,
};

/** The longest duration that a command accepts: a hundred years, which is still a safe integer. */
const MAX_DURATION_US = 100 * 365 * 86_400 * US_PER_S;

/** Every spelling of a unit of time, as a regular expression. */
export const DURATION_UNIT_PATTERN =
  '[uµμm]s|msecs?|(?:micro|milli)?seconds?|secs?|min(?:ute)?s?|hours?|hrs?|days?|[smhd]';
/** The groups are the sign, the number and the unit. */
const DURATION = new RegExp(`^([+-]?)(\\d+(?:\\.\\d+)?|\\.\\d+)\\s?(${DURATION_UNIT_PATTERN})$`, 'i');

/** True for a number with a unit of time. */
export const isDuration = (text: string): boolean => DURATION.test(text);

/** The key in `UNITS` for a spelling in lower case: `ms` for `milliseconds`, `m` for `min`. */
function unitSymbol(unit: string): string {
  if (/^(?:[uµμ]|micro)/.test(unit)) return 'us';
  return /^(?:ms|milli)/.test(unit) ? 'ms' : unit.charAt(0);
}

/**
 * Parses a duration such as `500us`, `20ms`, `1.5s`, `2m`, `1.5 min`, `1h` or `10d` into
 * microseconds. A sign is allowed if `signed` is set. `0` needs no unit.
 */
export function parseDuration(text: string, signed = false): number | Problem {
  if (/^[+-]?0$/.test(text)) return 0;
  const match = DURATION.exec(text);
  if (match === null)
    return new Problem(`"${clipInput(text)}" is not a duration`, 'write a number with a unit: 500us 20ms 1.5s 2m 10d');

  const [, sign, number, unit = 's'] = match;
  if (sign !== '' && !signed)
    return new Problem(`this duration cannot have a sign: "${clipInput(text)}"`, 'for example: 20ms');

  const usPerUnit = UNITS[unitSymbol(unit.toLowerCase())] ?? 1;
  const us = Math.round(Number(number) * usPerUnit);
  if (us > MAX_DURATION_US)
    return new Problem(`"${clipInput(text)}" is longer than a hundred years`, 'choose a shorter time');
  return sign === '-' ? -us : us;
}

const DISPLAY_UNITS = ['ms', 's', 'm', 'h', 'd'] as const;

/**
 * Formats a duration in the largest unit that fits, with two significant digits (three from 100 up)
 * and no trailing zeros: `0.1 ms`, `7 s`, `158 ms`, `2 h`.
 */
export function formatDuration(us: number): string {
  if (us < 0) return `-${formatDuration(-us)}`;
  if (us === 0) return '0 s';
  let displayUnit: (typeof DISPLAY_UNITS)[number] = 'ms';
  let number = roundForDisplay(us / US_PER_MS);
  // Move up to each larger unit, as long as the duration comes to at least one of it.
  for (const unit of DISPLAY_UNITS) {
    const usPerUnit = UNITS[unit] ?? 1;
    // Compare after rounding, so that the result is `1 s` and never `1000 ms`.
    const roundedUs = number * (UNITS[displayUnit] ?? 1);
    if (roundedUs < usPerUnit) break;
    displayUnit = unit;
    number = Math.max(1, roundForDisplay(us / usPerUnit));
  }
  return `${number} ${displayUnit === 'm' ? 'min' : displayUnit}`;
}

function roundForDisplay(n: number): number {
  return n >= 999.5 ? Math.round(n) : Number(n.toPrecision(n >= 100 ? 3 : 2));
}

export function toMs(us: number): number {
  return us / US_PER_MS;
}
