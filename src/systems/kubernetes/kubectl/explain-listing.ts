import { NO_MACHINE } from '../../../core/ids.ts';
import { joinWithAnd } from '../../../core/text.ts';
import type { Endpoints, Pod, StoredObject } from '../objects.ts';
import { objectNameOf } from '../objects.ts';
import type { KubectlEffects, KubectlEnv } from './state.ts';
import { kubectlRules } from './state.ts';

const MAX_NAMED_PODS = 4;

/**
 * Records, for `why`, what a reader of `get pods` or `get endpoints` is likely to ask about: a Service without
 * endpoints, the first pod that is terminating or else not ready, or that all pods are ready.
 */
export function explainListing(
  env: KubectlEnv,
  effects: KubectlEffects,
  resource: string,
  items: readonly StoredObject[],
): void {
  if (resource === 'endpoints') {
    const empty = items.find(({ object }) => (object as Endpoints).pods.length === 0);
    if (empty !== undefined) effects.because?.(kubectlRules.noEndpointListed, { service: objectNameOf(empty.key) });
  }
  if (resource !== 'pods') return;
  const pods = items as readonly StoredObject<Pod>[];
  const terminating = pods.filter(({ object }) => object.deleting);
  // Only a StatefulSet's pod holds up its replacement.
  const blocking = terminating.find(({ object }) => object.owner.startsWith('statefulsets/'));
  const unhealthy = blocking ?? terminating[0] ?? pods.find(({ object }) => !object.ready);
  if (unhealthy === undefined) explainReadyPods(env, effects, pods);
  else explainUnhealthyPod(effects, unhealthy, pods);
}

function explainReadyPods({ config }: KubectlEnv, effects: KubectlEffects, pods: readonly StoredObject<Pod>[]): void {
  const newest = pods.toSorted((a, b) => a.uid - b.uid).at(-1);
  if (newest === undefined) return;
  const places = pods.map(({ key, object }) => `${objectNameOf(key)} on ${config.names[object.at]}`);
  const named = pods.length > MAX_NAMED_PODS ? `all ${pods.length} pods` : joinWithAnd(places);
  // `newestPod` lets `why` add a forced deletion of an earlier pod with that name (`forceDeleted`).
  effects.because?.(kubectlRules.podsReady, { pods: named, newestPod: objectNameOf(newest.key) });
}

function explainUnhealthyPod(
  effects: KubectlEffects,
  unhealthy: StoredObject<Pod>,
  pods: readonly StoredObject<Pod>[],
): void {
  const { at, deleting, owner, phase } = unhealthy.object;
  const pod = objectNameOf(unhealthy.key);
  if (at === NO_MACHINE) {
    effects.because?.(kubectlRules.unbound, { pod });
  } else if (deleting) {
    // The UID and the revision let `why` name the `drain` or `delete` that marked the pod.
    const { uid: podUid, rv: podRevision } = unhealthy;
    const sequel = describeReplacement(owner, pods);
    effects.because?.(kubectlRules.deletionUnconfirmed, { pod, at, sequel, podUid, podRevision });
  } else {
    effects.because?.(phase === 'Pending' ? kubectlRules.unstarted : kubectlRules.lastReportedPhase, { pod, at });
  }
}

/** A sentence on whether the workload `owner` replaces its terminating pod before that has stopped. */
function describeReplacement(owner: string, pods: readonly StoredObject<Pod>[]): string {
  if (owner.startsWith('statefulsets/')) return 'A StatefulSet does not replace it before then';

  const sentence = 'A Deployment can replace it without waiting';
  const pending = pods.find(({ object }) => object.owner === owner && object.phase === 'Pending' && !object.deleting);
  if (pending === undefined) return sentence;
  const nextStep = pending.object.at === NO_MACHINE ? 'it is assigned to a node' : 'a kubelet starts it';
  return `${sentence}: the new pod ${objectNameOf(pending.key)} is Pending until ${nextStep}`;
}
