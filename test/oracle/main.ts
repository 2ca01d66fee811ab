import { availableParallelism } from 'node:os';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import { realCheckers } from './real-checkers.ts';
import { crossCheckBatch, EMPTY_TALLY, formatMismatch, mergeTallies, type VerdictTally } from './tally.ts';
import { listOracleTargets, type OracleTarget } from './test-cases.ts';

/**
 * `npm run oracle [-- --runs N] [--model M] [--type T] [--seed S] [--jobs J]` compares every
 * checker with a brute-force reference definition on many small random histories.
 */

interface Batch {
  readonly target: number;
  readonly from: number;
  readonly to: number;
}

interface CliOptions {
  readonly runs: number;
  readonly seed: number;
  readonly jobs: number;
  readonly model: string | undefined;
  readonly type: string | undefined;
}

const BATCH_SIZE = 500;

function parseArgs(argv: readonly string[]): CliOptions {
  const known = ['--runs', '--seed', '--jobs', '--model', '--type'];
  const values = new Map<string, string>();
  for (let i = 0; i < argv.length; i += 2) {
    const name = argv[i] as string;
    if (!known.includes(name) || argv[i + 1] === undefined)
      exitWithUsageError(`oracle does not know ${name}: it takes ${known.join(', ')}, each with a value`);
    values.set(name, argv[i + 1] as string);
  }
  const number = (name: string, fallback: number): number => {
    const value = Number(values.get(name) ?? fallback);
    return Number.isInteger(value) && value > 0 ? value : exitWithUsageError(`${name} takes a whole number above 0`);
  };
  return {
    runs: number('--runs', 1_000_000),
    seed: number('--seed', 1),
    jobs: number('--jobs', availableParallelism()),
    model: values.get('--model'),
    type: values.get('--type'),
  };
}

function exitWithUsageError(message: string): never {
  process.stderr.write(`${message}\n`);
  process.exit(2);
}

function selectTargets({ model, type }: CliOptions): readonly OracleTarget[] {
  const all = listOracleTargets(realCheckers);
  const selected = all.filter(
    (target) => (model === undefined || target.model === model) && (type === undefined || target.type === type),
  );
  if (selected.length === 0)
    exitWithUsageError(
      `nothing to check: the models are ${[...new Set(all.map((target) => target.model))].join(', ')}`,
    );
  return selected;
}

async function main(): Promise<void> {
  const options = parseArgs(process.argv.slice(2));
  const targets = selectTargets(options);
  const runsPerTarget = Math.ceil(options.runs / targets.length);
  const batches: Batch[] = [];
  for (let from = 0; from < runsPerTarget; from += BATCH_SIZE) {
    for (const target of targets.keys()) batches.push({ target, from, to: Math.min(runsPerTarget, from + BATCH_SIZE) });
  }
  const results = new Map<Batch, VerdictTally>();
  let next = 0;
  const runWorker = (): Promise<void> =>
    new Promise((resolve, reject) => {
      const worker = new Worker(new URL(import.meta.url), { workerData: options, argv: [] });
      const dispatchNext = (): void => {
        const batch = batches[next++];
        if (batch === undefined) worker.terminate().then(() => resolve(), reject);
        else worker.postMessage(batch);
        current = batch;
      };
      let current: Batch | undefined;
      worker.on('error', reject);
      worker.on('message', (result: VerdictTally) => {
        if (current !== undefined) results.set(current, result);
        showProgress(results.size, batches.length);
        dispatchNext();
      });
      dispatchNext();
    });
  await Promise.all(Array.from({ length: options.jobs }, runWorker));
  process.exitCode = printReport(targets, batches, results) ? 0 : 1;
}

function showProgress(done: number, all: number): void {
  if (!process.stderr.isTTY) return;
  process.stderr.write(done === all ? '\r\x1b[K' : `\r${Math.floor((done / all) * 100)} %`);
}

/** Prints the results. Returns true if there were no mismatches. */
function printReport(
  targets: readonly OracleTarget[],
  batches: readonly Batch[],
  results: ReadonlyMap<Batch, VerdictTally>,
): boolean {
  const tallyOf = (target: number): VerdictTally =>
    batches
      .filter((batch) => batch.target === target)
      .reduce((total, batch) => mergeTallies(total, results.get(batch) ?? EMPTY_TALLY), EMPTY_TALLY);
  const line = (name: string, t: VerdictTally): string =>
    [name.padEnd(38), t.histories, t.valid, t.invalid, t.undecided, t.mismatches.length]
      .map((cell) => String(cell).padStart(11))
      .join('');
  const tallies = targets.map((_, i) => tallyOf(i));
  process.stdout.write(
    `${['model on type'.padEnd(38), 'histories', 'valid', 'invalid', 'undecided', 'wrong'].map((cell) => cell.padStart(11)).join('')}\n`,
  );
  targets.forEach(({ model, type }, i) => {
    process.stdout.write(`${line(`${model} on ${type}`, tallies[i] ?? EMPTY_TALLY)}\n`);
  });
  const total = tallies.reduce(mergeTallies, EMPTY_TALLY);
  process.stdout.write(`${line('all', total)}\n`);
  for (const failure of tallies.flatMap(({ mismatches: mismatch }) => mismatch.slice(0, 3)))
    process.stdout.write(`\n${formatMismatch(failure)}\n`);
  return total.mismatches.length === 0;
}

if (isMainThread) await main();
else {
  const options = workerData as CliOptions;
  const targets = selectTargets(options);
  parentPort?.on('message', ({ target, from, to }: Batch) => {
    parentPort?.postMessage(crossCheckBatch(realCheckers, targets[target] as OracleTarget, options.seed, from, to));
  });
}
