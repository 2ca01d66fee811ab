import { majoritySize } from '../../../../core/majority.ts';
import { joinWithAnd } from '../../../../core/text.ts';
import { formatList, setForm } from '../answer-forms.ts';
import type { Drill } from '../drill.ts';
import { nodeName, nodeNames, range } from '../shared/nodes.ts';
import type { RaftCluster, Terms } from '../shared/raft-logs.ts';
import { drawLogs, generateCluster, LOG_LEGEND, logOf, replicateOnce, wouldVoteFor } from '../shared/raft-logs.ts';

interface Election {
  readonly cluster: RaftCluster;
  /** The old leader, if it has crashed. */
  readonly down: number | undefined;
}

/** Decides whether a voter grants its vote. Each log is the list of its entries' terms. */
type VotingRule = (voter: Terms, candidate: Terms) => boolean;

/** A common mistake. Raft compares the last terms first. */
const byLengthAlone: VotingRule = (voter, candidate) => candidate.length >= voter.length;

const runningNodes = ({ cluster, down }: Election): readonly number[] =>
  range(cluster.logs.length).filter((node) => node !== down);

const countVotes = (election: Election, candidate: number, grants: VotingRule = wouldVoteFor): number =>
  runningNodes(election).filter((voter) => grants(logOf(election.cluster, voter), logOf(election.cluster, candidate)))
    .length;

const winnersOf = (election: Election, grants?: VotingRule): readonly number[] =>
  runningNodes(election).filter(
    (node) => countVotes(election, node, grants) >= majoritySize(election.cluster.logs.length),
  );

/** One clause for each number of votes that some node can get, highest first. */
function describeTallies(election: Election): readonly string[] {
  const { logs } = election.cluster;
  const voteCounts = range(logs.length + 1).toReversed();
  return voteCounts.flatMap((votes) => {
    const nodes = runningNodes(election).filter((node) => countVotes(election, node) === votes);
    // Nodes with equally many votes have equal logs, so the first stands for all.
    const log = logs[nodes[0] ?? -1];
    if (log === undefined) return [];
    return [`${joinWithAnd(nodes.map(nodeName))} (term ${log.at(-1)}, length ${log.length}) can get ${votes}`];
  });
}

export const raftVotes: Drill<Election> = {
  name: 'raft-votes',
  title: 'Raft votes in a leader election',
  generate(random, target) {
    const size = random.chance(0.2) ? 3 : 5;
    const cluster = generateCluster(random, size);
    if (cluster === undefined) return undefined;
    const election = { cluster, down: size === 5 && random.chance(0.6) ? cluster.leader : undefined };
    const winners = winnersOf(election);

    // In two questions of three, the lengths alone give a wrong answer. `target` is the same in every attempt.
    const shouldTermDecide = target % 3 !== 0;
    const termDecides = winners.join() !== winnersOf(election, byLengthAlone).join();
    const distinctLogs = new Set(cluster.logs.map(String)).size;
    const hasLoser = winners.length < runningNodes(election).length;
    return distinctLogs >= 3 && hasLoser && termDecides === shouldTermDecide ? election : undefined;
  },
  vary: ({ cluster, down }) => replicateOnce(cluster).map(([changed, change]) => [{ cluster: changed, down }, change]),
  pose(election) {
    const { cluster, down } = election;
    const size = cluster.logs.length;
    const situation =
      down === undefined
        ? `All ${size} nodes of a Raft cluster are up.`
        : `In a Raft cluster of ${size}, ${nodeName(down)} stays down.`;
    return {
      prompt: `${LOG_LEGEND} ${situation} Which nodes could win the next election, if they were the first to ask for votes?`,
      figure: drawLogs(cluster, range(size), down, 'down'),
      form: setForm(nodeNames(size), 'the names of all such nodes'),
      answer: formatList(winnersOf(election).map(nodeName)),
      explanation:
        `A voter refuses a log that is behind its own, by last term and then by length. A winner needs ${majoritySize(size)} votes, ` +
        `counting its own: ${describeTallies(election).join('; ')}.`,
    };
  },
};
