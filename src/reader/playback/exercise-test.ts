import { statementsOf } from '../../book/command-lines.ts';
import { runStatement } from '../../book/run/statements.ts';
import type { CommandLine, Task } from '../../book/types.ts';
import type { SessionApi } from '../../session/types.ts';
import { type Block, type Line, styled, textBlock } from '../../view/block.ts';
import { summarizeResult } from '../../view/operation-result.ts';

/**
 * Runs the commands that test an exercise, and lists them with the results of operations and checks.
 * Faults and waits share a row. The checklist already shows the expectations.
 */
export function* showExerciseTest(session: SessionApi, lines: readonly CommandLine[]): Task<readonly Block[]> {
  const rows: Line[] = [];
  let steps: string[] = [];
  const addSteps = (): void => {
    if (steps.length > 0) rows.push([styled(steps.join('; '), 'command')]);
    steps = [];
  };
  for (const statement of statementsOf(lines)) {
    const reply = yield* runStatement(session, statement);
    // A command that does not apply to this solution is rejected, and is no part of the test.
    if (statement.verb === 'expect' || reply.problem !== undefined) continue;
    const row = reply.rows.find(({ n }) => n === reply.n);
    const [result] = row?.client !== undefined || statement.verb === 'check' ? summarizeResult(reply, row, session.overview(), true) : [];
    if (result === undefined) steps.push(statement.text);
    else {
      addSteps();
      rows.push([styled(statement.text, 'command'), '  ', ...result]);
    }
  }
  addSteps();
  return rows.length === 0 ? [] : [textBlock([styled('The test then ran:', 'accent')]), ...rows.map((row) => textBlock(row))];
}
