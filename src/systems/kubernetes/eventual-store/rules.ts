import { NO_OP } from '../../../core/ids.ts';
import { commandReference, nodeReference } from '../../../core/references.ts';
import { newestTimestamp } from '../../../protocols/last-write-wins.ts';
import { defineRules, type RuleFacts } from '../../../sim/explanation-rules.ts';
import { OWN_READ } from '../rules.ts';
import type { StoreWrite } from './types.ts';

export const eventualStoreRules = defineRules({
  storedLocally: {
    effect: 'answered',
    template: 'the store on {node:node} compared and wrote {object} on its own replica, at revision {rev}',
    summary:
      'the hypothetical store on {node:node} acknowledged the write without a quorum. It replicates in the background, and the last write wins',
    caption: 'the store on {node:node} wrote {object:item} to its own replica, and acknowledged without a quorum',
    prominence: 'major',
  },
  readLocally: {
    effect: 'answered',
    template: 'the store on {node:node} answered from its own replica, at revision {rev}',
    summary: 'the hypothetical store on {node:node} answered from its own replica, without a quorum',
    caption: 'the store on {node:node} answered from its own replica, without a quorum',
    prominence: 'major',
  },
  readMergeWinner: {
    effect: 'answered',
    template: 'the store on {node:node} holds {object} from {winner}, which won against {loser} by last-write-wins',
    summary:
      'two replicas changed {object} concurrently. Last-write-wins kept {winner}, {reason}, and discarded the acknowledged {loser}',
  },
  readMergedDeletion: {
    effect: 'detected',
    decides: { ...OWN_READ, explains: ['unavailable'] },
    template: 'the store on {node:node} holds a tombstone for {object} from {winner}, which won against {loser}',
    summary: 'last-write-wins kept {winner}, {reason}, and discarded the concurrent {loser}',
  },
  discardedInMerge: {
    effect: 'dropped',
    template: 'the store on {node:node} discarded {loser} in favour of the concurrent {winner}, {reason}',
    summary: 'last-write-wins discarded the write in favour of the concurrent {winner}, {reason}',
    caption: 'the last write won: the {node?store|stores} on {node:each} kept {winner} and discarded {loser}',
  },
  storeRequestSent: {
    effect: 'waited',
    template: 'the API server on {node:node} sent the request to its local replica of the store',
    unansweredSummary: 'the API server on {node:node} had no response from its local replica of the store',
    caption: null,
  },
});

export function conflictFacts(winner: StoreWrite, loser: StoreWrite): RuleFacts {
  const held = newestTimestamp(winner.row);
  const reason =
    held > newestTimestamp(loser.row)
      ? `which got a higher timestamp on ${nodeReference(winner.origin)}`
      : 'which won the tie between equal timestamps';
  return {
    object: winner.key,
    winner: describeWrite(winner),
    loser: describeWrite(loser),
    op: loser.command,
    held,
    reason,
  };
}

function describeWrite({ command }: StoreWrite): string {
  return command === NO_OP ? 'changes by a Kubernetes component' : commandReference(command);
}
