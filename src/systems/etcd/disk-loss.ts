import { majoritySize } from '../../core/majority.ts';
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
  recovery: (node) =>
    `replace it while a majority runs:  \`member remove ${node}\`, then \`member add\` with a new name. If the majority is lost for good, restart a survivor with \`force-new-cluster=true\``,
  startFailure({ self }, peers, options, config) {
    const [peer] = peers;
    const members = initialCluster(self, config as EtcdConfig, options);
    const name = nodeReference(self);
    if (peer === undefined)
      return members === undefined
        ? {
            error: 'cannot fetch cluster info from peer urls',
            remedy: 'To join a cluster, the node must reach a running member.',
          }
        : undefined;
    // A member counts as bootstrapped once it has published its client URLs through the log.
    const { raft } = peer.process('etcd').memory as EtcdState;
    if (members === undefined || !raft.voters.includes(self) || raft.commit <= members.length) return undefined;
    const need = majoritySize(raft.voters.length);
    const hasMajority = peers.filter((other) => raft.voters.includes(other.self)).length >= need;
    const rule = `Replacing it needs a majority of the current members, ${need} of ${raft.voters.length}.`;
    const lastResort = `If that is lost for good: restart ${nodeReference(peer.self)} force-new-cluster=true.`;
    return {
      error: `member ${name} has already been bootstrapped`,
      remedy: hasMajority
        ? `Replace it: member remove ${name}, then member add with a new name.`
        : `${rule} ${lastResort}`,
    };
  },
};
