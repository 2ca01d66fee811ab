import type { MachineId } from '../../core/ids.ts';
import { majoritySize } from '../../core/majority.ts';
import { nodeReference } from '../../core/references.ts';
import { initialCluster } from '../../protocols/etcd/disk-loss.ts';
import type { EtcdConfig, EtcdState } from '../../protocols/etcd/types.ts';
import type { Machine } from '../../sim/entities.ts';
import type { DiskLoss, StartFailure } from '../system.ts';

/**
 * A server without a write-ahead log asks its peers for their member list, and uses the first reply
 * (etcdserver/bootstrap.go). To join a cluster, it needs a reply. To bootstrap one, as an original
 * member does by default, it needs none, but refuses to start if the reply shows that it has run before.
 */
export const diskLoss: DiskLoss = {
  process: 'etcd',
  recovery: (node) =>
    `replace it while a majority runs: \`member remove ${node}\`, then \`member add\` with a new name. If the majority is lost for good, restart a survivor with \`force-new-cluster=true\``,
  startFailure({ self }, peers, options, config) {
    const [peer] = peers;
    const initialMembers = initialCluster(self, config as EtcdConfig, options);
    const isJoining = initialMembers === undefined;
    if (isJoining) return peer === undefined ? NO_PEER_TO_JOIN : undefined;
    if (peer === undefined) return undefined;

    // A member counts as bootstrapped once it has published its client URLs through the log. Here, any
    // commit after the first entries, one for each initial member, stands for that.
    const { raft } = peer.process('etcd').memory as EtcdState;
    const isBootstrapped = raft.voters.includes(self) && raft.commit > initialMembers.length;
    if (!isBootstrapped) return undefined;
    return {
      error: `member ${nodeReference(self)} has already been bootstrapped`,
      remedy: adviseReplacement(self, raft.voters, peers, peer.self),
    };
  },
};

const NO_PEER_TO_JOIN: StartFailure = {
  error: 'cannot fetch cluster info from peer urls',
  remedy: 'To join a cluster, the node must reach a running member.',
};

function adviseReplacement(
  wiped: MachineId,
  voters: readonly MachineId[],
  runningPeers: readonly Machine[],
  survivor: MachineId,
): string {
  const need = majoritySize(voters.length);
  const hasMajority = runningPeers.filter(({ self }) => voters.includes(self)).length >= need;
  if (hasMajority) return `Replace it: member remove ${nodeReference(wiped)}, then member add with a new name.`;

  const rule = `Replacing it needs a majority of the current members, ${need} of ${voters.length}.`;
  const lastResort = `If that is lost for good: restart ${nodeReference(survivor)} force-new-cluster=true.`;
  return `${rule} ${lastResort}`;
}
