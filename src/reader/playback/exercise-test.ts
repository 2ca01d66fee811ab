import { statementsOf } from '../../book/command-lines.ts';
import { runStatement } from '../../book/run/statements.ts';
import type { CommandLine, Task } from '../../book/types.ts';
import { commandNamed } from '../../commands/index.ts';
import type { SessionApi } from '../../session/types.ts';
import { type Block, type Line, styled, textBlock } from '../../view/block.ts';
import { summarizeOutcome, summarizeResult } from '../../view/operation-result.ts';

/** A command with its result, or several faults and waits, which have none. */
interface TestRow {
  readonly commands: string;
  readonly result?: Line | undefined;
  /** True for a command that only ends a fault or lets time pass. */
  readonly isHousekeeping?: boolean;
}

const NO_ANSWER_YET: Line = [styled('no answer when the test ends', 'unknown')];

/**
 * Runs the commands that test an exercise, and lists them with the results of operations and
 * checks. The checklist already shows the expectations. The repairs and waits with which a test
 * opens only bring every attempt to the same starting point, and are left out.
 */
export function* showExerciseTest(session: SessionApi, lines: readonly CommandLine[]): Task<readonly Block[]> {
  // By command number, so that a background operation gets its result when it ends.
  const rows = new Map<number, TestRow>();
  for (const statement of statementsOf(lines)) {
    const reply = yield* runStatement(session, statement);
    // A command that does not apply to this solution is rejected, and is no part of the test.
    if (statement.verb === 'expect' || reply.problem !== undefined) continue;
    const own = reply.rows.find(({ n }) => n === reply.n);
    const [summary] =
      own?.client !== undefined || statement.verb === 'check'
        ? summarizeResult(reply, own, session.overview(), true)
        : [];
    const command = own?.client === undefined && !statement.background ? commandNamed(reply.statement.verb) : undefined;
    const isHousekeeping = command?.repairs === true || command?.group === 'time';
    rows.set(reply.n, {
      commands: statement.text,
      result: statement.background ? NO_ANSWER_YET : summary,
      isHousekeeping,
    });
    for (const ended of reply.rows) {
      const row = rows.get(ended.n);
      if (row?.result === NO_ANSWER_YET && ended.pending !== true)
        rows.set(ended.n, { ...row, result: summarizeOutcome(ended, true) });
    }
  }
  const all = [...rows.values()];
  const start = all.findIndex(({ isHousekeeping }) => isHousekeeping !== true);
  const shown = joinSteps(all.slice(Math.max(0, start))).map(({ commands, result }) =>
    textBlock([styled(commands, 'command'), ...(result === undefined ? [] : ['  ', ...result])]),
  );
  return shown.length === 0 ? [] : [textBlock([styled('The test ran:', 'accent')]), ...shown];
}

function joinSteps(rows: readonly TestRow[]): readonly TestRow[] {
  const joined: TestRow[] = [];
  for (const row of rows) {
    const last = joined.at(-1);
    if (last === undefined || last.result !== undefined || row.result !== undefined) joined.push(row);
    else joined[joined.length - 1] = { commands: `${last.commands}; ${row.commands}` };
  }
  return joined;
}
