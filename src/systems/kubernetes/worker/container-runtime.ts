import { SharedMap, SharedRef } from '../../../core/copy.ts';
import { NO_OP, type OpId } from '../../../core/ids.ts';
import type { Process } from '../../../sim/process.ts';
import { timerKinds } from '../../../sim/program.ts';
import { type Endpoint, type Endpoints, routableEndpoints } from '../objects.ts';
import { rules } from '../rules.ts';
import type { Container, HostReply, HostRequest, KubeEffects, KubeEnv, KubeMessage, RoutingRules } from '../types.ts';

// The process `containers` is both a worker's container runtime and its kernel. For `curl web@n1`, the process on n1
// gets `visit`, picks a pod from its routing rules, and sends `page` to the process on that pod's worker. It passes the
// answer back to curl. Once CoreDNS has resolved the name, no Kubernetes component takes part.

export const containerTimers = timerKinds({ start: 'once', stop: 'once' });

const START_US = [1_000_000, 1_500_000] as const;
const STOP_US = [200_000, 500_000] as const;
/** Linux sends a SYN seven times before a connection attempt times out (tcp_syn_retries). */
const CONNECT_TIMEOUT_US = 127_000_000;

/**
 * Routing rules live in the Linux kernel and last until power is lost. A file that is never flushed
 * models this.
 */
const RULES_FILE = 'ipvs';

type SavedRules = { readonly rules: RoutingRules };

/**
 * A worker's state outside Kubernetes: containers, which outlive the kubelet, and kernel routing
 * rules, which outlive kube-proxy.
 */
export interface WorkerHostState {
  /** By the UID of their pod, which is also the tag of their timers. */
  readonly containers: SharedMap<number, Container>;
  /** UIDs of the containers that are shutting down. */
  readonly stopping: Set<number>;
  /** The kubelet's connection to the runtime. */
  kubelet: OpId;
  rules: RoutingRules;
  /** The IPVS round-robin position for each Service. */
  readonly roundRobinCounters: Map<string, number>;
  /** For each open `page` call, the `visit` that it serves. */
  readonly connections: Map<OpId, { readonly op: OpId; readonly to: Endpoint; readonly sinceUs: number }>;
}

export const containerRuntime: Process<WorkerHostState, never, KubeMessage, KubeEnv['config']> = {
  boot(env) {
    const saved = env.disk.read<SavedRules>(RULES_FILE);
    return {
      containers: new SharedMap(),
      stopping: new Set(),
      kubelet: NO_OP,
      rules: saved?.rules ?? new SharedRef(new SharedMap()),
      roundRobinCounters: new Map(),
      connections: new Map(),
    };
  },

  onCall(env, host, effects, op, message) {
    const request = message as HostRequest;
    switch (request.verb) {
      case 'attend':
        host.kubelet = op;
        notifyKubelet(host, effects, [...host.containers.map.values()]);
        return;
      case 'start': {
        const { container } = request;
        if (!host.containers.has(container.uid)) {
          host.containers.set(container.uid, container);
          effects.timer(containerTimers.start, container.uid, ...START_US);
          notifyKubelet(host, effects, [container]);
        }
        effects.reply(op, { kind: 'ok' });
        return;
      }
      case 'stop':
        if (host.containers.has(request.uid) && !host.stopping.has(request.uid)) {
          host.stopping.add(request.uid);
          effects.timer(containerTimers.stop, request.uid, ...STOP_US);
        }
        effects.reply(op, { kind: 'ok' });
        return;
      case 'rules':
        host.rules = request.rules;
        env.disk.save(RULES_FILE, { rules: request.rules });
        effects.reply(op, { kind: 'ok' });
        return;
      case 'visit':
        routeToService(env, host, effects, op, request.service);
        return;
      case 'page':
        servePage(env, host, effects, op, request.pod);
    }
  },

  onResponse(_env, host, effects, call, message) {
    const connection = host.connections.get(call);
    host.connections.delete(call);
    if (connection !== undefined) effects.reply(connection.op, message as HostReply);
  },

  onClose(env, host, effects, call, reason) {
    if (call === host.kubelet) {
      // Containers keep running without the kubelet.
      host.kubelet = NO_OP;
      return;
    }
    const connection = host.connections.get(call);
    if (connection === undefined) return;
    host.connections.delete(call);

    const { op, to, sinceUs } = connection;
    const waitedUs = env.activeUs() - sinceUs;
    const isRefused = reason === 'refused';
    if (isRefused) effects.because?.(rules.noContainer, { node: to.at, pod: to.pod });
    else effects.because?.(rules.podUnreachable, { node: env.self, ...to, limit: waitedUs });
    effects.reply(op, { kind: 'no-page', why: isRefused ? 'refused' : 'timeout', ms: Math.round(waitedUs / 1000) });
  },

  onTimer(_env, host, effects, kind, uid) {
    const container = host.containers.get(uid);
    if (container === undefined) return;
    if (kind === containerTimers.start) {
      const started = { ...container, running: true };
      host.containers.set(uid, started);
      notifyKubelet(host, effects, [started]);
    } else {
      host.containers.delete(uid);
      host.stopping.delete(uid);
      effects.cancel(containerTimers.start, uid);
      notifyKubelet(host, effects, [], [container]);
    }
  },

  pendingWork: (_env, host) =>
    host.stopping.size > 0 || [...host.containers.map.values()].some(({ running }) => !running)
      ? 'a container starting or stopping'
      : undefined,
};

