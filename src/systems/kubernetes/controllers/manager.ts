import { type MachineId, NO_OP, type OpId } from '../../../core/ids.ts';
import type { Process } from '../../../sim/process.ts';
import { drainQueue, enqueue, getByApps, getByKeys, podsOfApp } from '../client-go/indexer.ts';
import { applyWatchResponse, newLocalInformer, retryElectionWatch, startWatch } from '../client-go/informer.ts';
import {
  describePendingElection,
  LEASE_RETRY_PERIOD_US,
  newLeaseCandidate,
  onLeaseResponse,
  tryAcquireOrRenew,
} from '../client-go/leader-election.ts';
import { clearObservedWrites, newPendingWrites, onWriteResponse } from '../client-go/pending-writes.ts';
import { appNameOf, type Workload } from '../objects.ts';
import type { ApiReply, KubeEffects, KubeEnv, KubeMessage } from '../types.ts';
import { reconcileDeployment } from './deployments.ts';
import { reconcileEndpoints } from './endpoints.ts';
import {
  type ControllerManagerState,
  controllerManagerTimers,
  hasPendingPodWrites,
  sendControllerWrite,
} from './manager-state.ts';
import {
  describePendingNodeWork,
  describeScheduledEviction,
  evictPods,
  monitorNodeHealth,
  newNodeHealth,
  reconcileTaints,
  recordHeartbeats,
  resetNodeHealth,
} from './node-lifecycle.ts';
import { reconcileStatefulSet } from './statefulsets.ts';

/** The default of --node-monitor-period. */
const MONITOR_PERIOD_US = 5_000_000;
const FIRST_LEASE_ATTEMPT_US = 50_000;
/** The delay before reconciling again after a failed write. */
const RESYNC_US = 1_000_000;

/** kube-controller-manager: runs leader election and, while it leads, all controllers. */
export const controllerManager: Process<ControllerManagerState, never, KubeMessage, KubeEnv['config']> = {
  boot(env, effects, start) {
    const prefixes = ['deployments', 'statefulsets', 'pods', 'nodes', 'services', 'endpoints', 'leases'];
    const manager: ControllerManagerState = {
      informer: newLocalInformer(env, prefixes),
      candidate: newLeaseCandidate(env, 'controller-manager', start),
      pendingWrites: newPendingWrites(),
      health: newNodeHealth(),
      retryScheduled: false,
    };
    startWatch(env, effects, manager.informer);
    effects.timer(controllerManagerTimers.lease, 0, FIRST_LEASE_ATTEMPT_US, FIRST_LEASE_ATTEMPT_US);
    effects.timer(controllerManagerTimers.monitor, 0, MONITOR_PERIOD_US, MONITOR_PERIOD_US);
    return manager;
  },

  onCall: () => undefined,

  onResponse(env, manager, effects, call, message) {
    const reply = message as ApiReply;
    if (call === manager.informer.call) {
      onWatchResponse(env, manager, effects, reply);
    } else if (call === manager.candidate.call) {
      const isNewLeader = onLeaseResponse(env, effects, manager.candidate, reply);
      if (!isNewLeader) return;
      resetNodeHealth(manager.health);
      reconcile(env, manager, effects);
    } else {
      onWriteEnded(env, manager, effects, call, reply);
    }
  },

  onClose(env, manager, effects, call) {
    if (call === manager.informer.call)
      retryElectionWatch(effects, manager.informer, controllerManagerTimers.watchRetry);
    else if (call === manager.candidate.call) manager.candidate.call = NO_OP;
    else onWriteEnded(env, manager, effects, call, undefined);
  },

  onTimer(env, manager, effects, kind, tag) {
    switch (kind) {
      case controllerManagerTimers.lease:
        effects.timer(controllerManagerTimers.lease, 0, LEASE_RETRY_PERIOD_US, LEASE_RETRY_PERIOD_US);
        tryAcquireOrRenew(env, effects, manager.informer, manager.candidate);
        return;
      case controllerManagerTimers.monitor:
        effects.timer(controllerManagerTimers.monitor, 0, MONITOR_PERIOD_US, MONITOR_PERIOD_US);
        if (manager.candidate.isLeader) monitorNodeHealth(env, manager, effects);
        return;
      case controllerManagerTimers.evict:
        if (manager.candidate.isLeader) evictPods(env, manager, effects, tag as MachineId);
        return;
      case controllerManagerTimers.watchRetry:
        startWatch(env, effects, manager.informer);
        return;
      case controllerManagerTimers.resync:
        manager.retryScheduled = false;
        reconcile(env, manager, effects);
    }
  },

  pendingWork(env, manager, isReachable) {
    const lease = describePendingElection(env, manager.informer, manager.candidate, isReachable);
    if (!manager.candidate.isLeader || lease !== undefined) return lease;
    if (manager.retryScheduled) return 'a retry by a controller';
    const [pendingKey] = manager.pendingWrites.expectedRevisions.keys();
    return pendingKey === undefined ? describePendingNodeWork(env, manager, isReachable) : `an update of ${pendingKey}`;
  },

  scheduledWork: (env, manager) => (manager.candidate.isLeader ? describeScheduledEviction(env, manager) : undefined),
};

