import { deepEqual } from '../../../../src/core/copy.ts';
import { afterPowerLoss, type Family, isProcess, listElectable, type Node, oneValuePerKey } from './family.ts';

// Zhou and Mu, "Fault-Tolerant Replication with Pull-Based Consensus in MongoDB", section 3.

const LAST_VOTE = 'replset.election';

const termAt = (entries, position: number): number => entries[position - 1]?.term ?? 0;
const durableEnd = ({ disk }: Node): [number, number] => [termAt(disk.records, disk.durable), disk.durable];
const hasDurably = ({ disk }: Node, position: number, term: number): boolean =>
  position <= disk.durable && termAt(disk.records, position) === term;

const documentsAfter = (entries): Map<string, unknown> =>
  new Map(entries.flatMap(({ change }) => ('key' in change ? [[change.key, change.value]] : [])));

export const mongodb: Family = {
  name: 'MongoDB',
  includes: (node) => isProcess(node, 'mongod'),
  createInvariants(listNodes) {
    const [isOnlyPrimary, isOnlyVote, isOnlyCommit] = [oneValuePerKey(), oneValuePerKey(), oneValuePerKey()];
    /** The last committed entry, and the term in which it was committed. */
    let committed = { position: 0, term: 0, inTerm: 0 };
    const hasWon = ({ role }): boolean => role === 'primary' || role === 'elected';

    return {
      neverFall: { 'the commit point': ({ commit }) => commit },
      always: {
        'a term has one primary': ({ self, memory }) => !hasWon(memory) || isOnlyPrimary(memory.term, self),

        'all members commit the same entry at a position': ({ memory: { log, commit } }) =>
          commit <= log.length && isOnlyCommit(commit, termAt(log.items, commit)),

        'every member that could be elected has every committed entry in its journal'({ memory }) {
          if (memory.role !== 'primary' || memory.commit <= committed.position) return true;
          committed = { position: memory.commit, term: termAt(memory.log.items, memory.commit), inTerm: memory.term };
          const electable = listElectable(listNodes(), durableEnd);
          return electable.every((node) => hasDurably(node, committed.position, committed.term));
        },

        'a primary has the entries that earlier terms have committed': ({ memory }) =>
          !hasWon(memory) ||
          memory.term <= committed.inTerm ||
          termAt(memory.log.items, committed.position) === committed.term,

        'a primary credits a member only with the entries in its journal'({ memory: { role, term, log, positions } }) {
          if (role !== 'primary') return true;
          return [...positions.map.values()].every(({ at, flushed }) => {
            const member = listNodes()[at];
            const hasMovedOn = member.memory === undefined || member.memory.term > term;
            return hasMovedOn || hasDurably(member, flushed, termAt(log.items, flushed));
          });
        },
      },
      sampled: {
        'local reads see the whole oplog, and majority reads its committed part': ({ memory }) =>
          deepEqual(memory.documents.map, documentsAfter(memory.log.items)) &&
          deepEqual(memory.snapshot.map, documentsAfter(memory.log.slice(0, memory.commit))),
      },
      onSend: {
        'a member votes once in a term, and only when the vote is on its disk'({ self, disk }, { message, to }) {
          if (message.kind !== 'vote' || message.dryRun) return true;
          const isDurable = afterPowerLoss(disk).read(LAST_VOTE)?.term >= message.term;
          return isDurable && isOnlyVote(`${self} ${message.term}`, to.self);
        },
      },
    };
  },
};
