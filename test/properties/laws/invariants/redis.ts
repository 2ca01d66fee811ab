import { NO_MACHINE } from '../../../../src/core/ids.ts';
import { SHARD_COUNT } from '../../../../src/systems/redis/hash-slots.ts';
import { SENTINEL_CONF_FILE } from '../../../../src/systems/redis/sentinel-state.ts';
import { afterPowerLoss, type Family, isProcess, oneValuePerKey } from './family.ts';

// The epochs and votes in Redis's "High availability with Redis Sentinel" and "Redis cluster specification".

export const sentinel: Family = {
  name: 'Sentinel',
  includes: (node) => isProcess(node, 'sentinel'),
  createInvariants() {
    const isOnlyVote = oneValuePerKey();
    return {
      neverFall: {
        'the current epoch': ({ epoch }) => epoch,
        "the configuration's epoch": ({ configEpoch }) => configEpoch,
        'the epoch of the last vote': ({ vote }) => vote.epoch,
      },
      always: {
        'a restart would recover the master, its epoch and the last vote'({ memory, disk }) {
          const saved = disk.read(SENTINEL_CONF_FILE);
          if (saved === undefined) return memory.configEpoch === 0 && memory.vote.leader === NO_MACHINE;
          const hasMaster = saved.master === memory.master && saved.configEpoch === memory.configEpoch;
          return hasMaster && saved.vote.epoch === memory.vote.epoch;
        },
      },
      onSend: {
        'a Sentinel votes once in an epoch': ({ self }, { message: { kind, epoch, leader } }) =>
          kind !== 'down' || leader === NO_MACHINE || isOnlyVote(`${self} ${epoch}`, leader),
      },
    };
  },
};

const shardEpochs = Array.from({ length: SHARD_COUNT }, (_, shard) => [
  `the configuration epoch of shard ${shard}`,
  ({ cluster }) => cluster.owners[shard].epoch,
]);

export const redisCluster: Family = {
  name: 'Redis Cluster',
  includes: ({ memory }) => memory.cluster !== undefined,
  createInvariants() {
    const isOnlyVote = oneValuePerKey();
    return {
      neverFall: {
        'the current epoch': ({ cluster }) => cluster.epoch,
        'the epoch of the last vote': ({ cluster }) => cluster.voted,
        ...Object.fromEntries(shardEpochs),
      },
      onSend: {
        'a master votes once in an epoch, and only when the vote is on its disk'({ self, disk }, { message, to }) {
          if (message.kind !== 'vote') return true;
          const isDurable = afterPowerLoss(disk).read('nodes.conf')?.voted >= message.epoch;
          return isDurable && isOnlyVote(`${self} ${message.epoch}`, to.self);
        },
      },
    };
  },
};
