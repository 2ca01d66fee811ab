import { areLwwRowsEqual, EMPTY_LWW_ROW, mergeLwwRows } from '../../../../src/protocols/last-write-wins.ts';
import { recoverState } from '../../../../src/systems/cassandra/state.ts';
import { entriesOnlyAdvance, type Family, isProcess, oneValuePerKey, waitForFlush } from './family.ts';

// Cassandra's commit log and last-write-wins rows, and the acceptor of Lamport's "Paxos Made Simple", section 2.2.

const isAtMost = (a, b): boolean => a.ts < b.ts || (a.ts === b.ts && a.by <= b.by);
const covers = (row, other): boolean => areLwwRowsEqual(mergeLwwRows(row, other), row);

/** A majority of the three replicas that every law gives a key in a data centre. */
const MIN_ACCEPTORS = 2;

export const cassandra: Family = {
  name: 'Cassandra',
  includes: (node) => isProcess(node, 'cassandra'),
  createInvariants(_listNodes, world) {
    const isOnlyProposal = oneValuePerKey(areLwwRowsEqual);
    const acceptors = new Map<object, Set<number>>();
    const isFlushed = waitForFlush('acked', 'hinted', 'promise', 'accept');

    return {
      always: {
        'the promised and the committed ballot of a key never fall': entriesOnlyAdvance(
          ({ paxos }) => paxos.map,
          (before, after) =>
            after !== undefined &&
            isAtMost(before.promised, after.promised) &&
            isAtMost(before.committed.ballot, after.committed.ballot),
        ),

        'an acceptor keeps a proposal until it accepts or learns a later one': entriesOnlyAdvance(
          ({ paxos }) => paxos.map,
          ({ accepted: { ballot } }, { accepted, committed }) =>
            isAtMost(ballot, accepted.ballot) || isAtMost(ballot, committed.ballot),
        ),

        'an acceptor has promised the ballot that it has accepted'({ self, memory }) {
          for (const { accepted, promised } of memory.paxos.map.values()) {
            acceptors.set(accepted.ballot, (acceptors.get(accepted.ballot) ?? new Set()).add(self));
            if (!isAtMost(accepted.ballot, promised)) return false;
          }
          return true;
        },
      },
      sampled: {
        'a row loses nothing but tombstones that are older than gc_grace_seconds': entriesOnlyAdvance(
          ({ table }) => table.map,
          (before, after = EMPTY_LWW_ROW, { kind }) =>
            // The tombstone that has replaced a value may have come and gone since the last check.
            world.nowUs > kind.config.gcGraceUs || covers(after, before),
        ),

        'a restart would recover the rows, the Paxos state and the flushed hints'({ memory, disk }) {
          const { table, paxos, hints } = recoverState(disk.records);
          return (
            [...memory.table.map].every(([key, row]) => covers(table.get(key) ?? EMPTY_LWW_ROW, row)) &&
            [...memory.paxos.map].every(([key, acceptor]) => paxos.get(key) === acceptor) &&
            [...memory.hints.map.keys()].every((id) => id > memory.lastFlushedHintId || hints.has(id))
          );
        },
      },
      onSend: {
        'with commitlog_sync=batch, a replica responds only after the sync': (node, sent) =>
          node.kind.config.commitlogSync !== 'batch' || isFlushed(node, sent),

        'a ballot has one proposal': (_node, { message: { kind, key, proposal } }) =>
          kind !== 'propose' || isOnlyProposal(`${key} ${proposal.ballot.ts} ${proposal.ballot.by}`, proposal.row),

        'a proposal is committed only after a quorum has accepted it': (_node, { message: { kind, proposal } }) =>
          kind !== 'commit' || acceptors.get(proposal.ballot)?.size >= MIN_ACCEPTORS,
      },
    };
  },
};
