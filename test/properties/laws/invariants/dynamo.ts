import { deepEqual } from '../../../../src/core/copy.ts';
import { createStoredState, restoreFromDisk } from '../../../../src/protocols/quorum/storage.ts';
import { descendsFrom, nodeOfActor } from '../../../../src/protocols/version-vector.ts';
import { entriesOnlyAdvance, type Family, findDurable, isProcess, waitForFlush } from './family.ts';

// DeCandia et al., "Dynamo", sections 4.4 to 4.6, and Preguiça et al., "Dotted Version Vectors". Riak shares the server.

const vectorOf = (copy) => copy.clock ?? copy.context;

export const dynamo: Family = {
  name: 'Dynamo',
  includes: (node) => isProcess(node, 'dynamo', 'riak'),
  createInvariants: (listNodes) => ({
    sampled: {
      "a key's dot counter never falls": entriesOnlyAdvance(
        ({ dotCounters }) => dotCounters.map,
        (before, after) => after >= before,
      ),

      "a key's version vector never falls, unless its tombstone is removed": entriesOnlyAdvance(
        ({ data }) => data.map,
        (before, after, { memory }, key) =>
          memory.reapedKeys.has(key) || (after !== undefined && descendsFrom(vectorOf(after), vectorOf(before))),
      ),

      'a restart would recover the data and the hints'({ memory, disk }) {
        const recovered = createStoredState();
        restoreFromDisk(recovered, disk.records);
        return deepEqual(recovered.data, memory.data) && deepEqual(recovered.hints, memory.hints);
      },
    },
    onSend: {
      'a replica acknowledges a write or a hint only once it is on its disk': waitForFlush('stored', 'handoff-ack'),

      // Otherwise a power loss could make that node give the same dot to another write.
      'a version vector credits a node only with the writes that are on its disk'(_node, { message: { key, copy } }) {
        if (key === undefined || copy === undefined) return true;
        return vectorOf(copy).every(({ server, count }) =>
          findDurable(listNodes()[nodeOfActor(server)].disk, (record) => record.key === key && record.count >= count),
        );
      },
    },
  }),
};
