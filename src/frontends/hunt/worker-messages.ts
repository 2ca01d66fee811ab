import type { RunOrError } from '../../hunt/result-collector.ts';
import type { HuntConfig, HuntCounterexample } from '../../hunt/run-trials.ts';
import type { HuntRequest } from '../../hunt/search.ts';
import type { Code } from '../labs/index.ts';

/** Messages between the main thread and the hunt workers. They must be plain, cloneable data. */

/** A worker loads `code` and parses `request` in the same way as the main thread. */
export interface HuntTask {
  readonly request: HuntRequest;
  readonly code?: Code | undefined;
}

/** A worker's start-up data. */
export interface HuntWorkerData extends HuntTask {
  /** Shared memory in which each worker stores the number of its current run. */
  readonly currentRuns: Int32Array;
  readonly index: number;
}

/** A range of zero-based run numbers, from `from` (inclusive) to `to` (exclusive). */
export interface RunBatch {
  readonly from: number;
  readonly to: number;
}

/** A worker's first message has this `from` and no results. It asks for the first batch. */
export const WORKER_READY = -1;

/** The results of a batch, up to the first counterexample or error. */
export interface BatchResult {
  readonly from: number;
  readonly results: readonly SerializedRunResult[];
}

type FailedRun = Extract<RunOrError, { readonly error: string }>;
type CompletedRun = Exclude<RunOrError, FailedRun>;

/** A run's result without the system definition, whose functions cannot be sent between threads. */
export type SerializedRunResult =
  | FailedRun
  | (Omit<CompletedRun, 'found'> & { readonly found: SerializedCounterexample | undefined });

/** A hunt's setups differ in their number of nodes, so that number and the seed are enough to restore `setup`. */
interface SerializedCounterexample extends Omit<HuntCounterexample, 'setup'> {
  readonly nodes: number;
  readonly seed: number;
}

export function serializeRunResult(result: RunOrError): SerializedRunResult {
  if ('error' in result) return result;
  const { found } = result;
  if (found === undefined) return { ...result, found };
  const { setup, ...rest } = found;
  return { ...result, found: { ...rest, nodes: setup.nodes.length, seed: setup.seed } };
}

export function deserializeRunResult({ clusters }: HuntConfig, serialized: SerializedRunResult): RunOrError {
  if ('error' in serialized) return serialized;
  const { found } = serialized;
  if (found === undefined) return { ...serialized, found };
  const { nodes, seed, ...rest } = found;
  const setup = clusters.setups.find((candidate) => candidate.nodes.length === nodes);
  if (setup === undefined) throw new Error(`this hunt has no setup with ${nodes} nodes`);
  return { ...serialized, found: { ...rest, setup: { ...setup, seed } } };
}
