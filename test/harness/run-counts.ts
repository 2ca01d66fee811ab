import { createHash } from 'node:crypto';
import { parseTranscript } from '../../src/book/transcripts/transcript.ts';

/** True for `npm run test:all`, which tries more seeds and more runs of each property. */
export const isThoroughMode = process.env['THOROUGH'] === '1';

/** True for `.ci/run --release`, and in thorough mode. Otherwise, tests repeat less. */
export const isReleaseRun = isThoroughMode || process.env['RELEASE_COUNTS'] === '1';

/** Chooses a count by the kind of run. */
export function countFor(counts: { short: number; release: number; thorough: number }): number {
  if (isThoroughMode) return counts.thorough;
  return isReleaseRun ? counts.release : counts.short;
}

/** Every case in a release run, and otherwise one in `every`. */
export const sampleOf = <T>(cases: readonly T[], every = 2): readonly T[] =>
  cases.filter((_, i) => isReleaseRun || i % every === 0);

export const CONSECUTIVE_SEEDS: readonly number[] = Array.from(
  { length: countFor({ short: 2, release: 3, thorough: 20 }) },
  (_, i) => i + 1,
);

/**
 * Derives test seeds from the commands of a Markdown transcript or chapter. Editing its prose or
 * re-recording its output keeps the seeds.
 */
export function seedsFromCommands(text: string): readonly number[] {
  const commands = parseTranscript(text, 'page.md')
    .scenarios.flat()
    .map(({ source }) => source.trim());
  const digest = createHash('sha512').update(commands.join('\n')).digest();
  return CONSECUTIVE_SEEDS.map((_, i) => digest.readUInt16LE(2 * i));
}

/**
 * The run count for an expensive property test: `max` in thorough mode, and otherwise a quarter of
 * it.
 */
export function propertyRuns(max: number): { readonly numRuns: number } {
  return { numRuns: isThoroughMode ? max : Math.ceil(max / 4) };
}

/** A count of runs or seeds in a release run, and otherwise half of it. */
export const halveUnlessRelease = (count: number): number => (isReleaseRun ? count : Math.ceil(count / 2));

/** Like `propertyRuns`, for the slowest tests. */
export const slowPropertyRuns = (max: number): { readonly numRuns: number } => propertyRuns(halveUnlessRelease(max));

/**
 * Divides a budget of property-test runs among several cases, giving each at least `min`. In
 * thorough mode, each gets the whole budget.
 */
export function propertyRunsPerCase(total: number, caseCount: number, min: number): { readonly numRuns: number } {
  return { numRuns: isThoroughMode ? Math.max(total, min) : Math.max(Math.ceil(total / caseCount), min) };
}
