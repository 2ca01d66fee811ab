import type { OpId } from '../core/ids.ts';
import { isOverwrite } from '../history/missing-updates.ts';
import { isStatableValue } from '../history/operation.ts';
import type { CopyState } from '../sim/copy-state.ts';
import type { FollowedWrite, SessionState } from './state.ts';
import { copyOn, replicasOf, statusOf } from './write-fate.ts';

// Records when the latest write to a register has reached every replica. Its value is then the key's agreed value, until
// another write ends. Operations carry it into the history, where checkers/agreed-values.ts explains its use.
//
// Replicas are compared by the write that they have, and not by its value. After `set x 1; set x 2; set x 1`, a replica
// that lags by two writes also shows 1.

/**
 * Notes the agreements that were reached before command `n`. If that is an operation on one key, only two keys matter
 * now: its own, and that of the oldest followed write, which it may push out.
 */
export function noteAgreedValues(state: SessionState, n: OpId, ownKey?: string): void {
  const { followedWrites } = state;
  const keys = followedWrites.slice(0, ownKey === undefined ? undefined : 1).map(({ operation }) => operation.key);
  for (const key of new Set(ownKey === undefined ? keys : [...keys, ownKey])) {
    const value = state.agreedValues.has(key) ? undefined : findAgreedValue(state, key);
    if (value !== undefined) state.agreedValues.set(key, { value, since: n });
  }
}

function findAgreedValue(state: SessionState, key: string): string | null | undefined {
  const latestFirst = state.followedWrites.filter(({ operation }) => operation.key === key).reverse();
  const forgotten = state.lastForgottenWrites.get(key);
  if (forgotten !== undefined) latestFirst.push(forgotten);

  for (const write of latestFirst) {
    const { operation } = write;

    // If a write has failed, or has lost a conflict everywhere, an earlier one still gives the key its value.
    const status = statusOf(state, write.op);
    const copy = status === 'ok' ? findCommonCopy(state, write) : undefined;
    if (status === 'fail' || copy === 'superseded') continue;

    const { value } = operation;
    return copy === 'visible' && isOverwrite(operation) && isStatableValue(value) ? value : undefined;
  }
  return undefined;
}

/** What each replica has of the write, if they all have the same. */
function findCommonCopy(state: SessionState, write: FollowedWrite): CopyState | undefined {
  const [first, ...others] = replicasOf(state, write.operation.key);
  const copy = first === undefined ? undefined : copyOn(state, write, first);
  return copy !== undefined && others.every((node) => copyOn(state, write, node) === copy) ? copy : undefined;
}

/** The key's agreed value, if it has had it since command `n` began. For a statement, that is its transaction's `begin`. */
export function agreedValueSince(state: SessionState, key: string | undefined, n: OpId): string | null | undefined {
  const agreed = key === undefined ? undefined : state.agreedValues.get(key);
  return agreed !== undefined && agreed.since <= n ? agreed.value : undefined;
}
