import { majoritySize } from '../../../../core/majority.ts';
import { joinWithAnd } from '../../../../core/text.ts';
import { formatList, setForm } from '../answer-forms.ts';
import type { Drill } from '../drill.ts';
import { nodeName, nodeNames, range } from '../shared/nodes.ts';
import type { RaftCluster } from '../shared/raft-logs.ts';
import {
  countReplicas,
  drawLogs,
  generateCluster,
  LOG_LEGEND,
  logOf,
  matchIndex,
  replicateOnce,
  wouldVoteFor,
} from '../shared/raft-logs.ts';

/** An entry of the leader's log that is from an earlier term and is stored on a majority. */
interface OldEntry {
  readonly cluster: RaftCluster;
  readonly index: number;
}

const NODES = 5;

const termOf = ({ cluster, index }: OldEntry): number => logOf(cluster, cluster.leader)[index - 1] ?? 0;

/** The entries to ask about, which were not yet committed when the leader's term began. */
const oldEntries = (cluster: RaftCluster): readonly OldEntry[] =>
  range(countReplicas(cluster).onMajority)
    .map((i) => ({ cluster, index: i + 1 }))
    .filter((entry) => entry.index > cluster.commit && termOf(entry) < cluster.term);

const nodesWithout = ({ cluster, index }: OldEntry): readonly number[] =>
  range(NODES).filter((node) => matchIndex(logOf(cluster, node), logOf(cluster, cluster.leader)) < index);

const votersFor = ({ cluster }: OldEntry, candidate: number): readonly number[] =>
  range(NODES).filter(
    (voter) => voter !== cluster.leader && wouldVoteFor(logOf(cluster, voter), logOf(cluster, candidate)),
  );

const overwriters = (entry: OldEntry): readonly number[] =>
  nodesWithout(entry).filter((node) => votersFor(entry, node).length >= majoritySize(NODES));

export const raftOldTerm: Drill<OldEntry> = {
  name: 'raft-old-term',
  title: 'Raft entries from an earlier term',
  generate(random, target) {
    const cluster = generateCluster(random, NODES);
    if (cluster === undefined) return undefined;
    // A log that ends in a later term than the entry's looks like a threat.
    // In one question of three it cannot win, because the entry is committed.
    const hasRival = (entry: OldEntry): boolean =>
      nodesWithout(entry).some((node) => (logOf(cluster, node).at(-1) ?? 0) > termOf(entry));
    const { commit } = countReplicas(cluster);
    return random
      .shuffle(oldEntries(cluster))
      .find((entry) => hasRival(entry) && (target % 3 === 0 ? entry.index <= commit : overwriters(entry).length > 0));
  },
  vary: ({ cluster, index }) => [
    ...oldEntries(cluster).map((entry) => [entry, `the entry is the one at index ${entry.index}`] as const),
    // Giving the entry to a node that lacks it would make the answer obvious.
    ...replicateOnce(cluster)
      .map(([changed, change]) => [{ cluster: changed, index }, change] as const)
      .filter(([entry]) => nodesWithout(entry).length === nodesWithout({ cluster, index }).length),
    ...range(NODES).flatMap((node) => {
      const log = logOf(cluster, node);
      const kept = log.filter((term) => term < cluster.term);
      if (node === cluster.leader || kept.length === log.length) return [];
      const changed = { ...cluster, logs: cluster.logs.with(node, kept) };
      return [
        [{ cluster: changed, index }, `${nodeName(node)} has received no entry of term ${cluster.term}`] as const,
      ];
    }),
  ],
  pose(entry) {
    const { cluster, index } = entry;
    const winners = overwriters(entry).map(nodeName);
    const tallies = nodesWithout(entry).map((node) => {
      const log = logOf(cluster, node);
      const voters = votersFor(entry, node);
      const votes = voters.length === 1 ? 'only its own vote' : `the votes of ${joinWithAnd(voters.map(nodeName))}`;
      return `Node ${nodeName(node)} (last term ${log.at(-1)}, length ${log.length}) lacks the entry and can get ${votes}.`;
    });
    const verdict =
      countReplicas(cluster).commit >= index
        ? `A majority also stores an entry of term ${cluster.term}, so entry ${index} is committed.`
        : `No entry of term ${cluster.term} is on a majority, so the leader could not commit entry ${index}.`;
    return {
      prompt:
        `${LOG_LEGEND} Node ${nodeName(cluster.leader)} led term ${cluster.term} and has crashed. ` +
        `A majority stores the entry that ${nodeName(cluster.leader)} has at index ${index}. ` +
        'Which nodes could win the next election and overwrite that entry?',
      figure: drawLogs(cluster, range(NODES), cluster.leader, 'down'),
      form: setForm(nodeNames(NODES), 'their names, or "none"'),
      answer: formatList(winners),
      explanation: [
        `A winner needs ${majoritySize(NODES)} votes.`,
        ...(tallies.length === 0 ? ['Every node has the entry.'] : tallies),
        verdict,
      ].join(' '),
    };
  },
};
