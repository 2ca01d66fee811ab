import type { Line } from '../../view/block.ts';
import { type ReplicaCount, replicaCountsOf } from '../../view/cluster/node-groups.ts';
import { describeWait } from '../../view/operation-result.ts';
import { checkTrackedWrites, type TrackedWrite } from '../../view/tracked-writes.ts';
import type { ClusterOverview, NodeOverview } from '../../view/view-model.ts';
import type { ClusterSnapshot } from '../playback/record-run.ts';

/**
 * Shows whether tracked writes survive, replica counts, and blocked clients. With `hideOutcome`,
 * shows only the writes' labels.
 */
export function renderWriteStatus(
  { overview, rows }: ClusterSnapshot,
  trackedWrites: readonly TrackedWrite[],
  hideOutcome: boolean,
): readonly Line[] {
  const writes = checkTrackedWrites(overview, rows, trackedWrites).map(({ text, write, retainedBy, instead }): Line => {
    if (hideOutcome) return [text];
    if (retainedBy.length === 0) return [text, ' ', { text: `✗ ${instead}`, style: 'lost' }];
    const leader = findLeaderMissingWrite(overview, write.key, retainedBy);
    if (leader !== undefined) return [text, ' ', { text: `✗ missing on leader ${leader}`, style: 'lost' }];
    const where = overview.nodes.every(({ name, auxiliary }) => auxiliary === true || retainedBy.includes(name))
      ? ''
      : ` on ${retainedBy.join(' ')}`;
    return [text, ' ', { text: '✓', style: 'ok' }, { text: where, style: 'dim' }];
  });
  // Replica counts and blocked clients would reveal the answer to the open question.
  if (hideOutcome) return writes;
  const replicaCounts = replicaCountsOf(overview).map(renderReplicaCount);
  const waiting = overview.waits.map(({ client, what, sinceUs }): Line => [`${client}: `, describeWait(what, overview.nowUs - sinceUs)]);
  return [...writes, ...replicaCounts, ...waiting];
}

/**
 * The most recently chosen leader, if it lacks a write that only `holders` have. A write that it
 * has yet to apply is not lost.
 */
function findLeaderMissingWrite(
  { nodes, sides }: ClusterOverview,
  key: string | undefined,
  holders: readonly string[],
): string | undefined {
  const members = nodes.filter(({ condition, auxiliary }) => condition === 'up' && auxiliary !== true);
  const leaders = members.filter(({ leads }) => leads).sort((a, b) => (b.term ?? 0) - (a.term ?? 0));
  const [newest] = leaders;
  const hasWrite = ({ name, unread = [] }: NodeOverview): boolean => holders.includes(name) || unread.some((entry) => entry.key === key);
  // If no member has the write, it is in a separate store beside the cluster.
  if (newest === undefined || hasWrite(newest) || !members.some(hasWrite)) return undefined;
  // A sharded system has several leaders that can reach each other, and each stores different keys.
  const side = sides.find((entry) => entry.includes(newest.name)) ?? [];
  const isOtherShard =
    !newest.values.some((entry) => entry.key === key) && leaders.some((entry) => hasWrite(entry) && side.includes(entry.name));
  return isOtherShard ? undefined : newest.name;
}

/**
 * Compares a workload's desired and running replicas, for example `print desired 1, running 2 ✗ one
 * too many`.
 */
function renderReplicaCount({ key, wanted, running }: ReplicaCount): Line {
  const difference = Math.abs(running - wanted);
  const amount = difference === 1 ? 'one' : String(difference);
  const verdict: Line =
    difference === 0
      ? [{ text: '✓', style: 'ok' }]
      : running > wanted
        ? [{ text: `✗ ${amount} too many`, style: 'lost' }]
        : [{ text: `· ${amount} missing`, style: 'unknown' }];
  return [{ text: key, style: 'strong' }, `  desired ${wanted}, running ${running}  `, ...verdict];
}
