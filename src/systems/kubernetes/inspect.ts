import { NO_MACHINE } from '../../core/ids.ts';
import { compareCodeUnits } from '../../core/order.ts';
import { nodeReference } from '../../core/references.ts';
import { ReplicatedLog } from '../../core/replicated-log.ts';
import type { EtcdState } from '../../protocols/etcd/types.ts';
import { replayWal } from '../../protocols/raft/durability.ts';
import type { RaftRecord, RaftState } from '../../protocols/raft/types.ts';
import type { Disk } from '../../sim/disk.ts';
import type { Machine } from '../../sim/entities.ts';
import { raftFingerprintOf } from '../helpers.ts';
import type { LeaderProbe, LogTable, NodeState, StoredEntry } from '../system.ts';
import { listNodes } from './client-go/indexer.ts';
import { currentApiServer, type Informer, listCached } from './client-go/informer.ts';
import type { ApiServerState } from './control-plane/apiserver.ts';
import type { SchedulerState } from './control-plane/scheduler.ts';
import type { ControllerManagerState } from './controllers/manager-state.ts';
import type { StoreRecord } from './eventual-store/types.ts';
import { formatWorkloadSpec } from './kubectl/output-tables.ts';
import {
  decodeObject,
  type Endpoint,
  type Endpoints,
  objectNameOf,
  type Pod,
  routableEndpoints,
  type StoredObject,
  type Workload,
} from './objects.ts';
import type { Container, KubeConfig } from './types.ts';
import type { WorkerHostState } from './worker/container-runtime.ts';
import type { CoreDnsState } from './worker/coredns.ts';
import type { KubeletState } from './worker/kubelet.ts';

/** What etcd and the eventual store have in common. Only etcd has Raft state. */
export type StoreState = Pick<EtcdState, 'store'> & Partial<Pick<EtcdState, 'raft'>>;

/**
 * Returns a node's state for display: the desired state in etcd for a control plane node, or the
 * running pods for a worker.
 */
export function inspect(machine: Machine, config: object, all: readonly Machine[]): NodeState {
  const { controlPlaneSize, etcd } = config as KubeConfig;
  if (machine.self < controlPlaneSize) return inspectControlPlane(machine, etcd.eventual);
  const workloadNames = all
    .slice(0, controlPlaneSize)
    .flatMap((node) => workloadsOf(processStateOf<StoreState>(node, 'etcd')).map(({ key }) => objectNameOf(key)));
  return inspectWorker(machine, workloadNames);
}

/** Returns a process's state, or undefined while it is down. The cast to `M` is unchecked. */
export function processStateOf<M>(machine: Machine, process: string): M | undefined {
  return machine.process(process).memory as M | undefined;
}

