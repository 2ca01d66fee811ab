import { groupBy } from '../../core/arrays.ts';
import type { MachineId } from '../../core/ids.ts';
import type { Machine } from '../../sim/entities.ts';
import type { TracedReason } from '../../sim/trace.ts';
import type { ProbedReason } from '../system.ts';
import { currentApiServer } from './client-go/informer.ts';
import type { ControllerManagerState } from './controllers/manager-state.ts';
import type { StoreState } from './inspect.ts';
import { processStateOf, workloadsOf } from './inspect.ts';
import { kubectlRules } from './kubectl/state.ts';
import type { Endpoints, Node, Pod } from './objects.ts';
import { decodeObject, objectNameOf, routableEndpoints } from './objects.ts';
import { rules } from './rules.ts';
import type { Container, KubeConfig } from './types.ts';
import type { WorkerHostState } from './worker/container-runtime.ts';
import type { KubeletState } from './worker/kubelet.ts';

const REASONS = {
  notDelivered: 'the control plane had taken {pod} out of the Service, but kube-proxy on {node:node} had not received the update',
  noController: 'no controller manager was active, so nothing could take {pod} out of the Service',
  nodeStillReady:
    '{pod} was still in the Service, because {at:node} had not been marked NotReady, which takes {grace:time} without a heartbeat',
  unwantedPod:
    '{worker:node} runs {pod}, although the control plane {status}: its kubelet, which uses the API server on {server:node}, has an outdated list of pods',
  noPodList:
    'the kubelet on {worker:node} starts no pod, because it has had no list of pods from the API server on {server:node} since it started',
  twoManagers: '{managers:nodes} each run an active controller manager, because the store granted each of them the lease',
  surplus: '{running} pods of {app} are running, although the desired count is {wanted}',
} as const;

/** Says why the pod to which a connection was routed was still in its Service, or which pod a listing lacks. */
export function probeDecision({ rule, facts }: TracedReason, machines: readonly Machine[], config: KubeConfig): ProbedReason | undefined {
  if (rule === kubectlRules.podsReady) return probeKubelets(machines, config)[0];
  if (rule !== rules.endpointChosen) return undefined;
  const { node, at, pod, service } = facts as { node: MachineId; at: MachineId; pod: string; service: string };
  const controlPlane = machines.slice(0, config.controlPlaneSize);
  const store = findNewestStore(machines, config);
  const endpoints = readObject<Endpoints>(store, `endpoints/${service}`);
  if (endpoints !== undefined && !routableEndpoints(endpoints).some((endpoint) => endpoint.pod === pod))
    return { template: REASONS.notDelivered, facts: { pod, node, unreachable: node }, explains: ['unavailable', 'ok'] };
  const explains = ['unavailable'] as const;
  if (!controlPlane.some(runsControllers))
    return { template: REASONS.noController, facts: { pod, unreachable: controlPlane.map(({ self }) => self) }, explains };
  if (readObject<Node>(store, `nodes/${config.names[at]}`)?.ready === 'True')
    return { template: REASONS.nodeStillReady, facts: { pod, at, grace: config.graceUs }, explains };
  return undefined;
}

/** Finds rival controller managers and the surplus pods that they cause, or else a kubelet that is out of date. */
export function probeCluster(machines: readonly Machine[], config: KubeConfig): readonly ProbedReason[] {
  if (!config.etcd.eventual) return probeKubelets(machines, config).slice(0, 1);
  const controlPlane = machines.slice(0, config.controlPlaneSize);
  const managers = controlPlane.filter(runsControllers).map(({ self }) => self);
  if (managers.length < 2) return [];
  const containers = workersOf(machines, config).flatMap(listContainers);
  const workloads = controlPlane.flatMap((machine) => workloadsOf(processStateOf<StoreState>(machine, 'etcd')));
  const surpluses = [...groupBy(workloads, ({ key }) => objectNameOf(key))].flatMap(([app, versions]): readonly ProbedReason[] => {
    const counts = [...new Set(versions.map(({ object }) => object.replicas))];
    const running = containers.filter((container) => container.app === app).length;
    const facts = { app, running, wanted: counts.join(' or ') };
    return counts.every((count) => running > count) ? [{ template: REASONS.surplus, facts, explains: ['ok'] }] : [];
  });
  return [{ template: REASONS.twoManagers, facts: { managers }, explains: ['ok'] }, ...surpluses.slice(0, 1)];
}

/** Finds the kubelets that have no list of pods, or that run a pod which etcd no longer wants there. */
function probeKubelets(machines: readonly Machine[], config: KubeConfig): readonly ProbedReason[] {
  const store = findNewestStore(machines, config);
  if (store === undefined || config.etcd.eventual) return [];
  return workersOf(machines, config).flatMap((machine): readonly ProbedReason[] => {
    const informer = processStateOf<KubeletState>(machine, 'kubelet')?.informer;
    if (informer === undefined) return [];
    const facts = { worker: machine.self, server: currentApiServer(informer) };
    if (!informer.synced) return [{ template: REASONS.noPodList, facts, explains: ['ok'] }];
    return listContainers(machine).flatMap(({ pod, uid }): readonly ProbedReason[] => {
      const cached = informer.items.get(`pods/${pod}`);
      const current = readObject<Pod>(store, `pods/${pod}`);
      const isWantedByKubelet = cached?.uid === uid && !(cached.object as Pod).deleting && informer.rv < store.rev;
      if (!isWantedByKubelet || (current?.at === machine.self && !current.deleting)) return [];
      const status = current?.at === machine.self ? 'has marked it for deletion' : 'has no such pod there';
      return [{ template: REASONS.unwantedPod, facts: { ...facts, pod, status }, explains: ['ok'] }];
    });
  });
}

/** Clients come after the workers. */
const workersOf = (machines: readonly Machine[], { controlPlaneSize, names }: KubeConfig): readonly Machine[] =>
  machines.slice(controlPlaneSize, names.length);

function findNewestStore(machines: readonly Machine[], { controlPlaneSize }: KubeConfig): StoreState['store'] | undefined {
  const stores = machines.slice(0, controlPlaneSize).flatMap((machine) => processStateOf<StoreState>(machine, 'etcd')?.store ?? []);
  return stores.sort((x, y) => y.rev - x.rev)[0];
}

function readObject<T>(store: StoreState['store'] | undefined, key: string): T | undefined {
  const stored = store?.keys.get(key);
  return stored && (decodeObject(key, stored).object as T);
}

function listContainers(machine: Machine): readonly Container[] {
  const containers = processStateOf<WorkerHostState>(machine, 'containers')?.containers.map.values() ?? [];
  return [...containers].filter(({ running }) => running);
}

function runsControllers(machine: Machine): boolean {
  return !machine.paused && processStateOf<ControllerManagerState>(machine, 'controller-manager')?.candidate.isLeader === true;
}
