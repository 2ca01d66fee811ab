import type { MachineId } from '../../core/ids.ts';
import type { Machine } from '../../sim/entities.ts';
import type { TracedReason } from '../../sim/trace.ts';
import type { ProbedReason } from '../system.ts';
import type { ControllerManagerState } from './controllers/manager-state.ts';
import type { StoreState } from './inspect.ts';
import { processStateOf } from './inspect.ts';
import type { Endpoints, Node } from './objects.ts';
import { decodeObject, routableEndpoints } from './objects.ts';
import { rules } from './rules.ts';
import type { KubeConfig } from './types.ts';

const REASONS = {
  notDelivered: 'the control plane had taken {pod} out of the Service, but kube-proxy on {node:node} had not received the update',
  noController: 'no controller manager was active, so nothing could take {pod} out of the Service',
  nodeStillReady:
    '{pod} was still in the Service, because {at:node} had not been marked NotReady, which takes {grace:time} without a heartbeat',
} as const;

/** Says why the pod to which a connection was routed was still in its Service. */
export function probeDecision({ rule, facts }: TracedReason, machines: readonly Machine[], config: KubeConfig): ProbedReason | undefined {
  if (rule !== rules.endpointChosen) return undefined;
  const { node, at, pod, service } = facts as { node: MachineId; at: MachineId; pod: string; service: string };
  const controlPlane = machines.slice(0, config.controlPlaneSize);
  const stores = controlPlane.flatMap((machine) => processStateOf<StoreState>(machine, 'etcd')?.store ?? []);
  const [newest] = stores.sort((x, y) => y.rev - x.rev);
  const read = <T>(key: string): T | undefined => {
    const stored = newest?.keys.get(key);
    return stored && (decodeObject(key, stored).object as T);
  };

  const endpoints = read<Endpoints>(`endpoints/${service}`);
  if (endpoints !== undefined && !routableEndpoints(endpoints).some((endpoint) => endpoint.pod === pod))
    return { template: REASONS.notDelivered, facts: { pod, node, unreachable: node } };
  if (!controlPlane.some(runsControllers))
    return { template: REASONS.noController, facts: { pod, unreachable: controlPlane.map(({ self }) => self) } };
  if (read<Node>(`nodes/${config.names[at]}`)?.ready === 'True')
    return { template: REASONS.nodeStillReady, facts: { pod, at, grace: config.graceUs } };
  return undefined;
}

function runsControllers(machine: Machine): boolean {
  return !machine.paused && processStateOf<ControllerManagerState>(machine, 'controller-manager')?.candidate.isLeader === true;
}
