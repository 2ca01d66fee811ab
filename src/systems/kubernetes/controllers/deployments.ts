import { deepEqual } from '../../../core/copy.ts';
import { NO_MACHINE } from '../../../core/ids.ts';
import { podsOfApp } from '../client-go/indexer.ts';
import { getCached } from '../client-go/informer.ts';
import {
  NEW_POD,
  objectNameOf,
  type Pod,
  podOrdinalOf,
  type ReplicaSet,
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
import { planRollout } from './rollout.ts';

/**
 * Combines the Deployment and ReplicaSet controllers: maintains the desired number of pods with the
 * desired image, deleting old pods as new ones become ready.
 */
export function reconcileDeployment(
  env: KubeEnv,
  manager: ControllerManagerState,
  effects: KubeEffects,
  deployment: StoredObject<Workload>,
): void {
  const { key, uid, object: spec } = deployment;
  const name = objectNameOf(key);
  // A terminating pod no longer counts, even if its kubelet has not seen the deletion.
  const pods = podsOwnedBy(manager, key, uid).filter(({ object }) => !object.deleting);
  const oldStatus = getCached<WorkloadStatus>(manager.informer, statusKey(key))?.object;
  const podNumbers = podsOfApp(manager.informer, name).map((pod) => podOrdinalOf(objectNameOf(pod.key)));
  let lastPodNumber = Math.max(oldStatus?.made ?? 0, 0, ...podNumbers);

  const storedRollout = oldStatus?.rollout;
  let rollout = storedRollout;
  if (!hasPendingPodWrites(manager, name)) {
    const podObjects = pods.map(({ object }) => object);
    rollout = planRollout(deployment, podObjects, storedRollout);
    // New sizes take effect only once they are stored, so that they survive a change of leader.
    if (deepEqual(rollout, storedRollout)) {
      // Outside a rollout, the spec itself is the only set.
      const desired = rollout?.sets ?? [spec];
      lastPodNumber = scaleReplicaSets(env, manager, effects, deployment, desired, pods, lastPodNumber);
    }
  }

  const updated = pods.filter(({ object }) => object.image === spec.image);
  const awaited = rollout && updated.find(({ object }) => !object.ready && object.at !== NO_MACHINE);
  if (awaited !== undefined) {
    effects.because?.(rules.rolloutWaits, { name, pod: objectNameOf(awaited.key), unreachable: awaited.object.at });
  }
  const hasFinishedRollout = storedRollout?.ownerUid === uid && rollout === undefined;
  if (hasFinishedRollout) effects.because?.(rules.rolledOut, { name, image: spec.image });

  const status: WorkloadStatus = {
    ready: pods.filter(({ object }) => object.ready).length,
    updated: updated.length,
    made: lastPodNumber,
    ...(rollout && { rollout }),
  };
  putIfChanged(manager, effects, statusKey(key), status);
}

/**
 * Creates and deletes pods to match `desired`. New pods are numbered after `lastPodNumber`, whose new value is
 * returned.
 */
function scaleReplicaSets(
  env: KubeEnv,
  manager: ControllerManagerState,
  effects: KubeEffects,
  { key, uid }: StoredObject<Workload>,
  desired: readonly ReplicaSet[],
  pods: readonly StoredObject<Pod>[],
  lastPodNumber: number,
): number {
  let podNumber = lastPodNumber;
  for (const { image, members, missing } of compareReplicaSets(desired, pods)) {
    for (let i = 0; i < missing; i++) {
      const podName = `${objectNameOf(key)}-${++podNumber}`;
      createPod(env, manager, effects, podName, { owner: key, ownerUid: uid, image, ...NEW_POD });
    }
    const surplus = missing < 0 ? sortByDeletionPriority(members, pods).slice(0, -missing) : [];
    for (const pod of surplus) deletePod(env, manager, effects, pod);
  }
  return podNumber;
}

/** The pods with one image. */
interface ReplicaSetState {
  readonly image: string;
  readonly members: readonly StoredObject<Pod>[];
  /** Negative if there are too many. */
  readonly missing: number;
}

/** An image that no desired set has should have no pods. */
function compareReplicaSets(
  desired: readonly ReplicaSet[],
  pods: readonly StoredObject<Pod>[],
): readonly ReplicaSetState[] {
  const images = new Set([...desired.map(({ image }) => image), ...pods.map(({ object }) => object.image)]);
  return [...images].map((image) => {
    const members = pods.filter(({ object }) => object.image === image);
    const replicas = desired.find((set) => set.image === image)?.replicas ?? 0;
    return { image, members, missing: replicas - members.length };
  });
}

/**
 * Orders pods for scale-down like ActivePodsWithRanks in controller_utils.go: unscheduled, pending
 * and unready pods first, then those on the most crowded node, then the newest.
 */
function sortByDeletionPriority(
  pods: readonly StoredObject<Pod>[],
  related: readonly StoredObject<Pod>[],
): readonly StoredObject<Pod>[] {
  const podsOnNode = (at: number): number => related.filter(({ object }) => object.at === at).length;
  const progress = ({ object }: StoredObject<Pod>): number => {
    if (object.at === NO_MACHINE) return 0;
    if (object.phase === 'Pending') return 1;
    return object.ready ? 3 : 2;
  };
  return pods.toSorted(
    (x, y) => progress(x) - progress(y) || podsOnNode(y.object.at) - podsOnNode(x.object.at) || y.uid - x.uid,
  );
}
