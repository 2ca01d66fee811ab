import { openSession } from '../../commands/index.ts';
import { isProblem } from '../../core/problem.ts';
import { runToCompletion } from '../../core/run-to-completion.ts';
import { US_PER_MS } from '../../core/units.ts';
import { runStatement } from '../../session/run-statement.ts';
import type { SessionApi } from '../../session/types.ts';
import type { ResultRecord } from '../../view/view-model.ts';

/** Runs command lines in a session and returns the last result. */
export function runCommands(session: SessionApi, lines: readonly string[]): ResultRecord | undefined {
  let last: ResultRecord | undefined;
  for (const line of lines) {
    const statements = session.parse(line);
    if (isProblem(statements)) throw new Error(`${line}: ${statements}`);
    for (const statement of statements) {
      const { problem, rows } = runToCompletion(runStatement(session, statement, undefined, Number.POSITIVE_INFINITY));
      if (problem !== undefined) throw new Error(`${line}: ${problem}`);
      last = rows.at(-1);
    }
  }
  return last;
}

/** Runs command lines and returns the virtual duration of the last command. */
export function measureLatencyMs(session: SessionApi, lines: readonly string[]): number {
  return (runCommands(session, lines)?.tookUs ?? 0) / US_PER_MS;
}

export { openSession };