function inspectControlPlane(machine: Machine, eventual: boolean): NodeState {
  const etcd = processStateOf<StoreState>(machine, 'etcd');
  const api = processStateOf<ApiServerState>(machine, 'apiserver');
  const manager = processStateOf<ControllerManagerState>(machine, 'controller-manager');
  const scheduler = processStateOf<SchedulerState>(machine, 'scheduler');

  const storeName = eventual ? 'store' : 'etcd';
  const role = etcd === undefined ? `${storeName} down` : roleOfStore(etcd);
  const revision = etcd?.store.rev ?? 0;
  const entries = workloadsOf(etcd).map(
    ({ key, object, rv }): StoredEntry => ({
      key: objectNameOf(key),
      value: formatWorkloadSpec(object),
      version: `resourceVersion ${rv}`,
    }),
  );

  const active: string[] = [];
  if (manager?.candidate.isLeader) active.push('controllers');
  if (scheduler?.candidate.isLeader) active.push('scheduler');
  const note = active.join(', ');
  const protocolLines = note === '' ? [] : [note];
  if (manager?.candidate.isLeader) protocolLines.push(...describeUnhealthy(manager));
  const cache = summarizeCache(api);

  return {
    role,
    part: 'desired',
    programs: [
      [storeName, etcd === undefined ? 'down' : role],
      ['API server', cache.text],
      ['controllers', describeCandidate(manager, 'active')],
      ['scheduler', describeCandidate(scheduler, 'active')],
    ],
    ...(etcd?.raft?.role === 'leader' && { leaderTerm: etcd.raft.term }),
    stats: [['revision', String(revision)]],
    protocolLines,
    entries,
    ...(note !== '' && { note }),
    details: [
      [storeName, eventual ? `${role} (hypothetical, last-write-wins)` : role],
      ['revision', String(revision)],
      ['API server', api === undefined ? 'down' : describeCache(api)],
      ['controller-manager', describeCandidate(manager, 'active, holds the lease')],
      ['scheduler', describeCandidate(scheduler, 'active, holds the lease')],
      ...entries.map(({ key, value, version }): [string, string] => [`${key}, desired`, `${value} (${version})`]),
    ],
    json: {
      role,
      revision,
      cache: cache.revision,
      acts: active,
      wanted: Object.fromEntries(entries.map(({ key, value }) => [key, value as string])),
    },
    log: () => (eventual ? buildReplicaLogTable(machine) : snapshotLog(machine)),
  };
}

function roleOfStore({ raft }: StoreState): string {
  if (raft === undefined) return 'replica';
  return raft.lead === NO_MACHINE ? 'no leader' : raft.role;
}

function summarizeCache(api: ApiServerState | undefined): { readonly text: string; readonly revision: number | null } {
  if (api === undefined) return { text: 'down', revision: null };
  return api.ready ? { text: `rev ${api.rv}`, revision: api.rv } : { text: 'no cache', revision: 0 };
}

/** The state of a component that takes part in leader election. */
function describeCandidate(component: ControllerManagerState | SchedulerState | undefined, asLeader: string): string {
  if (component === undefined) return 'down';
  return component.candidate.isLeader ? asLeader : 'standby';
}

/**
 * The nodes and pods that are not running normally, as the active controllers know them. Their own
 * writes count at once, so that the picture changes in the step that decides on them.
 */
function describeUnhealthy(manager: ControllerManagerState): readonly string[] {
  return [describeNotReadyNodes(manager), describeUnsettledPods(manager)].filter((line) => line !== '');
}

const MAX_NAMED_NODES = 2;

/** Returns `n1 n2 NotReady`, `3 nodes NotReady` or an empty string. */
function describeNotReadyNodes({ informer, pendingWrites }: ControllerManagerState): string {
  // The only write to a Node that is Ready and untainted is the one that marks it NotReady.
  const notReady = listNodes(informer).filter(
    ({ key, object }) => object.ready !== 'True' || (!object.unreachable && pendingWrites.expectedRevisions.has(key)),
  );
  if (notReady.length === 0) return '';
  if (notReady.length > MAX_NAMED_NODES) return `${notReady.length} nodes NotReady`;
  return `${notReady.map(({ key }) => objectNameOf(key)).join(' ')} NotReady`;
}

/** Returns counts such as `1 Terminating, 2 Pending`, or an empty string. */
function describeUnsettledPods({ informer, pendingWrites, health }: ControllerManagerState): string {
  const pods = listCached<Pod>(informer, 'pods').map(({ object }) => object);
  const terminating = pods.filter(({ deleting, at }) => deleting || health.evictionDue.has(at));
  const unstarted = pods.filter((pod) => pod.phase === 'Pending' && !terminating.includes(pod));
  const writtenKeys = [...pendingWrites.expectedRevisions.keys()];
  const beingCreated = writtenKeys.filter((key) => key.startsWith('pods/') && !informer.items.has(key));
  const pending = unstarted.length + beingCreated.length;

  const counts: string[] = [];
  if (terminating.length > 0) counts.push(`${terminating.length} Terminating`);
  if (pending > 0) counts.push(`${pending} Pending`);
  return counts.join(', ');
}

