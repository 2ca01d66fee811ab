import { noLostWrite } from '../../checkers/elements/no-lost-write.ts';
import { contains } from '../../history/missing-updates.ts';
import type { Operation } from '../../history/operation.ts';
import { createLossCheck } from '../../session/lost-writes.ts';
import type { SessionState } from '../../session/state.ts';
import type { SessionVerdict } from './session-history.ts';

// `no-lost-write` objects only to a write that the last reads miss. So it can hold although the picture shows a loss.

/** A remark on a valid verdict of `no-lost-write`, if the nodes have lost one of the writes that the session follows. */
export function describeUnnoticedLoss(
  state: SessionState,
  { requested, valid, operations }: SessionVerdict,
): string | undefined {
  if (requested.model !== noLostWrite || valid !== true) return undefined;

  const isLost = createLossCheck(state);
  const followed = new Set(state.followedWrites.map(({ operation }) => operation.id));
  const lost = operations.findLast((write) => followed.has(write.id) && isLost(write));
  if (lost === undefined) return undefined;

  return `The nodes have lost the write #${lost.id}, but no-lost-write ${explainAcceptance(lost, operations)}.`;
}

/** Why the model has no objection to a lost write. */
function explainAcceptance(lost: Operation, operations: readonly Operation[]): string {
  if (lost.status !== 'ok') return 'counts only acknowledged writes';
  if (lost.effect === 'remove') return 'does not check removes';

  const ofKey = operations.filter(({ key }) => key === lost.key);
  const lastRead = ofKey.findLast(({ effect, status }) => effect === 'read' && status === 'ok');
  if (lastRead === undefined || lastRead.callRank < lost.returnRank)
    return 'goes by the last reads, and no read has followed that write';
  if (contains(lastRead.value, lost.value))
    return `goes by the last reads, and #${lastRead.id} still returned its value`;
  return 'goes by the last reads, and accepts a later or concurrent write in its place';
}
