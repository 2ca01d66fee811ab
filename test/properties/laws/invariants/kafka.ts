import { maximalIsr } from '../../../../src/systems/kafka/replication.ts';
import { type Family, isProcess, type Node, oneValuePerKey } from './family.ts';

// The "Replication" section of Kafka's design documentation, KIP-497 (the maximal ISR) and KIP-966 (eligible leader
// replicas). A record is committed once it is below a leader's high watermark.

export const kafka: Family = {
  name: 'Kafka',
  includes: (node) => isProcess(node, 'broker'),
  createInvariants(listNodes) {
    const [isOnlyLeader, isOnlyMetadata] = [oneValuePerKey(), oneValuePerKey()];
    const committed: unknown[] = [];
    let latest = { version: -1 };

    /** The documentation says that an unclean election can lose committed records, and so can an unflushed log. */
    const mayHaveLostRecords = ({ kind: { config, peers } }: Node): boolean =>
      config.unclean || (!config.flushEachRecord && peers.some((id) => listNodes()[id].machine.downBy > 0));

    function hasCommittedRecords({ disk, kind }: Node): boolean {
      const length = kind.config.flushEachRecord ? disk.durable : disk.length;
      return length >= committed.length && disk.records[committed.length - 1] === committed.at(-1);
    }

    return {
      neverFall: { "the metadata's version": ({ metadata }) => metadata?.version },
      always: {
        'an epoch has one leader': ({ self, memory }) =>
          memory.leaderState === undefined || isOnlyLeader(memory.term, self),

        'a version of the metadata has one leader and one ISR'({ memory: { metadata } }) {
          if (metadata === undefined) return true;
          if (metadata.version > latest.version) latest = metadata;
          return isOnlyMetadata(metadata.version, `${metadata.leader} ${metadata.isr}`);
        },

        'all brokers have the same records below their high watermarks'(node) {
          const { log, watermark } = node.memory;
          if (mayHaveLostRecords(node)) return true;
          while (committed.length < watermark) committed.push(log.at(committed.length));
          return log.at(watermark - 1) === committed[watermark - 1];
        },

        'every broker that could be elected, or is proposed for the ISR, has every committed record'(node) {
          if (mayHaveLostRecords(node) || latest.isr === undefined) return true;
          const proposed = node.memory.metadata?.version === latest.version ? maximalIsr(node.memory) : [];
          return [...latest.isr, ...latest.elr, ...proposed].every((id) => hasCommittedRecords(listNodes()[id]));
        },
      },
      onSend: {
        'a record that is acknowledged with acks=all is committed'({ memory }, { message: { outcome } }) {
          const offset = Number(outcome?.note?.match(/^offset (\d+)/)?.[1]);
          return Number.isNaN(offset) || memory.log.at(offset).change.acks !== 'all' || offset < memory.watermark;
        },
      },
    };
  },
};
