import { formatList, setForm } from '../answer-forms.ts';
import type { Drill } from '../drill.ts';
import { nodeName, range } from '../shared/nodes.ts';
import type { RaftCluster } from '../shared/raft-logs.ts';
import { drawLogs, generateCluster, LOG_LEGEND, logOf, MAX_LOG_LENGTH, matchIndex } from '../shared/raft-logs.ts';

// Asks which entries a follower discards when the leader repairs its log. A log is the list of its entries' terms, and
// `matchIndex` is the length of the prefix that two logs share.

interface Repair {
  readonly cluster: RaftCluster;
  readonly follower: number;
}

const NODES = 5;

/** The leader's log ends in its own term, so a follower's extra entries always meet a conflict. */
function discardedIndexes({ cluster, follower }: Repair): readonly number[] {
  const log = logOf(cluster, follower);
  return log.map((_, i) => i + 1).slice(matchIndex(log, logOf(cluster, cluster.leader)));
}

/** True if the logs are long enough to need comparing, share a prefix, and the follower lacks some of the leader's. */
function isRich({ cluster, follower }: Repair): boolean {
  const [own, log] = [logOf(cluster, cluster.leader), logOf(cluster, follower)];
  return own.length >= 5 && log.length >= 3 && matchIndex(log, own) > 0 && matchIndex(log, own) < own.length;
}

export const raftLogRepair: Drill<Repair> = {
  name: 'raft-log-repair',
  title: 'Raft log repair',
  generate(random, target) {
    const cluster = generateCluster(random, NODES);
    if (cluster === undefined) return undefined;
    // How many entries are discarded, where 3 stands for three or more. `target` is the same in every attempt.
    const wanted = [0, 1, 2, 2, 3][target % 5];
    return random
      .shuffle(range(NODES))
      .map((follower) => ({ cluster, follower }))
      .find((repair) => isRich(repair) && Math.min(3, discardedIndexes(repair).length) === wanted);
  },
  vary: ({ cluster }) =>
    range(NODES)
      .map((follower) => ({ cluster, follower }))
      .filter(isRich)
      .map((repair) => [repair, `the leader repairs follower ${nodeName(repair.follower)}`]),
  pose(repair) {
    const { cluster, follower } = repair;
    const [own, log] = [logOf(cluster, cluster.leader), logOf(cluster, follower)];
    const name = nodeName(follower);
    const match = matchIndex(log, own);
    const discarded = discardedIndexes(repair);
    const conclusion =
      discarded.length === 0
        ? `That is all of ${name}'s log, so nothing conflicts. It only appends the leader's entries from index ${match + 1} on.`
        : `At index ${match + 1}, ${name} has term ${log[match]} and the leader has term ${own[match]}. ` +
          `So ${name} discards its log from index ${match + 1} on, and takes the leader's entries instead.`;
    return {
      prompt: `${LOG_LEGEND} The Raft leader of term ${cluster.term} brings follower ${name} up to date. Which of its entries does ${name} discard, if any?`,
      figure: drawLogs(cluster, [cluster.leader, follower], cluster.leader, 'leader'),
      form: setForm(
        range(MAX_LOG_LENGTH).map((i) => String(i + 1)),
        'their indexes, or "none"',
      ),
      answer: formatList(discarded),
      explanation: `The last entry that the logs share is at index ${match}, with term ${own[match - 1]}. ${conclusion}`,
    };
  },
};
