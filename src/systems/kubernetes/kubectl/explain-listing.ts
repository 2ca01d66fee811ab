import { NO_MACHINE } from '../../../core/ids.ts';
import { joinWithAnd } from '../../../core/text.ts';
import type { Endpoints, Pod, StoredObject } from '../objects.ts';
import { objectNameOf } from '../objects.ts';
import type { KubectlEffects, KubectlEnv } from './state.ts';
import { kubectlRules } from './state.ts';

const MAX_NAMED_PODS = 4;

/** Records what a reader of `get pods` or `get endpoints` is likely to ask about. */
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
  const unhealthy = pods.find(({ object }) => object.deleting) ?? pods.find(({ object }) => !object.ready);
  if (unhealthy === undefined) explainReadyPods(env, effects, pods);
  else explainUnhealthyPod(effects, unhealthy, pods);
}

function explainReadyPods({ config }: KubectlEnv, effects: KubectlEffects, pods: readonly StoredObject<Pod>[]): void {
  const newest = pods.toSorted((a, b) => a.uid - b.uid).at(-1);
  if (newest === undefined) return;
  const places = pods.map(({ key, object }) => `${objectNameOf(key)} on ${config.names[object.at]}`);
  const named = pods.length > MAX_NAMED_PODS ? `all ${pods.length} pods` : joinWithAnd(places);
  effects.because?.(kubectlRules.podsReady, { pods: named, newestPod: objectNameOf(newest.key) });
}

function explainUnhealthyPod(
  effects: KubectlEffects,
  unhealthy: StoredObject<Pod>,
  pods: readonly StoredObject<Pod>[],
): void {
  const { at, deleting, owner, phase } = unhealthy.object;
  const pod = objectNameOf(unhealthy.key);
  const pending = pods.find(({ object }) => object.owner === owner && object.phase === 'Pending' && !object.deleting);
  const nextStep = pending?.object.at === NO_MACHINE ? 'it is assigned to a node' : 'a kubelet starts it';
  const replacement =
    pending === undefined ? '' : `: the new pod ${objectNameOf(pending.key)} is Pending until ${nextStep}`;
  const sequel = owner.startsWith('statefulsets/')
    ? 'A StatefulSet does not replace it before then'
    : `A Deployment can replace it without waiting${replacement}`;
  if (at < 0) effects.because?.(kubectlRules.unbound, { pod });
  else if (deleting)
    effects.because?.(kubectlRules.deletionUnconfirmed, {
      pod,
      at,
      sequel,
      podUid: unhealthy.uid,
      podRevision: unhealthy.rv,
    });
  else effects.because?.(phase === 'Pending' ? kubectlRules.unstarted : kubectlRules.lastReportedPhase, { pod, at });
}
