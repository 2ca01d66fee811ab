import { Worker } from 'node:worker_threads';
import type { RunResultCollector } from '../../hunt/result-collector.ts';
import type { HuntConfig } from '../../hunt/run-trials.ts';
import {
  type BatchResult,
  deserializeRunResult,
  type HuntTask,
  type HuntWorkerData,
  type RunBatch,
} from './worker-messages.ts';

/** Runs per batch: enough to make messaging cheap, and few enough to stop quickly. */
export const BATCH_SIZE = 16;

/** Workers run the CLI bundle itself with a hidden subcommand. */
const DEFAULT_WORKER_ENTRY: WorkerEntryPoint = { file: new URL('./cli.js', import.meta.url), argv: ['hunt-worker'] };

export interface WorkerEntryPoint {
  readonly file: URL;
  readonly argv: readonly string[];
}

/**
 * Distributes the runs of a hunt over worker threads. Batches are assigned in order, and none after
 * a run that ended the hunt. All earlier runs still complete, so the result does not depend on
 * thread scheduling.
 */
export class WorkerPool {
  private readonly hunt: HuntConfig;
  private readonly results: RunResultCollector;
  private readonly workers: Worker[] = [];
  /** Each worker's current run, in shared memory, so that it is known even if the worker dies. */
  private readonly currentRuns: Int32Array;
  /** The batches in progress, by worker index. */
  private readonly activeBatches = new Map<number, RunBatch>();
  private nextRun = 0;
  /** Runs with this number or higher are not needed. It only ever falls. */
  private limit: number;
  /** True once the pool has finished, after which worker exits are expected. */
  private finished = false;
  /** Sets `finished`, and lets `run` return. */
  private finish: () => void = () => {};

  constructor(hunt: HuntConfig, results: RunResultCollector, jobs: number) {
    this.hunt = hunt;
    this.results = results;
    this.limit = hunt.bounds.runs;
    this.currentRuns = new Int32Array(new SharedArrayBuffer(4 * jobs));
  }

  /** Resolves when all needed runs have completed, or when `stop` is called. */
  async run(task: HuntTask, entry: WorkerEntryPoint = DEFAULT_WORKER_ENTRY): Promise<void> {
    await new Promise<void>((resolve) => {
      this.finish = () => {
        this.finished = true;
        resolve();
      };
      for (let index = 0; index < this.currentRuns.length; index++) this.start(index, task, entry);
    });
    await Promise.all(this.workers.map((worker) => worker.terminate()));
  }

  /** Stops assigning batches, without waiting for those in progress. */
  stop(): void {
    this.limit = 0;
    this.finish();
  }

  private start(index: number, task: HuntTask, { file, argv }: WorkerEntryPoint): void {
    const worker = new Worker(file, {
      argv: [...argv],
      workerData: { ...task, currentRuns: this.currentRuns, index } satisfies HuntWorkerData,
    });
    this.workers.push(worker);
    worker.on('message', (result: BatchResult) => this.onBatchResult(index, worker, result));
    worker.on('error', (error) => this.onWorkerFailure(index, error.stack ?? error.message));
    worker.on('exit', (code) => this.onWorkerFailure(index, `the worker thread exited unexpectedly (${code})`));
  }

  private onBatchResult(index: number, worker: Worker, { from, results }: BatchResult): void {
    this.activeBatches.delete(index);
    // `WORKER_READY` is negative.
    if (from >= 0) {
      const last = results.at(-1);
      const endsHunt = last !== undefined && ('error' in last || last.found !== undefined);
      // Earlier batches must still complete, because one of them may end the hunt sooner.
      if (endsHunt) this.limit = Math.min(this.limit, from + results.length);
      this.results.add(
        from,
        results.map((serialized) => deserializeRunResult(this.hunt, serialized)),
      );
    }

    // The collector counts runs in order, and sets `end` once the outcome is certain.
    const isDecided = this.results.end !== undefined;
    if (isDecided) this.limit = 0;
    if (this.nextRun < this.limit) this.assignBatch(index, worker);
    else if (this.activeBatches.size === 0 || isDecided) this.finish();
  }

  private assignBatch(index: number, worker: Worker): void {
    const batch = { from: this.nextRun, to: Math.min(this.nextRun + BATCH_SIZE, this.limit) };
    this.nextRun = batch.to;
    this.activeBatches.set(index, batch);
    worker.postMessage(batch);
  }

  /** Handles an unexpected worker exit, caused by running out of memory or by an uncaught error. */
  private onWorkerFailure(index: number, message: string): void {
    if (this.finished) return;
    const run = this.currentRuns[index] ?? 0;
    this.activeBatches.delete(index);
    this.limit = 0;
    this.results.end ??= { kind: 'broken', at: run + 1, error: message };
    this.finish();
  }
}
