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

type VotingRule = (voter: Terms, candidate: Terms) => boolean;

const runningNodes = ({ cluster, down }: Election): readonly number[] =>
  range(cluster.logs.length).filter((node) => node !== down);

const countVotes = (election: Election, candidate: number, grants: VotingRule = wouldVoteFor): number =>
  runningNodes(election).filter((voter) => grants(logOf(election.cluster, voter), logOf(election.cluster, candidate)))
    .length;

const winnersOf = (election: Election, grants?: VotingRule): readonly number[] =>
  runningNodes(election).filter(
    (node) => countVotes(election, node, grants) >= majoritySize(election.cluster.logs.length),
  );

export const raftVotes: Drill<Election> = {
  name: 'raft-votes',
  title: 'Raft votes in a leader election',
  generate(random, target) {
    const size = random.chance(0.2) ? 3 : 5;
    const cluster = generateCluster(random, size);
    if (cluster === undefined) return undefined;
    const election = { cluster, down: size === 5 && random.chance(0.6) ? cluster.leader : undefined };
    const winners = winnersOf(election);
    // In two questions of three, comparing only the lengths gives a wrong answer.
    const termDecides =
      winners.join() !== winnersOf(election, (voter, candidate) => candidate.length >= voter.length).join();
    const isRich = new Set(cluster.logs.map(String)).size >= 3 && winners.length < runningNodes(election).length;
    return isRich && termDecides === (target % 3 !== 0) ? election : undefined;
  },
  vary: ({ cluster, down }) => replicateOnce(cluster).map(([changed, change]) => [{ cluster: changed, down }, change]),
  pose(election) {
    const { cluster, down } = election;
    const size = cluster.logs.length;
    const situation =
      down === undefined
        ? `All ${size} nodes of a Raft cluster are up.`
        : `In a Raft cluster of ${size}, ${nodeName(down)} stays down.`;
    // Nodes with equally many votes have equal logs.
    const ranks = range(size + 1)
      .toReversed()
      .flatMap((votes) => {
        const nodes = runningNodes(election).filter((node) => countVotes(election, node) === votes);
        const log = cluster.logs[nodes[0] ?? -1];
        return log === undefined
          ? []
          : [`${joinWithAnd(nodes.map(nodeName))} (term ${log.at(-1)}, length ${log.length}) can get ${votes}`];
      });
    return {
      prompt: `${LOG_LEGEND} ${situation} Which nodes could win the next election, if they were the first to ask for votes?`,
      figure: drawLogs(cluster, range(size), down, 'down'),
      form: setForm(nodeNames(size), 'the names of all such nodes'),
      answer: formatList(winnersOf(election).map(nodeName)),
      explanation:
        `A voter refuses a log that is behind its own, by last term and then by length. A winner needs ${majoritySize(size)} votes, ` +
        `counting its own: ${ranks.join('; ')}.`,
    };
  },
};
