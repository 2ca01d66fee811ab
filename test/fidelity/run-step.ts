/** Runs one step of a recorded scene in the simulator. */
import { openSession } from '../../src/commands/index.ts';
import { type Cluster, CommandError } from '../../src/library/index.ts';
import type { ResultRow } from '../../src/view/json-types.ts';
import { resultToJson, toPlainJson } from '../../src/view/result-json.ts';
import { executeVerbatim } from '../harness/session-scripts.ts';
import type { Step } from './recordings.ts';

type Result = ReturnType<Cluster['run']>;

/** A command that the simulator refuses has the outcome `invalid`, and one with `&` has its final result. */
export function runStep(simulation: Cluster, steps: readonly Step[], index: number): Result {
  const { command } = steps[index]!;
  try {
    const result = simulation.run(command);
    return command.endsWith('&')
      ? { ...result, pending: undefined, error: undefined, ...finalRow(steps, index) }
      : result;
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    return { command, outcome: 'invalid', error: error.message } as Result;
  }
}

/** The library does not report the end of a background operation, so this runs the scene again in a session. */
function finalRow(steps: readonly Step[], index: number): ResultRow {
  const session = openSession();
  const replies = steps.flatMap(({ command }) => executeVerbatim(session, command));
  const row = replies.flatMap(({ rows }) => rows).findLast(({ n }) => n === replies[index]!.n);
  if (row === undefined) throw new Error(`${steps[index]!.command} never ends`);
  return toPlainJson<ResultRow>(resultToJson(row, undefined));
}
