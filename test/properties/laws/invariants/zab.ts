import { deepEqual } from '../../../../src/core/copy.ts';
import { EPOCHS_FILE, lastZxid, logLengthUpTo } from '../../../../src/protocols/zookeeper/types.ts';
import {
  afterPowerLoss,
  type Family,
  findDurable,
  isProcess,
  listElectable,
  type Node,
  oneValuePerKey,
} from './family.ts';

// Junqueira, Reed and Serafini, "Zab: High-performance broadcast for primary-backup systems". ZooKeeper runs alone, and
// as a part of HBase.

const NO_EPOCHS = { accepted: 0, current: 0 };
const latestEpochs = ({ disk }: Node) => disk.read(EPOCHS_FILE) ?? NO_EPOCHS;
const durableEpochs = ({ disk }: Node) => afterPowerLoss(disk).read(EPOCHS_FILE) ?? NO_EPOCHS;

const durableZxidUpTo = ({ disk }: Node, zxid: number): number => findDurable(disk, (t) => t.zxid <= zxid)?.zxid ?? 0;
const hasDurably = (node: Node, zxid: number): boolean => durableZxidUpTo(node, zxid) >= zxid;

export const zab: Family = {
  name: 'Zab',
  includes: (node) => isProcess(node, 'zookeeper'),
  createInvariants(listNodes) {
    const [isOnlyLeader, isOnlyCommit] = [oneValuePerKey(), oneValuePerKey()];
    /** The last committed transaction, and the epoch in which it was committed. */
    let committed = { zxid: 0, inEpoch: 0 };

    return {
      neverFall: {
        'the accepted epoch': ({ epochs }) => epochs.accepted,
        'the current epoch': ({ epochs }) => epochs.current,
        'the last committed zxid': ({ committed }) => committed,
      },
      always: {
        'an epoch has one established leader': ({ self, memory: { leading } }) =>
          leading?.serving !== true || isOnlyLeader(leading.epoch, self),

        'all servers commit the same transaction at a position'({ memory }) {
          const length = logLengthUpTo(memory, memory.committed);
          return length === 0 || isOnlyCommit(length, memory.log.at(length - 1).zxid);
        },

        'a server that serves clients has applied only committed transactions': ({ memory }) =>
          !memory.serving || (memory.log.at(memory.applied - 1)?.zxid ?? 0) <= memory.committed,

        'every server that could be elected has every committed transaction on its disk'({ memory, kind }) {
          if (memory.leading?.serving !== true || memory.committed <= committed.zxid) return true;
          committed = { zxid: memory.committed, inEpoch: memory.leading.epoch };
          const voters = listNodes().filter(({ self }) => kind.peers.includes(self));
          const endOf = (node: Node) => [durableEpochs(node).current, durableZxidUpTo(node, Number.POSITIVE_INFINITY)];
          return listElectable(voters, endOf).every((node) => hasDurably(node, committed.zxid));
        },

        'an established leader has what earlier epochs have committed'({ memory: { leading, log } }) {
          if (leading?.serving !== true || leading.epoch <= committed.inEpoch || committed.zxid === 0) return true;
          return log.items.some(({ zxid }) => zxid === committed.zxid);
        },

        'a leader credits a server only with the transactions on its disk'(node) {
          const { leading } = node.memory;
          if (leading === undefined) return true;
          if (!hasDurably(node, leading.loggedZxid)) return false;
          return [...leading.learners.values()].every(({ at, stage, ackedZxid }) => {
            const follower = listNodes()[at];
            const hasMovedOn = latestEpochs(follower).accepted > leading.epoch;
            return stage !== 'following' || hasMovedOn || hasDurably(follower, ackedZxid);
          });
        },
      },
      sampled: {
        'a restart would recover the epochs and the log': (node) =>
          deepEqual(latestEpochs(node), node.memory.epochs) && deepEqual(node.disk.records, node.memory.log.items),

        'zxids increase along the log': ({ memory: { log } }) =>
          log.items.every(({ zxid }, i) => i === 0 || log.at(i - 1).zxid < zxid),

        'servers that have applied the same transactions have the same tree'({ memory }) {
          const isAtSameZxid = (other): boolean =>
            other?.applied === memory.applied && lastZxid(other) === lastZxid(memory);
          return listNodes().every((peer) => !isAtSameZxid(peer.memory) || deepEqual(peer.memory.tree, memory.tree));
        },
      },
      onSend: {
        // A leader sends its history only once a quorum has accepted its epoch.
        'a leader counts a promise only if the epoch is on the disk of the server that made it'(node, { message, to }) {
          if (message.kind !== 'history') return true;
          return [node, to].every((server) => durableEpochs(server).accepted >= message.epoch);
        },
      },
    };
  },
};
