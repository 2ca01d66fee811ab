import { deepEqual } from '../../../../src/core/copy.ts';
import { descendsFrom } from '../../../../src/protocols/version-vector.ts';
import { lamportTimeOf, originNodeOf } from '../../../../src/systems/cops/types.ts';
import { mergeTrees } from '../../../../src/systems/couchdb/revision-tree.ts';
import { recoverState } from '../../../../src/systems/redis-active-active/server.ts';
import { entriesOnlyAdvance, type Family, findDurable, isProcess, oneValuePerKey, waitForFlush } from './family.ts';

// Systems in which every node accepts writes. Each key only moves forward in the order of its merge rule, and nothing
// leaves a node that a power loss could take back.

/** The replication of COPS and of Redis Active-Active. */
export const mesh: Family = {
  name: 'mesh replication',
  includes: ({ memory }) => memory.localWrites !== undefined,
  createInvariants: (listNodes) => ({
    always: {
      'a node counts no more writes from a peer than that peer has made': ({ memory }) =>
        [...memory.received].every(([peer, count]) => count <= (listNodes()[peer].memory?.localWrites.length ?? count)),
    },
    onSend: {
      'a node replicates only the writes on its disk': ({ disk }, { message: { kind, write } }) =>
        kind !== 'write' || findDurable(disk, (record) => record === write) !== undefined,
    },
  }),
};

/** Lloyd et al., "Don't Settle for Eventual", section 4. */
export const cops: Family = {
  name: 'COPS',
  includes: (node) => isProcess(node, 'cops'),
  createInvariants() {
    const isOnlyWrite = oneValuePerKey();
    const everyVisible = (holds) => (node) =>
      [...node.memory.visible.map.values()].every((write) => holds(write, node));
    return {
      neverFall: { 'the Lamport clock': ({ time }) => time },
      always: {
        "a key's version never falls": entriesOnlyAdvance(
          ({ visible }) => visible.map,
          (before, after) => after?.version > before.version,
        ),
        'a version names one write': everyVisible(({ version, by }) => isOnlyWrite(version, by)),
        'the Lamport clock has passed every visible write': everyVisible(
          ({ version }, { memory }) => lamportTimeOf(version) <= memory.time,
        ),
        'a visible write is on the disk': everyVisible(
          (write, { disk }) => findDurable(disk, (record) => record === write) !== undefined,
        ),
        'a write from another data centre is visible only after its dependencies': everyVisible(
          ({ version, dependencies }, { self, memory }) =>
            originNodeOf(version) === self ||
            dependencies.every((dependency) => memory.visible.get(dependency.key)?.version >= dependency.version),
        ),
      },
    };
  },
};

export const activeActive: Family = {
  name: 'Active-Active',
  includes: (node) => isProcess(node, 'redis') && node.memory.localWrites !== undefined,
  createInvariants: () => ({
    always: {
      "a key's vector clock never falls": entriesOnlyAdvance(
        ({ keys }) => keys.map,
        (before, after) => after !== undefined && descendsFrom(after.clock, before.clock),
      ),
    },
    sampled: {
      "a restart would recover each key's clock, and the position in each peer's log"({ self, memory, disk }) {
        const { keys, received } = recoverState(self, disk.records);
        const hasClocks = [...memory.keys.map].every(([key, { clock }]) => deepEqual(keys.get(key)?.clock, clock));
        return hasClocks && deepEqual(received, memory.received);
      },
    },
  }),
};

export const couchdb: Family = {
  name: 'CouchDB',
  includes: (node) => isProcess(node, 'couchdb'),
  createInvariants: (listNodes) => ({
    sampled: {
      'a document keeps every revision': entriesOnlyAdvance(
        ({ docs }) => docs.map,
        (before, after) => after !== undefined && mergeTrees(after, before).length === after.length,
      ),
      'a restart would recover the documents': ({ memory, disk }) => deepEqual(new Map(disk.records), memory.docs.map),
    },
    onSend: {
      'a replica shows or confirms only the revisions on its disk': waitForFlush('opened', 'taken', 'pushed'),

      'an edit is acknowledged only once it is on a disk'(_node, { message: { kind, rev } }) {
        const hasRevision = ([, { leaves }]): boolean => leaves.some(({ id }) => id === rev);
        return kind !== 'written' || listNodes().some(({ disk }) => findDurable(disk, hasRevision) !== undefined);
      },
    },
  }),
};

/** DynamoDB's global tables with eventual consistency, in which the last writer wins. */
export const globalTables: Family = {
  name: 'global tables',
  includes: (node) => isProcess(node, 'region'),
  createInvariants: () => ({
    always: {
      'an item is replaced only by a later one': entriesOnlyAdvance(
        ({ items }) => items.map,
        (before, after) => after?.ts > before.ts || (after?.ts === before.ts && after.region > before.region),
      ),
    },
    sampled: {
      'a restart would recover the items': ({ memory, disk }) =>
        deepEqual(new Map(disk.records.map((item) => [item.key, item])), memory.items.map),
    },
    onSend: { 'a region acknowledges only the items on its disk': waitForFlush('changed', 'streamed') },
  }),
};
