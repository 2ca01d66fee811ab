import type { WriteFate } from '../sim/copy-state.ts';
import { inspectNode } from './cluster-overview.ts';
import type { EventBudget, SessionInternals, TimelineEntry } from './command.ts';
import { sampleCopies } from './lost-writes.ts';
import { reflectsWrite, type Write, writesTo } from './missed-writes.ts';
import type { FollowedWrite, SessionState } from './state.ts';
import { REPLAY_OVERHEAD_EVENTS, replayCommand } from './timeline.ts';
import { classifyUnversioned, classifyWrite, hasLiveCopy } from './write-fate.ts';

/** Cost of an event and a sample, relative to an event alone. */
const SAMPLED_EVENT_COST = 4;

/** The fate of each write. The session is replayed only if it has forgotten the evidence, or may have missed it. */
export function* findFates(
  session: SessionInternals,
  writes: readonly Write[],
  slice: EventBudget,
): Generator<void, readonly WriteFate[]> {
  const fates = writes.map((write) => recallFate(session.state, write));
  const doubtful = writes.filter((write, i) => {
    if (fates[i] !== 'undecided') return mayHaveBeenMissed(session.state, write);
    return session.state.hasForgottenWrites;
  });
  if (doubtful.length === 0) return fates;

  const path = session.path();
  let state = session.forkAt(path[0]?.prev).state.copy();
  const lastOp = doubtful.reduce((last, { id }) => Math.max(last, id), 0);
  state.writeFocus = { keys: new Set(doubtful.map(({ key }) => key)), lastOp };

  const unanswered = doubtful.filter(({ status }) => status === 'unknown');
  const unansweredKeys = new Set(unanswered.map(({ key }) => key));
  for (const entry of path) {
    const needsSampling = unanswered.some((write) => write.id <= entry.n && !hasBeenSeen(state, write));
    if (needsSampling) state = yield* replayWithSamples(session, state, entry, unansweredKeys, slice);
    else state = yield* replayCommand(session, state, entry, slice);
    slice.budget -= REPLAY_OVERHEAD_EVENTS;
    if (slice.budget <= 0) yield;
  }

  const replayed = new Set(doubtful);
  return writes.map((write, i) => (replayed.has(write) ? recallFate(state, write) : (fates[i] as WriteFate)));
}

/** Samples the copies of `keys` after each event, and so sees a write that is both stored and lost during the command. */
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

function recallFate(state: SessionState, write: Write): WriteFate {
  const followed = findFollowed(state, write);
  if (followed !== undefined) return classifyWrite(state, followed);
  if (state.hasForgottenWrites && write.callUs <= (state.followedWrites[0]?.sinceUs ?? 0)) return 'undecided';
  // In the history, keys on an auxiliary store have a suffix, as in `x@bank`.
  const key = write.node < state.servers.length ? write.key : write.key.slice(0, write.key.lastIndexOf('@'));
  const writes = writesTo(state, write.key);
  const isShown = state.nodes.some((_, node) => {
    const value =
      inspectNode(state, node).entries.find((held) => held.key === key && held.hidden !== true)?.value ?? null;
    return reflectsWrite(value, write, writes, ({ id }) => id === write.id);
  });
  return classifyUnversioned(state, write, writes, isShown);
}
