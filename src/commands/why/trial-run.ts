import { isProblem } from '../../core/problem.ts';
import type { Statement } from '../../lang/statement.ts';
import type { SessionInternals, TimelineEntry } from '../../session/command.ts';
import { renumberCommandReference } from '../../session/renumber.ts';
import { EVENTS_PER_SLICE } from '../../session/time-slice.ts';
import type { ResultRecord } from '../../view/view-model.ts';

/**
 * Runs statements on a forked session, yielding periodically. Returns the last result, or undefined
 * if a statement was rejected or `maxEvents` was exceeded.
 */
function* tryStatements(
  branch: SessionInternals,
  statements: readonly Statement[],
  maxEvents: number,
): Generator<void, ResultRecord | undefined> {
  let last: ResultRecord | undefined;
  let remaining = maxEvents;
  for (const statement of statements) {
    const job = branch.execute(statement);
    let step = job.step(EVENTS_PER_SLICE);
    for (; !step.done && remaining > 0; step = job.step(EVENTS_PER_SLICE)) {
      remaining -= EVENTS_PER_SLICE;
      yield;
    }
    if (!step.done || step.reply.problem !== undefined) return undefined;
    last = step.reply.rows.at(-1);
    yield;
  }
  return last;
}

/** Parses a line and runs it with `tryStatements`. */
export function* tryCommandLine(branch: SessionInternals, line: string, maxEvents: number): Generator<void, ResultRecord | undefined> {
  const statements = branch.parse(line);
  return isProblem(statements) ? undefined : yield* tryStatements(branch, statements, maxEvents);
}

/**
 * Repeats commands on a forked session and maps their original numbers to the new ones. Commands
 * that no longer apply, such as the restart of a running node, are rejected and skipped. Returns
 * undefined if `maxEvents` was exceeded or a command had been cut short by `rewind`.
 */
export function* replayEntries(
  branch: SessionInternals,
  entries: readonly TimelineEntry[],
  maxEvents: number,
): Generator<void, ReadonlyMap<number, number> | undefined> {
  const numbers = new Map<number, number>();
  const limit = branch.state.world.events + maxEvents;
  for (const entry of entries) {
    if (entry.untilUs !== undefined) return undefined;
    const job = branch.execute(renumberCommandReference(entry.statement, (n) => numbers.get(n) ?? n));
    let step = job.step(EVENTS_PER_SLICE);
    for (; !step.done; step = job.step(EVENTS_PER_SLICE)) {
      if (step.events > limit) return undefined;
      yield;
    }
    numbers.set(entry.n, step.reply.n);
    yield;
  }
  return numbers;
}

/** The timeline up to the command during which operation `n` finished, or all of it if pending. */
export function entriesUntilResult(session: SessionInternals, n: number): readonly TimelineEntry[] {
  const path = session.path();
  const result = session.state.results.get(n);
  const last = path.findIndex((entry) => result !== undefined && entry.n >= n && entry.endUs >= result.atUs + result.tookUs);
  return last < 0 ? path : path.slice(0, last + 1);
}