function describeCache({ ready, rv, watchLostUs, cacheDroppedUs }: ApiServerState): string {
  if (!ready) return cacheDroppedUs === undefined ? 'watch cache not loaded yet' : 'watch cache dropped';
  return `watch cache at revision ${rv}${watchLostUs === undefined ? '' : ', etcd watch lost'}`;
}

/** Returns the Deployments and StatefulSets stored on an etcd member. */
export function workloadsOf(etcd: StoreState | undefined): readonly StoredObject<Workload>[] {
  const found: StoredObject<Workload>[] = [];
  etcd?.store.keys.map.forEach((kv, key) => {
    if (WORKLOAD_KEY.test(key)) found.push(decodeObject(key, kv) as StoredObject<Workload>);
  });
  return found.sort((x, y) => compareCodeUnits(x.key, y.key));
}

/** Matches `deployments/web`, but not `deployments/web/status`. */
const WORKLOAD_KEY = /^(deployments|statefulsets)\/[^/]+$/;

/**
 * A part of a message that may carry a workload: as `object` to or from an API server, or as JSON in `value` for its
 * store.
 */
interface MessagePart {
  readonly key?: string;
  readonly object?: Workload;
  readonly value?: unknown;
}

/** Returns the workload in a message as `inspect` would list it, so that pictures can tint the message. */
export function decodeWorkload({ key, object, value }: MessagePart): object | undefined {
  if (key === undefined || !WORKLOAD_KEY.test(key)) return undefined;
  const workload = typeof value === 'string' ? (JSON.parse(value) as Workload) : object;
  return workload && { key: objectNameOf(key), value: formatWorkloadSpec(workload) };
}

/** Reports a pod count for each of `workloadNames`, even if it is zero on this worker. */
function inspectWorker(machine: Machine, workloadNames: readonly string[]): NodeState {
  const host = processStateOf<WorkerHostState>(machine, 'containers');
  const kubelet = processStateOf<KubeletState>(machine, 'kubelet');
  const proxy = processStateOf<Informer>(machine, 'kube-proxy');
  const dns = processStateOf<CoreDnsState>(machine, 'coredns');

  const running = [...(host?.containers.map.values() ?? [])].filter((container) => container.running);
  const routes = [...(host?.rules.value.map ?? [])].map(
    ([key, { object }]): Route => ({ service: objectNameOf(key), endpoints: routableEndpoints(object as Endpoints) }),
  );
  const apps = new Set([...workloadNames, ...routes.map(({ service }) => service), ...running.map(({ app }) => app)]);
  const counts = [...apps]
    .sort(compareCodeUnits)
    .map((key): StoredEntry => ({ key, value: running.filter(({ app }) => app === key).length }));
  const role = roleOfWorker(host, kubelet);
  const pods = running.map(({ pod }) => pod).sort(compareCodeUnits);

  return {
    role,
    part: 'running',
    programs: [
      ['kubelet', kubelet === undefined ? 'down' : 'up'],
      ['kube-proxy', proxy === undefined ? 'down' : 'up'],
      ['CoreDNS', describeDns(dns)],
    ],
    stats: [],
    entries: counts,
    pods: host === undefined ? [] : podsOf(host),
    details: [['role', role], ['running', listOrNone(pods)], ...kubeletDetails(kubelet), ...routes.map(routeDetail)],
    json: { role, runs: pods },
  };
}

/** A Service, and the pods to which a worker's kernel sends its traffic. */
interface Route {
  readonly service: string;
  readonly endpoints: readonly Endpoint[];
}

const listOrNone = (names: readonly string[]): string => names.join(', ') || 'none';

function roleOfWorker(host: WorkerHostState | undefined, kubelet: KubeletState | undefined): string {
  if (host === undefined) return 'down';
  return kubelet === undefined ? 'no kubelet' : 'worker';
}

