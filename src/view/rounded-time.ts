const UNITS: readonly (readonly [us: number, name: string])[] = [
  [86_400_000_000, 'd'],
  [3_600_000_000, 'h'],
  [60_000_000, 'min'],
  [1_000_000, 's'],
  [1000, 'ms'],
];

/** A unit is used from this share of it, so that 999.7 ms becomes `1 s` and not `1000 ms`. */
const MIN_SHARE_OF_UNIT = 0.995;
/** From here on, an amount rounds to 10 or more. */
const MIN_WHOLE_AMOUNT = 9.95;

/**
 * Formats a duration for prose: `0.3 ms`, `2 ms`, `2.5 s`, `12 s`. An amount below 10 has up to one decimal, except for
 * milliseconds from 1 on. The least is `0.1 ms`. The REPL prints more precise times.
 */
export function formatRoundedTime(us: number): string {
  for (const [size, name] of UNITS) {
    if (us < size * MIN_SHARE_OF_UNIT) continue;
    const amount = us / size;
    const hasDecimal = amount < MIN_WHOLE_AMOUNT && name !== 'ms';
    return `${hasDecimal ? Math.round(amount * 10) / 10 : Math.round(amount)} ${name}`;
  }
  const tenthsOfMs = Math.max(1, Math.round(us / 100));
  return `${tenthsOfMs / 10} ms`;
}
