import { availableParallelism } from 'node:os';
import { type HuntOptionName, parseHuntBounds } from '../../commands/hunt/hunt.ts';
import { isProblem, Problem } from '../../core/problem.ts';
import { splitList } from '../../core/shell-words.ts';
import { clipInput, sanitizeForTerminal, toJsonLine } from '../../core/text.ts';
import {
  describeHunt,
  describeNoViolation,
  formatHuntScript,
  formatThousands,
  huntResultToJson,
  wrapAsComment,
} from '../../hunt/report.ts';
import { type HuntTermination, type HuntTotals, RunResultCollector } from '../../hunt/result-collector.ts';
import type { HuntConfig, HuntCounterexample } from '../../hunt/run-trials.ts';
import { type HuntRequest, parseIntegerInRange } from '../../hunt/search.ts';
import { type ShrinkResult, shrink } from '../../hunt/shrink.ts';
import { LEARNER_SYSTEM } from '../../systems/index.ts';
import { quoteForShell, reportProblem } from '../diagnostics.ts';
import { EXIT_CODE } from '../exit-codes.ts';
import { checkWritable, DiskFiles, formatBackupNotice } from '../io/disk-files.ts';
import { yieldToEventLoop } from '../io/job-runner.ts';
import { waitForDrain } from '../io/output.ts';
import { ProgressMeter } from '../io/progress-meter.ts';
import { SignalHandler } from '../io/signals.ts';
import type { Code } from '../labs/index.ts';
import { parseHuntRequest } from './parse-request.ts';
import { BATCH_SIZE, WorkerPool } from './worker-pool.ts';

/** The unvalidated arguments of `cap-tutor hunt`. */
export interface HuntArgs extends Readonly<Partial<Record<HuntOptionName, string>>> {
  readonly property: string;
  readonly system?: string;
  readonly nodes?: string;
  readonly jobs?: string;
  readonly json: boolean;
  readonly output?: string;
  /** The file of `--code`, which has been loaded. */
  readonly code?: Code | undefined;
}

/** Upper limit on worker threads, each of which needs about 50 MB. */
const MAX_JOBS = 64;
/** How often the main thread looks for a signal and updates the progress while the workers search. */
const POLL_INTERVAL_MS = 50;
/** The first `name=value` after a space, and all that follows. The group keeps it in the result of `split`. */
const TRAILING_SETTINGS = /(\s[^\s=]+\s*=.*)/;

/**
 * Searches random runs for a violation of a property. Returns the exit code, which is 1 if a
 * counterexample was found.
 */
export async function runHuntCommand(args: HuntArgs): Promise<number> {
  const bounds = parseHuntBounds(args, '--');
  if (isProblem(bounds)) return reportUsageError(bounds);
  const jobs =
    args.jobs === undefined
      ? Math.min(availableParallelism(), MAX_JOBS)
      : parseIntegerInRange('--jobs', args.jobs, 1, MAX_JOBS);
  if (isProblem(jobs)) return reportUsageError(jobs);
  const request = { property: args.property, cluster: clusterOf(args), bounds };
  const hunt = parseHuntRequest(request);
  if (isProblem(hunt)) return reportUsageError(hunt);
  const outputProblem = args.output === undefined ? undefined : checkWritable(args.output);
  if (outputProblem !== undefined) return reportUsageError(outputProblem);

  const batchCount = Math.ceil(hunt.bounds.runs / BATCH_SIZE);
  return runSearch(hunt, request, Math.min(jobs, batchCount), args);
}

/** The arguments of the `use` command for the hunted cluster, such as `etcd nodes=a,b,c`. */
function clusterOf({ code, system = code === undefined ? 'etcd' : LEARNER_SYSTEM, nodes }: HuntArgs): string {
  if (nodes === undefined) return system;
  // Settings may follow the nodes, as they do in `use`.
  const [names = '', settings = ''] = nodes.split(TRAILING_SETTINGS);
  return `${system} nodes=${splitList(names).join(',')}${settings}`;
}

/** Drops the problem's position, since there is no source line to show it in. */
function reportUsageError(problem: Problem): number {
  return reportProblem(problem.at === undefined ? problem : new Problem(problem.what, problem.remedy));
}

