import { Problem } from '../../../core/problem.ts';
import { clipInput } from '../../../core/text.ts';

/** A resource type and all the names that kubectl accepts for it. */
export interface ResourceType {
  /** The plural name, as used in storage keys and API errors. */
  readonly plural: string;
  /** The plural name, followed by the API group unless that is the core group. */
  readonly qualified: string;
  readonly names: readonly string[];
  /** `kind:` in a manifest. */
  readonly kind: string;
}

export const resourceTypes: readonly ResourceType[] = [
  { plural: 'pods', qualified: 'pods', names: ['pods', 'pod', 'po'], kind: 'Pod' },
  {
    plural: 'deployments',
    qualified: 'deployments.apps',
    names: ['deployments', 'deployment', 'deploy'],
    kind: 'Deployment',
  },
  {
    plural: 'statefulsets',
    qualified: 'statefulsets.apps',
    names: ['statefulsets', 'statefulset', 'sts'],
    kind: 'StatefulSet',
  },
  { plural: 'nodes', qualified: 'nodes', names: ['nodes', 'node', 'no'], kind: 'Node' },
  { plural: 'services', qualified: 'services', names: ['services', 'service', 'svc'], kind: 'Service' },
  { plural: 'endpoints', qualified: 'endpoints', names: ['endpoints', 'ep'], kind: 'Endpoints' },
  { plural: 'leases', qualified: 'leases.coordination.k8s.io', names: ['leases', 'lease'], kind: 'Lease' },
];

export function isWorkload({ plural }: ResourceType): boolean {
  return plural === 'deployments' || plural === 'statefulsets';
}

/** The built-in resource types that are not simulated, by singular and short name. */
const UNSIMULATED_TYPES = new Set(
  `all apiservice binding certificatesigningrequest csr clusterrole clusterrolebinding componentstatus cs configmap cm
  controllerrevision cronjob cj csidriver csinode csistoragecapacity customresourcedefinition crd daemonset ds deviceclass event ev
  flowschema horizontalpodautoscaler hpa ingress ing ingressclass ipaddress ip job limitrange limits mutatingwebhookconfiguration
  namespace ns networkpolicy netpol persistentvolume pv persistentvolumeclaim pvc poddisruptionbudget pdb podtemplate priorityclass pc
  prioritylevelconfiguration replicaset rs replicationcontroller rc resourceclaim resourceclaimtemplate resourcequota quota
  resourceslice role rolebinding runtimeclass secret serviceaccount sa servicecidr storageclass sc validatingadmissionpolicy
  validatingadmissionpolicybinding validatingwebhookconfiguration volumeattachment volumeattributesclass vac`.split(
    /\s+/,
  ),
);

export function isUnsimulatedType(name: string): boolean {
  const lower = name.toLowerCase();
  // The singular of `jobs`, `ingresses` or `networkpolicies` is among these.
  const forms = [lower, lower.replace(/s$/, ''), lower.replace(/es$/, ''), lower.replace(/ies$/, 'y')];
  return forms.some((form) => UNSIMULATED_TYPES.has(form));
}

/** `apps` for Deployments, and empty for the core group. */
function apiGroupOf({ plural, qualified }: ResourceType): string {
  return qualified.slice(`${plural}.`.length);
}

/**
 * Looks up a resource type by any of its names, such as `deploy`, `deployments.apps` or
 * `Deployment`. After the name may come the version `v1`, and the API group or a prefix of it.
 */
export function parseResourceType(arg: string): ResourceType | Problem {
  const [name = '', ...suffix] = arg.toLowerCase().split('.');
  const group = suffix.filter((part) => part !== 'v1').join('.');
  const found = resourceTypes.find(({ names }) => names.includes(name));
  if (found !== undefined && apiGroupOf(found).startsWith(group)) return found;

  const hint = `available types: ${resourceTypes.map(({ plural }) => plural).join(', ')}`;
  if (arg.includes(','))
    return new Problem('the simulated kubectl accepts one resource type at a time', 'for example: get pods; get nodes');
  if (/^endpointslices?$/.test(name))
    return new Problem('EndpointSlices are not simulated as objects', 'nearest equivalent: get endpoints');
  if (found !== undefined || isUnsimulatedType(name))
    return new Problem(`resource type "${clipInput(arg)}" is not simulated`, hint);
  return new Problem(`error: the server doesn't have a resource type "${clipInput(arg)}"`, hint);
}
