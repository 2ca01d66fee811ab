import { editsInFile } from '../../../../src/systems/hbase/hdfs.ts';
import { type Family, isProcess, oneValuePerKey } from './family.ts';

// The write-ahead log and region assignment in the Apache HBase Reference Guide. Its ZooKeeper is in zab.ts.

export const hbase: Family = {
  name: 'HBase',
  includes: (node) => isProcess(node, 'regionserver'),
  createInvariants(listNodes) {
    const isOnlyOwner = oneValuePerKey();
    const listLeases = () => listNodes('namenode').flatMap(({ disk }) => disk.records);

    return {
      neverFall: { "the epoch of the region's assignment": ({ assignment }) => assignment?.epoch },
      always: {
        'an epoch has one owner': ({ self, memory: { wal } }) => wal === undefined || isOnlyOwner(wal.epoch, self),
      },
      sampled: {
        "the NameNode's epoch and current file never fall": () =>
          listLeases().every(
            ({ epoch, file }, i, all) => i === 0 || (all[i - 1].epoch <= epoch && all[i - 1].file.id <= file.id),
          ),
      },
      onSend: {
        'every DataNode of the log has the edits that its owner has acknowledged'({ memory, kind }, { message }) {
          const { wal, region } = memory;
          if (message.outcome?.status !== 'ok' || wal?.stage !== 'write' || region.edits.length === 0) return true;
          const { id } = region.edits.items.at(-1);
          return [...wal.calls.values()].every((at) => {
            const { disk, machine } = listNodes('datanode')[at];
            // hflush leaves an edit in the operating system's cache, so only hsync protects it from a power loss.
            if (!kind.config.hsync && machine.downBy > 0) return true;
            const packets = kind.config.hsync ? disk.records.slice(0, disk.durable) : disk.records;
            return editsInFile(packets, wal.file).some((edit) => edit.id === id);
          });
        },
      },
    };
  },
};
