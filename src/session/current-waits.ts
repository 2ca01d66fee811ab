import { callIdOf, type MachineId, type OpId } from '../core/ids.ts';
import { expandNodeReferences } from '../core/references.ts';
import type { WaitOverview } from '../view/view-model.ts';
import type { PendingOperation, SessionState } from './state.ts';

// Says what each blocked operation is waiting for now. What it was waiting for when it blocked may be out of date,
// because a lock changes hands. After `ana: commit`, Bo's statement has the lock, although no time has passed for its
// result to arrive, and the statement behind his is now waiting for him.

type Wait = Omit<WaitOverview, 'op' | 'client' | 'sinceUs'>;

/** All that is known of an operation that no lock is holding up. */
const FOR_RESULT: Wait = { what: 'a result' };

export function listWaits(state: SessionState): readonly WaitOverview[] {
  if (state.open.size === 0) return [];
  const rowHolders = findRowLockHolders(state);
  return [...state.open.values()].flatMap((pending) => {
    const { op, client, sinceUs } = pending;
    const wait = findWait(state, pending, rowHolders.get(op));
    return wait === undefined ? [] : [{ op, client, sinceUs, ...wait }];
  });
}

/** The client that is in the way of each statement that a SQL server has queued, even one that was started with `&`. */
function findRowLockHolders({ system, world }: SessionState): ReadonlyMap<OpId, MachineId> {
  const holders = new Map<OpId, MachineId>();
  for (const [call, holder] of world.machines.flatMap((machine) => system.blockedCalls?.(machine) ?? [])) {
    const op = world.calls.get(callIdOf(call))?.parentOp;
    if (op !== undefined && holder !== undefined) holders.set(op, holder);
  }
  return holders;
}

function findWait(state: SessionState, pending: PendingOperation, rowHolder: MachineId | undefined): Wait | undefined {
  const { system, world } = state;
  const { op, client, call, waitsFor, lock } = pending;
  const waitFor = (machine: MachineId): Wait => {
    const holder = state.name(machine);
    const what = lock === undefined ? `a lock held by ${holder}` : expandNodeReferences(lock.text, () => holder);
    return { what, holder };
  };
  if (rowHolder !== undefined) return waitFor(rowHolder);
  if (lock === undefined) return waitsFor === undefined ? undefined : { what: waitsFor };

  // With nothing in flight, the operation needs more than time, as does a commit whose standby is down.
  const unblocked = world.pending > 0 ? { ...FOR_RESULT, isUnblocked: true } : FOR_RESULT;
  if (system.lockHolder !== undefined) {
    const holder = system.lockHolder(world.machines, world.config as object, call.key ?? '');
    if (holder === undefined) return FOR_RESULT;
    return holder === state.client(client).machineId ? unblocked : waitFor(holder);
  }

  // A SQL statement that is in no queue has either left it, or has yet to reach the server.
  const hasArrived = world.calls.values().every((sent) => sent.parentOp !== op || sent.calleeIncarnation >= 0);
  return hasArrived ? unblocked : waitFor(lock.holder);
}
