import type { SharedMap } from '../../../core/copy.ts';
import type { MachineId, OpId } from '../../../core/ids.ts';
import { defineRules } from '../../../sim/explanation-rules.ts';
import type { ClientInvocation, Effects, Env, Outcome } from '../../../sim/process.ts';
import { timerKinds } from '../../../sim/program.ts';
import type { StoredObject, Workload } from '../objects.ts';
import type { KubeConfig, KubeMessage } from '../types.ts';

/** The request that a command sends next, or is waiting for. command-steps.ts lists each command's steps. */
type KubectlStep =
  | 'read'
  | 'check-service'
  | 'write'
  | 'create-service'
  | 'list-pods'
  | 'evict'
  /** Watches deleted pods until they are gone. */
  | 'watch'
  /** Looks up a Service's name in DNS. */
  | 'resolve'
  /** Sends an HTTP request to a Service. */
  | 'visit';

/** A parsed kubectl, curl or nslookup command. */
export interface KubectlRequest {
  readonly verb:
    | 'get'
    | 'apply'
    | 'scale'
    | 'replace'
    | 'delete'
    | 'curl'
    | 'nslookup'
    | 'cordon'
    | 'uncordon'
    | 'drain';
  readonly resource?: string;
  /** Empty in a list, such as `get pods`. */
  readonly name: string;
  readonly fields: Partial<Workload>;
  readonly rv?: number;
  readonly output: string | undefined;
  readonly force: boolean;
  /** The port in curl's URL, unless it is that of the Service. */
  readonly otherPort?: number;
  readonly timeoutUs: number;
  /** How long to wait for deleted pods to go, with 0 for no limit. Absent if it does not wait. */
  readonly waitUs?: number;
}

/** A command in progress. */
export interface KubectlTask {
  readonly request: KubectlRequest;
  /** True if the user named the node, so that no other API server is tried. */
  readonly pinned: boolean;
  /**
   * The resource type. If the request names none, `deployments` is tried first, then
   * `statefulsets`.
   */
  resource: string;
  /** The node to which requests go. */
  at: MachineId;
  /** The open request, or NO_OP. */
  call: OpId;
  step: KubectlStep;
  /** Connections that have failed since the last response. */
  failedConnections: number;
  /** Retries after responses with a Retry-After header. */
  retries: number;
  /** The object being modified, as last read. */
  item: StoredObject | undefined;
  hasService: boolean;
  /** Pods that `drain` has yet to delete. */
  podsToEvict: readonly StoredObject[];
  /** The keys of the deleted pods that the command has yet to see go. */
  podsToAwait: readonly string[];
  /** kubectl's output for the steps completed so far. Empty until the write has succeeded or proved unnecessary. */
  note: string;
}

export interface KubectlState {
  readonly tasks: Map<OpId, KubectlTask>;
  /**
   * Each workload as this client last read it, as if saved to a file. `replace` writes these back.
   */
  readonly manifests: SharedMap<string, StoredObject>;
}

export const kubectlTimers = timerKinds({ timeout: 'once', retry: 'once' });

