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
  const all = podsOfApp(manager.informer, name);
  // A terminating pod no longer counts, even if its kubelet has not seen the deletion.
  const pods = podsOwnedBy(manager, key, uid).filter(({ object }) => !object.deleting);
  const current = pods.filter(({ object }) => object.image === spec.image);
  const ready = pods.filter(({ object }) => object.ready);
  const oldStatus = getCached<WorkloadStatus>(manager.informer, statusKey(key));
  let lastPodNumber = Math.max(
    oldStatus?.object.made ?? 0,
    0,
    ...all.map((pod) => podOrdinalOf(objectNameOf(pod.key))),
  );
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
    const sets = rollout?.sets ?? [spec];
    for (const image of new Set([...sets.map((set) => set.image), ...pods.map(({ object }) => object.image)])) {
      const members = pods.filter(({ object }) => object.image === image);
      const missing = (sets.find((set) => set.image === image)?.replicas ?? 0) - members.length;
      for (let i = 0; i < missing; i++)
        createPod(env, manager, effects, `${name}-${++lastPodNumber}`, {
          owner: key,
          ownerUid: uid,
          image,
          ...NEW_POD,
        });
      const surplus = missing < 0 ? sortByDeletionPriority(members, pods).slice(0, -missing) : [];
      for (const pod of surplus) deletePod(env, manager, effects, pod);
    }
  }
  const status: WorkloadStatus = {
    ready: ready.length,
    updated: current.length,
    made: lastPodNumber,
    ...(rollout === undefined ? {} : { rollout }),
  };
  const awaited = rollout && current.find(({ object }) => !object.ready && object.at !== NO_MACHINE);
  if (awaited !== undefined)
    effects.because?.(rules.rolloutWaits, { name, pod: objectNameOf(awaited.key), unreachable: awaited.object.at });
  if (stored?.ownerUid === uid && rollout === undefined)
    effects.because?.(rules.rolledOut, { name, image: spec.image });
  if (JSON.stringify(oldStatus?.object) !== JSON.stringify(status))
    sendControllerWrite(manager, effects, { verb: 'put', key: statusKey(key), object: status, rv: oldStatus?.rv ?? 0 });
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
  const rank = ({ object }: StoredObject<Pod>): number =>
    object.at < 0 ? 0 : object.phase === 'Pending' ? 1 : object.ready ? 3 : 2;
  return pods.toSorted(
    (x, y) => rank(x) - rank(y) || podsOnNode(y.object.at) - podsOnNode(x.object.at) || y.uid - x.uid,
  );
}
