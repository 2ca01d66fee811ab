import { groupBy } from '../../core/arrays.ts';
import type { MachineId } from '../../core/ids.ts';
import type { Machine } from '../../sim/entities.ts';
import type { TracedReason } from '../../sim/trace.ts';
import type { ProbedReason } from '../system.ts';
import type { Informer } from './client-go/informer.ts';
import { currentApiServer } from './client-go/informer.ts';
import type { ControllerManagerState } from './controllers/manager-state.ts';
import type { StoreState } from './inspect.ts';
import { processStateOf, workloadsOf } from './inspect.ts';
import { kubectlRules } from './kubectl/state.ts';
import type { Endpoints, Node, Pod, Workload } from './objects.ts';
import { decodeObject, objectNameOf, routableEndpoints } from './objects.ts';
import { rules } from './rules.ts';
import type { Container, KubeConfig } from './types.ts';
import type { WorkerHostState } from './worker/container-runtime.ts';
import type { KubeletState } from './worker/kubelet.ts';

// A process can explain a decision only by what it knows. A probe looks at all machines at once, and gives `why` a
// reason that no single process could know. If n1 routes a request to a pod that the control plane has already taken
// out of the Service, n1 records only its choice of pod, and the probe adds that the update had not reached n1.
//
// In a `ProbedReason`, `explains` lists the results for which `why` gives it: `ok`, `slow`, or `unavailable` for a
// command that failed or is pending. The fact `unreachable` names the nodes whose faults are its cause.
//
// A node's "rules" in the texts below are kube-proxy's routing rules. In the code, `rules` and `kubectlRules` are the
// explanation rules that processes record.

const REASONS = {
  notDelivered:
    'the control plane had taken {pod} out of the Service, but kube-proxy on {node:node} had not received the update',
  noController: 'no controller manager was active, so nothing could take {pod} out of the Service',
  notRestarted:
    'the kubelet on {at:node} cannot start {pod} again, because no API server has sent it a list of pods since it restarted. No controller manager was active to take {pod} out of the Service',
  unscaled:
    '{app} has not been scaled to {wanted} yet, because no controller manager is active until one acquires the lease',
  nodeStillReady:
    '{pod} was still in the Service, because {at:node} had not been marked NotReady, which takes {grace:time} without a heartbeat',
  notListedYet:
    'the control plane had added {pod} to the Service, but kube-proxy on {node:node} had not received the update',
  markedUnready:
    '{at:node} became NotReady after {grace:time} without a heartbeat, so the control plane took {pod} out of the Service',
  runtimeDown:
    '{at:node} reported that its container runtime was down, so the control plane took {pod} out of the Service',
  reachabilityUnknown:
    'the rules on {node:node} list the pods that the control plane last reported as ready, whether or not {node:node} can reach them',
  unwantedPod:
    '{worker:node} runs {pod}, although the control plane {status}: its kubelet, which uses the API server on {server:node}, has an outdated list of pods',
  noPodList:
    'the kubelet on {worker:node} starts no pod, because it has had no list of pods from the API server on {server:node} since it started',
  noConsistentList:
    'the kubelet on {worker:node} starts no pod: with WatchListClient, its first list of pods is a linearizable read, which the API server on {server:node} has not completed',
  stoppedPod: '{worker:node} is not running {pod}, but the control plane has not learnt that yet',
  crashedPod: '{at:node} is down, so {pod} is not running, but the control plane cannot tell a crash from a partition',
  runningPod: '{at:node} is still running {pod}',
  unassigned: 'the kubelet on {at:node} has not heard of {pod} from its API server, on {server:node}',
  moved: 'the kubelet on {worker:node} has moved from the API server on {home:node} to the one on {server:node}',
  twoManagers:
    '{managers:nodes} each run an active controller manager, because the store granted each of them the lease',
  surplus: '{running} pods of {app} are running, although the desired count is {wanted}',
} as const;

/** The facts of a rule about a pod on the worker `at`. */
type PodFacts = { readonly at: MachineId; readonly pod: string };
/** The facts of a rule about a connection to a Service from the worker `node`. */
type ServiceFacts = { readonly node: MachineId; readonly service: string };

