import { displayValue } from '../../view/operation-result.ts';
import { formatRoundedTime } from '../../view/rounded-time.ts';
import type { ResultRecord } from '../../view/view-model.ts';

/**
 * Matches a number in prose that comes from a run. `81 ms <!-- =wan 3 took -->` is the duration of
 * command 3 (not counting `expect`) in the block `cap name=wan`. Words may separate the number from
 * its marker. A leading bar (`████ 81 ms`) is updated too.
 */
const MARKED_NUMBER = /([█▏]+ )?(?:-?\d[\d.]*(?: (?:ms|s|min|h|d)\b)?)([^\d|<]*)<!-- =(\S+) (\d+) (took|value) -->/g;

/** Command results keyed by block name and command number, such as `wan 3`. */
export type MeasuredResults = ReadonlyMap<string, ResultRecord>;

/** One block character per 20 ms, capped to fit a table cell. */
const renderBar = (us: number): string => '█'.repeat(Math.min(20, Math.round(us / 20_000))) || '▏';

/** Replaces the marked numbers in a line with their current values. */
export function updateMeasuredNumbers(line: string, measured: MeasuredResults): string {
  return line.replace(
    MARKED_NUMBER,
    (match, bar: string | undefined, between: string, block: string, n: string, field: string) => {
      const row = measured.get(`${block} ${n}`);
      if (row === undefined) return match;
      const current = field === 'took' ? formatRoundedTime(row.tookUs) : displayValue(row.value ?? null);
      return `${bar === undefined ? '' : `${renderBar(row.tookUs)} `}${current}${between}<!-- =${block} ${n} ${field} -->`;
    },
  );
}

/**
 * Returns the commands that a line's markers refer to (`wan 3`), and whether any marker lacks a
 * preceding number.
 */
export function findNumberMarkers(line: string): {
  readonly references: readonly string[];
  readonly hasStrayMarker: boolean;
} {
  const references = [...line.matchAll(MARKED_NUMBER)].map(([, , , block, n]) => `${block} ${n}`);
  return { references, hasStrayMarker: (line.match(/<!-- =/g) ?? []).length > references.length };
}
