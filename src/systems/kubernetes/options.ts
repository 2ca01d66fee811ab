import { isProblem, Problem } from '../../core/problem.ts';
import { parseDuration } from '../../core/units.ts';
import type { EtcdConfig } from '../../protocols/etcd/types.ts';
import type { OptionSpec, Options } from '../system.ts';
import { NEW_NODE } from './objects.ts';
import type { KubeConfig } from './types.ts';

const API_VERBS = ['get', 'apply', 'replace', 'scale', 'delete', 'cordon', 'uncordon', 'drain'] as const;
const IN_POD_VERBS = ['curl', 'nslookup'] as const;

/** Undefined for a linearizable read or an unconditional write. */
export const resourceVersionOf = ({ resourceVersion, level }: Options): string | undefined =>
  resourceVersion ?? (level === 'any' ? '0' : undefined);

export const options: readonly OptionSpec[] = [
  {
    name: 'version',
    on: ['use'],
    values: ['1.31', '1.32', '1.33', '1.34'],
    default: '1.34',
    help: 'a worker without heartbeats becomes NotReady after 40 s in 1.31, and after 50 s from 1.32 (--node-monitor-grace-period)',
  },
  {
    name: 'node-monitor-grace-period',
    on: ['use'],
    values: 'duration',
    help: 'time without heartbeats after which a worker becomes NotReady; the default depends on version',
  },
  {
    name: 'default-unreachable-toleration-seconds',
    on: ['use'],
    values: 'integer',
    range: [0, 1_000_000_000],
    default: '300',
    help: 'how long pods stay on a NotReady worker that sends no heartbeats before they are evicted',
  },
  {
    name: 'default-not-ready-toleration-seconds',
    on: ['use'],
    values: 'integer',
    range: [0, 1_000_000_000],
    default: '300',
    help: 'how long pods stay on a worker whose kubelet reports NotReady before they are evicted',
  },
  {
    name: 'store',
    on: ['use'],
    values: ['etcd', 'eventual'],
    default: 'etcd',
    help: 'eventual replaces etcd with a hypothetical last-write-wins store, which real Kubernetes does not support',
    remedy: 'use store=etcd, or store=eventual for a hypothetical last-write-wins store',
  },
  {
    name: 'control-plane',
    on: ['use'],
    values: 'integer',
    range: [1, 7],
    selectsTopology: true,
    help: 'number of control plane nodes, which come first in the list; by default those whose names begin with cp, or else up to three',
  },
  {
    name: 'WatchListClient',
    on: ['use', 'config'],
    values: 'boolean',
    default: 'false',
    help: 'kubelets and other components start from a consistent list instead of a possibly stale one (client-go feature gate); no effect in 1.31 and 1.33, where the server gate WatchList is off',
  },
  { name: 'replicas', on: ['apply', 'replace', 'scale'], values: 'text', isData: true, help: 'desired number of pods' },
  {
    name: 'image',
    on: ['apply', 'replace'],
    values: 'text',
    isData: true,
    help: 'container image; nginx for a new workload unless given',
  },
  {
    name: 'kind',
    on: ['apply', 'replace'],
    values: 'text',
    isData: true,
    help: 'Deployment, or StatefulSet for pods with stable identities',
  },
  {
    name: 'resourceVersion',
    aliases: ['rv'],
    on: ['use', 'config', 'get', 'replace'],
    values: 'integer',
    range: [0, 1_000_000_000],
    ranWith: (version, call) => resourceVersionOf(call.options) === version,
    help: 'unset: linearizable read; 0: read from the watch cache, possibly stale; n: revision n or later. On replace: write only if the object still has this version',
  },
  {
    name: 'level',
    on: ['use', 'config', 'get'],
    values: ['most-recent', 'any'],
    ranWith: (level, call) => resourceVersionOf(call.options) === resourceVersionOf({ level }),
    help: 'most-recent is a linearizable read; any means resourceVersion=0',
  },
  {
    name: 'output',
    aliases: ['o'],
    on: ['get'],
    values: ['wide', 'name'],
    help: 'wide: more columns; name: names only',
  },
  {
    name: 'force',
    on: ['delete', 'drain'],
    values: 'boolean',
    default: 'false',
    help: 'on delete, remove the pod object without waiting for the kubelet to stop the pod',
  },
  {
    name: 'grace-period',
    on: ['delete', 'drain'],
    values: 'integer',
    range: [-1_000_000_000, 1_000_000_000],
    help: 'seconds that a pod gets to stop; simulated pods need less than 1. On drain, 0 removes pods without waiting for the kubelet',
  },
  {
    name: 'wait',
    on: ['delete', 'drain'],
    values: 'boolean',
    default: 'false',
    help: 'return only when the deleted pods are gone; true if the command begins with kubectl',
  },
  {
    name: 'wait-timeout',
    on: ['delete', 'drain'],
    values: 'text',
    help: 'with wait=true, give up after this long (kubectl --timeout)',
  },
  {
    name: 'namespace',
    aliases: ['n'],
    on: [...API_VERBS],
    values: ['default'],
    help: 'only the default namespace is simulated',
  },
  {
    name: 'request-timeout',
    on: [...API_VERBS],
    values: 'text',
    help: "timeout in kubectl's notation: 5, 1m30s, or 0 for none",
  },
  {
    name: 'timeout',
    aliases: ['request-timeout', 'max-time'],
    on: ['use', 'config', ...API_VERBS, ...IN_POD_VERBS],
    values: 'duration',
    help: 'client timeout, none by default; the API server times out after at most 60 s',
  },
];

