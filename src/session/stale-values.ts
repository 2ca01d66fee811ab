import type { Operation } from '../history/operation.ts';
import type { StaleReadDetector } from '../history/stale-read-detector.ts';
import type { FinishedOp } from '../sim/operations.ts';
import type { Value } from '../sim/process.ts';
import type { ClusterOverview, NodeOverview } from '../view/view-model.ts';
import { toHistoryOperation, toSystemWrite } from './history-operations.ts';
import { createLossCheck, isKeptBesideRivals } from './lost-writes.ts';
import type { SessionState } from './state.ts';
import { transactionCommittedBy } from './transactions.ts';

/**
 * Finds the stored values that would make a read stale, so that the picture can mark them. After `set x 1; partition c;
 * set x 2`, that is x on c.
 *
 * Siblings are stale only if all of them are. Counters and sets have no single latest value, so they never are. A lost
 * write makes nothing stale, because no node will catch up with it. Neither does a concurrent write, if the system
 * keeps both.
 */
export function findStaleValues(
  state: SessionState,
  nodes: readonly NodeOverview[],
): NonNullable<ClusterOverview['staleValues']> {
  const detector = upToDateDetector(state);
  const undecided = listUndecidedOperations(state);
  const isLost = createLossCheck(state);

  const staleValues: { node: string; key: string }[] = [];
  for (const { name, values, auxiliary, pods } of nodes) {
    // A worker's values count pods, which no client writes.
    if (pods !== undefined) continue;
    for (const { key, value, siblings } of values) {
      const keyInHistory = auxiliary ? `${key}@${name}` : key;
      const isStale = (version: Value): boolean =>
        detector.isStale({ key: keyInHistory, value: version }, undecided, isLost) &&
        !isKeptBesideRivals(state, key, version);
      const versions = siblings === true ? (value as readonly Value[]) : [value];
      if (versions.every(isStale)) staleValues.push({ node: name, key });
    }
  }
  return staleValues;
}

/**
 * The session's detector or, in the middle of a command, a copy that also knows the operations that have just ended.
 */
function upToDateDetector(state: SessionState): StaleReadDetector {
  const { finished, systemWrites } = state.world;
  const unrecorded = [
    ...finished.flatMap((done) => operationsEndedBy(state, done)),
    ...systemWrites.map(toSystemWrite),
  ];
  if (unrecorded.length === 0) return state.stalenessChecker;

  const detector = state.stalenessChecker.copy();
  for (const operation of unrecorded.sort((a, b) => a.returnRank - b.returnRank)) detector.add(operation);
  return detector;
}

/** The pending operations, and the statements of open transactions. */
function listUndecidedOperations(state: SessionState): readonly Operation[] {
  const pending = [...state.open.values()].flatMap((each) => toHistoryOperation(state, each, undefined) ?? []);
  const uncommitted = [...state.transactions.map.values()].flatMap(({ parts = [] }) => parts);
  return [...pending, ...uncommitted];
}

/** The operation itself or, for a successful commit, the statements of its transaction. */
function operationsEndedBy(state: SessionState, done: FinishedOp): readonly Operation[] {
  const pending = state.open.get(done.op);
  if (pending === undefined) return [];
  if (pending.txn === undefined) return [toHistoryOperation(state, pending, done) ?? []].flat();
  const committed = done.outcome.status === 'ok' ? transactionCommittedBy(pending) : undefined;
  const parts = committed === undefined ? [] : (state.transactions.get(committed)?.parts ?? []);
  return parts.map((part) => ({ ...part, returnRank: done.returnRank }));
}
