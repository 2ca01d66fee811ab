import { isProblem } from '../core/problem.ts';
import { runToCompletion } from '../core/run-to-completion.ts';
import { assertDefined } from '../core/unreachable.ts';
import type { Trace } from '../sim/trace.ts';
import { type EventBudget, runCommand, type SessionInternals, type TimelineEntry } from './command.ts';
import { ExecutionContext } from './execution-context.ts';
import { type ClusterSetup, SessionState } from './state.ts';

/**
 * Checkpoint handling during replay. `save` is offered each intermediate state. `take` lets the
 * replay consume the target's checkpoint instead of copying it.
 */
export interface CheckpointStore {
  save(entry: TimelineEntry, state: SessionState): void;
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
  let state: SessionState;
  if (ancestor === undefined) state = root.copy();
  else if (ancestor.checkpoint !== undefined)
    state = (ancestor === entry ? checkpoints.take?.(ancestor) : undefined) ?? ancestor.checkpoint.copy();
  else state = createSessionState(assertDefined(ancestor.setup, 'the walk ended at a use'), undefined);
  for (const next of path.reverse()) {
    state = yield* replayCommand(session, state, next, slice);
    slice.budget -= REPLAY_OVERHEAD_EVENTS;
    // One undo is often followed by another, so checkpoint the intermediate states.
    if (next !== entry) checkpoints.save(next, state);
    if (slice.budget <= 0) yield;
  }
  return state;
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

/** Replays one command, mutating `state` and yielding whenever the budget runs out. Only a state that `isDrawn` follows lost writes. */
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
