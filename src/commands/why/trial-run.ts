import type { Statement } from '../../lang/statement.ts';
import type { SessionInternals, TimelineEntry } from '../../session/command.ts';
import { withStaleness } from '../../session/missed-writes.ts';
import { renumberCommandReference } from '../../session/renumber.ts';
import { EVENTS_PER_SLICE } from '../../session/time-slice.ts';
import type { CommandReply } from '../../session/types.ts';
import { findPendingWork, findScheduledWork } from '../../sim/idle-skip.ts';
import type { ResultRecord } from '../../view/view-model.ts';
import { parseCommands } from './edit-statement.ts';

/** Executing a command costs about as much as this many events. */
export const EVENTS_PER_COMMAND = 150;

/** The events that some replays may still run. A share also spends from the budget it is part of. */
export class ReplayBudget {
  /** True once a replay has been skipped or stopped for lack of events. */
  reachedLimit = false;
  private events: number;
  private readonly whole: ReplayBudget | undefined;

  constructor(events: number, whole?: ReplayBudget) {
    this.events = events;
    this.whole = whole;
  }

  /** True if that many events remain. Otherwise records that the limit was reached. */
  allows(events: number): boolean {
    const allowed = (this.whole?.allows(events) ?? true) && events <= this.events;
    this.reachedLimit ||= !allowed;
    return allowed;
  }

  spend(events: number): void {
    this.events -= events;
    this.whole?.spend(events);
  }

  get nextSlice(): number {
    return Math.min(EVENTS_PER_SLICE, this.events, this.whole?.nextSlice ?? EVENTS_PER_SLICE);
  }
}

/**
 * Runs a statement on a forked session, yielding periodically. Returns undefined if the budget ran
 * out or `isDecided` became true first.
 */
function* runWithin(
  branch: SessionInternals,
  statement: Statement,
  budget: ReplayBudget,
  isDecided?: () => boolean,
): Generator<void, CommandReply | undefined> {
  if (!budget.allows(EVENTS_PER_COMMAND)) return undefined;
  budget.spend(EVENTS_PER_COMMAND);
  const job = branch.execute(statement);
  while (isDecided?.() !== true && budget.allows(1)) {
    const slice = budget.nextSlice;
    const before = branch.state.world.events;
    const step = job.step(slice);
    // An unfinished command used its whole slice, even if that was on a copy of the cluster.
    budget.spend(step.done ? Math.max(0, branch.state.world.events - before) : slice);
    yield;
    if (step.done) return step.reply;
  }
  return undefined;
}

export function tryCommandLine(
  branch: SessionInternals,
  line: string,
  budget: ReplayBudget,
): Generator<void, ResultRecord | undefined> {
  return tryStatements(branch, parseCommands(branch, line), budget);
}

/**
 * Runs statements on a forked session. Returns the last result, or undefined if a statement was
 * rejected or the budget ran out.
 */
export function* tryStatements(
  branch: SessionInternals,
  statements: readonly Statement[],
  budget: ReplayBudget,
): Generator<void, ResultRecord | undefined> {
  let last: ResultRecord | undefined;
  for (const statement of statements) {
    const reply = yield* runWithin(branch, statement, budget);
    if (reply === undefined || reply.problem !== undefined) return undefined;
    last = reply.rows.at(-1);
  }
  return withStaleness(branch.state, last);
}

/**
 * Repeats commands on a forked session and maps their original numbers to the new ones. Commands
 * that no longer apply, such as the restart of a running node, are rejected and skipped. Stops once
 * operation `until` has its result. Returns undefined if the budget ran out or a command had been
 * cut short by `rewind`.
 */
export function* replayEntries(
  branch: SessionInternals,
  entries: readonly TimelineEntry[],
  budget: ReplayBudget,
  until: number | undefined,
): Generator<void, ReadonlyMap<number, number> | undefined> {
  const numbers = new Map<number, number>();
  const isDecided = (): boolean =>
    until !== undefined && branch.state.results.get(numbers.get(until) ?? until) !== undefined;
  for (const entry of entries) {
    if (entry.untilUs !== undefined) return undefined;
    const statement = renumberCommandReference(entry.statement, (n) => numbers.get(n) ?? n);
    const reply = yield* runWithin(branch, statement, budget, isDecided);
    if (reply === undefined) return isDecided() ? numbers : undefined;
    numbers.set(entry.n, reply.n);
    if (isDecided()) break;
  }
  return numbers;
}

export const listAddedCommands = (session: SessionInternals, branch: SessionInternals): readonly number[] =>
  branch.path().flatMap(({ n }) => (n > session.commands ? [n] : []));

/** The timeline up to the command during which operation `n` finished, or all of it if pending. */
export function entriesUntilResult(session: SessionInternals, n: number): readonly TimelineEntry[] {
  const path = session.path();
  const result = session.state.results.get(n);
  const last = path.findIndex(
    (entry) => result !== undefined && entry.n >= n && entry.endUs >= result.atUs + result.tookUs,
  );
  return last < 0 ? path : path.slice(0, last + 1);
}

/** True if one operation was so much faster than another that the difference is worth reporting. */
export function isFaster(result: ResultRecord, other: ResultRecord): boolean {
  return result.tookUs * 1.5 <= other.tookUs;
}

/** True if nothing is left to happen in the cluster, so that more time would change nothing. */
export function isSettled({ state: { world } }: SessionInternals): boolean {
  return findPendingWork(world) === undefined && findScheduledWork(world) === undefined;
}
