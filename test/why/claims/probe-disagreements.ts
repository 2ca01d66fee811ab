import { runToCompletion } from '../../../src/core/run-to-completion.ts';
import type { Session } from '../../../src/session/session.ts';
import { createSessionState, replayCommand } from '../../../src/session/timeline.ts';
import type { CopyState } from '../../../src/sim/copy-state.ts';
import type { Machine } from '../../../src/sim/entities.ts';
import { Trace } from '../../../src/sim/trace.ts';
import { compareCopy, isContradiction, type Verdict } from './check-claim.ts';
import { findWrite, type ObservedCopy, observeCopy, writesTo } from './observed-copies.ts';
import { replayOf } from './replay.ts';

/** If a write was attempted several times, the first of these that any attempt has counts. */
const STRONGEST_FIRST: readonly CopyState[] = ['visible', 'superseded', 'stored', 'hinted'];

function compareProbe(probed: CopyState | undefined, observed: ObservedCopy, name: string): Verdict {
  if (probed === undefined) return compareCopy(observed, 'missing', name);
  if (probed === 'hinted') return observed.isVisible === true ? `${name} returns the write to reads` : undefined;
  return compareCopy(observed, probed === 'visible' ? 'visible' : 'not visible', name);
}

/** Compares `probeCopy` with `inspect` for every write to a key and every node, after each command. */
export function compareProbes(session: Session, key: string): readonly Verdict[] {
  const replay = replayOf(session);
  const writes = writesTo(replay, key).flatMap(({ op }) => findWrite(replay, op, key) ?? []);
  const { results, open, system } = session.state;
  const trace = new Trace();
  const state = createSessionState(session.state.setup, trace);
  return session.path().flatMap((entry) => {
    runToCompletion(replayCommand(session, state, entry, { budget: Number.POSITIVE_INFINITY }));
    return writes.flatMap((write) => {
      if (write.op > entry.n) return [];
      const attempts = trace.writes.filter(
        ({ op }) =>
          op === write.op || (write.txn !== undefined && (results.get(op) ?? open.get(op))?.txn === write.txn),
      );
      const isAcknowledged = state.results.get(write.op)?.outcome === 'ok';
      return state.servers.map((name, node) => {
        const states = attempts.map(({ version }) =>
          system.probeCopy?.(
            state.world.machines[node] as Machine,
            key,
            version,
            state.world.config as object,
            isAcknowledged,
          ),
        );
        const probed = STRONGEST_FIRST.find((candidate) => states.includes(candidate));
        const verdict = compareProbe(probed, observeCopy(replay, state, node, write), name);
        return isContradiction(verdict)
          ? `after command ${entry.n}, write ${write.op} is probed as ${probed ?? 'missing'}, but ${verdict}`
          : verdict;
      });
    });
  });
}
