import type { OpId } from '../../core/ids.ts';
import { WRITE_BACK_US } from '../../sim/disk.ts';
import type { Process } from '../../sim/process.ts';
import { timerKinds } from '../../sim/program.ts';
import { rules } from './rules.ts';
import { type HBaseConfig, type HBaseMessage, WAL_FILES_PER_EPOCH, type WalEdit, type WalFile } from './types.ts';

// HDFS, which stores the region's write-ahead log (WAL). The NameNode knows which file is current, and the DataNodes
// hold its edits. The master numbers the region's successive owners by *epoch*. A new owner takes over as follows
// (wal.ts has its side):
//
//   lease?    NameNode    refuses lower epochs from now on, and names the current file
//   recover   DataNodes   cut off that file's writer, and return its edits
//   create    DataNodes   store those edits in a new file
//   lease?    NameNode    makes the new file the current one
//
// An owner's file ids count up from `epoch * WAL_FILES_PER_EPOCH`, so a newer file has a higher id.

/** The region's current WAL file, and the highest owner epoch that has requested its lease. */
export interface WalLease {
  readonly epoch: number;
  readonly file: WalFile;
}

/**
 * The HDFS NameNode. Once a new region owner has requested the lease, an older one cannot create
 * WAL files. The real master achieves this by renaming the WAL directory to `…-splitting`.
 */
export const nameNode: Process<null, WalLease, HBaseMessage, HBaseConfig> = {
  boot(env, _effects, start) {
    if (start !== undefined)
      env.disk.rewrite([{ epoch: 1, file: { id: WAL_FILES_PER_EPOCH, nodes: env.machinesRunning('datanode') } }]);
    return null;
  },

  onCall({ disk }, _state, effects, call, message) {
    const old = disk.records.at(-1) as WalLease;
    if (message.kind !== 'lease?' || message.epoch < old.epoch) {
      effects.reply(call, { kind: 'lease lost' });
      return;
    }

    // A request that names a newer file registers it. Either way, the reply names the current file.
    const file = message.file !== undefined && message.file.id > old.file.id ? message.file : old.file;
    const hasChanged = file !== old.file || message.epoch > old.epoch;
    if (hasChanged) disk.write({ epoch: message.epoch, file });
    // An earlier request's record may still be on its way to the disk.
    if (disk.durable < disk.length) effects.flush();
    effects.reply(call, { kind: 'lease', file });
  },
};

/** A DataNode's disk record: edits that were appended to a WAL file together. */
export interface WalPacket {
  readonly file: number;
  readonly edits: readonly WalEdit[];
}

interface DataNodeState {
  /** The file being written on each connection. A file is never reopened. */
  readonly writers: Map<OpId, number>;
  /** True while the `writeBack` timer is running. That timer models the operating system's delayed flush. */
  dirty: boolean;
}

export const dataNodeTimers = timerKinds({ writeBack: 'once' });

export const editsInFile = (packets: readonly WalPacket[], file: number): readonly WalEdit[] =>
  packets.flatMap((packet) => (packet.file === file ? packet.edits : []));

/**
 * An HDFS DataNode. `hflush` completes once the operating system has the data; only `hsync` waits
 * for the disk.
 */
export const dataNode: Process<DataNodeState, WalPacket, HBaseMessage, HBaseConfig> = {
  boot({ disk }, effects) {
    // A crash of the process loses the `writeBack` timer, but not the data that it would have flushed.
    if (disk.durable < disk.length) effects.flush();
    return { writers: new Map(), dirty: false };
  },

  onCall({ self, disk, config }, state, effects, call, message) {
    const { writers } = state;
    if (message.kind === 'recover') {
      // Fencing: a write needs every DataNode of its file, so the old owner cannot complete one
      // after this reply.
      for (const [writer, file] of writers) {
        if (file !== message.file) continue;
        writers.delete(writer);
        effects.close(writer);
      }
      effects.because?.(rules.fenced, { node: self });
      effects.reply(call, { kind: 'edits', edits: editsInFile(disk.records, message.file) });
      return;
    }

    // `create` opens a file and carries its initial edits. Later `edits` messages on the same call append to it.
    if (message.kind === 'create') writers.set(call, message.file);
    const file = writers.get(call);
    if (file === undefined || !('edits' in message)) return;
    if (message.edits.length > 0) {
      disk.write({ file, edits: message.edits });
      effects.because?.(rules.edited, { node: self });
      if (!state.dirty) effects.timer(dataNodeTimers.writeBack, 0, WRITE_BACK_US, WRITE_BACK_US);
      state.dirty = true;
      // Always flush a new file's initial edits: they model the store files, which hold all older
      // data.
      if (config.hsync || message.kind === 'create') effects.flush();
    }
    effects.sendOnCall(call, { kind: 'written' });
  },

  onClose(_env, { writers }, _effects, call) {
    writers.delete(call);
  },

  onTimer(_env, state, effects) {
    state.dirty = false;
    effects.flush();
  },
};
