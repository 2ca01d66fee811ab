import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import type { OracleTarget } from '../test-cases.ts';
import { buildCorpus, Corpus, loadCorpus, saveCorpus } from './corpus.ts';
import { type CompiledModule, ModuleLoader } from './module-loader.ts';
import { type Mutant, type MutantResult, MutantRunner } from './mutant-runner.ts';

/** The compiled checkers and settings that each worker receives. */
export interface WorkerSetup {
  readonly root: string;
  /** Modules instrumented with loop guards. */
  readonly guarded: readonly CompiledModule[];
  /** Modules instrumented with loop guards and coverage probes. */
  readonly probed: readonly CompiledModule[];
  readonly sites: number;
  readonly seed: number;
  readonly runs: number;
}

/** The file that caches the test corpus for one model and data type. */
export interface CorpusFile {
  readonly target: OracleTarget;
  readonly file: string;
}

export type WorkerTask =
  | { readonly kind: 'make'; readonly corpusFile: CorpusFile }
  | { readonly kind: 'try'; readonly mutant: Mutant; readonly corpusFiles: readonly CorpusFile[] };

/** A worker's heap limit. The histories of all corpora need about a third of it. */
const MEMORY_MB = 3000;

/**
 * Distributes tasks to worker threads in order. A mutant that exhausts a worker's memory counts as
 * killed.
 */
export async function runInWorkers(
  setup: WorkerSetup,
  jobs: number,
  count: number,
  taskOf: (i: number) => Promise<WorkerTask>,
  done: (i: number, result: MutantResult) => void,
): Promise<void> {
  let next = 0;
  const startWorker = (): Promise<void> =>
    new Promise((resolve, reject) => {
      const worker = new Worker(new URL(import.meta.url), {
        workerData: setup,
        execArgv: [],
        resourceLimits: { maxOldGenerationSizeMb: MEMORY_MB },
      });
      let taskIndex = -1;
      const dispatchNext = (): void => {
        taskIndex = next++;
        if (taskIndex >= count) worker.terminate().then(() => resolve(), resolve);
        else taskOf(taskIndex).then((task) => worker.postMessage(task), reject);
      };
      worker.on('message', (result: MutantResult) => {
        done(taskIndex, result);
        dispatchNext();
      });
      worker.on('error', (error: NodeJS.ErrnoException) => {
        // A mutant may exhaust memory. Any other error is a bug in this harness and must not count
        // as a kill.
        if (error.code !== 'ERR_WORKER_OUT_OF_MEMORY') {
          reject(error);
          return;
        }
        done(taskIndex, { killed: true, reason: error.message, reached: 0, tested: 0 });
        startWorker().then(resolve, reject);
      });
      dispatchNext();
    });
  await Promise.all(Array.from({ length: Math.min(jobs, count) }, startWorker));
}

const EMPTY_RESULT: MutantResult = { killed: false, reason: '', reached: 0, tested: 0 };

function workerMain(setup: WorkerSetup): void {
  const { root, guarded, probed, sites, seed, runs } = setup;
  let coverageLoader: ModuleLoader | undefined;
  let mutantLoader: ModuleLoader | undefined;
  let current: { readonly name: string; readonly runner: MutantRunner } | undefined;
  const make = ({ target, file }: CorpusFile): void => {
    coverageLoader ??= new ModuleLoader(root, probed, sites);
    saveCorpus(file, buildCorpus(coverageLoader, target, seed));
  };
  const corpora = new Map<string, Corpus>();
  const corpusOf = ({ target, file }: CorpusFile): Corpus => {
    const cached = corpora.get(file);
    if (cached !== undefined) return cached;
    const entries = loadCorpus(file);
    if (entries === undefined) throw new Error(`${file} is gone`);
    const corpus = new Corpus(target, seed, entries);
    corpora.set(file, corpus);
    return corpus;
  };
  parentPort?.on('message', (task: WorkerTask) => {
    if (task.kind === 'make') {
      make(task.corpusFile);
      parentPort?.postMessage(EMPTY_RESULT);
      return;
    }
    mutantLoader ??= new ModuleLoader(root, guarded, sites);
    // Mutants arrive file by file, and those of one file use the same corpora, so the runner can be
    // reused.
    const name = task.corpusFiles.map(({ file }) => file).join(' ');
    if (current?.name !== name)
      current = { name, runner: new MutantRunner(mutantLoader, task.corpusFiles.map(corpusOf), runs) };
    parentPort?.postMessage(current.runner.run(task.mutant));
  });
}

if (!isMainThread) workerMain(workerData as WorkerSetup);
