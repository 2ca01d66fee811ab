import { type MachineId, NO_MACHINE, NO_OP, type OpId } from '../../../core/ids.ts';
import { compareCodeUnits } from '../../../core/order.ts';
import type { Process } from '../../../sim/process.ts';
import { timerKinds } from '../../../sim/program.ts';
import { drainQueue, enqueue, getByKeys, listNodes, podsOfApp } from '../client-go/indexer.ts';
import {
  applyWatchResponse,
  currentApiServer,
  getCached,
  type Informer,
  newLocalInformer,
  retryElectionWatch,
  startWatch,
} from '../client-go/informer.ts';
import {
  describePendingElection,
  LEASE_RETRY_PERIOD_US,
  type LeaseCandidate,
  newLeaseCandidate,
  onLeaseResponse,
  tryAcquireOrRenew,
} from '../client-go/leader-election.ts';
import { appNameOf, hasKeyPrefix, objectNameOf, type Pod, type StoredObject } from '../objects.ts';
import { rules } from '../rules.ts';
import { type ApiReply, HTTP2_TIMEOUTS, type KubeEffects, type KubeEnv, type KubeMessage } from '../types.ts';

export const schedulerTimers = timerKinds({ lease: 'background', watchRetry: 'background', bindRetry: 'background' });

const FIRST_LEASE_ATTEMPT_US = 60_000;
const RETRY_DELAY_US = 1_000_000;

/** State of kube-scheduler, which binds pods to nodes based on its informer cache. */
export interface SchedulerState {
  readonly informer: Informer;
  readonly candidate: LeaseCandidate;
  /** The pod key of each binding that the API server has not answered yet. */
  readonly bindings: Map<OpId, string>;
  /**
   * The node chosen for each pod whose binding is not in the cache yet (assume in schedule_one.go).
   * Such a pod is not scheduled again, and already counts towards that node's load.
   */
  readonly assumed: Map<string, MachineId>;
}

export const scheduler: Process<SchedulerState, never, KubeMessage, KubeEnv['config']> = {
  boot(env, effects, start) {
    const state: SchedulerState = {
      informer: newLocalInformer(env, ['pods', 'nodes', 'leases/kube-scheduler']),
      candidate: newLeaseCandidate(env, 'scheduler', start),
      bindings: new Map(),
      assumed: new Map(),
    };
    startWatch(env, effects, state.informer);
    effects.timer(schedulerTimers.lease, 0, FIRST_LEASE_ATTEMPT_US, FIRST_LEASE_ATTEMPT_US);
    return state;
  },

  onCall: () => undefined,

  onResponse(env, state, effects, call, message) {
    const reply = message as ApiReply;
    if (call === state.informer.call) {
      onWatchResponse(env, state, effects, reply);
    } else if (call === state.candidate.call) {
      const isNewLeader = onLeaseResponse(env, effects, state.candidate, reply);
      if (!isNewLeader) return;
      state.assumed.clear();
      schedulePendingPods(env, state, effects);
    } else if (reply.kind === 'written') state.bindings.delete(call);
    else onBindFailure(state, effects, call);
  },

  onClose(_env, state, effects, call) {
    if (call === state.informer.call) retryElectionWatch(effects, state.informer, schedulerTimers.watchRetry);
    else if (call === state.candidate.call) state.candidate.call = NO_OP;
    else onBindFailure(state, effects, call);
  },

  onTimer(env, state, effects, kind) {
    if (kind === schedulerTimers.watchRetry) startWatch(env, effects, state.informer);
    else if (kind === schedulerTimers.bindRetry) schedulePendingPods(env, state, effects);
    else {
      effects.timer(schedulerTimers.lease, 0, LEASE_RETRY_PERIOD_US, LEASE_RETRY_PERIOD_US);
      tryAcquireOrRenew(env, effects, state.informer, state.candidate);
    }
  },

  pendingWork: (env, state, isReachable) => describePendingElection(env, state.informer, state.candidate, isReachable),
};

