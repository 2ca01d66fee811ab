import { isOverwrite } from '../../history/missing-updates.ts';
import type { Operation } from '../../history/operation.ts';
import { inspectNode } from '../../session/cluster-overview.ts';
import type { SessionInternals } from '../../session/command.ts';
import { EVENTS_PER_SLICE } from '../../session/time-slice.ts';
import { lifeOf, mayStillArrive, TraceIndex } from '../../why/index.ts';
import { reflectsWrite, writesOfCommand, writesTo } from './missed-writes.ts';
import type { ObservedRun } from './observe-run.ts';
import { observeRun } from './observe-run.ts';

/**
 * True if command `n` is an acknowledged write, or the commit of one, that was lost: it vanished
 * from every node, or no node shows it although no other write can have replaced it.
 */
export function isLostWrite(session: SessionInternals, n: number, run?: ObservedRun): boolean {
  return acknowledgedWritesOf(session, n).some((write) => {
    const life = run && lifeOf(run.facts, n, write.key);
    // What a learner's code does with a write cannot be told from the values on its disks.
    if (life?.origin === undefined)
      return session.state.system.identifiesWritesByValue !== true && !isReplaceable(session, write) && !isShown(session, write);
    if (run !== undefined && life.lossBy() !== undefined && mayStillArrive(run, new TraceIndex(run.trace), life)) return false;
    // A delete whose tombstone was purged has no copies, but still has its effect.
    if (life.lossBy() !== undefined) return write.value !== null || !(isReplaceable(session, write) || isShown(session, write));
    return life.nodesWith(['visible', 'stored', 'hinted']).length === 0 && !isReplaceable(session, write);
  });
}

/** The same for a session that has not been observed. It is replayed only if values cannot tell. */
export function* checkLostWrite(session: SessionInternals, n: number): Generator<void, boolean> {
  const writes = acknowledgedWritesOf(session, n);
  const entry = session.path().find((candidate) => candidate.n === n);
  if (entry === undefined || !writes.some((write) => isReplaceable(session, write))) return isLostWrite(session, n);
  const context = { session, budget: EVENTS_PER_SLICE };
  const replay = observeRun(context, entry, { writes, traceInFull: [entry] });
  for (let step = replay.next(); ; step = replay.next()) {
    if (step.done === true) return isLostWrite(session, n, step.value);
    context.budget = EVENTS_PER_SLICE;
    yield;
  }
}

function acknowledgedWritesOf({ state }: SessionInternals, n: number): readonly Operation[] {
  return writesOfCommand(state, n).filter(({ status }) => status === 'ok');
}

/** Updates of a counter, set or list accumulate, except for adding and removing the same element. */
function isReplaceable({ state }: SessionInternals, write: Operation): boolean {
  const replaces = (other: Operation): boolean =>
    isOverwrite(other) || isOverwrite(write) || (other.effect !== write.effect && other.value === write.value);
  return writesTo(state, write.key).some(
    (other) => other.id !== write.id && other.status !== 'fail' && other.returnRank > write.callRank && replaces(other),
  );
}

/** Judges by the nodes' values, for a write that was not followed. */
function isShown({ state }: SessionInternals, write: Operation): boolean {
  // In the history, keys on an auxiliary store have a suffix, as in `x@bank`.
  const key = write.node < state.servers.length ? write.key : write.key.slice(0, write.key.lastIndexOf('@'));
  const writes = writesTo(state, write.key);
  return state.nodes.some((_, node) => {
    const value = inspectNode(state, node).entries.find((held) => held.key === key && held.hidden !== true)?.value ?? null;
    return reflectsWrite(value, write, writes, ({ id }) => id === write.id);
  });
}
