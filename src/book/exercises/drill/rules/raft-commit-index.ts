import { joinWithAnd } from '../../../../core/text.ts';
import { numberForm } from '../answer-forms.ts';
import type { Drill } from '../drill.ts';
import { nodeName, range } from '../shared/nodes.ts';
import type { RaftCluster } from '../shared/raft-logs.ts';
import {
  countReplicas,
  drawLogs,
  generateCluster,
  LOG_LEGEND,
  logOf,
  matchIndex,
  replicateOnce,
} from '../shared/raft-logs.ts';

const NODES = 5;

export const raftCommitIndex: Drill<RaftCluster> = {
  name: 'raft-commit-index',
  title: 'The commit index in Raft',
  generate(random, target) {
    const cluster = generateCluster(random, NODES);
    if (cluster === undefined || cluster.commit === 0) return undefined;

    // `cluster.commit` is the commit index at the start of the term, and `commit` is the answer. `onMajority` is the
    // highest index that a majority stores. It must differ from the two easy guesses: the old index and the log's end.
    const { onMajority, commit } = countReplicas(cluster);
    const isRich = onMajority > cluster.commit && onMajority < logOf(cluster, cluster.leader).length;

    // In two questions of five, the entry on a majority is from an earlier term. `target` is the same in every attempt.
    const wantsEarlierTerm = target % 5 < 2;
    const isFromEarlierTerm = commit < onMajority;
    return isRich && isFromEarlierTerm === wantsEarlierTerm ? cluster : undefined;
  },
  vary: replicateOnce,
  pose(cluster) {
    const { leader, term } = cluster;
    const own = logOf(cluster, leader);
    const { onMajority, commit } = countReplicas(cluster);
    const holders = (index: number): string =>
      joinWithAnd(cluster.logs.flatMap((log, node) => (matchIndex(log, own) >= index ? [nodeName(node)] : [])));
    const next = onMajority < own.length ? `, but entry ${onMajority + 1} is only on ${holders(onMajority + 1)}` : '';
    const conclusion =
      commit === onMajority
        ? `Entry ${onMajority} is from the current term, ${term}, so it is committed, along with all entries before it.`
        : `Entry ${onMajority} is from term ${own[onMajority - 1]}, and counting replicas commits only entries of the current term, ${term}. The index stays at ${commit}.`;
    return {
      prompt:
        `${LOG_LEGEND} Node ${nodeName(leader)} leads term ${term} with commit index ${cluster.commit}, and now learns what each follower stores. ` +
        'What is its commit index afterwards?',
      figure: drawLogs(cluster, range(NODES), leader, 'leader'),
      form: numberForm,
      answer: String(commit),
      explanation: `The leader's entry ${onMajority} is on a majority (${holders(onMajority)})${next}. ${conclusion}`,
    };
  },
};
