import { noLostWrite } from '../../checkers/elements/no-lost-write.ts';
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

/** The reads have missed a write, but some nodes may still store it. */
function describeMissedWrite(state: SessionState, { operations, witness }: SessionVerdict): string | undefined {
  const missedWrite = operations.findLast(({ effect }, row) => effect !== 'read' && witness?.includes(row));
  return missedWrite && describeRemainingCopies(state, missedWrite.id);
}

/** The model is satisfied, but the nodes may have lost one of the recent writes that the session follows. */
function describeUnnoticedLoss(state: SessionState, { operations }: SessionVerdict): string | undefined {
  const isLost = createLossCheck(state);
  const followed = new Set(state.followedWrites.map(({ operation }) => operation.id));
  const lost = operations.findLast((write) => followed.has(write.id) && isLost(write));
  if (lost === undefined) return undefined;

  const rule =
    lost.status === 'ok'
      ? 'goes by the last reads, and accepts a later or concurrent write in its place'
      : 'counts only acknowledged writes';
  return `The nodes have lost the write #${lost.id}, but no-lost-write ${rule}.`;
}
