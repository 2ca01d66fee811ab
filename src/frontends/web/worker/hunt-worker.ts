import { runHuntTask } from '../../../commands/hunt/offloaded-task.ts';
import type { HuntTask } from '../../../session/hunt-offload.ts';
import { loadSystems } from '../../../systems/index.ts';

const PROGRESS_EVERY_MS = 50;

/** The page and its workers run the same bundle. */
export const isWorker = (): boolean => typeof document === 'undefined';

/** A worker's entry point. A hunt blocks its worker, so the page cancels by terminating it. */
export function serveHunts(): void {
  // Unlike an unhandled rejection, `reportError` reaches the page's error listener.
  self.addEventListener(
    'message',
    ({ data }: MessageEvent<HuntTask>) => void hunt(data).catch((error) => reportError(error)),
  );
}

async function hunt(task: HuntTask): Promise<void> {
  await loadSystems(task.system);
  let nextReportMs = 0;
  for (const status of runHuntTask(task)) {
    const nowMs = performance.now();
    if (status.state === 'running' && nowMs < nextReportMs) continue;
    nextReportMs = nowMs + PROGRESS_EVERY_MS;
    self.postMessage(status);
  }
}
