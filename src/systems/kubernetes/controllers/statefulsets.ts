import {
  NEW_POD,
  objectNameOf,
  type Pod,
  podKey,
  podOrdinalOf,
  type StoredObject,
  statusKey,
  type Workload,
  type WorkloadStatus,
} from '../objects.ts';
import { rules } from '../rules.ts';
import type { KubeEffects, KubeEnv } from '../types.ts';
import {
  type ControllerManagerState,
  createPod,
  deletePod,
  hasPendingPodWrites,
  podsOwnedBy,
  putIfChanged,
} from './manager-state.ts';

const ordinalOf = ({ key }: StoredObject<Pod>): number => podOrdinalOf(objectNameOf(key));

/**
 * The StatefulSet controller (podManagementPolicy OrderedReady). It changes one pod at a time. Each
 * pod has a stable name, and is never replaced while it may still be running. With 3 replicas, it
 * creates db-0, db-1 and db-2 in turn, each once the previous one is ready.
 */
export function reconcileStatefulSet(
  env: KubeEnv,
  manager: ControllerManagerState,
  effects: KubeEffects,
  { key, uid, object: spec }: StoredObject<Workload>,
): void {
  const name = objectNameOf(key);
  const pods = podsOwnedBy(manager, key, uid);
  putIfChanged(manager, effects, statusKey(key), statusOf(spec, pods));
  if (hasPendingPodWrites(manager, name)) return;

  // Stop at the first desired pod that is missing, terminating or not ready.
  for (let ordinal = 0; ordinal < spec.replicas; ordinal++) {
    const pod = pods.find((candidate) => ordinalOf(candidate) === ordinal);
    if (pod === undefined) {
      const podName = `${name}-${ordinal}`;
      const isTakenByOtherOwner = manager.informer.items.has(podKey(podName));
      if (!isTakenByOtherOwner)
        createPod(env, manager, effects, podName, { owner: key, ownerUid: uid, image: spec.image, ...NEW_POD });
      return;
    }
    if (pod.object.deleting) {
      // The object goes away when its kubelet confirms that the pod has stopped.
      effects.because?.(rules.replacementBlocked, { node: env.self, pod: objectNameOf(pod.key) });
      return;
    }
    if (!pod.object.ready) return;
  }

  // A surplus pod that is terminating is chosen again, so it blocks the rest.
  const next = nextPodToDelete(spec, pods);
  if (next !== undefined && !next.object.deleting) deletePod(env, manager, effects, next);
}

function statusOf({ image }: Workload, pods: readonly StoredObject<Pod>[]): WorkloadStatus {
  return {
    ready: pods.filter(({ object }) => object.ready && !object.deleting).length,
    updated: pods.filter(({ object }) => object.image === image && !object.deleting).length,
    made: pods.length,
  };
}

/** Surplus pods go first, then those with an old image, each from the highest ordinal down. */
function nextPodToDelete(spec: Workload, pods: readonly StoredObject<Pod>[]): StoredObject<Pod> | undefined {
  const descending = pods.toSorted((x, y) => ordinalOf(y) - ordinalOf(x));
  const surplus = descending.find((pod) => ordinalOf(pod) >= spec.replicas);
  return surplus ?? descending.find(({ object }) => object.image !== spec.image);
}
