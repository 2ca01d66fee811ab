import { getCached } from '../client-go/informer.ts';
import {
  NEW_POD,
  objectNameOf,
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
  hasPendingWrites,
  podsOwnedBy,
  sendControllerWrite,
} from './manager-state.ts';

/**
 * The StatefulSet controller (podManagementPolicy OrderedReady). It changes one pod at a time. Each
 * pod has a stable name, and is never replaced while it may still be running.
 */
export function reconcileStatefulSet(
  env: KubeEnv,
  manager: ControllerManagerState,
  effects: KubeEffects,
  { key, uid, object: { replicas, image } }: StoredObject<Workload>,
): void {
  const name = objectNameOf(key);
  const pods = podsOwnedBy(manager, key, uid);
  const oldStatus = getCached<WorkloadStatus>(manager.informer, statusKey(key));
  const status: WorkloadStatus = {
    ready: pods.filter(({ object }) => object.ready && !object.deleting).length,
    updated: pods.filter(({ object }) => object.image === image && !object.deleting).length,
    made: pods.length,
  };
  if (JSON.stringify(oldStatus?.object) !== JSON.stringify(status))
    sendControllerWrite(manager, effects, { verb: 'put', key: statusKey(key), object: status, rv: oldStatus?.rv ?? 0 });
  if (hasPendingWrites(manager, podKey(`${name}-`))) return;
  for (let ordinal = 0; ordinal < replicas; ordinal++) {
    const pod = pods.find((candidate) => podOrdinalOf(objectNameOf(candidate.key)) === ordinal);
    if (pod === undefined) {
      // A pod of another owner may already have this name.
      if (!manager.informer.items.has(podKey(`${name}-${ordinal}`)))
        createPod(env, manager, effects, `${name}-${ordinal}`, { owner: key, ownerUid: uid, image, ...NEW_POD });
      return;
    }
    // Wait until the pod is ready or, if it is terminating, until its kubelet confirms that it has
    // stopped.
    if (pod.object.deleting)
      effects.because?.(rules.replacementBlocked, { node: env.self, pod: objectNameOf(pod.key) });
    if (pod.object.deleting || !pod.object.ready) return;
  }
  const descending = pods.toSorted((x, y) => podOrdinalOf(objectNameOf(y.key)) - podOrdinalOf(objectNameOf(x.key)));
  // Pods are deleted from the highest ordinal down, so a terminating pod blocks the rest.
  const next =
    descending.find(({ key: pod }) => podOrdinalOf(objectNameOf(pod)) >= replicas) ??
    descending.find(({ object }) => object.image !== image);
  if (next !== undefined && !next.object.deleting) deletePod(env, manager, effects, next);
}
