import { minOf, sum } from '../core/arrays.ts';
import { Trace } from '../sim/trace.ts';
import type { EventBudget, SessionInternals, TimelineEntry, TracedRun, TraceOptions } from './command.ts';
import type { SessionState } from './state.ts';
import { createSessionState, REPLAY_OVERHEAD_EVENTS, replayCommand, restoreState, timelinePathTo } from './timeline.ts';

// A session runs without a trace. When `why`, `diagram` or `play` needs one, the run is replayed with tracing on.
//
// Two budgets apply. `options.maxEvents` limits the events that are traced, so that the cost of an explanation does not
// grow with the length of the run. `slice` is the number of events that may run before the generator must yield.
//
// Take `set x 1; wait 1h; read x; why`, and suppose that the wait exceeds the limit. The read is traced in full,
// because `why` asks for that. So is the write, which is short. Of the wait, only the first events are traced.

/** The limit is divided into at least this many shares, which leaves some for earlier commands. */
const MIN_BUDGET_SHARES = 4;

/**
 * Chooses the index of the first command to trace, and the limit on events for each command. Tracing only the start of
 * a long wait loses little, because most changes happen early.
 */
function allocateTraceBudget(
  path: readonly TimelineEntry[],
  { maxEvents, traceInFull }: TraceOptions,
): { readonly first: number; readonly perCommand: number } {
  const eventCounts = path.map((entry, i) => Math.max(0, entry.events - (path[i - 1]?.events ?? 0)));
  if (sum(eventCounts) <= maxEvents) return { first: 0, perCommand: Number.POSITIVE_INFINITY };

  // Each command from the first required one on gets an equal share.
  const required = traceInFull.map((entry) => path.indexOf(entry)).filter((i) => i >= 0);
  let first = minOf(required, path.length);
  const sharingCommands = path.length - first;
  const perCommand = Math.floor(maxEvents / Math.max(MIN_BUDGET_SHARES, sharingCommands));

  // What is left goes to the commands before those, latest first.
  let remaining = maxEvents - perCommand * sharingCommands;
  for (; first > 0; first--) {
    const cost = Math.min(perCommand, eventCounts[first - 1] ?? 0);
    if (cost > remaining) break;
    remaining -= cost;
  }
  return { first, perCommand };
}

/**
 * Replays the run with tracing, from the start of the cluster if that fits the limit. Otherwise omits the oldest
 * commands, and traces only the first events of the rest, except for `traceInFull`.
 */
export function* replayWithTrace(
  session: SessionInternals,
  root: SessionState,
  options: TraceOptions,
  slice: EventBudget,
): Generator<void, TracedRun> {
  const trace = new Trace();
  const { start, path } = timelinePathTo(options.last ?? session.head);
  const { first, perCommand } = allocateTraceBudget(path, options);
  const lastOmitted = path[first - 1];
  let state =
    lastOmitted === undefined
      ? createSessionState(start?.setup ?? root.setup, trace)
      : yield* restoreState(session, root, lastOmitted, { save: () => undefined }, slice);
  const initialState = lastOmitted === undefined ? undefined : state.copy();

  const isDrawn = options.beforeLast !== undefined;
  let gaps = false;
  for (const next of path.slice(first)) {
    state.world.trace = trace;
    options.betweenCommands?.(state, trace, next);
    if (next === path.at(-1)) options.beforeLast?.(state, trace);

    // A fault is short, and explanations would be false without its row.
    const isUnlimited = options.traceInFull.includes(next) || next.command.group === 'faults';
    const maxEvents = isUnlimited ? Number.POSITIVE_INFINITY : perCommand;
    const end = yield* traceCommand(session, state, next, maxEvents, slice, isDrawn);
    state = end.state;
    gaps ||= !end.complete;
    slice.budget -= REPLAY_OVERHEAD_EVENTS;
    if (slice.budget <= 0) yield;
  }
  options.betweenCommands?.(state, trace, undefined);
  return { trace, state, initialState, gaps };
}

/** Cost of a traced event relative to an untraced one. */
const TRACED_EVENT_COST = 4;

/** Replays one command and traces its first `maxEvents` events. The result is `complete` if that was all of them. */
function* traceCommand(
  session: SessionInternals,
  state: SessionState,
  entry: TimelineEntry,
  maxEvents: number,
  slice: EventBudget,
  isDrawn: boolean,
): Generator<void, { readonly state: SessionState; readonly complete: boolean }> {
  const innerSlice: EventBudget = { budget: 0 };
  const run = replayCommand(session, state, entry, innerSlice, isDrawn);
  const { world } = state;
  const startEvents = world.events;
  let isTracing = true;
  for (;;) {
    // Run until the slice is used up or tracing must stop, whichever comes first.
    const eventsBefore = world.events;
    const costPerEvent = isTracing ? TRACED_EVENT_COST : 1;
    const leftToTrace = isTracing ? startEvents + maxEvents - eventsBefore : Number.POSITIVE_INFINITY;
    innerSlice.budget = Math.min(Math.ceil(slice.budget / costPerEvent), leftToTrace);
    const { done, value } = run.next();
    slice.budget -= costPerEvent * (world.events - eventsBefore);
    if (done === true) return { state: value, complete: isTracing };

    if (isTracing && world.events - startEvents >= maxEvents) {
      // The remaining events are not traced, so skip them if the command has a checkpoint.
      if (entry.checkpoint !== undefined) return { state: entry.checkpoint.copy(), complete: false };
      world.trace = undefined;
      isTracing = false;
    }
    if (slice.budget <= 0) yield;
  }
}