function notifyKubelet(
  host: WorkerHostState,
  effects: KubeEffects,
  updated: readonly Container[],
  removed: readonly Container[] = [],
): void {
  if (host.kubelet !== NO_OP)
    effects.sendOnCall(host.kubelet, { kind: 'containers', total: host.containers.size, updated, removed });
}

/** Routes a local connection for a Service to one of the pods in the kernel's routing rules. */
function routeToService(env: KubeEnv, host: WorkerHostState, effects: KubeEffects, op: OpId, service: string): void {
  const endpoints = host.rules.value.get(`endpoints/${service}`)?.object as Endpoints | undefined;
  const pods = endpoints === undefined ? [] : routableEndpoints(endpoints);
  const turn = host.roundRobinCounters.get(service) ?? 0;
  const endpoint = pods.length === 0 ? undefined : pods[turn % pods.length];
  host.roundRobinCounters.set(service, turn + 1);
  if (endpoint === undefined) {
    effects.because?.(rules.noEndpoints, { node: env.self, service });
    effects.reply(op, { kind: 'no-page', why: 'refused', ms: 0 });
    return;
  }

  effects.because?.(rules.endpointChosen, { node: env.self, pod: endpoint.pod, at: endpoint.at, service });
  effects.awaits?.(op, {
    need: 1,
    of: [endpoint.at],
    have: [],
    what: 'a response from pod {pod}',
    facts: { pod: endpoint.pod },
  });
  const call = effects.call(
    'containers',
    endpoint.at,
    { verb: 'page', pod: endpoint.pod },
    { dialUs: CONNECT_TIMEOUT_US, silenceUs: CONNECT_TIMEOUT_US },
  );
  host.connections.set(call, { op, to: endpoint, sinceUs: env.activeUs() });
}

function servePage(env: KubeEnv, host: WorkerHostState, effects: KubeEffects, op: OpId, pod: string): void {
  const isRunning = [...host.containers.map.values()].some((container) => container.pod === pod && container.running);
  effects.because?.(isRunning ? rules.served : rules.noContainer, { node: env.self, pod });
  const text = `Hello from ${pod} on ${env.config.names[env.self]}`;
  effects.reply(op, isRunning ? { kind: 'page', text } : { kind: 'no-page', why: 'refused', ms: 0 });
}
