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
const BATCH_SIZE = 16;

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
  private readonly currentRuns: Int32Array;
  /** The batches in progress, by worker index. */
  private readonly activeBatches = new Map<number, RunBatch>();
  private nextRun = 0;
  /** Runs with this number or higher are not needed. */
  private limit: number;
  /** True once the pool has finished, after which worker exits are expected. */
  private finished = false;
  private resolve: () => void = () => {};

  constructor(hunt: HuntConfig, results: RunResultCollector, jobs: number) {
    this.hunt = hunt;
    this.results = results;
    this.limit = hunt.bounds.runs;
    this.currentRuns = new Int32Array(new SharedArrayBuffer(4 * jobs));
  }

  /** Resolves when all needed runs have completed, or when `stop` is called. */
  async run(task: HuntTask, entry: WorkerEntryPoint = DEFAULT_WORKER_ENTRY): Promise<void> {
    await new Promise<void>((resolve) => {
      this.resolve = () => {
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
    this.resolve();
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
    if (from >= 0) {
      const last = results.at(-1);
      if (last !== undefined && ('error' in last || last.found !== undefined))
        this.limit = Math.min(this.limit, from + results.length);
      this.results.add(
        from,
        results.map((serialized) => deserializeRunResult(this.hunt, serialized)),
      );
    }
    if (this.results.end !== undefined) this.limit = 0;
    if (this.nextRun < this.limit) {
      const batch = { from: this.nextRun, to: Math.min(this.nextRun + BATCH_SIZE, this.limit) };
      this.nextRun = batch.to;
      this.activeBatches.set(index, batch);
      worker.postMessage(batch);
    } else if (this.activeBatches.size === 0 || this.results.end !== undefined) this.resolve();
  }

  /** Handles an unexpected worker exit, caused by running out of memory or by an uncaught error. */
  private onWorkerFailure(index: number, message: string): void {
    if (this.finished) return;
    const run = this.currentRuns[index] ?? 0;
    this.activeBatches.delete(index);
    this.limit = 0;
    this.results.end ??= { kind: 'broken', at: run + 1, error: message };
    this.resolve();
  }
}
