import type { WriteFate } from '../sim/copy-state.ts';
import { inspectNode } from './cluster-overview.ts';
import type { EventBudget, SessionInternals, TimelineEntry } from './command.ts';
import { sampleCopies } from './lost-writes.ts';
import { reflectsWrite, type Write, writesTo } from './missed-writes.ts';
import type { FollowedWrite, SessionState } from './state.ts';
import { REPLAY_OVERHEAD_EVENTS, replayCommand } from './timeline.ts';
import { classifyUnversioned, classifyWrite, hasLiveCopy } from './write-fate.ts';

// Finds the fate of any write in the history, such as whether it was kept or lost. Usually write-fate.ts can tell from
// the present state. But the session follows only its latest writes, and samples their copies only between commands
// (see lost-writes.ts). So it may have forgotten an old write, or missed one that was stored and lost within a single
// `wait`. For such writes, the run is replayed, following only their keys.

/** Cost of an event and a sample, relative to an event alone. */
const SAMPLED_EVENT_COST = 4;

/** The fate of each of the writes, in their order. */
export function* findFates(
  session: SessionInternals,
  writes: readonly Write[],
  slice: EventBudget,
): Generator<void, readonly WriteFate[]> {
  const fates = writes.map((write) => recallFate(session.state, write));
  const needingReplay = writes.filter((write, i) =>
    fates[i] === 'undecided' ? session.state.hasForgottenWrites : mayHaveBeenMissed(session.state, write),
  );
  if (needingReplay.length === 0) return fates;

  const state = yield* replayFollowing(session, needingReplay, slice);
  const replayed = new Set(needingReplay);
  return writes.map((write, i) => (replayed.has(write) ? recallFate(state, write) : (fates[i] as WriteFate)));
}

/** Replays the run from the start of the cluster, without forgetting `writes`. Returns the final state. */
export function* replayFollowing(
  session: SessionInternals,
  writes: readonly Write[],
  slice: EventBudget,
): Generator<void, SessionState> {
  const path = session.path();
  let state = session.forkAt(path[0]?.prev).state.copy();
  const lastOp = writes.reduce((last, { id }) => Math.max(last, id), 0);
  state.writeFocus = { keys: new Set(writes.map(({ key }) => key)), lastOp };

  // Only a sample can show that an unanswered write took effect, so sample from its command until it has been seen.
  const unanswered = writes.filter(({ status }) => status === 'unknown');
  const unansweredKeys = new Set(unanswered.map(({ key }) => key));
  for (const entry of path) {
    const needsSampling = unanswered.some((write) => write.id <= entry.n && !hasBeenSeen(state, write));
    if (needsSampling) state = yield* replayWithSamples(session, state, entry, unansweredKeys, slice);
    else state = yield* replayCommand(session, state, entry, slice);
    slice.budget -= REPLAY_OVERHEAD_EVENTS;
    if (slice.budget <= 0) yield;
  }
  return state;
}

/**
 * Samples the copies of `keys` after each event, and so sees a write that is both stored and lost during the command.
 */
function* replayWithSamples(
  session: SessionInternals,
  state: SessionState,
  entry: TimelineEntry,
  keys: ReadonlySet<string>,
  slice: EventBudget,
): Generator<void, SessionState> {
  const oneEvent: EventBudget = { budget: 1 };
  const replay = replayCommand(session, state, entry, oneEvent);
  for (let step = replay.next(); ; step = replay.next()) {
    if (step.done === true) return step.value;
    sampleCopies(state, (key) => keys.has(key));
    oneEvent.budget = 1;
    slice.budget -= SAMPLED_EVENT_COST;
    if (slice.budget <= 0) yield;
  }
}

/** In a transaction, the followed write is that of the statement, and not of the commit. */
const findFollowed = ({ followedWrites }: SessionState, write: Write): FollowedWrite | undefined =>
  followedWrites.find(({ operation }) => operation.id === (write.statement ?? write.id));

const hasBeenSeen = (state: SessionState, write: Write): boolean =>
  (findFollowed(state, write)?.holders.length ?? 0) > 0;

/** True if a node accepted the write and its client had no answer, but no sample between commands has found a copy. */
function mayHaveBeenMissed(state: SessionState, write: Write): boolean {
  const followed = findFollowed(state, write);
  return write.status === 'unknown' && followed?.holders.length === 0 && !hasLiveCopy(state, followed);
}

/** The fate of a write as far as this state can tell. */
function recallFate(state: SessionState, write: Write): WriteFate {
  const followed = findFollowed(state, write);
  if (followed !== undefined) return classifyWrite(state, followed);

  const oldestFollowedUs = state.followedWrites[0]?.sinceUs ?? 0;
  if (state.hasForgottenWrites && write.callUs <= oldestFollowedUs) return 'undecided';

  const writes = writesTo(state, write.key);
  return classifyUnversioned(state, write, writes, isShownByAnyNode(state, write, writes));
}

/** True if a node's visible value reflects `write`, which is one of the `writes` to its key. */
function isShownByAnyNode(state: SessionState, write: Write, writes: readonly Write[]): boolean {
  // In the history, keys on an auxiliary store have a suffix, as in `x@bank`.
  const isOnAuxiliaryStore = write.node >= state.servers.length;
  const key = isOnAuxiliaryStore ? write.key.slice(0, write.key.lastIndexOf('@')) : write.key;
  return state.nodes.some((_, node) => {
    const entry = inspectNode(state, node).entries.find((held) => held.key === key && held.hidden !== true);
    return reflectsWrite(entry?.value ?? null, write, writes, ({ id }) => id === write.id);
  });
}