function onWatchResponse(env: KubeEnv, state: SchedulerState, effects: KubeEffects, reply: ApiReply): void {
  const changedKeys = applyWatchResponse(state.informer, reply);
  if (changedKeys === undefined) {
    retryElectionWatch(effects, state.informer, schedulerTimers.watchRetry);
    return;
  }
  const onlyLeaseChanged = changedKeys.every((key) => key === state.candidate.key);
  if (!onlyLeaseChanged) schedulePendingPods(env, state, effects);
}

function onBindFailure(state: SchedulerState, effects: KubeEffects, call: OpId): void {
  const key = state.bindings.get(call);
  if (key === undefined) return;
  state.bindings.delete(call);
  state.assumed.delete(key);
  effects.timer(schedulerTimers.bindRetry, 0, RETRY_DELAY_US, RETRY_DELAY_US);
}

function schedulePendingPods(env: KubeEnv, state: SchedulerState, effects: KubeEffects): void {
  if (!state.candidate.isLeader) return;
  effects.serving(NO_OP);

  const { informer, assumed } = state;
  const keys = drainQueue(informer).filter((key) => hasKeyPrefix(key, 'pods'));
  const unbound = getByKeys<Pod>(informer, keys).filter(({ object }) => object.at === NO_MACHINE && !object.deleting);
  // A pod stays queued until the cache shows it as bound, because there may be no node for it, or its binding may fail.
  for (const { key } of unbound) enqueue(informer, key);

  for (const key of assumed.keys()) {
    const isStillUnbound = getCached<Pod>(informer, key)?.object.at === NO_MACHINE;
    if (!isStillUnbound) assumed.delete(key);
  }

  for (const pod of unbound) {
    if (assumed.has(pod.key)) continue;
    const at = selectNode(env, state, pod);
    if (at === undefined) {
      // Any pod fits on any schedulable node, so there is none for the remaining pods either.
      effects.because?.(rules.podUnschedulable, { node: env.self, pod: objectNameOf(pod.key) });
      return;
    }
    bindPod(env, state, effects, pod, at);
  }
}

function bindPod(
  env: KubeEnv,
  state: SchedulerState,
  effects: KubeEffects,
  pod: StoredObject<Pod>,
  at: MachineId,
): void {
  effects.because?.(rules.podBound, { node: env.self, binding: `${objectNameOf(pod.key)} to ${env.config.names[at]}` });
  state.assumed.set(pod.key, at);
  // The write is conditional on the resourceVersion, so a pod is bound only once even if two
  // schedulers are active.
  const call = effects.call(
    'apiserver',
    currentApiServer(state.informer),
    { verb: 'put', key: pod.key, object: { ...pod.object, at }, rv: pod.rv },
    HTTP2_TIMEOUTS,
  );
  state.bindings.set(call, pod.key);
}

/**
 * Picks the schedulable node with the fewest pods of the same workload. Ties are broken by total
 * pod count, then by name.
 */
function selectNode(env: KubeEnv, state: SchedulerState, pod: StoredObject<Pod>): MachineId | undefined {
  const feasible = listNodes(state.informer).filter(
    ({ object }) => object.ready === 'True' && !object.unreachable && !object.cordoned,
  );

  const siblings = podsOfApp(state.informer, appNameOf(pod.key)).filter(
    ({ object }) => !object.deleting && object.owner === pod.object.owner,
  );
  const siblingsAt = (at: MachineId): number =>
    siblings.filter(({ key, object }) => (state.assumed.get(key) ?? object.at) === at).length;

  const assumed = [...state.assumed].filter(([key]) => getCached<Pod>(state.informer, key)?.object.deleting === false);
  const load = (at: MachineId): number =>
    (state.informer.podCounts.get(at) ?? 0) + assumed.filter(([, node]) => node === at).length;

  const candidates = feasible.map(({ key }) => ({ key, at: env.config.names.indexOf(objectNameOf(key)) }));
  return candidates.toSorted(
    (x, y) => siblingsAt(x.at) - siblingsAt(y.at) || load(x.at) - load(y.at) || compareCodeUnits(x.key, y.key),
  )[0]?.at;
}