/** Worker threads search, each parsing `request` into its own copy of `hunt`. This thread shrinks what they find. */
async function runSearch(hunt: HuntConfig, request: HuntRequest, jobs: number, args: HuntArgs): Promise<number> {
  const meter = new HuntProgressMeter(process.stderr);
  const signals = new SignalHandler((code) => {
    meter.clear();
    process.exit(code);
  });
  signals.busy = true;
  try {
    if (!args.json)
      await print(
        `# hunting: ${sanitizeForTerminal(describeHunt(hunt))}, seed ${hunt.bounds.seed}, up to ${formatThousands(hunt.bounds.runs)} runs\n`,
      );
    const results = new RunResultCollector(hunt.bounds);
    const pool = new WorkerPool(hunt, results, jobs);
    const progressTimer = setInterval(() => {
      if (signals.exitCode !== undefined) pool.stop();
      meter.showRuns(results.tally, hunt.bounds.runs);
    }, POLL_INTERVAL_MS);
    await pool.run({ request, code: args.code }).finally(() => clearInterval(progressTimer));
    meter.clear();

    // There is no `end` if a signal stopped the pool first.
    const end: HuntTermination = results.end ?? { kind: 'none', because: 'stopped' };
    if (end.kind === 'broken') return reportInternalError(end);
    const shrunk = end.kind === 'found' ? await shrinkCounterexample(hunt, end.found, meter, signals) : undefined;
    meter.clear();
    return await reportResult(hunt, end, results.tally, shrunk, args, signals);
  } finally {
    meter.clear();
    signals.release();
  }
}

function reportInternalError({ at, error }: Extract<HuntTermination, { kind: 'broken' }>): number {
  process.stderr.write(
    `cap-tutor: internal error in run ${at} of this hunt; please report it with the command line\n${error}\n`,
  );
  return EXIT_CODE.internalError;
}

/**
 * Shrinks the counterexample as far as possible. If interrupted, returns the smallest version so
 * far.
 */
async function shrinkCounterexample(
  hunt: HuntConfig,
  found: HuntCounterexample,
  meter: HuntProgressMeter,
  signals: SignalHandler,
): Promise<ShrinkResult> {
  const steps = shrink(hunt, found);
  let current: ShrinkResult = { found, tries: 0, events: 0, originalLength: found.lines.length };
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
    const { best, tries, events } = step.value;
    current = { ...current, found: best, tries, events };
    meter.showShrinking(best.lines.length, tries);
    await yieldToEventLoop();
    if (signals.exitCode !== undefined) return current;
  }
}

/** Saves and prints the outcome, and returns the exit code. `shrunk` is set if a counterexample was found. */
async function reportResult(
  hunt: HuntConfig,
  end: Exclude<HuntTermination, { kind: 'broken' }>,
  tally: HuntTotals,
  shrunk: ShrinkResult | undefined,
  args: HuntArgs,
  signals: SignalHandler,
): Promise<number> {
  const script = end.kind === 'found' && shrunk !== undefined ? formatHuntScript(hunt, end.at, shrunk) : undefined;
  const written =
    script === undefined || args.output === undefined
      ? {}
      : new DiskFiles().write(args.output, `${script.join('\n')}\n`, true);

  if (args.json) await print(`${toJsonLine(huntResultToJson(hunt, end, tally, shrunk))}\n`);
  else {
    const lines = script ?? (end.kind === 'none' ? describeNoViolation(hunt, end, tally).flatMap(wrapAsComment) : []);
    await print(lines.map((line) => `${sanitizeForTerminal(line)}\n`).join(''));
    if (script !== undefined && args.output !== undefined && !isProblem(written))
      await print(formatReplayHint(args.output, args.code));
  }

  // Reported last, so that a failed write does not lose the counterexample.
  if (isProblem(written)) return reportUsageError(written);
  if (written.backup !== undefined) process.stderr.write(formatBackupNotice(written.backup));
  if (signals.exitCode !== undefined) return signals.exitCode;
  return end.kind === 'found' ? EXIT_CODE.checkFailed : EXIT_CODE.ok;
}

async function print(text: string): Promise<void> {
  process.stdout.write(text);
  await waitForDrain(process.stdout);
}

/** Shows the progress of the counterexample search and of shrinking. */
class HuntProgressMeter extends ProgressMeter {
  showRuns({ runs, events }: HuntTotals, total: number): void {
    const perSecond = runs / Math.max(0.001, this.elapsedMs / 1000);
    this.draw(
      `${formatThousands(runs)} of ${formatThousands(total)} runs, ${formatThousands(Math.round(perSecond))} per second, ${formatThousands(events)} events`,
    );
  }

  showShrinking(lines: number, tries: number): void {
    this.draw(`found; shrinking: ${formatThousands(lines)} commands left, ${formatThousands(tries)} attempts`);
  }
}

function formatReplayHint(output: string, code: Code | undefined): string {
  const show = (path: string): string => clipInput(sanitizeForTerminal(path), 200);
  const codeOption = code === undefined ? '' : ` --code ${quoteForShell(show(code.file))}`;
  return `# written to ${show(output)}: cap-tutor run ${quoteForShell(show(output))}${codeOption}\n`;
}
