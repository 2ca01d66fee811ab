import { compareCodeUnits } from '../../../core/order.ts';
import {
  type Endpoints,
  type KubeObject,
  type Lease,
  type Node,
  objectNameOf,
  type Pod,
  podOrdinalOf,
  type Service,
  type StoredObject,
  statusKey,
  type Workload,
  type WorkloadStatus,
} from '../objects.ts';

type Cells = Record<string, string | number>;
type RowFormatter = (
  item: StoredObject,
  names: readonly string[],
  wide: boolean,
  all: readonly StoredObject[],
) => Cells;

export const DEFAULT_IMAGE = 'nginx';

/**
 * Formats a spec as a single value for histories and diagrams: `2` for two replicas, or `2 v2` with
 * a non-default image.
 */
export function formatWorkloadSpec({ replicas, image }: Workload): string {
  return image === DEFAULT_IMAGE ? String(replicas) : `${replicas} ${image}`;
}

function statusOf(pod: Pod): string {
  return pod.deleting ? 'Terminating' : pod.phase;
}

const rowFormatters: Readonly<Record<string, RowFormatter>> = {
  pods: ({ key, object }, names, wide) => {
    const pod = object as Pod;
    const cells = { name: objectNameOf(key), status: statusOf(pod), node: names[pod.at] ?? '<none>' };
    // READY reflects the kubelet's last report, even if the node has since been marked NotReady.
    return wide ? { ...cells, ready: pod.phase === 'Running' ? '1/1' : '0/1', image: pod.image } : cells;
  },
  deployments: formatWorkloadRow,
  statefulsets: formatWorkloadRow,
  nodes: ({ key, object }) => {
    const { ready, cordoned } = object as Node;
    return {
      name: objectNameOf(key),
      status: `${ready === 'True' ? 'Ready' : 'NotReady'}${cordoned ? ',SchedulingDisabled' : ''}`,
    };
  },
  services: ({ key, object }) => ({ name: objectNameOf(key), type: 'ClusterIP', 'cluster-ip': (object as Service).ip }),
  endpoints: ({ key, object }, names) => {
    const { pods } = object as Endpoints;
    return {
      name: objectNameOf(key),
      endpoints: pods.map(({ pod, at }) => `${pod}@${names[at]}`).join(',') || '<none>',
    };
  },
  leases: ({ key, object }, names) => ({ name: objectNameOf(key), holder: names[(object as Lease).holder] ?? '' }),
};

function formatWorkloadRow(
  { key, object }: StoredObject,
  _names: readonly string[],
  _wide: boolean,
  all: readonly StoredObject[],
): Cells {
  const { replicas, image } = object as Workload;
  const status = all.find((item) => item.key === statusKey(key))?.object as WorkloadStatus | undefined;
  const deployment = key.startsWith('deployments/');
  return {
    name: objectNameOf(key),
    ready: `${status?.ready ?? 0}/${replicas}`,
    ...(deployment ? { 'up-to-date': status?.updated ?? 0, available: status?.ready ?? 0 } : {}),
    image,
  };
}

/**
 * Builds the output of `kubectl get`. It omits columns that are not simulated and always shows each
 * pod's node.
 */
export function buildResourceTable(
  resource: string,
  items: readonly StoredObject[],
  names: readonly string[],
  wide: boolean,
): readonly Cells[] {
  const formatRow = rowFormatters[resource];
  if (formatRow === undefined) throw new Error(`no table is defined for resource ${resource}`);
  return items
    .filter(({ key }) => !key.endsWith('/status'))
    .toSorted((x, y) => byName(x, y))
    .map((item) => formatRow(item, names, wide, items));
}

/** Compares names in natural order: `web-2` before `web-10`. */
function byName(x: StoredObject<KubeObject>, y: StoredObject<KubeObject>): number {
  const [left, right] = [objectNameOf(x.key), objectNameOf(y.key)];
  const stem = (name: string): string => name.replace(/\d+$/, '');
  if (stem(left) !== stem(right)) return compareCodeUnits(left, right);
  return podOrdinalOf(left) - podOrdinalOf(right) || compareCodeUnits(left, right);
}
