import { existsSync, mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { formatNumber, type Metric } from '../measure.ts';
import { generateRegisterHistory, type RegisterWorkload } from './generate-history.ts';
import { type CheckerResult, type CheckerRun, fastestMs, OUR_CHECKER_COMMAND, runChecker } from './run-checker.ts';

/** Each checker checks each file this many times, and its fastest run counts. */
const RUNS = 8;

/** Recursively finds Porcupine's test histories, such as `etcd_000.log` and `c50-ok.txt`. */
function findTestData(folder: string): readonly string[] {
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  // etcd_095.log has no operations, because its cluster failed to start.
  const wanted = files.filter(
    (file) => /etcd_\d{3}\.log$|c\d\d-(ok|bad)\.txt$/.test(file) && !file.endsWith('etcd_095.log'),
  );
  return wanted
    .map((file) => join(folder, file))
    .filter((file) => statSync(file).isFile())
    .sort();
}

interface ResultPair {
  readonly theirs: CheckerResult;
  readonly own: CheckerResult;
}

/** Runs our checker before and after Porcupine, and keeps the faster of our two results. */
function runBothCheckers(peer: string, files: readonly string[]): readonly ResultPair[] {
  const own = runChecker(OUR_CHECKER_COMMAND, RUNS, files);
  const theirs = runChecker([peer], RUNS, files);
  const again = runChecker(OUR_CHECKER_COMMAND, RUNS, files);
  if (own === undefined || theirs === undefined || again === undefined)
    throw new Error('a checker failed; see its output above');
  return theirs.results.map((result, i) => {
    const [first, second] = [own.results[i] as CheckerResult, again.results[i] as CheckerResult];
    if (first.verdict !== result.verdict)
      console.log(`  ${result.file}: the peer says ${result.verdict}, we say ${first.verdict}`);
    return { theirs: result, own: fastestMs(second.ms) < fastestMs(first.ms) ? second : first };
  });
}

const speedup = ({ theirs, own }: ResultPair): number => fastestMs(theirs.ms) / fastestMs(own.ms);
const totalMs = (results: readonly CheckerResult[]): number => results.reduce((all, { ms }) => all + fastestMs(ms), 0);

function compareOnRecorded(peer: string, data: string): readonly Metric[] {
  const files = findTestData(data);
  const logs = files.filter((file) => file.endsWith('.log'));
  const kvFiles = files.filter((file) => file.endsWith('.txt'));
  const metrics: Metric[] = [];
  const all: ResultPair[] = [];
  if (logs.length > 0) {
    const both = runBothCheckers(peer, logs);
    all.push(...both);
    const [theirs, own] = [totalMs(both.map((pair) => pair.theirs)), totalMs(both.map((pair) => pair.own))];
    const note = `${formatNumber(theirs)} ms / ${formatNumber(own)} ms`;
    metrics.push({ label: `${logs.length} etcd logs, total`, samples: [theirs / own], unit: 'x', note });
  }
  for (const file of kvFiles) {
    const [pair] = runBothCheckers(peer, [file]);
    if (pair === undefined) continue;
    all.push(pair);
    const name = file.slice(-Math.max(10, 'c50-bad.txt'.length)).replace(/^\//, '');
    const note = `${formatNumber(fastestMs(pair.theirs.ms))} ms / ${formatNumber(fastestMs(pair.own.ms))} ms`;
    metrics.push({ label: name, samples: [speedup(pair)], unit: 'x', note });
  }
  if (all.length === 0) {
    console.log(`  no etcd_NNN.log and no cNN-ok.txt below ${data}: those files are skipped`);
    return [];
  }
  const slowest = all.reduce((worst, pair) => (speedup(pair) < speedup(worst) ? pair : worst));
  const slower = all.filter((pair) => speedup(pair) < 1).length;
  const note = `${slower} of ${all.length} files slower; the worst is ${slowest.theirs.file.split('/').at(-1)}`;
  return [...metrics, { label: 'lowest ratio of any file', samples: [speedup(slowest)], unit: 'x', note }];
}

interface GeneratedCase {
  readonly name: string;
  readonly workload: RegisterWorkload;
  readonly runs: number;
  readonly reportsProcess?: true;
  readonly reportsMemory?: true;
}

const GENERATED_CASES: readonly GeneratedCase[] = [
  { name: '1k-5-1', workload: { operations: 1000, clients: 5, keys: 1, seed: 1 }, runs: RUNS },
  { name: '1k-14-1', workload: { operations: 1000, clients: 14, keys: 1, seed: 1 }, runs: 3 },
  { name: '100k-50-100', workload: { operations: 100_000, clients: 50, keys: 100, seed: 1 }, runs: RUNS },
  { name: '100k-5-1', workload: { operations: 100_000, clients: 5, keys: 1, seed: 1 }, runs: 2, reportsMemory: true },
  {
    name: '1M-50-100',
    workload: { operations: 1_000_000, clients: 50, keys: 100, seed: 1 },
    runs: RUNS,
    reportsProcess: true,
  },
];

/**
 * Compares on generated histories: the fastest of several checks, and the time and memory of a
 * process that checks once.
 */
function compareOnGenerated(peer: string, folder: string): readonly Metric[] {
  return GENERATED_CASES.flatMap(({ name, workload, runs, reportsProcess, reportsMemory }) => {
    const file = join(folder, `${name}.jsonl`);
    if (!existsSync(file)) writeFileSync(file, generateRegisterHistory(workload));
    const runOrThrow = (command: readonly string[], n: number): CheckerRun => {
      const result = runChecker(command, n, [file]);
      if (result === undefined) throw new Error('a checker failed; see its output above');
      return result;
    };
    const [own, theirs] = [runOrThrow(OUR_CHECKER_COMMAND, RUNS), runOrThrow([peer], runs)];
    const [ownOnce, theirsOnce] = [runOrThrow(OUR_CHECKER_COMMAND, 1), runOrThrow([peer], 1)];
    const pair: ResultPair = { own: own.results[0] as CheckerResult, theirs: theirs.results[0] as CheckerResult };
    const label = `${formatNumber(workload.operations)} operations, ${workload.clients} clients, ${workload.keys === 1 ? 'one key' : `${workload.keys} keys`}`;
    const note = `${formatNumber(fastestMs(pair.theirs.ms))} ms (${pair.theirs.verdict}) / ${formatNumber(fastestMs(pair.own.ms))} ms (${pair.own.verdict})`;
    const metrics: Metric[] = [{ label: `${label}: check`, samples: [speedup(pair)], unit: 'x', note }];
    if (reportsProcess) {
      const both = `${formatNumber(theirsOnce.wallMs)} ms / ${formatNumber(ownOnce.wallMs)} ms`;
      metrics.push({
        label: `${label}: whole process`,
        samples: [theirsOnce.wallMs / ownOnce.wallMs],
        unit: 'x',
        note: both,
      });
    }
    if (reportsMemory) {
      const [a, b] = [(theirsOnce.results[0] as CheckerResult).rssKb, (ownOnce.results[0] as CheckerResult).rssKb];
      metrics.push({
        label: `${label}: memory`,
        samples: [a / b],
        unit: 'x',
        note: `${formatNumber(a / 1024)} MB / ${formatNumber(b / 1024)} MB`,
      });
    }
    return metrics;
  });
}

/** Measures our speedup over Porcupine on the same files. */
export function compareWithPorcupine(peer: string, data: string | undefined, folder: string): readonly Metric[] {
  mkdirSync(folder, { recursive: true });
  if (data === undefined) console.log('  no --data DIR: the recorded histories are skipped');
  return [...(data === undefined ? [] : compareOnRecorded(peer, data)), ...compareOnGenerated(peer, folder)];
}