/** kubeadm starts etcd with its default settings. */
const ETCD_DEFAULTS: EtcdConfig = {
  preVote: true,
  electionTicks: 10,
  tickUs: 100_000,
  leaseReads: false,
  bug: 'none',
  requestTimeoutUs: 7_000_000,
  maxRequestBytes: 1_572_864,
  snapshotCount: 10_000,
  catchUpEntries: 5000,
};

export function configure(settings: Options, names: readonly string[]): KubeConfig | Problem {
  const timeoutUs = timeoutOf(settings);
  if (isProblem(timeoutUs)) return timeoutUs;
  const graceUs = gracePeriodOf(settings);
  if (isProblem(graceUs)) return graceUs;
  const controlPlaneSize = controlPlaneSizeOf(settings, names);
  if (isProblem(controlPlaneSize)) return controlPlaneSize;

  const { version } = settings;
  // The server's WatchList gate is off in these versions, so clients fall back to an ordinary list.
  const isWatchListGateOn = version !== '1.31' && version !== '1.33';
  return {
    etcd: {
      ...ETCD_DEFAULTS,
      eventual: settings['store'] === 'eventual',
      restored: initialObjects(names.slice(controlPlaneSize)),
    },
    names,
    controlPlaneSize,
    graceUs,
    tolerationUs: Number(settings['default-unreachable-toleration-seconds']) * 1_000_000,
    notReadyTolerationUs: Number(settings['default-not-ready-toleration-seconds']) * 1_000_000,
    watchList: settings['WatchListClient'] === 'true' && isWatchListGateOn,
    retryAfterGrows: version !== '1.31' && version !== '1.32',
  };
}

/**
 * The option `control-plane`, or else the number of leading names that begin with `cp`. If the names do not tell, as in
 * `a b c d e`, the control plane has up to three nodes and leaves at least one worker.
 */
function controlPlaneSizeOf(settings: Options, names: readonly string[]): number | Problem {
  const given = settings['control-plane'];
  const firstWorker = names.findIndex((name) => !name.startsWith('cp'));
  const defaultSize = firstWorker > 0 ? firstWorker : Math.min(3, Math.max(1, names.length - 1));
  const size = Number(given ?? defaultSize);

  const example = 'for example: use kubernetes cp1 cp2 cp3 n1 n2';
  if (size >= names.length)
    return new Problem('the cluster needs at least one worker besides its control plane nodes', example);
  const isMisordered = firstWorker >= 0 && names.slice(size).some((name) => name.startsWith('cp'));
  if (given === undefined && isMisordered)
    return new Problem('control plane nodes must be listed before workers', example);
  return size;
}

/**
 * Returns the initial contents of etcd: the workers are registered, and the first node holds both
 * leader leases.
 */
function initialObjects(workers: readonly string[]): Readonly<Record<string, string>> {
  const lease = JSON.stringify({ holder: 0 });
  const nodes = Object.fromEntries(workers.map((name) => [`nodes/${name}`, JSON.stringify(NEW_NODE)]));
  return { ...nodes, 'leases/kube-controller-manager': lease, 'leases/kube-scheduler': lease };
}

const MIN_GRACE_US = 11_000_000;
const MAX_GRACE_US = 600_000_000;

function gracePeriodOf(settings: Options): number | Problem {
  const defaultPeriod = settings['version'] === '1.31' ? '40s' : '50s';
  const us = parseDuration(settings['node-monitor-grace-period'] ?? defaultPeriod);
  if (isProblem(us) || (us >= MIN_GRACE_US && us <= MAX_GRACE_US)) return us;
  return new Problem(
    'node-monitor-grace-period must be between 11s and 10m',
    'kubelets send a heartbeat every 10 s; for example: node-monitor-grace-period=16s',
  );
}

/** Returns kubectl's timeout in microseconds, or 0 for no timeout. */
export function timeoutOf(settings: Options): number | Problem {
  const timeout = settings['timeout'];
  if (timeout === undefined) return 0;
  const us = parseDuration(timeout);
  return isProblem(us) || us > 0 ? us : new Problem('a timeout must be longer than 0', 'for example: timeout=2s');
}
