import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { formatNumber, type Metric, median, ratios } from './measure.ts';

const KEYS = 500;
const PROCESSES = 3;
/** Rounds in one process. The first is left out, because it includes JIT compilation. */
const ROUNDS = 4;

/** Each system with a read that its partitioned node answers from stale data. */
const STALE_READS = {
  etcd: 'read k0 @c level=serializable',
  cassandra: 'read k0 @c',
  postgresql: 'read k0 @c',
};

/** Returns each command's typical time in one process: the lesser of CPU and wall time, in ms. */
function timeCommands(checkout: string, setup: string, commands: readonly string[]): readonly number[] {
  const program = fileURLToPath(new URL('./programs/time-commands.js', import.meta.url));
  const output = execFileSync(process.execPath, [program, checkout, String(ROUNDS), setup, ...commands], {
    encoding: 'utf8',
  });
  const rounds: { wall: number; cpu: number }[][] = JSON.parse(output);
  return commands.map((_, i) =>
    median(rounds.slice(1).flatMap((round) => round.slice(i, i + 1).map(({ wall, cpu }) => Math.min(wall, cpu)))),
  );
}

/** Compares the cost of `why` and `play` in two built checkouts, on clusters with many keys. */
export function compareExplanations(newRoot: string, oldRoot: string): readonly Metric[] {
  return Object.entries(STALE_READS).flatMap(([system, read]) => {
    const writes = Array.from({ length: KEYS }, (_, i) => `set k${i} old`);
    const script = [`use ${system}`, ...writes, 'partition c', 'set k0 new', read, 'heal', 'wait 15s'];
    const subjects = { write: 'set k0 new', 'stale read': read, wait: 'wait 15s' };
    // Opening the cluster counts as command 1.
    const cases = Object.entries(subjects).flatMap(([subject, line]) =>
      ['why', 'play'].map((verb) => ({
        label: `${system}: ${verb}, ${subject}`,
        command: `${verb} ${script.indexOf(line) + 2}`,
      })),
    );
    const time = (root: string): readonly number[] =>
      timeCommands(
        root,
        script.join('; '),
        cases.map(({ command }) => command),
      );
    const runs = Array.from({ length: PROCESSES }, () => ({ new: time(newRoot), old: time(oldRoot) }));
    return cases.map(({ label }, i): Metric => {
      const samplesOf = (side: 'new' | 'old'): number[] => runs.map((run) => run[side][i] ?? 0);
      const note = `${formatNumber(median(samplesOf('new')))} : ${formatNumber(median(samplesOf('old')))} ms`;
      return { label, samples: ratios(samplesOf('new'), samplesOf('old')), unit: 'x', target: { atMost: 1.1 }, note };
    });
  });
}
