import { noLostWrite } from '../../checkers/elements/no-lost-write.ts';
import { contains } from '../../history/missing-updates.ts';
import type { Operation } from '../../history/operation.ts';
import { createLossCheck, describeRemainingCopies } from '../../session/lost-writes.ts';
import type { SessionState } from '../../session/state.ts';
import type { SessionVerdict } from './session-history.ts';

// A write can be "lost" in two senses. The model `no-lost-write` goes by the clients' last reads, while the picture of
// the cluster goes by what the nodes store. For example, the reads may miss a write that an isolated node still has.

/** A remark on a verdict of `no-lost-write`, if the two senses disagree. */
export function describeLossDisagreement(state: SessionState, verdict: SessionVerdict): string | undefined {
  if (verdict.requested.model !== noLostWrite || verdict.valid === 'undecided') return undefined;
  return verdict.valid ? describeUnnoticedLoss(state, verdict) : describeMissedWrite(state, verdict);
}

/** The last write in the counterexample of an eventual model. */
function findMissedWrite({ operations, witness }: SessionVerdict): Operation | undefined {
  return operations.findLast(({ effect }, row) => effect !== 'read' && witness?.includes(row));
}

/** True if the reads have missed a write that no node can return any more. */
export function missesLostWrite(state: SessionState, verdict: SessionVerdict): boolean {
  const missedWrite = findMissedWrite(verdict);
  return missedWrite !== undefined && createLossCheck(state)(missedWrite);
}

/** The reads have missed a write, but some nodes may still store it. */
function describeMissedWrite(state: SessionState, verdict: SessionVerdict): string | undefined {
  const missedWrite = findMissedWrite(verdict);
  return missedWrite && describeRemainingCopies(state, missedWrite.id);
}

/** The model is satisfied, but the nodes may have lost one of the recent writes that the session follows. */
function describeUnnoticedLoss(state: SessionState, { operations }: SessionVerdict): string | undefined {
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
