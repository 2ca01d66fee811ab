import { minOf } from '../core/arrays.ts';
import { Trace } from '../sim/trace.ts';
import type { EventBudget, SessionInternals, TimelineEntry, TracedRun, TraceOptions } from './command.ts';
import type { SessionState } from './state.ts';
import { createSessionState, REPLAY_OVERHEAD_EVENTS, replayCommand, restoreState, timelinePathTo } from './timeline.ts';

/**
 * Chooses the first command to trace and the event limit per command. Tracing only the start of a
 * long wait loses little, because most changes happen early.
 */
function allocateTraceBudget(
  path: readonly TimelineEntry[],
  options: TraceOptions,
): { readonly first: number; readonly perCommand: number } {
  const eventCounts = path.map((entry, i) => Math.max(0, entry.events - (path[i - 1]?.events ?? 0)));
  const total = eventCounts.reduce((sum, events) => sum + events, 0);
  if (total <= options.maxEvents) return { first: 0, perCommand: Number.POSITIVE_INFINITY };
  const needed = options.traceInFull.map((entry) => path.indexOf(entry)).filter((i) => i >= 0);
  let first = minOf(needed, path.length);
  const perCommand = Math.floor(options.maxEvents / Math.max(MIN_BUDGET_SHARES, path.length - first));
  let remaining = options.maxEvents - perCommand * (path.length - first);
  while (first > 0 && remaining >= Math.min(perCommand, eventCounts[first - 1] ?? 0))
    remaining -= Math.min(perCommand, eventCounts[--first] ?? 0);
  return { first, perCommand };
}

const MIN_BUDGET_SHARES = 4;

/**
 * Replays the run with tracing, from the start of the cluster if that fits the limit. Otherwise
 * omits the oldest commands and traces only the first events of the rest (except `traceInFull`), so
 * that the cost of an explanation does not grow with the length of the run.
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
  const from = path[first - 1];
  let state =
    from === undefined
      ? createSessionState(start?.setup ?? root.setup, trace)
      : yield* restoreState(session, root, from, { save: () => undefined }, slice);
  const before = from === undefined ? undefined : state.copy();
  let gaps = false;
  for (const next of path.slice(first)) {
    state.world.trace = trace;
    options.betweenCommands?.(state, trace, next);
    if (next === path.at(-1)) options.beforeLast?.(state, trace);
    // A fault is short, and explanations would be false without its row.
    const maxEvents =
      options.traceInFull.includes(next) || next.command.group === 'faults' ? Number.POSITIVE_INFINITY : perCommand;
    const end = yield* traceCommand(session, state, next, maxEvents, slice, options.beforeLast !== undefined);
    state = end.state;
    gaps ||= !end.complete;
    slice.budget -= REPLAY_OVERHEAD_EVENTS;
    if (slice.budget <= 0) yield;
  }
  options.betweenCommands?.(state, trace, undefined);
  return { trace, state, initialState: before, gaps };
}

/** Cost of a traced event relative to an untraced one. */
const TRACED_EVENT_COST = 4;

/** Replays one command and traces its first `maxEvents` events. */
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
  let complete = true;
  for (;;) {
    const before = world.events;
    const cost = complete ? TRACED_EVENT_COST : 1;
    innerSlice.budget = Math.min(
      Math.ceil(slice.budget / cost),
      complete ? startEvents + maxEvents - before : Number.POSITIVE_INFINITY,
    );
    const { done, value } = run.next();
    slice.budget -= cost * (world.events - before);
    if (done === true) return { state: value, complete };
    if (complete && world.events - startEvents >= maxEvents) {
      // The remaining events are not traced, so skip them if the command has a checkpoint.
      if (entry.checkpoint !== undefined) return { state: entry.checkpoint.copy(), complete: false };
      world.trace = undefined;
      complete = false;
    }
    if (slice.budget <= 0) yield;
  }
}
