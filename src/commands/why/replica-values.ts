import { deepEqual } from '../../core/copy.ts';
import type { Operation } from '../../history/operation.ts';
import { inspectNode } from '../../session/cluster-overview.ts';
import type { SessionInternals } from '../../session/command.ts';
import { operationHistoryOf } from '../../session/history-operations.ts';
import type { Value } from '../../sim/process.ts';
import type { ReplicaValue } from '../../why/index.ts';

/**
 * Each node's value for a key after the first command that reached time `atUs`, or now if `atUs` is
 * undefined.
 */
export function replicaValuesAt(session: SessionInternals, key: string, atUs: number | undefined): readonly ReplicaValue[] {
  const entry = atUs === undefined ? session.head : (session.path().find((candidate) => candidate.endUs >= atUs) ?? session.head);
  const state = entry === session.head ? session.state : session.forkAt(entry).state;
  return state.nodes.map((_, node) => ({
    node,
    value: inspectNode(state, node).entries.find((held) => held.key === key && held.hidden !== true)?.value ?? null,
  }));
}

/**
 * True if no node holds an acknowledged write although it cannot have been overwritten: every
 * conflicting write to its key finished before it began.
 */
export function isLostWrite(session: SessionInternals, write: Operation): boolean {
  if (write.status !== 'ok' || (write.effect !== 'write' && write.effect !== 'append')) return false;
  const mayBeOverwritten = operationHistoryOf(session.state).some(
    (other) =>
      other.id !== write.id &&
      other.key === write.key &&
      other.effect !== 'read' &&
      (other.effect !== 'append' || write.effect !== 'append') &&
      other.returnRank > write.callRank,
  );
  // In the history, keys on an auxiliary store have a suffix, as in `x@bank`.
  return (
    !mayBeOverwritten &&
    replicaValuesAt(session, write.key.replace(/@.*/, ''), undefined).every(({ value }) => !reflectsWrite(value, write))
  );
}

/** True if `value` equals the written value or contains it as a sibling or element. */
export function reflectsWrite(value: Value, write: Operation): boolean {
  return Array.isArray(value) && !Array.isArray(write.value) ? value.includes(write.value) : deepEqual(value, write.value);
}