/** Adds to a reason that has just been recorded for a listing of pods, or for the routing of a connection. */
export function probeDecision(
  { rule, facts }: TracedReason,
  machines: readonly Machine[],
  config: KubeConfig,
): ProbedReason | undefined {
  switch (rule) {
    // `get pods` showed only ready pods, which can hide a problem. The first that is found is reported.
    case kubectlRules.podsReady:
      return (
        probeUnscaled(machines, config)[0] ??
        probeStoppedPods(machines, config)[0] ??
        probeKubelets(machines, config)[0] ??
        probeMovedKubelets(machines, config)[0]
      );
    // It showed a pod that is bound to a worker, but still Pending.
    case kubectlRules.unstarted:
      return probeUnscaled(machines, config)[0] ?? probeAssignment(facts as PodFacts, machines);
    // It showed a pod that is Terminating, or one that is marked as not ready.
    case kubectlRules.deletionUnconfirmed:
    case kubectlRules.lastReportedPhase:
      return probeUnconfirmedPod(facts as PodFacts, machines);
    // `curl` found no pod in the node's routing rules or, in the next case, was routed to one.
    case rules.noEndpoints:
      return probeEmptyService(facts as ServiceFacts, machines, config);
    case rules.endpointChosen:
      return probeChosenPod(facts as ServiceFacts & PodFacts, machines, config);
    default:
      return undefined;
  }
}

/** Says why the pod to which a connection was routed was still in the node's rules, in case it does not respond. */
function probeChosenPod(
  { node, service, at, pod }: ServiceFacts & PodFacts,
  machines: readonly Machine[],
  config: KubeConfig,
): ProbedReason | undefined {
  const controlPlane = machines.slice(0, config.controlPlaneSize);
  const store = findNewestStore(machines, config);
  const endpoints = readObject<Endpoints>(store, `endpoints/${service}`);
  // The control plane has removed the pod, so the node's rules are stale. The pod may respond all the same.
  const isRemoved = endpoints !== undefined && routableEndpoints(endpoints).every((endpoint) => endpoint.pod !== pod);
  if (isRemoved)
    return { template: REASONS.notDelivered, facts: { pod, node, unreachable: node }, explains: ['unavailable', 'ok'] };

  const explains = ['unavailable'] as const;
  // Nobody could have removed it.
  if (!controlPlane.some(runsControllers)) {
    const worker = machines[at] as Machine;
    const isStopped = !runsPod(worker, pod);
    const lacksPodList = kubeletCacheOf(worker)?.synced === false;
    const template = isStopped && lacksPodList ? REASONS.notRestarted : REASONS.noController;
    return { template, facts: { pod, at, unreachable: controlPlane.map(({ self }) => self) }, explains };
  }

  // The remaining case is that the control plane sees no reason to remove it, because its node is still Ready.
  if (readObject<Node>(store, `nodes/${config.names[at]}`)?.ready !== 'True') return undefined;
  // A running node may be healthy, and merely out of this node's reach.
  const template = machines[at]?.up === true ? REASONS.reachabilityUnknown : REASONS.nodeStillReady;
  return { template, facts: { pod, node, at, grace: config.graceUs }, explains };
}

/** Says why a node's rules list no pod for a Service that has some. */
function probeEmptyService(
  { node, service }: ServiceFacts,
  machines: readonly Machine[],
  config: KubeConfig,
): ProbedReason | undefined {
  const explains = ['unavailable'] as const;
  const store = findNewestStore(machines, config);
  const [listed] = readObject<Endpoints>(store, `endpoints/${service}`)?.pods ?? [];
  if (listed !== undefined) return { template: REASONS.notListedYet, facts: { pod: listed.pod, node }, explains };

  // Otherwise, look for a pod that had started, and was marked unready because of its node.
  for (const key of store?.keys.map.keys() ?? []) {
    const stored = key.startsWith('pods/') ? readObject<Pod>(store, key) : undefined;
    if (stored?.phase !== 'Running' || stored.ready || objectNameOf(stored.owner) !== service) continue;
    if (readObject<Workload>(store, stored.owner)?.replicas === 0) continue;
    const { at } = stored;
    const ready = readObject<Node>(store, `nodes/${config.names[at]}`)?.ready ?? 'True';
    if (ready === 'True') continue;

    const pod = objectNameOf(key);
    const removal = ready === 'Unknown' ? REASONS.markedUnready : REASONS.runtimeDown;
    const isRunning = runsPod(machines[at] as Machine, pod);
    const template = isRunning ? `{pod} was still running, but ${removal}` : removal;
    return { template, facts: { pod, at, grace: config.graceUs }, explains };
  }
  return undefined;
}

