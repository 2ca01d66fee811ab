import { noLostWrite } from '../../checkers/elements/no-lost-write.ts';
import { createLossCheck, describeRemainingCopies } from '../../session/lost-writes.ts';
import type { SessionState } from '../../session/state.ts';
import type { SessionVerdict } from './session-history.ts';

/** `no-lost-write` goes by the clients' reads, and the picture by what the nodes store. Says so if the two disagree. */
export function describeLossDisagreement(state: SessionState, verdict: SessionVerdict): string | undefined {
  if (verdict.requested.model !== noLostWrite || verdict.valid === 'undecided') return undefined;
  if (!verdict.valid) {
    const missedWrite = verdict.operations.findLast(
      ({ effect }, row) => effect !== 'read' && verdict.witness?.includes(row),
    );
    return missedWrite && describeRemainingCopies(state, missedWrite.id);
  }
  const isLost = createLossCheck(state);
  const followed = new Set(state.followedWrites.map(({ operation }) => operation.id));
  const lost = verdict.operations.findLast((write) => followed.has(write.id) && isLost(write));
  if (lost === undefined) return undefined;
  const rule =
    lost.status === 'ok'
      ? 'goes by the last reads, and accepts a later or concurrent write in its place'
      : 'counts only acknowledged writes';
  return `The nodes have lost the write #${lost.id}, but no-lost-write ${rule}.`;
}
