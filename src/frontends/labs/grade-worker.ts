import { parentPort, workerData } from 'node:worker_threads';
import type { Lab } from '../../book/labs.ts';
import { isProblem, type Problem } from '../../core/problem.ts';
import { type Grade, type GradePlan, gradeSolution, stoppedGrade } from '../../labs/grading/grade.ts';
import { createEngine } from '../../labs/runtime/engine.ts';
import type { Code } from './load-code.ts';
import { createSandbox } from './sandbox.ts';
import { SharedRuns } from './shared-runs.ts';

export interface GradeRequest {
  readonly lab: Lab;
  readonly code: Code;
  readonly seed: number;
  readonly lastFailure?: GradePlan['lastFailure'];
}

export interface GradeWorkerData extends GradeRequest {
  readonly cells: SharedRuns['cells'];
  /** Thread 0 also runs the scripts. */
  readonly thread: number;
}

/** Sent before the result, if the script of `lastFailure` passes. */
export const LAST_FAILURE_GONE = 'gone';

/** A worker's result. */
export type GradeMessage = Grade | Pick<Problem, 'what' | 'remedy'>;

/** Does one thread's part of the grading. Returns false if called on the main thread. */
export function runGradeWorker(): boolean {
  parentPort?.postMessage(grade(workerData as GradeWorkerData));
  return parentPort !== null;
}

function grade({ lab, code, seed, lastFailure, cells, thread }: GradeWorkerData): GradeMessage {
  const runs = new SharedRuns(cells);
  const sandbox = createSandbox();
  const engine = createEngine(code.file, code.source, {
    ...sandbox,
    checkResources(step) {
      runs.setStep(thread, step);
      return sandbox.checkResources(step);
    },
    endStep(mayHaveMicrotasks) {
      sandbox.endStep(mayHaveMicrotasks);
      runs.setStep(thread, 0);
    },
  });
  if (isProblem(engine)) return { what: engine.what, remedy: engine.remedy };
  if ('text' in engine) return stoppedGrade(engine.text);
  return gradeSolution(lab, engine, {
    seed,
    hasScripts: thread === 0,
    runs: runs.take(),
    onFailure: () => runs.stop(),
    lastFailure: thread === 0 ? lastFailure : undefined,
    onLastFailureGone: () => parentPort?.postMessage(LAST_FAILURE_GONE),
  });
}
