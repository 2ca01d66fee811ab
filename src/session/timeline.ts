import { isProblem } from '../core/problem.ts';
import { runToCompletion } from '../core/run-to-completion.ts';
import { assertDefined } from '../core/unreachable.ts';
import type { Trace } from '../sim/trace.ts';
import { type EventBudget, runCommand, type SessionInternals, type TimelineEntry } from './command.ts';
import { ExecutionContext } from './execution-context.ts';
import { type ClusterSetup, SessionState } from './state.ts';

// Rebuilds past states by replay. The timeline is the chain of commands that changed the cluster, each a
// `TimelineEntry` that points to the one before it. A few entries keep a checkpoint, which is a copy of the state after
// their command. To get the state at command 9, if the nearest checkpoint is at 6, copy that and run 7, 8 and 9 again.
//
// `root` is the state that the session opened with, before any entry. `slice` is the number of events that may still
// run before the generator must yield to the front end.

/** Where a replay offers the states that it passes, and gets checkpoints from. */
export interface CheckpointStore {
  save(entry: TimelineEntry, state: SessionState): void;
  /** Removes the entry's checkpoint and returns it, which saves copying it. */
  take?(entry: TimelineEntry): SessionState | undefined;
}

/** Fixed cost of replaying a command, even one without events, measured in handler calls. */
export const REPLAY_OVERHEAD_EVENTS = 100;

/**
 * Rebuilds the state at a timeline entry, yielding whenever the budget runs out. The caller may
 * mutate the result.
 */
export function* restoreState(
  session: SessionInternals,
  root: SessionState,
  entry: TimelineEntry | undefined,
  checkpoints: CheckpointStore,
  slice: EventBudget,
): Generator<void, SessionState> {
  const path: TimelineEntry[] = [];
  let ancestor = entry;
  while (ancestor !== undefined && ancestor.checkpoint === undefined && ancestor.setup === undefined) {
    path.push(ancestor);
    ancestor = ancestor.prev;
  }

  // If the target itself has a checkpoint, use that up. An earlier one is copied, since it may be needed again.
  const taken = entry?.checkpoint === undefined ? undefined : checkpoints.take?.(entry);
  let state = taken ?? copyStateAt(ancestor, root);
  for (const next of path.reverse()) {
    state = yield* replayCommand(session, state, next, slice);
    slice.budget -= REPLAY_OVERHEAD_EVENTS;
    // One undo is often followed by another, so checkpoint the intermediate states.
    if (next !== entry) checkpoints.save(next, state);
    if (slice.budget <= 0) yield;
  }
  return state;
}

/** A new state for a point that needs no replay: the root, an entry with a checkpoint, or a `use`. */
function copyStateAt(entry: TimelineEntry | undefined, root: SessionState): SessionState {
  if (entry === undefined) return root.copy();
  if (entry.checkpoint !== undefined) return entry.checkpoint.copy();
  return createSessionState(assertDefined(entry.setup, 'the walk ended at a use'), undefined);
}

/** Runs `restoreState` to completion without yielding. */
export function restoreStateSync(
  session: SessionInternals,
  root: SessionState,
  entry: TimelineEntry | undefined,
  checkpoints: CheckpointStore,
): SessionState {
  return runToCompletion(restoreState(session, root, entry, checkpoints, { budget: Number.POSITIVE_INFINITY }));
}

/**
 * Replays one command, mutating `state` and yielding whenever the budget runs out. Pass false for `isDrawn` if no
 * picture will be made of the state. That saves the command's output and the work of following lost writes.
 */
export function* replayCommand(
  session: SessionInternals,
  state: SessionState,
  entry: TimelineEntry,
  slice: EventBudget,
  isDrawn: boolean = true,
): Generator<void, SessionState> {
  const context = new ExecutionContext(session, state, entry.n, entry.statement, entry.line);
  context.needsOutput = isDrawn;
  if (entry.untilUs !== undefined) context.timeLimitUs = entry.untilUs;
  context.isKnownToEnd = entry.hasEnded === true;
  const run = runCommand(context, entry.command, entry.args);
  for (;;) {
    context.budget = slice.budget;
    const { done, value } = run.next();
    slice.budget = context.budget;
    if (done !== true) {
      yield;
      continue;
    }
    if (isProblem(value)) throw new Error(`command ${entry.n} ran before and is refused in a replay: ${value.what}`);
    return context.state;
  }
}

export function createSessionState(setup: ClusterSetup, trace: Trace | undefined): SessionState {
  const state = SessionState.start(setup, trace);
  if (isProblem(state)) throw new Error(`a cluster that was started before cannot start again: ${state.what}`);
  return state;
}

/** The entry that `undo` goes to from this one. For an entry made by `rewind`, that is where the rewind started. */
export function undoTargetOf(entry: TimelineEntry): TimelineEntry | undefined {
  // An `undoTo` that is present but undefined means the root.
  return 'undoTo' in entry ? entry.undoTo : entry.prev;
}

/** Returns the most recent `use` entry and the entries after it up to `entry`, oldest first. */
export function timelinePathTo(entry: TimelineEntry | undefined): {
  readonly start: TimelineEntry | undefined;
  readonly path: readonly TimelineEntry[];
} {
  const path: TimelineEntry[] = [];
  let ancestor = entry;
  while (ancestor !== undefined && ancestor.setup === undefined) {
    path.push(ancestor);
    ancestor = ancestor.prev;
  }
  return { start: ancestor, path: path.reverse() };
}
