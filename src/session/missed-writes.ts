import { contains, findMissingUpdates, isOverwrite } from '../history/missing-updates.ts';
import type { Operation } from '../history/operation.ts';
import type { Value } from '../sim/process.ts';
import type { ResultRecord } from '../view/view-model.ts';
import { operationHistoryOf } from './history-operations.ts';
import type { SessionState } from './state.ts';

/** In a transaction, `id` is that of the commit, and `statement` that of the command which wrote the value. */
export type Write = Operation & { readonly statement?: number };

/**
 * The writes to a key in order of invocation. Those of a transaction are attributed to its
 * `commit`, since the commit is what gets persisted and replicated.
 */
export function writesTo(state: SessionState, key: string, history = operationHistoryOf(state)): readonly Write[] {
  return listWrites(state, history, (operation) => operation.key === key);
}

/** The last write that a command made to each key. */
export function writesOfCommand(
  state: SessionState,
  n: number,
  history = operationHistoryOf(state),
): readonly Operation[] {
  const id = state.results.get(n)?.txn ?? state.open.get(n)?.txn ?? n;
  const own = listWrites(
    state,
    history.filter((operation) => operation.id === id),
  ).filter((write) => write.id === n);
  return [...new Map(own.map((write) => [write.key, write])).values()];
}

export function listWrites(
  state: SessionState,
  history: readonly Operation[],
  isWanted: (operation: Operation) => boolean = () => true,
): readonly Write[] {
  const isWrite = (operation: Operation): boolean =>
    isWanted(operation) && operation.effect !== 'read' && operation.compared !== true;
  const writes = history.flatMap((operation) => {
    const { id, parts, status, callRank, returnRank, returnUs } = operation;
    if (parts === undefined) return isWrite(operation) ? [operation] : [];
    const made = parts.filter((part) => isWrite(part) && part.status !== 'fail');
    const own = made.filter(
      (part, i) => !made.slice(i + 1).some((later) => later.key === part.key && isOverwrite(later)),
    );
    if (own.length === 0) return [];
    const commit =
      [...state.results.map.values()].find(({ txn, kind }) => txn === id && kind === 'commit')?.n ??
      [...state.open.values()].find(({ txn, call }) => txn === id && call.verb === 'commit')?.op;
    return commit === undefined
      ? []
      : own.map((write) => ({ ...write, statement: write.id, id: commit, status, callRank, returnRank, returnUs }));
  });
  // The history has one effect for increments and set insertions, and keeps both values as typed.
  const isSet = ({ id }: Operation): boolean =>
    state.results.get(id)?.f === 'add' || state.open.get(id)?.call.kind === 'insert';
  return writes.map((write) =>
    write.effect === 'add' && !isSet(write) ? { ...write, value: Number(write.value) } : write,
  );
}

/** Tells which of several updates to report as missing, if the value alone does not. */
export type SuspectTest = (update: Operation) => boolean;

/** The acknowledged updates that read `n` of a counter, set, list or siblings lacks. */
export function findUpdatesMissedBy(
  state: SessionState,
  n: number,
  isSuspect: SuspectTest = () => true,
): readonly Operation[] {
  const history = operationHistoryOf(state);
  const read = history.find(({ id }) => id === n);
  if (read?.effect !== 'read' || read.status !== 'ok') return [];
  return findMissingUpdates(writesTo(state, read.key, history), read, isSuspect);
}

/** Marks a read that lacks an update as stale. The session does so only for registers. */
export function withStaleness(state: SessionState, result: ResultRecord | undefined): ResultRecord | undefined {
  if (result?.kind !== 'read' || result.stale === true) return result;
  return findUpdatesMissedBy(state, result.n).length > 0 ? { ...result, stale: true } : result;
}

/** True if a replica's value includes the effect of `write`, given all the `writes` so far. */
export function reflectsWrite(
  value: Value,
  write: Operation,
  writes: readonly Operation[],
  isSuspect: SuspectTest,
): boolean {
  if (isOverwrite(write)) return contains(value, write.value);
  const now = { value, callRank: Number.POSITIVE_INFINITY, returnRank: Number.POSITIVE_INFINITY };
  return !findMissingUpdates(writes, now, isSuspect).some(({ id }) => id === write.id);
}
