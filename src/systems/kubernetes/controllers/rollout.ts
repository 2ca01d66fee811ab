import { sum } from '../../../core/arrays.ts';
import type { Pod, ReplicaSet, Rollout, StoredObject, Workload } from '../objects.ts';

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
  const previous = stored?.ownerUid === uid ? stored : undefined;
  if ([...pods, ...(previous?.sets ?? [])].every(({ image }) => image === spec.image)) return undefined;
  const before =
    previous?.sets ??
    [...new Set(pods.map(({ image }) => image))].map((image) => ({
      image,
      replicas: pods.filter((pod) => pod.image === image).length,
    }));
  const scaled =
    previous?.replicas === spec.replicas
      ? before
      : scaleProportionally(before, previous?.replicas ?? totalSize(before), spec.replicas);
  const sets = shrinkOldSets(growNewSet(scaled, spec), spec, pods);
  return { ownerUid: uid, replicas: spec.replicas, sets: sets.filter(({ replicas }) => replicas > 0) };
}

/** Spreads a change of the replica count over the sets. The largest absorbs the rounding error. */
function scaleProportionally(sets: readonly ReplicaSet[], from: number, to: number): readonly ReplicaSet[] {
  if (sets.length <= 1 || to === 0) return sets.map(({ image }) => ({ image, replicas: to }));
  let remaining = maxPods(to) - totalSize(sets);
  const grows = remaining > 0;
  const resized = sets.map((set) => ({ ...set }));
  const bySize = (grows ? resized.toReversed() : resized).toSorted((x, y) => y.replicas - x.replicas);
  for (const set of bySize) {
    if (remaining === 0) break;
    const share = Math.round((set.replicas * maxPods(to)) / maxPods(from)) - set.replicas;
    const change = grows ? Math.min(share, remaining) : Math.max(share, remaining);
    set.replicas += change;
    remaining -= change;
  }
  return resized.map((set) => (set === bySize[0] ? { ...set, replicas: Math.max(0, set.replicas + remaining) } : set));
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
  for (const keepsReadyPods of [true, false])
    for (const set of old) {
      const removed = Math.min(budget, set.replicas - (keepsReadyPods ? available(set) : 0));
      set.replicas -= removed;
      budget -= removed;
    }
  return resized;
}
