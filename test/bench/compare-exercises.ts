import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { formatNumber, type Metric, median, ratios } from './measure.ts';

const PROCESSES = 3;
/** Rounds in one process. The first is left out, because it includes JIT compilation. */
const ROUNDS = 2;

/** The time of each exercise's slowest command in ms, from the key press to the last feedback. */
function timeExercises(checkout: string, lessons: string): readonly number[] {
  const program = fileURLToPath(new URL('./programs/time-exercises.js', import.meta.url));
  const args = ['--import', './test/harness/register-typescript.mjs', program, String(ROUNDS), lessons];
  const env = { ...process.env, CHECKOUT: checkout };
  const rounds: Record<string, number>[] = JSON.parse(execFileSync(process.execPath, args, { env, encoding: 'utf8' }));
  return Object.values(rounds.at(-1) ?? {});
}

/** Compares the cost of a command in an exercise, with its grading, in two installed checkouts. */
export function compareExercises(newRoot: string, oldRoot: string): readonly Metric[] {
  const runs = Array.from({ length: PROCESSES }, () => ({
    new: timeExercises(newRoot, oldRoot),
    old: timeExercises(oldRoot, oldRoot),
  }));
  const compare = (label: string, summarize: (times: readonly number[]) => number): Metric => {
    const samplesOf = (side: 'new' | 'old'): number[] => runs.map((run) => summarize(run[side]));
    const note = `${formatNumber(median(samplesOf('new')))} : ${formatNumber(median(samplesOf('old')))} ms`;
    return { label, samples: ratios(samplesOf('new'), samplesOf('old')), unit: 'x', target: { atMost: 1.2 }, note };
  };
  return [
    compare('slowest command of any exercise', (times) => Math.max(...times)),
    compare('slowest command of the median exercise', median),
  ];
}
