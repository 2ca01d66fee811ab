import { mapProgress } from '../../core/map-progress.ts';
import { isProblem } from '../../core/problem.ts';
import type { HuntStatus, HuntTask } from '../../session/hunt-offload.ts';
import { openSession } from '../index.ts';
import { prepareHuntTask } from './hunt.ts';
import { runAndReport } from './report-steps.ts';

/** Runs a task that a session has offloaded. The last status that it yields is `done`. */
export function* runHuntTask(task: HuntTask): Generator<HuntStatus, void> {
  const { trackedWrites } = task;
  const hunt = prepareHuntTask(task, openSession(trackedWrites === undefined ? {} : { trackedWrites }));
  if (isProblem(hunt)) throw new Error(`a validated hunt was rejected: ${hunt}`);
  const report = yield* mapProgress(
    runAndReport(hunt),
    ({ progressText }): HuntStatus => ({ state: 'running', progressText }),
  );
  yield { state: 'done', report };
}
