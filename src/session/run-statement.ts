import type { Problem } from '../core/problem.ts';
import type { Statement } from '../lang/statement.ts';
import type { ResolvedStatement } from './command.ts';
import { EVENTS_PER_SLICE } from './time-slice.ts';
import type { CommandReply, FileAccess, JobProgress, SessionApi } from './types.ts';

/** Runs one statement. If the task is cancelled with `return()`, the command is rolled back. */
export function* runStatement(
  session: SessionApi,
  statement: Statement,
  line?: number,
  events = EVENTS_PER_SLICE,
  saveTo?: FileAccess,
): Generator<JobProgress, CommandReply, void> {
  const job = session.execute(statement, line, saveTo);
  let ended = false;
  try {
    for (;;) {
      const step = job.step(events);
      if (step.done) {
        ended = true;
        return step.reply;
      }
      yield step;
    }
  } finally {
    if (!ended) job.cancel();
  }
}

/** These bound the time that a dry run adds to an error message. */
const DRY_RUN_LIMITS = { statements: 200, events: 20_000 };

/** Runs the statements that change the cluster on a fork. Undefined if that would take long. */
export function dryRun(
  session: SessionApi,
  statements: readonly Statement[],
): { fork: SessionApi; problems: Problem[] } | undefined {
  const changes = statements.filter(
    (statement) => (statement as Partial<ResolvedStatement>).command?.changes !== 'view',
  );
  if (changes.length > DRY_RUN_LIMITS.statements) return undefined;
  const fork = session.fork();
  const problems: Problem[] = [];
  for (const statement of changes) {
    const step = fork.execute(statement).step(DRY_RUN_LIMITS.events);
    if (!step.done) return undefined;
    if (step.reply.problem !== undefined) problems.push(step.reply.problem);
  }
  return { fork, problems };
}
