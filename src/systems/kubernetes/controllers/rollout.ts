import { sum } from '../../../core/arrays.ts';
import type { Pod, ReplicaSet, Rollout, StoredObject, Workload } from '../objects.ts';

// A rolling update keeps one ReplicaSet, a desired number of pods, for each image. Each step grows the new set as far
// as `maxPods` allows, and shrinks the old sets as far as `minAvailable` allows. For 4 replicas, these limits are 5 and
// 3:
//
//                              old  new
//   before                      4    0
//   first step                  3    1
//   second step                 3    2
//   both new pods are ready     1    2

/** The default maxSurge and maxUnavailable of a rolling update. */
const ROLLING_UPDATE_FRACTION = 0.25;

const maxPods = (replicas: number): number => replicas + Math.ceil(replicas * ROLLING_UPDATE_FRACTION);
const minAvailable = (replicas: number): number => replicas - Math.floor(replicas * ROLLING_UPDATE_FRACTION);
const totalSize = (sets: readonly ReplicaSet[]): number => sum(sets.map(({ replicas }) => replicas));

/**
 * Sizes a Deployment's ReplicaSets for the next step of a rolling update, given its pods that are
 * not terminating. Returns undefined if only the desired image is left.
 */
export function planRollout(
  { uid, object: spec }: StoredObject<Workload>,
  pods: readonly Pod[],
  stored: Rollout | undefined,
): Rollout | undefined {
  // A stored rollout may be that of a deleted Deployment with the same name.
  const previous = stored?.ownerUid === uid ? stored : undefined;
  const hasOldImage = [...pods, ...(previous?.sets ?? [])].some(({ image }) => image !== spec.image);
  if (!hasOldImage) return undefined;

  let sets = previous?.sets ?? countPodsByImage(pods);
  if (previous?.replicas !== spec.replicas) {
    sets = scaleProportionally(sets, previous?.replicas ?? totalSize(sets), spec.replicas);
  }
  sets = growNewSet(sets, spec);
  sets = shrinkOldSets(sets, spec, pods);
  return { ownerUid: uid, replicas: spec.replicas, sets: sets.filter(({ replicas }) => replicas > 0) };
}

function countPodsByImage(pods: readonly Pod[]): readonly ReplicaSet[] {
  const images = new Set(pods.map(({ image }) => image));
  return [...images].map((image) => ({ image, replicas: pods.filter((pod) => pod.image === image).length }));
}

/**
 * Spreads a change of the replica count over the sets. From 4 replicas to 8, `maxPods` doubles, so sets of 3 and 2
 * become 6 and 4. The largest absorbs the rounding error.
 */
function scaleProportionally(sets: readonly ReplicaSet[], from: number, to: number): readonly ReplicaSet[] {
  if (sets.length <= 1 || to === 0) return sets.map(({ image }) => ({ image, replicas: to }));

  // The pods that are still to be added; negative if pods are to be removed.
  let remaining = maxPods(to) - totalSize(sets);
  const grows = remaining > 0;
  const resized = sets.map((set) => ({ ...set }));
  // Of sets with the same size, the newest grows first and the oldest shrinks first.
  const largestFirst = (grows ? resized.toReversed() : resized).toSorted((x, y) => y.replicas - x.replicas);
  for (const set of largestFirst) {
    if (remaining === 0) break;
    const share = Math.round((set.replicas * maxPods(to)) / maxPods(from)) - set.replicas;
    const change = grows ? Math.min(share, remaining) : Math.max(share, remaining);
    set.replicas += change;
    remaining -= change;
  }

  const [largest] = largestFirst;
  return resized.map((set) => (set === largest ? { ...set, replicas: Math.max(0, set.replicas + remaining) } : set));
}

function growNewSet(sets: readonly ReplicaSet[], { image, replicas }: Workload): readonly ReplicaSet[] {
  const room = Math.max(0, maxPods(replicas) - totalSize(sets));
  const all = sets.some((set) => set.image === image) ? sets : [...sets, { image, replicas: 0 }];
  return all.map((set) => (set.image === image ? { image, replicas: Math.min(replicas, set.replicas + room) } : set));
}

/**
 * Removes unready old pods first, then ready ones. The budget covers both, so an unready old pod
 * stays while its replacement is unavailable too.
 */
function shrinkOldSets(sets: readonly ReplicaSet[], spec: Workload, pods: readonly Pod[]): readonly ReplicaSet[] {
  const available = ({ image, replicas }: ReplicaSet): number =>
    Math.min(replicas, pods.filter((pod) => pod.image === image && pod.ready).length);
  const resized = sets.map((set) => ({ ...set }));
  const old = resized.filter(({ image }) => image !== spec.image);
  const newAvailable = sum(sets.filter(({ image }) => image === spec.image).map(available));

  let budget = Math.max(0, totalSize(old) + newAvailable - minAvailable(spec.replicas));
  const removeUpTo = (set: { replicas: number }, limit: number): void => {
    const removed = Math.min(budget, limit);
    set.replicas -= removed;
    budget -= removed;
  };
  for (const set of old) removeUpTo(set, set.replicas - available(set));
  for (const set of old) removeUpTo(set, set.replicas);
  return resized;
}
