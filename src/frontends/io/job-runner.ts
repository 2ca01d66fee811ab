import { EVENTS_PER_SLICE } from '../../session/time-slice.ts';
import type { CommandJob, CommandReply, JobProgress } from '../../session/types.ts';
import { formatJobProgress } from '../../view/job-progress.ts';
import { ProgressMeter } from './progress-meter.ts';

/** The longest time that a computation may block key and signal handling. */
const YIELD_INTERVAL_MS = 10;
/** Commands that finish sooner than this show no progress. */
const PROGRESS_AFTER_MS = 300;

/** Receives the progress of a running command and can cancel it. */
export interface JobObserver {
  /** Returns true to cancel the command and roll it back. */
  shouldCancel(): boolean;
  /** Called about every 10 ms once a command has run for 300 ms of wall-clock time. */
  onProgress?(progress: JobProgress): void;
  /** Called when the command ends, so that the progress display can be cleared. */
  onFinish?(): void;
}

let lastYieldMs = 0;

/** Lets pending keys and signals be handled, at most once per `YIELD_INTERVAL_MS`. */
export async function yieldToEventLoop(): Promise<void> {
  const nowMs = performance.now();
  if (nowMs - lastYieldMs < YIELD_INTERVAL_MS) return;
  await new Promise<void>((resolve) => setImmediate(resolve));
  lastYieldMs = performance.now();
}

/** Blocks the thread, for waits during which no other callback may run. */
export function sleepSync(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}

/** Runs a job to completion in slices. Returns undefined if the observer cancelled it. */
export async function runJob(job: CommandJob, observer: JobObserver): Promise<CommandReply | undefined> {
  const startMs = performance.now();
  try {
    for (;;) {
      await yieldToEventLoop();
      if (observer.shouldCancel()) {
        job.cancel();
        return undefined;
      }
      const step = job.step(EVENTS_PER_SLICE);
      if (step.done) return step.reply;
      await step.waitingFor;
      if (performance.now() - startMs > PROGRESS_AFTER_MS) observer.onProgress?.(step);
    }
  } finally {
    observer.onFinish?.();
  }
}

/** Shows the progress of simulator jobs. It adds no delay, because `runJob` has its own. */
export class JobProgressMeter extends ProgressMeter {
  constructor(stream: NodeJS.WriteStream) {
    super(stream, 0);
  }

  show(progress: JobProgress, cancelHint: string): void {
    this.draw(formatJobProgress(progress), cancelHint);
  }
}
