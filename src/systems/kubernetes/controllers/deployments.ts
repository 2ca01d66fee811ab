import { deepEqual } from '../../../core/copy.ts';
import { NO_MACHINE } from '../../../core/ids.ts';
import { podsOfApp } from '../client-go/indexer.ts';
import { getCached } from '../client-go/informer.ts';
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
  hasPendingWrites,
  podsOwnedBy,
  sendControllerWrite,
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
  const oldStatus = getCached<WorkloadStatus>(manager.informer, statusKey(key));
  const podNumbers = podsOfApp(manager.informer, name).map((pod) => podOrdinalOf(objectNameOf(pod.key)));
  let lastPodNumber = Math.max(oldStatus?.object.made ?? 0, 0, ...podNumbers);

  const isWaiting = hasPendingWrites(manager, podKey(`${name}-`));
  const stored = oldStatus?.object.rollout;
  const rollout = isWaiting
    ? stored
    : planRollout(
        deployment,
        pods.map(({ object }) => object),
        stored,
      );

  // New sizes take effect only once they are stored, so that they survive a change of leader.
  if (!isWaiting && deepEqual(rollout, stored)) {
    for (const { image, members, missing } of compareReplicaSets(rollout?.sets ?? [spec], pods)) {
      for (let i = 0; i < missing; i++) {
        createPod(env, manager, effects, `${name}-${++lastPodNumber}`, {
          owner: key,
          ownerUid: uid,
          image,
          ...NEW_POD,
        });
      }
      const surplus = missing < 0 ? sortByDeletionPriority(members, pods).slice(0, -missing) : [];
      for (const pod of surplus) deletePod(env, manager, effects, pod);
    }
  }

  const updated = pods.filter(({ object }) => object.image === spec.image);
  const awaited = rollout && updated.find(({ object }) => !object.ready && object.at !== NO_MACHINE);
  if (awaited !== undefined) {
    effects.because?.(rules.rolloutWaits, { name, pod: objectNameOf(awaited.key), unreachable: awaited.object.at });
  }
  const hasFinishedRollout = stored?.ownerUid === uid && rollout === undefined;
  if (hasFinishedRollout) effects.because?.(rules.rolledOut, { name, image: spec.image });

  const status: WorkloadStatus = {
    ready: pods.filter(({ object }) => object.ready).length,
    updated: updated.length,
    made: lastPodNumber,
    ...(rollout && { rollout }),
  };
  if (JSON.stringify(oldStatus?.object) !== JSON.stringify(status)) {
    sendControllerWrite(manager, effects, { verb: 'put', key: statusKey(key), object: status, rv: oldStatus?.rv ?? 0 });
  }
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
  desired: readonly Pick<Workload, 'image' | 'replicas'>[],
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
  const rank = ({ object }: StoredObject<Pod>): number => {
    if (object.at < 0) return 0;
    if (object.phase === 'Pending') return 1;
    return object.ready ? 3 : 2;
  };
  return pods.toSorted(
    (x, y) => rank(x) - rank(y) || podsOnNode(y.object.at) - podsOnNode(x.object.at) || y.uid - x.uid,
  );
}
