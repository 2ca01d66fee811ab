import type { MachineId } from '../../../core/ids.ts';
import { type Node, objectNameOf, type Pod, type StoredObject } from '../objects.ts';
import { rules } from '../rules.ts';
import type { KubeEffects, KubeEnv } from '../types.ts';
import { classifyDisruption, describeUnhealthyShare, tolerationOf } from './node-lifecycle.ts';

/** Everything in an API server's watch cache, by key. */
type Objects = ReadonlyMap<string, StoredObject>;

interface Worker {
  readonly at: MachineId;
  readonly node: Node;
}

/**
 * Tells `why` how the result of a `get` is affected by a NotReady worker. If `get pods` lists a pod on n1, and n1 has
 * stopped sending heartbeats, this records when n1's pods are evicted, that they have been, or why they are not.
 *
 * The API server derives this from the stored objects, because the controller's own decision may fall in an untraced
 * part of a long wait.
 */
export function explainNodeHealth(
  env: KubeEnv,
  effects: KubeEffects,
  objects: Objects,
  result: readonly StoredObject[],
): void {
  // `because` is undefined while tracing is off, and recording a reason is all that this function does.
  if (effects.because === undefined) return;

  // The subject is the first unhealthy worker that is in the result, or has a pod that the result concerns.
  const { names, graceUs } = env.config;
  const resultKeys = new Set(result.map(({ key }) => key));
  const pods = findConcernedPods(objects, resultKeys);
  const workers = listWorkers(objects, names);
  const unhealthy = workers.filter(({ node }) => node.ready !== 'True');
  const subject = unhealthy.find(({ at }) => resultKeys.has(`nodes/${names[at]}`) || pods.some((pod) => pod.at === at));
  if (subject === undefined) return;

  const { at: worker, node } = subject;
  const podsOnWorker = pods.filter((pod) => pod.at === worker);
  // An evicted pod records the toleration that expired. A pod that is terminating without one was deleted otherwise.
  const evictedAfterUs = podsOnWorker.find((pod) => pod.evictedAfterUs !== undefined)?.evictedAfterUs;
  const areAllTerminating = podsOnWorker.length > 0 && podsOnWorker.every(({ deleting }) => deleting);
  const disruption = classifyDisruption(unhealthy.length, workers.length);
  // A partial disruption prevents new taints, but does not stop the eviction from a node that has one.
  const isEvictionSuspended = disruption === 'full' || (disruption === 'partial' && !node.unreachable);

  // Besides the placeholders of the templates, three facts are for `why` itself:
  // - `call` limits the reason to this read.
  // - `notReady` also brings in the reason `heartbeatRejected`, if that worker's kubelet recorded it (node-lease.ts).
  //   It is left out if the result shows no pods or nodes, as for `get endpoints`.
  // - `unreachable` names the nodes whose faults are the cause. It is unrelated to `Node.unreachable`, the taint.
  const showsWorkers = result.some(({ key }) => key.startsWith('pods/') || key.startsWith('nodes/'));
  const scope = showsWorkers ? { call: effects.op, notReady: worker } : { call: effects.op };
  const limit = evictedAfterUs ?? tolerationOf(env.config, node);
  const facts = { ...scope, worker, unreachable: worker, grace: graceUs, limit };

  if (evictedAfterUs !== undefined) {
    effects.because(rules.tolerationExpired, facts);
  } else if (areAllTerminating) {
    effects.because(rules.nothingToEvict, facts);
  } else if (isEvictionSuspended) {
    const share = describeUnhealthyShare(disruption);
    effects.because(rules.evictionsSuspended, { ...scope, share, unreachable: unhealthy.map(({ at }) => at) });
  } else {
    effects.because(node.ready === 'False' ? rules.runtimeDown : rules.heartbeatsMissed, facts);
  }
}

/** The pods that are in the result, or whose workload or Endpoints object is. */
function findConcernedPods(objects: Objects, resultKeys: ReadonlySet<string>): readonly Pod[] {
  return [...objects.values()].flatMap(({ key, object }) => {
    if (!key.startsWith('pods/')) return [];
    const pod = object as Pod;
    const relatedKeys = [key, pod.owner, `endpoints/${objectNameOf(pod.owner)}`];
    return relatedKeys.some((related) => resultKeys.has(related)) ? [pod] : [];
  });
}

/** The machines that have a Node object. */
function listWorkers(objects: Objects, names: readonly string[]): readonly Worker[] {
  return names.flatMap((name, at) => {
    const node = objects.get(`nodes/${name}`)?.object as Node | undefined;
    return node === undefined ? [] : [{ at, node }];
  });
}