/**
 * With etcd, finds a kubelet that is out of date. With the eventual store, finds rival controller managers and the
 * surplus pods that they cause.
 */
export function probeCluster(machines: readonly Machine[], config: KubeConfig): readonly ProbedReason[] {
  if (!config.etcd.eventual) return probeKubelets(machines, config).slice(0, 1);
  const controlPlane = machines.slice(0, config.controlPlaneSize);
  const managers = controlPlane.filter(runsControllers).map(({ self }) => self);
  if (managers.length < 2) return [];
  const rivals: ProbedReason = { template: REASONS.twoManagers, facts: { managers }, explains: ['ok'] };
  return [rivals, ...probeSurplusPods(machines, config).slice(0, 1)];
}

/** Finds the apps that run more pods than any replica of the store asks for. */
function probeSurplusPods(machines: readonly Machine[], config: KubeConfig): readonly ProbedReason[] {
  const controlPlane = machines.slice(0, config.controlPlaneSize);
  const containers = workersOf(machines, config).flatMap(runningContainersOf);
  const workloads = controlPlane.flatMap((machine) => workloadsOf(processStateOf<StoreState>(machine, 'etcd')));
  const versionsByApp = groupBy(workloads, ({ key }) => objectNameOf(key));
  return [...versionsByApp].flatMap(([app, versions]): readonly ProbedReason[] => {
    const counts = [...new Set(versions.map(({ object }) => object.replicas))];
    const running = containers.filter((container) => container.app === app).length;
    const facts = { app, running, wanted: counts.join(' or ') };
    return counts.every((count) => running > count) ? [{ template: REASONS.surplus, facts, explains: ['ok'] }] : [];
  });
}

const kubeletCacheOf = (machine: Machine | undefined): Informer | undefined =>
  machine && processStateOf<KubeletState>(machine, 'kubelet')?.informer;

/** Says so if the kubelet has not heard of a pod that is bound to its worker. */
function probeAssignment({ at, pod }: PodFacts, machines: readonly Machine[]): ProbedReason | undefined {
  const informer = kubeletCacheOf(machines[at]);
  if (informer === undefined || informer.items.has(`pods/${pod}`)) return undefined;
  return {
    template: REASONS.unassigned,
    facts: { at, pod, server: currentApiServer(informer), unreachable: at },
    explains: ['ok'],
  };
}

/** Says whether a pod really runs, which its worker has not reported. */
function probeUnconfirmedPod({ at, pod }: PodFacts, machines: readonly Machine[]): ProbedReason | undefined {
  const worker = machines[at];
  if (worker === undefined) return undefined;
  if (!worker.up) return { template: REASONS.crashedPod, facts: { at, pod }, explains: ['ok'] };
  const isRunning = runsPod(worker, pod);
  return isRunning ? { template: REASONS.runningPod, facts: { at, pod }, explains: ['ok'] } : undefined;
}

/** Finds the workloads whose number of pods is wrong, with no controller to correct it. */
function probeUnscaled(machines: readonly Machine[], config: KubeConfig): readonly ProbedReason[] {
  const controlPlane = machines.slice(0, config.controlPlaneSize);
  if (controlPlane.some(runsControllers)) return [];
  const store = findNewestStore(machines, config);
  const keys = [...(store?.keys.map.keys() ?? [])];
  const owners = keys.flatMap((key) => (key.startsWith('pods/') ? (readObject<Pod>(store, key)?.owner ?? []) : []));
  return keys.flatMap((key): readonly ProbedReason[] => {
    // Only a workload has the field `replicas`.
    const wanted = readObject<Partial<Workload>>(store, key)?.replicas;
    if (wanted === undefined || owners.filter((owner) => owner === key).length === wanted) return [];
    return [{ template: REASONS.unscaled, facts: { app: objectNameOf(key), wanted }, explains: ['ok', 'slow'] }];
  });
}

