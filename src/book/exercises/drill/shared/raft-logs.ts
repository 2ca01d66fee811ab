import { NO_MACHINE, NO_OP } from '../../../../core/ids.ts';
import { majoritySize } from '../../../../core/majority.ts';
import type { SeededRandom } from '../../../../core/random.ts';
import { assertDefined } from '../../../../core/unreachable.ts';
import { majorityIndex } from '../../../../protocols/raft/follower-progress.ts';
import { emptyLog, findConflict } from '../../../../protocols/raft/log.ts';
import { isLogUpToDate, mayCommitByCounting } from '../../../../protocols/raft/safety-rules.ts';
import type { RaftLog } from '../../../../protocols/raft/types.ts';
import type { Block } from '../../../../view/block.ts';
import type { Variation } from '../drill.ts';
import { nodeName, range } from './nodes.ts';
import { textTable } from './table.ts';

// Generates and draws the logs for the Raft drills. A log is written as the terms of its entries, such as [1, 1, 3],
// and indexes start at 1. Votes, conflicts and commits are decided by the simulator's own Raft code.

/** A log as the terms of its entries. */
export type Terms = readonly number[];

/** A Raft cluster during the term of its latest leader, whose log ends in an entry of that term. */
export interface RaftCluster {
  readonly logs: readonly Terms[];
  readonly leader: number;
  readonly term: number;
  /** The commit index at the start of the term. */
  readonly commit: number;
}

/** The simulator's Raft can be configured with a deliberate bug. */
const CORRECT_RAFT = { bug: 'none' } as const;

/** Every index is a single digit. */
export const MAX_LOG_LENGTH = 9;

export const LOG_LEGEND = 'Each row is a log, and each number in it is the term of an entry.';

export const logOf = ({ logs }: RaftCluster, node: number): Terms => assertDefined(logs[node], 'every node has a log');

function toRaftLog(terms: Terms): RaftLog {
  const log = emptyLog();
  for (const [i, term] of terms.entries())
    log.entries.push({ kind: 'entry', index: i + 1, term, op: NO_OP, from: NO_MACHINE, command: null });
  return log;
}

export const wouldVoteFor = (voter: Terms, candidate: Terms): boolean =>
  isLogUpToDate(CORRECT_RAFT, { log: toRaftLog(voter) }, candidate.length, candidate.at(-1) ?? 0);

/** The number of entries at the start of `leader` that `follower` has too. */
export function matchIndex(follower: Terms, leader: Terms): number {
  // The index of the first entry that the follower lacks or has with another term, or 0 if there is none.
  const conflict = findConflict(toRaftLog(follower), toRaftLog(leader).entries.items);
  return conflict === 0 ? leader.length : conflict - 1;
}

/** The highest index that a majority stores, and the commit index that the leader derives from it. */
export function countReplicas(cluster: RaftCluster): { readonly onMajority: number; readonly commit: number } {
  const { logs, leader, term, commit } = cluster;
  const own = logOf(cluster, leader);
  const progress = logs.map((log) => ({ match: matchIndex(log, own) }));
  const onMajority = majorityIndex({ progress, commit }, leader, majoritySize(logs.length));
  return {
    onMajority,
    commit: mayCommitByCounting(CORRECT_RAFT, { log: toRaftLog(own), term }, onMajority) ? onMajority : commit,
  };
}

/** The leader sends a follower its entries up to `index`. Returns `cluster` itself if the follower has them all. */
function replicate(cluster: RaftCluster, follower: number, index: number): RaftCluster {
  const sent = logOf(cluster, cluster.leader).slice(0, index);
  return matchIndex(logOf(cluster, follower), sent) === index
    ? cluster
    : { ...cluster, logs: cluster.logs.with(follower, sent) };
}

/**
 * Plays elections and partial replication by Raft's rules, so that the logs can really arise.
 * Returns undefined if a log is empty or too long.
 */
export function generateCluster(random: SeededRandom, size: number): RaftCluster | undefined {
  let cluster: RaftCluster = { logs: range(size).map(() => []), leader: 0, term: 0, commit: 0 };
  // Each round is one leader's term: it is elected, appends some entries, and replicates a part of its log.
  for (const round of range(random.int(3, 4))) {
    const { logs } = cluster;
    const canWin = (node: number): boolean =>
      logs.filter((log) => wouldVoteFor(log, logOf(cluster, node))).length >= majoritySize(size);
    const leader = random.pick(range(size).filter(canWin));
    // Some terms end without a leader.
    const term = cluster.term + (round > 0 && random.chance(0.2) ? 2 : 1);
    const own = [...logOf(cluster, leader), ...range(random.int(1, 3)).map(() => term)];
    cluster = { logs: logs.with(leader, own), leader, term, commit: countReplicas(cluster).commit };

    // The first leader reaches every node, so no log stays empty. Later ones reach about half, so the logs diverge.
    for (const follower of random.subset(range(size), round === 0 ? 1 : 0.45))
      cluster = replicate(cluster, follower, random.int(1, own.length));
  }
  return cluster.logs.every(({ length }) => length > 0 && length <= MAX_LOG_LENGTH) ? cluster : undefined;
}

/** The clusters in which one follower has received more of the leader's log. */
export const replicateOnce = (cluster: RaftCluster): readonly Variation<RaftCluster>[] =>
  range(cluster.logs.length)
    .flatMap((follower) =>
      logOf(cluster, cluster.leader).map(
        (_, i): Variation<RaftCluster> => [
          replicate(cluster, follower, i + 1),
          `${nodeName(follower)} has received the log of ${nodeName(cluster.leader)} up to index ${i + 1}`,
        ],
      ),
    )
    .filter(([changed]) => changed !== cluster);

/** Shows the logs of `nodes`. The node `marked` has `mark` after its name. */
export function drawLogs(
  cluster: RaftCluster,
  nodes: readonly number[],
  marked: number | undefined,
  mark: string,
): Block {
  const length = Math.max(...nodes.map((node) => logOf(cluster, node).length));
  return textTable(
    ['index', ...range(length).map((i) => String(i + 1))],
    nodes.map((node) => [
      node === marked ? `${nodeName(node)} (${mark})` : nodeName(node),
      ...logOf(cluster, node).map(String),
    ]),
  );
}
