import { parentPort, workerData } from 'node:worker_threads';
import { isProblem } from '../../core/problem.ts';
import { tryRun } from '../../hunt/search.ts';
import { parseHuntRequest } from './parse-request.ts';
import {
  type BatchResult,
  type HuntWorkerData,
  type RunBatch,
  type SerializedRunResult,
  serializeRunResult,
  WORKER_READY,
} from './worker-messages.ts';

/**
 * A worker's main loop: executes batches of runs until the port closes. Returns false if called on
 * the main thread.
 */
export async function runHuntWorker(): Promise<boolean> {
  const port = parentPort;
  if (port === null) return false;
  const { request, code, currentRuns, index } = workerData as HuntWorkerData;
  if (code !== undefined) (await import('../labs/index.ts')).loadCode(code);
  const hunt = parseHuntRequest(request);
  if (isProblem(hunt)) throw new Error(`a worker could not parse validated hunt options: ${hunt}`);
  await new Promise<void>((resolve) => {
    port.on('close', resolve);
    port.on('message', ({ from, to }: RunBatch) => {
      const results: SerializedRunResult[] = [];
      for (let run = from; run < to; run++) {
        Atomics.store(currentRuns, index, run);
        const result = tryRun(hunt, run);
        results.push(serializeRunResult(result));
        if ('error' in result || result.found !== undefined) break;
      }
      port.postMessage({ from, results } satisfies BatchResult);
    });
    port.postMessage({ from: WORKER_READY, results: [] } satisfies BatchResult);
  });
  return true;
}
