import { nodeReference } from '../../core/references.ts';
import { initialCluster } from '../../protocols/etcd/disk-loss.ts';
import type { EtcdConfig, EtcdState } from '../../protocols/etcd/types.ts';
import type { DiskLoss } from '../system.ts';

/**
 * A server without a write-ahead log asks its peers for their member list, and uses the first reply
 * (etcdserver/bootstrap.go).
 */
export const diskLoss: DiskLoss = {
  process: 'etcd',
  recovery: (node) => `replace it while a majority runs:  \`member remove ${node}\`, then \`member add\` with a new name`,
  startFailure({ self }, [peer], options, config) {
    const members = initialCluster(self, config as EtcdConfig, options);
    const name = nodeReference(self);
    if (peer === undefined)
      return members === undefined
        ? { error: 'cannot fetch cluster info from peer urls', remedy: 'To join a cluster, the node must reach a running member.' }
        : undefined;
    // A member counts as bootstrapped once it has published its client URLs through the log.
    const { raft } = peer.process('etcd').memory as EtcdState;
    if (members === undefined || !raft.voters.includes(self) || raft.commit <= members.length) return undefined;
    return {
      error: `member ${name} has already been bootstrapped`,
      remedy: `Replace it: member remove ${name}, then member add with a new name.`,
    };
  },
};
