import { type MachineId, NO_MACHINE } from '../../core/ids.ts';
import type { KeyValue } from '../../protocols/etcd/types.ts';

// The objects that the API server stores as JSON. A workload is a Deployment or a StatefulSet. An app is a workload
// with the objects that share its name. After `apply web replicas=2`, the app `web` has these keys:
//
//   deployments/web   deployments/web/status   pods/web-1   pods/web-2   services/web   endpoints/web
//
// The other keys are the workers (`nodes/n1`), their heartbeats (`leases/n1`) and the leases of leader election
// (`leases/kube-scheduler`).

/** The spec of a Deployment or StatefulSet, reduced to a single container. */
export interface Workload {
  readonly replicas: number;
  readonly image: string;
}

/**
 * A workload's status, written by its controller. It has its own key so that status updates never
 * conflict with spec updates.
 */
export interface WorkloadStatus {
  readonly ready: number;
  readonly updated: number;
  /**
   * For a Deployment, the number of pods ever created, so that pod names are never reused. For a StatefulSet, the
   * number that exist.
   */
  readonly made: number;
  /** Present while a Deployment has pods of an old image. */
  readonly rollout?: Rollout;
}

/** The desired number of pods with one image. */
export interface ReplicaSet {
  readonly image: string;
  readonly replicas: number;
}

export interface Rollout {
  readonly ownerUid: number;
  /** The Deployment's replica count when the sets were last sized. */
  readonly replicas: number;
  /** Oldest first. */
  readonly sets: readonly ReplicaSet[];
}

export interface Pod {
  /** The key of the workload that owns the pod. */
  readonly owner: string;
  readonly ownerUid: number;
  readonly image: string;
  /** The pod's node, or NO_MACHINE until the scheduler binds it. */
  readonly at: MachineId;
  readonly phase: 'Pending' | 'Running';
  readonly ready: boolean;
  /** True if the pod has a deletionTimestamp. It keeps running until its kubelet sees that. */
  readonly deleting: boolean;
  /** The toleration that expired, if the pod was evicted (the DisruptionTarget condition). */
  readonly evictedAfterUs?: number;
}

export interface Node {
  /**
   * The Ready condition. It becomes Unknown when the kubelet's heartbeats stop for the grace
   * period, and False when the kubelet reports that its container runtime is down.
   */
  readonly ready: 'True' | 'False' | 'Unknown';
  /** The NoExecute taint node.kubernetes.io/unreachable, or not-ready if Ready is False. */
  readonly unreachable: boolean;
  readonly cordoned: boolean;
}

export interface Lease {
  readonly holder: MachineId;
}

export interface Service {
  readonly ip: string;
}

export interface Endpoints {
  readonly pods: readonly Endpoint[];
  /** Terminating pods that still serve. Listed only if there is no ready pod. */
  readonly terminating?: readonly Endpoint[];
}

export interface Endpoint {
  readonly pod: string;
  readonly at: MachineId;
}

export type KubeObject = Workload | WorkloadStatus | Pod | Node | Lease | Service | Endpoints;

/** An object and its metadata, as returned by an API server. */
export interface StoredObject<O extends KubeObject = KubeObject> {
  readonly key: string;
  /** The etcd revision of the object's last change (metadata.resourceVersion). */
  readonly rv: number;
  /** metadata.uid. An object that is recreated under the same name gets a new UID. */
  readonly uid: number;
  /** The number of writes to the object, including lease renewals. */
  readonly version: number;
  readonly object: O;
}

export function decodeObject(key: string, { value, mod, create, version }: KeyValue): StoredObject {
  return { key, rv: mod, uid: create, version, object: JSON.parse(value) as KubeObject };
}

/**
 * Returns the object name in a key: `web` for both `deployments/web` and `deployments/web/status`.
 */
export function objectNameOf(key: string): string {
  const from = key.indexOf('/') + 1;
  const to = key.indexOf('/', from);
  return key.slice(from, to < 0 ? key.length : to);
}

/**
 * The name that a workload shares with its status, pods, Service and endpoints: `web` for
 * `pods/web-3`.
 */
export function appNameOf(key: string): string {
  return objectNameOf(hasKeyPrefix(key, 'pods') ? key.slice(0, key.lastIndexOf('-')) : key);
}

/** The pods to which kube-proxy sends a Service's traffic. */
export function routableEndpoints({ pods, terminating }: Endpoints): readonly Endpoint[] {
  return terminating ?? pods;
}

export function statusKey(workload: string): string {
  return `${workload}/status`;
}

export function podKey(name: string): string {
  return `pods/${name}`;
}

/**
 * Matches whole path segments: `deployments` matches every Deployment, and `deployments/web`
 * matches that one and its status.
 */
export function hasKeyPrefix(key: string, prefix: string): boolean {
  return key.length > prefix.length ? key[prefix.length] === '/' && key.startsWith(prefix) : key === prefix;
}

/** Returns the numeric suffix of a pod name. Deployments count from 1 and StatefulSets from 0. */
export function podOrdinalOf(pod: string): number {
  return Number(pod.slice(pod.lastIndexOf('-') + 1));
}

export const NEW_NODE: Node = { ready: 'True', unreachable: false, cordoned: false };
export const NEW_POD = { at: NO_MACHINE, phase: 'Pending', ready: false, deleting: false } as const;