function onWatchResponse(env: KubeEnv, manager: ControllerManagerState, effects: KubeEffects, reply: ApiReply): void {
  const keys = applyWatchResponse(manager.informer, reply);
  if (keys === undefined) {
    retryElectionWatch(effects, manager.informer, controllerManagerTimers.watchRetry);
    return;
  }
  clearObservedWrites(manager.pendingWrites, manager.informer.rv);
  recordHeartbeats(env, manager, keys);
  // Leases change too often to trigger a reconciliation.
  if (manager.candidate.isLeader && !keys.every((key) => key.startsWith('leases/'))) reconcile(env, manager, effects);
}

/**
 * Reconciles again after a write: immediately on success, or after a delay on a conflict or error.
 * `reply` is undefined if the call was closed.
 */
function onWriteEnded(
  env: KubeEnv,
  manager: ControllerManagerState,
  effects: KubeEffects,
  call: OpId,
  reply: ApiReply | undefined,
): void {
  // Undefined if `call` is not a pending write.
  const succeeded = onWriteResponse(manager.pendingWrites, call, reply, manager.informer.rv);
  if (succeeded === true) reconcile(env, manager, effects);
  else if (succeeded === false) {
    manager.retryScheduled = true;
    effects.timer(controllerManagerTimers.resync, 0, RESYNC_US, RESYNC_US);
  }
}

/**
 * Runs every controller once. Controllers are level-triggered: they compare desired and actual
 * state, regardless of the triggering event.
 */
function reconcile(env: KubeEnv, manager: ControllerManagerState, effects: KubeEffects): void {
  if (!manager.candidate.isLeader) return;
  effects.serving(NO_OP);
  reconcileTaints(env, manager, effects);

  // The informer queues each key that changes. A key stands for its whole app, the workload with its pods and Service:
  // a change of pods/web-1 makes each controller look at `web`.
  const { informer } = manager;
  const apps = [...new Set(drainQueue(informer).map(appNameOf))];
  for (const deployment of getByApps<Workload>(informer, 'deployments', apps))
    reconcileDeployment(env, manager, effects, deployment);
  for (const statefulSet of getByApps<Workload>(informer, 'statefulsets', apps))
    reconcileStatefulSet(env, manager, effects, statefulSet);
  collectGarbage(manager, effects, apps);
  reconcileEndpoints(manager, effects, apps);

  // Requeue objects with pending writes, which the cache does not show yet: a write may fail, or a workload's next step
  // may be waiting for it. Any key of an app will do, so `deployments/` requeues a StatefulSet too.
  for (const key of manager.pendingWrites.expectedRevisions.keys()) enqueue(informer, key);
  for (const app of apps) if (hasPendingPodWrites(manager, app)) enqueue(informer, `deployments/${app}`);
}

/** Deletes pods whose owner no longer exists. A recreated workload is a different owner. */
function collectGarbage(manager: ControllerManagerState, effects: KubeEffects, apps: readonly string[]): void {
  const orphans: string[] = [];
  for (const app of apps)
    for (const { key, object } of podsOfApp(manager.informer, app))
      if (!object.deleting && manager.informer.items.get(object.owner)?.uid !== object.ownerUid) orphans.push(key);
  for (const { key, uid } of getByKeys(manager.informer, orphans))
    sendControllerWrite(manager, effects, { verb: 'delete', key, uid });
}
