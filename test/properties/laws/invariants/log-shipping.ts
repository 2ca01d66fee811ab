import { NO_OP } from '../../../../src/core/ids.ts';
import { latestRowVersion } from '../../../../src/protocols/mvcc/row-versions.ts';
import { binlog, loadErrantTransactions, recoverState } from '../../../../src/systems/mysql/binlog.ts';
import { afterPowerLoss, type Family, isProcess, type Node } from './family.ts';

// Primary-replica log shipping, in PostgreSQL, MySQL, Redis, MongoDB and Kafka. A position counts entries from 1.

const isSameEntry = (a, b): boolean => a?.term === b?.term && a?.op === b?.op;

/** False if the system is set up to replicate entries that it has not flushed. */
function shipsOnlyFlushed(node: Node): boolean {
  const { flushEachRecord, fsync } = node.kind.config;
  return isProcess(node, 'postgres', 'mysqld') || flushEachRecord === true || fsync === 'always';
}

export const logShipping: Family = {
  name: 'log shipping',
  includes: ({ memory }) => memory.flushed !== undefined,
  createInvariants(listNodes) {
    /** Redis does not sync the append-only file that it loads at start-up (its `guaranteeException`). */
    const loadedByRedis = new WeakMap<object, number>();

    function durableLength(node: Node): number {
      const { memory, disk } = node;
      if (isProcess(node, 'redis') && !loadedByRedis.has(memory)) loadedByRedis.set(memory, memory.flushed);
      return Math.max(disk.durable, loadedByRedis.get(memory) ?? 0);
    }

    // PostgreSQL's `follow` restarts the server in place, and pg_rewind gives it the timeline history of its source
    // (pg_rewind.c). So the next promotion may get a lower timeline than an earlier one, whose records are gone.
    const isPostgres = isProcess(listNodes()[0], 'postgres');

    return {
      neverFall: isPostgres ? {} : { 'the term': ({ term }) => term },
      always: {
        'the entries that a node counts as flushed are on its disk': (node) =>
          node.memory.flushed <= durableLength(node),

        'a node has the entries that it has applied': ({ memory: { applied, log } }) => applied <= log.length,

        'a source credits a replica only with what it has received, flushed and applied'({ memory: source }) {
          for (const [call, { at, received, flushed, applied }] of source.replicas) {
            const node = listNodes()[at];
            const replica = node.memory;
            // A replica that has left the connection may since have lost or discarded entries.
            if (replica === undefined || replica.stream === NO_OP || replica.stream + 1 !== call) continue;
            if (received > replica.log.length || flushed > durableLength(node) || applied > replica.applied)
              return false;
            if (!isSameEntry(replica.log.at(received - 1), source.log.at(received - 1))) return false;
          }
          return true;
        },
      },
      sampled: {
        "timelines never fall along PostgreSQL's WAL": ({ memory: { log } }) =>
          !isPostgres || log.items.every(({ term }, i) => i === 0 || log.at(i - 1).term <= term),

        'the disk has the start of the log': ({ memory: { log }, disk }) =>
          disk.records.every((entry, i) => isSameEntry(entry, log.at(i))),

        'a replica has the same entries as its source, up to the position that it has reported'({ memory }) {
          const source = listNodes()[memory.source]?.memory;
          const reported = source?.replicas.get(memory.stream + 1)?.received ?? 0;
          return memory.log.slice(0, reported).every((entry, i) => isSameEntry(entry, source.log.at(i)));
        },
      },
      onSend: {
        'a source sends only the entries on its disk'(node, { message: { kind, after, entries } }) {
          if (kind !== 'entries' || entries.length === 0 || !shipsOnlyFlushed(node)) return true;
          return after + entries.length <= durableLength(node);
        },
      },
    };
  },
};

export const mysql: Family = {
  name: 'MySQL',
  includes: (node) => isProcess(node, 'mysqld'),
  createInvariants: () => ({
    sampled: {
      'a recovery would find the place of every errant transaction in the log'({ disk }) {
        const durable = afterPowerLoss(disk);
        return loadErrantTransactions(durable).every(({ after }) => after <= durable.length);
      },

      'the rows are those that the executed transactions give'({ self, memory }) {
        // The writes of a commit that is under way are in the log before they are in the rows.
        if (memory.committing.size > 0) return true;
        const executed = memory.log.slice(0, memory.source === self ? memory.log.length : memory.applied);
        const rebuilt = recoverState(executed, memory.source, memory.term, memory.errants, self);
        binlog.applyAll(rebuilt);
        const keys = [...memory.rows.map.keys(), ...rebuilt.rows.map.keys()];
        return keys.every(
          (key) => latestRowVersion(memory.rows, key).value === latestRowVersion(rebuilt.rows, key).value,
        );
      },
    },
  }),
};