/** Finds the kubelets that have left their `home`, the API server with which `newWorkerInformer` starts them. */
function probeMovedKubelets(machines: readonly Machine[], config: KubeConfig): readonly ProbedReason[] {
  return workersOf(machines, config).flatMap((machine, i): readonly ProbedReason[] => {
    const informer = kubeletCacheOf(machine);
    const home = informer?.servers[i % informer.servers.length];
    if (informer?.watch !== 'open' || home === undefined || home === currentApiServer(informer)) return [];
    return [
      {
        template: REASONS.moved,
        facts: { worker: machine.self, home, server: currentApiServer(informer) },
        explains: ['ok'],
      },
    ];
  });
}

/** Finds the pods that are stored as ready, although their worker has no container for them. */
function probeStoppedPods(machines: readonly Machine[], config: KubeConfig): readonly ProbedReason[] {
  const store = findNewestStore(machines, config);
  const keys = [...(store?.keys.map.keys() ?? [])].filter((key) => key.startsWith('pods/'));
  return keys.flatMap((key): readonly ProbedReason[] => {
    const stored = readObject<Pod>(store, key);
    const worker = stored?.ready === true ? machines[stored.at] : undefined;
    const pod = objectNameOf(key);
    if (worker === undefined || runsPod(worker, pod)) return [];
    return [{ template: REASONS.stoppedPod, facts: { worker: worker.self, pod }, explains: ['ok'] }];
  });
}

/** Finds the kubelets that have no list of pods, or that run a pod which etcd no longer wants there. */
function probeKubelets(machines: readonly Machine[], config: KubeConfig): readonly ProbedReason[] {
  const store = findNewestStore(machines, config);
  if (store === undefined || config.etcd.eventual) return [];
  return workersOf(machines, config).flatMap((machine): readonly ProbedReason[] => {
    const informer = kubeletCacheOf(machine);
    if (informer === undefined) return [];
    const facts = { worker: machine.self, server: currentApiServer(informer) };
    if (!informer.synced)
      return [{ template: config.watchList ? REASONS.noConsistentList : REASONS.noPodList, facts, explains: ['ok'] }];

    const isCacheBehind = informer.rv < store.rev;
    if (!isCacheBehind) return [];
    // A pod that has a namesake on another worker comes first, because a StatefulSet should never run one twice.
    const hasNamesake = ({ pod }: Container): boolean =>
      workersOf(machines, config).some((other) => other !== machine && runsPod(other, pod));
    const containers = runningContainersOf(machine).toSorted((a, b) => +hasNamesake(b) - +hasNamesake(a));
    return containers.flatMap(({ pod, uid }): readonly ProbedReason[] => {
      const cached = informer.items.get(`pods/${pod}`);
      const current = readObject<Pod>(store, `pods/${pod}`);
      const isWantedByKubelet = cached?.uid === uid && !(cached.object as Pod).deleting;
      const isWantedByEtcd = current?.at === machine.self && !current.deleting;
      if (!isWantedByKubelet || isWantedByEtcd) return [];
      const status = current?.at === machine.self ? 'has marked it for deletion' : 'has no such pod there';
      return [{ template: REASONS.unwantedPod, facts: { ...facts, pod, status }, explains: ['ok'] }];
    });
  });
}

/** Clients come after the workers. */
const workersOf = (machines: readonly Machine[], { controlPlaneSize, names }: KubeConfig): readonly Machine[] =>
  machines.slice(controlPlaneSize, names.length);

/** The running store with the highest revision, which stands for what the control plane knows. */
function findNewestStore(
  machines: readonly Machine[],
  { controlPlaneSize }: KubeConfig,
): StoreState['store'] | undefined {
  const stores = machines
    .slice(0, controlPlaneSize)
    .flatMap((machine) => processStateOf<StoreState>(machine, 'etcd')?.store ?? []);
  return stores.sort((x, y) => y.rev - x.rev)[0];
}

function readObject<T>(store: StoreState['store'] | undefined, key: string): T | undefined {
  const stored = store?.keys.get(key);
  return stored && (decodeObject(key, stored).object as T);
}

function runningContainersOf(machine: Machine): readonly Container[] {
  const containers = processStateOf<WorkerHostState>(machine, 'containers')?.containers.map.values() ?? [];
  return [...containers].filter(({ running }) => running);
}

function runsPod(machine: Machine, pod: string): boolean {
  return runningContainersOf(machine).some((container) => container.pod === pod);
}

function runsControllers(machine: Machine): boolean {
  return (
    !machine.paused &&
    processStateOf<ControllerManagerState>(machine, 'controller-manager')?.candidate.isLeader === true
  );
}