export const kubectlRules = defineRules({
  nextServer: {
    effect: 'noted',
    template:
      'the connection to the API server on {server:node} failed, so the load balancer sends kubectl to {next:node}',
    caption:
      'the connection to the API server on {server:node} failed, so the load balancer sent kubectl to {next:node}',
  },
  noServer: {
    effect: 'refused',
    template: 'no API server is running on {node:node}, and kubectl has no other server to try',
    caption: 'no API server was running on {node:node}, and kubectl had no other server to try',
  },
  noPods: {
    effect: 'refused',
    template:
      '{node:node} is a control plane node, and Service names resolve only in pods: run the command on a worker',
    caption: '{node:node} was a control plane node, and Service names resolve only in pods',
  },
  wrongPort: {
    effect: 'refused',
    template: 'the Service {service} has only port 80, so nothing accepts a connection on port {port}',
    summary: 'the Service {service} has only port 80, so nothing accepted the connection on port {port}',
    caption: 'the Service {service} had only port 80, so nothing accepted the connection on port {port}',
  },
  processDown: {
    effect: 'refused',
    template: 'the request needs the {process} process on {node:node}, which is down',
    caption: 'the request needed the {process} process on {node:node}, which was down',
  },
  absent: {
    effect: 'refused',
    template: 'the API server on {node:node} did not find {what}',
    summary: 'the API server on {node:node} did not find {what}',
  },
  unchanged: {
    effect: 'answered',
    template: 'the object already had the requested spec',
    summary: 'the object already had the requested spec, so it was not updated',
  },
  podsReady: {
    effect: 'answered',
    template: 'every listed pod has the condition Ready',
    summary: 'the control plane lists {pods} as ready',
    caption: null,
  },
  drained: {
    effect: 'noted',
    decides: { topic: 'deletion', explains: ['ok'], sharedFact: 'podUid' },
    comesFirst: true,
    template: 'kubectl evicted {pod}',
    decisionSummary: '{op:command} had evicted {pod}',
    caption: null,
    isDrawn: false,
  },
  // `delete` does not read the pod, so only the revision that it wrote tells the pod from a later one of the same name.
  deletionRequested: {
    effect: 'noted',
    decides: { topic: 'deletion', explains: ['ok'], sharedFact: 'podRevision' },
    template: 'kubectl requested the deletion of {pod}',
    decisionSummary: '{op:command} had requested the deletion',
    caption: null,
    isDrawn: false,
  },
  forceDeleted: {
    effect: 'noted',
    decides: { topic: 'forced deletion', explains: ['ok'], sharedFact: 'newestPod' },
    comesFirst: true,
    template: 'the object of {newestPod} was removed without a confirmation from its kubelet',
    decisionSummary:
      '{op:command} removed the old {newestPod} without waiting for its kubelet, so the pod could be replaced whether or not it had stopped',
    caption: null,
  },
  noEndpointListed: {
    effect: 'answered',
    template: 'the Endpoints object of {service} is empty',
    summary: 'the Service {service} has no endpoints, because it lists only the pods that are marked ready',
    caption: null,
  },
  mergedIntoCurrent: {
    effect: 'answered',
    template: 'the client changed only the given fields of the current object',
    summary:
      '{verb:code} changed only the given fields of the current object, so the outdated copy that this client had read caused no conflict',
    caption: null,
  },
  lastReportedPhase: {
    effect: 'answered',
    template: '{pod} has the phase that the kubelet on {at:node} last reported',
    summary:
      'the status of the pod {pod} is the last one that {at:node} reported, and may be stale. The pod is not marked ready',
    caption: 'the status of {pod?pod|pods} {pod:item} was the one that the kubelet on {at:node} had last reported',
  },
  deletionUnconfirmed: {
    effect: 'answered',
    template: '{pod} has a deletionTimestamp, and the kubelet on {at:node} has not confirmed that it stopped',
    summary:
      'the pod {pod} is marked for deletion, and stays listed until {at:node} confirms that it has stopped. {sequel}',
    caption:
      '{pod?pod|pods} {pod:item} had been marked for deletion, but the kubelet on {at:node} had not confirmed the shutdown',
  },
  unbound: {
    effect: 'answered',
    template: '{pod} has no nodeName',
    summary:
      'the pod {pod} is not scheduled yet. That needs an active scheduler and a worker that is Ready and not cordoned',
    caption: '{pod?pod|pods} {pod:item} had not been assigned to a worker',
  },
  unstarted: {
    effect: 'answered',
    template: '{pod} is bound to {at:node} and still Pending',
    summary: 'the pod {pod} is scheduled on {at:node}, whose kubelet has not reported starting it',
    caption: '{pod?pod|pods} {pod:item} had been assigned to {at:node}, but had not started',
  },
  conflictRetried: {
    effect: 'noted',
    template: 'the object was changed concurrently, so kubectl reads it again and retries',
    caption: 'the object had been changed concurrently, so kubectl read it again and retried',
  },
  neverWritten: {
    effect: 'noted',
    decides: { topic: 'write', explains: ['unavailable'], sharedFact: 'call' },
    template: 'the client was still reading the object, so it changed nothing',
    summary: 'the client was still reading the object, so it changed nothing',
    caption: null,
  },
  awaitingPods: {
    effect: 'answered',
    template: 'the client waits until the kubelet on {at:node} confirms that {pod} has stopped',
    summary: 'the command returns only when the pod is gone, so it waited for the kubelet on {at:node} to stop {pod}',
    unansweredSummary:
      'the pod {pod} is marked for deletion, and kubectl was still waiting for the kubelet on {at:node} to confirm that it had stopped',
    caption: 'the client waited for the kubelet on {at:node} to confirm that {pod} had stopped',
  },
  waitTimedOut: {
    effect: 'refused',
    template:
      'the deletion of {pod} was accepted, but its kubelet did not confirm within {limit:time} that it had stopped',
  },
  timedOut: {
    effect: 'refused',
    template: 'the client timed out after {limit:time} without a result from {server:node}',
  },
  broken: { effect: 'refused', template: 'the connection to {server:node} {how} before a response arrived' },
});

export type KubectlEnv = Env<never, KubeConfig>;
export type KubectlEffects = Effects<KubeMessage | ClientInvocation<KubectlRequest> | Outcome>;
