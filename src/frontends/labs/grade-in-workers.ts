import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import { Problem } from '../../core/problem.ts';
import { formatThousands } from '../../hunt/report.ts';
import { type Grade, mergeGrades, RANDOM_RUNS, stoppedGrade } from '../../labs/grading/grade.ts';
import { clearHeapOptions } from '../io/memory-guard.ts';
import { errorCodeOf } from '../io/output.ts';
import { ProgressMeter } from '../io/progress-meter.ts';
import { type GradeMessage, type GradeRequest, type GradeWorkerData, LAST_FAILURE_GONE } from './grade-worker.ts';
import { cpuTimeMs, MAX_STEP_MS } from './sandbox.ts';
import { SharedRuns } from './shared-runs.ts';

// Grades a file in worker threads. Thread 0 starts alone, with the lab's scripts, and more join it if the first
// random runs pass. They take the numbers of their runs from `SharedRuns`, and publish there which step (one
// handler of the learner's code) they are in. The main thread polls that, to show progress and to notice a
// step that never ends.

/** With these limits, all threads together stay under 1 GB. */
const MAX_THREADS = 3;
const RESOURCE_LIMITS = { maxOldGenerationSizeMb: 260, maxYoungGenerationSizeMb: 48 };
/** Most bugs show before this run, and until then more threads would only slow the first one's start. */
const RUNS_BEFORE_MORE_THREADS = 150;
const POLL_INTERVAL_MS = 50;

export interface GradeControl {
  readonly signal?: AbortSignal;
  readonly onLastFailureGone?: () => void;
}

/** Resolves to undefined if `signal` aborts the grading. */
export async function gradeInWorkers(
  request: GradeRequest,
  { signal, onLastFailureGone }: GradeControl = {},
): Promise<Grade | Problem | undefined> {
  clearHeapOptions();
  const threads = Math.min(MAX_THREADS, availableParallelism());
  const runs = SharedRuns.create(threads);
  const meter = new GradeProgressMeter(process.stderr);
  const first = new GradeThread(request, runs, 0, () => {
    meter.clear();
    onLastFailureGone?.();
  });
  const started = [first];
  const timer = setInterval(() => {
    meter.show(runs);
    for (const thread of started) thread.checkProgress();
    while (started.length < threads && needsMoreThreads(runs))
      started.push(new GradeThread(request, runs, started.length));
  }, POLL_INTERVAL_MS);
  const aborted = new Promise<undefined>((resolve) => signal?.addEventListener('abort', () => resolve(undefined)));
  try {
    // No thread starts once the first has finished.
    const results = await Promise.race([
      aborted,
      first.result.then(() => Promise.all(started.map(({ result }) => result))),
    ]);
    // A thread returns a grade, or the fields of a `Problem` if the file does not compile.
    const [problem] = results?.filter((result) => 'what' in result) ?? [];
    if (problem !== undefined) return new Problem(problem.what, problem.remedy);
    return results?.filter((result) => 'passed' in result).reduce(mergeGrades);
  } finally {
    clearInterval(timer);
    meter.clear();
    for (const thread of started) thread.terminate();
  }
}

const needsMoreThreads = (runs: SharedRuns): boolean =>
  runs.taken > RUNS_BEFORE_MORE_THREADS && runs.taken < RANDOM_RUNS && !runs.hasFailed;

/** A worker, which can be stopped even inside one call of a built-in function, such as a regular expression. */
class GradeThread {
  readonly result: Promise<GradeMessage>;
  private readonly worker: Worker;
  private readonly runningStep: () => number;
  /** Ends the handing out of runs, and resolves `result` with a failed grade. */
  private stop: (cause: string) => void = () => {};
  /** The step that the thread was last seen in, or 0 for none, and the processor time when that step was first seen. */
  private last = { step: 0, cpuMs: 0 };

  constructor(request: GradeRequest, runs: SharedRuns, thread: number, onLastFailureGone?: () => void) {
    this.runningStep = () => runs.stepOf(thread);
    this.worker = new Worker(new URL('./cli.js', import.meta.url), {
      argv: ['lab-worker'],
      workerData: { ...request, cells: runs.cells, thread } satisfies GradeWorkerData,
      resourceLimits: RESOURCE_LIMITS,
    });
    this.result = new Promise((resolve, reject) => {
      this.stop = (cause) => {
        runs.stop();
        resolve(stoppedGrade(`${request.code.file}: ${cause}`));
      };
      this.worker.on('message', (message) =>
        message === LAST_FAILURE_GONE ? onLastFailureGone?.() : resolve(message),
      );
      this.worker.on('error', (error) =>
        errorCodeOf(error) === 'ERR_WORKER_OUT_OF_MEMORY' ? this.stop('the code ran out of memory') : reject(error),
      );
      this.worker.on('exit', (code) => reject(new Error(`a grading thread exited unexpectedly (${code})`)));
    });
    // An error is reported when the result is awaited, and is of no interest after an abort.
    this.result.catch(() => runs.stop());
  }

  /**
   * Goes by processor time, so that a busy machine stops nothing. The sandbox's own limit is lower, and
   * its error can name the line. But that limit is checked only at the code's loops and calls.
   */
  checkProgress(): void {
    const step = this.runningStep();
    if (step === 0 || step !== this.last.step) this.last = { step, cpuMs: cpuTimeMs() };
    else if (cpuTimeMs() - this.last.cpuMs > 2 * MAX_STEP_MS)
      this.stop('one call ran without stopping; is a regular expression too slow?');
  }

  terminate(): void {
    void this.worker.terminate();
  }
}

class GradeProgressMeter extends ProgressMeter {
  show({ hasFailed, taken }: SharedRuns): void {
    this.draw(
      hasFailed
        ? 'found a failure; shortening it'
        : `${formatThousands(taken)} of ${formatThousands(RANDOM_RUNS)} random runs`,
    );
  }
}