function describeDns(dns: CoreDnsState | undefined): string {
  if (dns === undefined) return 'down';
  return dns.informer.synced ? 'up' : 'unsynced';
}

function kubeletDetails(kubelet: KubeletState | undefined): NodeState['details'] {
  if (kubelet === undefined) return [['assigned pods', 'none']];
  const assigned = listCached<Pod>(kubelet.informer, 'pods').map(
    ({ key, object }) => `${objectNameOf(key)}${object.deleting ? ' (terminating)' : ''}`,
  );
  return [
    ['kubelet', `uses the API server on ${nodeReference(currentApiServer(kubelet.informer))}`],
    ['assigned pods', listOrNone(assigned)],
  ];
}

function routeDetail({ service, endpoints }: Route): [string, string] {
  return [`endpoints of ${service}`, listOrNone(endpoints.map(({ pod }) => pod))];
}

function podsOf({ containers, stopping }: WorkerHostState): NonNullable<NodeState['pods']> {
  const statusOf = ({ uid, running }: Container): 'terminating' | 'running' | 'starting' => {
    if (stopping.has(uid)) return 'terminating';
    return running ? 'running' : 'starting';
  };
  return [...containers.map.values()]
    .sort((x, y) => compareCodeUnits(x.pod, y.pod))
    .map((container) => ({ name: container.pod, key: container.app, status: statusOf(container) }));
}

/** Lists the writes in the etcd member's log, omitting lease renewals. */
function snapshotLog(machine: Machine): ReplicatedLog {
  const { entries, state } = replayWal((machine.process('etcd').disk as Disk<RaftRecord>).records);
  const first = entries[0]?.index ?? state.commit + 1;
  const description = {
    labels: ['index', 'term'],
    first,
    committed: state.commit,
    note: 'lease renewals are omitted',
  } as const;
  return ReplicatedLog.of(entries, description, ({ term, command }) => {
    const txn = command as {
      readonly kind?: string;
      readonly key?: string;
      readonly value?: string | null;
      readonly quiet?: boolean;
    } | null;
    if (txn?.kind !== 'txn') return { id: term, term, text: txn?.kind ?? 'no-op', isRoutine: true };
    return {
      id: term,
      term,
      text: txn.value === null ? `delete ${txn.key}` : `${txn.key} ${txn.value}`,
      isRoutine: txn.quiet === true,
    };
  });
}

/** Lists the writes that a replica of the eventual store has applied, omitting leases. */
function buildReplicaLogTable(machine: Machine): LogTable {
  const { records } = machine.process('etcd').disk as Disk<StoreRecord>;
  // A write is logged again when the replica learns of a conflict with it.
  const writes = new Map(records.map(({ write }) => [write.row, write]));
  return {
    columns: [
      { title: 'from', kind: 'text' },
      { title: 'object', kind: 'text' },
    ],
    rows: [...writes.values()]
      .filter(({ key }) => !key.startsWith('leases/'))
      .map(({ key, origin, current }) => [
        nodeReference(origin),
        current === null ? `delete ${key}` : `${key} ${current.value}`,
      ]),
    note: 'leases and compacted writes are omitted',
  };
}

/** Undefined while etcd is down, on a worker, and with the eventual store. */
const raftOf = (machine: Machine): RaftState | undefined => processStateOf<StoreState>(machine, 'etcd')?.raft;

export const leaderProbe: LeaderProbe = {
  leaderTerm: (machine) => {
    const raft = raftOf(machine);
    return raft?.role === 'leader' ? raft.term : 0;
  },
  fingerprint: (machine) => {
    const raft = raftOf(machine);
    return raft === undefined ? -1 : raftFingerprintOf(raft);
  },
  upstream: (machine) => {
    const raft = raftOf(machine);
    return raft && { source: raft.lead, isConnected: raft.lead !== NO_MACHINE };
  },
};
