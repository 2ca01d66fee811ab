/** Decides whether real runs of a script agree with the simulator. */
import { CommandError, cluster } from '../../src/library/index.ts';
import { observeSimulated } from './observations.ts';
import type { Observation } from './recordings.ts';
import { Refusal, type Script } from './script.ts';

/** The summary of each command's result in one run. */
export type Run = readonly string[];

/**
 * - `match`: one seed gives all the results of a real run.
 * - `mismatch`: at some command, every real run gives the same result, and no seed gives it.
 * - `unstable`: neither, which usually means a race.
 */
export type Verdict = 'match' | 'mismatch' | 'unstable';

const SEEDS = 20;
const MAX_REAL_RUNS = 3;

/** The part of a result that is compared. Error texts and times are not. */
export function summarize({ outcome, value, replicas, error }: Observation): string {
  if (outcome === undefined) return error === undefined ? '' : 'refused';
  const parts = [outcome];
  if (value !== undefined) parts.push(value === null ? 'none' : JSON.stringify(String(value)));
  if (replicas !== undefined) parts.push(`WAIT=${replicas}`);
  return parts.join(' ');
}

/** Runs the script with each seed. @throws Refusal if the simulator rejects a command. */
export async function simulate({ use, commands }: Script): Promise<Run[]> {
  const runs: Run[] = [];
  let current = use;
  try {
    for (let seed = 1; seed <= SEEDS; seed++) {
      const simulation = await cluster(`${use.replace(/^use\s+/i, '')} seed=${seed}`);
      const run = commands.map(({ text }) => {
        current = text;
        const result = simulation.run(text);
        return summarize(result.outcome === 'done' ? { error: result.error } : observeSimulated(result));
      });
      runs.push(run);
    }
  } catch (error) {
    throw error instanceof CommandError ? new Refusal(`the simulator rejects "${current}": ${error.message}`) : error;
  }
  return runs;
}

function resultsAt(runs: readonly Run[], index: number): string[] {
  return [...new Set(runs.map((run) => run[index]!))];
}

export function decideVerdict(simulated: readonly Run[], real: readonly Run[]): Verdict {
  if (real.some((run) => simulated.some((seed) => seed.every((result, index) => result === run[index]))))
    return 'match';
  const alwaysDiffers = (result: string, index: number): boolean =>
    resultsAt(real, index).length === 1 && !resultsAt(simulated, index).includes(result);
  return real[0]?.some(alwaysDiffers) ? 'mismatch' : 'unstable';
}

/** Repeats the real run until one matches, so that a single slow moment is not taken for a fault. */
export async function compare(
  simulated: readonly Run[],
  runReal: () => Promise<Run>,
): Promise<{ verdict: Verdict; real: Run[] }> {
  const real: Run[] = [];
  do real.push(await runReal());
  while (real.length < MAX_REAL_RUNS && decideVerdict(simulated, real) !== 'match');
  return { verdict: decideVerdict(simulated, real), real };
}

/** The script with the results in comments, so that it can be saved, shortened and run again. */
export function formatComparison({ use, commands }: Script, simulated: readonly Run[], real: readonly Run[]): string {
  const width = Math.max(...commands.map(({ text }) => text.length));
  const list = (results: readonly string[]): string => results.map((result) => result || 'done').join(' | ');
  // Once a run matches, the results of the discarded ones are shown but are no difference.
  const hasMatch = decideVerdict(simulated, real) === 'match';
  const lines = commands.map(({ text }, index) => {
    const expected = resultsAt(simulated, index);
    const actual = resultsAt(real, index);
    const both = `simulated: ${list(expected)}; real: ${list(actual)}`;
    const isSame = expected.length === 1 && actual.length === 1 && expected[0] === actual[0];
    const comment = isSame
      ? actual[0]
      : hasMatch || actual.every((result) => expected.includes(result))
        ? both
        : `DIFFERS ${both}`;
    return comment ? `${text.padEnd(width)}  # ${comment}` : text;
  });
  return [use, ...lines].join('\n');
}
