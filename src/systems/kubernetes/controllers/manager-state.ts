import type { MachineId } from '../../../core/ids.ts';
import { timerKinds } from '../../../sim/program.ts';
import { podsOfApp } from '../client-go/indexer.ts';
import { currentApiServer, getCached, type Informer } from '../client-go/informer.ts';
import type { LeaseCandidate } from '../client-go/leader-election.ts';
import { type PendingWrites, sendWrite } from '../client-go/pending-writes.ts';
import { type KubeObject, objectNameOf, type Pod, podKey, type StoredObject } from '../objects.ts';
import { rules } from '../rules.ts';
import type { ApiRequest, KubeEffects, KubeEnv } from '../types.ts';

export const controllerManagerTimers = timerKinds({
  lease: 'background',
  monitor: 'background',
  watchRetry: 'background',
  resync: 'background',
  evict: 'once',
});

/**
 * State of kube-controller-manager. Its controllers share one informer, and act only while this
 * instance holds the leader lease.
 */
export interface ControllerManagerState {
  readonly informer: Informer;
  readonly candidate: LeaseCandidate;
  readonly pendingWrites: PendingWrites;
  readonly health: NodeHealth;
  /** True if a write failed and another reconciliation is scheduled. */
  retryScheduled: boolean;
}

/** State of the node lifecycle controller. */
export interface NodeHealth {
  /**
   * Each node's latest lease version, and when the controller first observed it by its own clock.
   */
  readonly lastHeartbeats: Map<MachineId, { readonly version: number; readonly atUs: number }>;
  /** For each tainted node, the toleration after which its pods are evicted, in microseconds. */
  readonly evictionScheduled: Map<MachineId, number>;
  /** Tainted nodes whose toleration has expired. */
  readonly evictionDue: Set<MachineId>;
  /** When the controller first noticed that pods were bound to each deleted Node. */
  readonly deletedSinceUs: Map<MachineId, number>;
  lastTaintUs: number;
}

export function sendControllerWrite(
  manager: ControllerManagerState,
  effects: KubeEffects,
  request: Exclude<ApiRequest, { verb: 'get' | 'watch' | 'renew' }>,
): void {
  sendWrite(manager.pendingWrites, effects, currentApiServer(manager.informer), request);
}

/** Creates or replaces the object under `key`, unless the cache already has it with these contents. */
export function putIfChanged(
  manager: ControllerManagerState,
  effects: KubeEffects,
  key: string,
  object: KubeObject,
): void {
  const cached = getCached(manager.informer, key);
  if (JSON.stringify(cached?.object) === JSON.stringify(object)) return;
  sendControllerWrite(manager, effects, { verb: 'put', key, object, rv: cached?.rv ?? 0 });
}

export function createPod(
  env: KubeEnv,
  manager: ControllerManagerState,
  effects: KubeEffects,
  pod: string,
  object: Pod,
): void {
  effects.because?.(rules.podCreated, { node: env.self, name: objectNameOf(object.owner), pod });
  sendControllerWrite(manager, effects, { verb: 'put', key: podKey(pod), object, rv: 0 });
}

export function deletePod(
  env: KubeEnv,
  manager: ControllerManagerState,
  effects: KubeEffects,
  { key, uid, object }: StoredObject<Pod>,
): void {
  effects.because?.(rules.podDeleted, { node: env.self, name: objectNameOf(object.owner), pod: objectNameOf(key) });
  sendControllerWrite(manager, effects, { verb: 'delete', key, uid });
}

/** Returns a workload's pods in the order the informer received them. */
export function podsOwnedBy(manager: ControllerManagerState, owner: string, uid: number): readonly StoredObject<Pod>[] {
  return podsOfApp(manager.informer, objectNameOf(owner)).filter(
    ({ object }) => object.owner === owner && object.ownerUid === uid,
  );
}

/**
 * Whether a pod whose name begins with that of the app has a pending write. Pod counts are unreliable until such writes
 * are observed (Kubernetes calls this controller expectations).
 */
export function hasPendingPodWrites({ pendingWrites }: ControllerManagerState, app: string): boolean {
  const prefix = podKey(`${app}-`);
  for (const key of pendingWrites.expectedRevisions.keys()) if (key.startsWith(prefix)) return true;
  return false;
}
