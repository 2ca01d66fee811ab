import { majoritySize } from '../../../../core/majority.ts';
import { joinWithAnd } from '../../../../core/text.ts';
import { formatList, setForm } from '../answer-forms.ts';
import type { Drill, Variation } from '../drill.ts';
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

// The scenario of Figure 8 in the Raft paper: an entry from an earlier term can be overwritten although a majority
// stores it, until an entry of the leader's own term is on a majority too. The leader crashes, and the question asks
// who could win and overwrite the entry.
//
// A log is the list of its entries' terms, and indexes start at 1. `cluster.commit` is the commit index at the start
// of the leader's term; `countReplicas` gives the one that the leader has reached since.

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

/** The crashed leader does not vote. */
const votersFor = ({ cluster }: OldEntry, candidate: number): readonly number[] =>
  range(NODES).filter(
    (voter) => voter !== cluster.leader && wouldVoteFor(logOf(cluster, voter), logOf(cluster, candidate)),
  );

const overwriters = (entry: OldEntry): readonly number[] =>
  nodesWithout(entry).filter((node) => votersFor(entry, node).length >= majoritySize(NODES));

/** The cases in which a follower has received more entries. Giving it the entry in question would be too obvious. */
function withMoreReplicated(entry: OldEntry): readonly Variation<OldEntry>[] {
  return replicateOnce(entry.cluster)
    .map(([cluster, change]): Variation<OldEntry> => [{ cluster, index: entry.index }, change])
    .filter(([changed]) => nodesWithout(changed).length === nodesWithout(entry).length);
}

/** The cases in which one follower loses its entries of the leader's term. */
function withLessReplicated({ cluster, index }: OldEntry): readonly Variation<OldEntry>[] {
  return range(NODES).flatMap((node): readonly Variation<OldEntry>[] => {
    const log = logOf(cluster, node);
    const kept = log.filter((term) => term < cluster.term);
    if (node === cluster.leader || kept.length === log.length) return [];
    const changed = { ...cluster, logs: cluster.logs.with(node, kept) };
    return [[{ cluster: changed, index }, `${nodeName(node)} has received no entry of term ${cluster.term}`]];
  });
}

export const raftOldTerm: Drill<OldEntry> = {
  name: 'raft-old-term',
  title: 'Raft entries from an earlier term',
  generate(random, target) {
    const cluster = generateCluster(random, NODES);
    if (cluster === undefined) return undefined;

    // Every question has a rival: a node that lacks the entry, and whose log ends in a later term than the entry's.
    const hasRival = (entry: OldEntry): boolean =>
      nodesWithout(entry).some((node) => (logOf(cluster, node).at(-1) ?? 0) > termOf(entry));
    // In one question of three it cannot win, because the entry is committed. `target` is the same in every attempt.
    const wantsCommitted = target % 3 === 0;
    const { commit } = countReplicas(cluster);
    const hasWantedAnswer = (entry: OldEntry): boolean =>
      wantsCommitted ? entry.index <= commit : overwriters(entry).length > 0;
    return random.shuffle(oldEntries(cluster)).find((entry) => hasRival(entry) && hasWantedAnswer(entry));
  },
  vary: (original) => [
    ...oldEntries(original.cluster).map((entry) => [entry, `the entry is the one at index ${entry.index}`] as const),
    ...withMoreReplicated(original),
    ...withLessReplicated(original),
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
