import { type MachineId, NO_OP, type OpId } from '../../../core/ids.ts';
import { nodeReference } from '../../../core/references.ts';
import type { ClusterBootOptions } from '../../../sim/process.ts';
import { type Lease, objectNameOf } from '../objects.ts';
import { canCommitWrites, isRunning } from '../quiescence.ts';
import { rules } from '../rules.ts';
import { type ApiReply, HTTP2_TIMEOUTS, type KubeEffects, type KubeEnv, type Reachability } from '../types.ts';
import { currentApiServer, getCached, type Informer } from './informer.ts';

/**
 * Leader election defaults of the controller manager and scheduler: --leader-elect-retry-period,
 * --leader-elect-renew-deadline and --leader-elect-lease-duration.
 */
export const LEASE_RETRY_PERIOD_US = 2_000_000;
const RENEW_DEADLINE_US = 10_000_000;
const LEASE_DURATION_US = 15_000_000;
/** Time allowed for a renewal's round trip. */
const RENEW_MARGIN_US = 500_000;
/** A lease that is this old has missed more than one renewal. */
const OVERDUE_US = 2 * LEASE_RETRY_PERIOD_US + RENEW_MARGIN_US;

/**
 * A participant in leader election. It measures lease expiry on its own clock from the last renewal
 * it observed, and never trusts the holder's timestamps.
 *
 * The leader rewrites the Lease object every 2 s, which raises its version, and steps down after
 * 10 s without success. A standby takes over once the version has not changed for 15 s. Each write
 * is conditional on the version, so with etcd only one of several candidates succeeds.
 */
export interface LeaseCandidate {
  readonly process: string;
  readonly key: string;
  isLeader: boolean;
  /** The latest lease version, first observed at `observedUs`. */
  version: number;
  observedUs: number;
  /** When this candidate's last renewal was acknowledged. */
  renewedUs: number;
  /** The unanswered attempt to renew or acquire the lease, sent at `calledUs`, or NO_OP. */
  call: OpId;
  calledUs: number;
}

/** When the cluster starts, the first node already holds the lease. After a restart, `start` is undefined. */
export function newLeaseCandidate(
  env: KubeEnv,
  process: string,
  start: ClusterBootOptions | undefined,
): LeaseCandidate {
  const nowUs = env.activeUs();
  const isLeader = start !== undefined && env.self === 0;
  return {
    process,
    key: `leases/kube-${process}`,
    isLeader,
    version: 0,
    observedUs: nowUs,
    renewedUs: nowUs,
    call: NO_OP,
    calledUs: 0,
  };
}

/**
 * Describes the pending election if the leader may soon change, because the holder cannot renew its
 * lease or has not done so recently.
 */
export function describePendingElection(
  env: KubeEnv,
  informer: Informer,
  candidate: LeaseCandidate,
  isReachable: Reachability,
): string | undefined {
  const holder = getCached<Lease>(informer, candidate.key)?.object.holder;
  // A renewal takes the lease's version from the cache, so a leader whose watch is down (NO_OP) may lose the lease.
  const isPending = candidate.isLeader
    ? informer.call === NO_OP || mayLoseLease(env, candidate, holder, isReachable)
    : mayAcquireLease(env, candidate, holder, isReachable);
  return isPending ? `leader election for ${candidate.key}` : undefined;
}

/** True if the leader's renewals are failing or are about to. `holder` is the holder according to its cache. */
function mayLoseLease(
  env: KubeEnv,
  leader: LeaseCandidate,
  holder: MachineId | undefined,
  isReachable: Reachability,
): boolean {
  if (env.activeUs() - leader.renewedUs > OVERDUE_US) return true;
  // The eventual store can grant the lease to two candidates, and drop one grant when its replicas merge.
  if (env.config.etcd.eventual) return holder !== env.self || !canCommitWrites(env, isReachable, env.self);
  // With etcd, a renewal needs a majority of the members, one on each control plane node (`env.peers`).
  const reachableMembers = env.peers.filter((peer) => peer === env.self || isReachable(peer, env.self, 'etcd'));
  return reachableMembers.length * 2 <= env.size;
}

/**
 * True if the standby may soon take over, so that `settle` must wait. It must turn false if no takeover can succeed, or
 * `settle` would not end. `canCommitWrites` and `isRunning` use the true state of the network (../quiescence.ts).
 */
function mayAcquireLease(
  env: KubeEnv,
  standby: LeaseCandidate,
  holder: MachineId | undefined,
  isReachable: Reachability,
): boolean {
  const leaseAgeUs = env.activeUs() - standby.observedUs;
  // There has been time for a whole attempt since the lease expired. Without a quorum, the next would fail too.
  if (leaseAgeUs > LEASE_DURATION_US + RENEW_DEADLINE_US) return canCommitWrites(env, isReachable, env.self);

  // A standby that is still named as the holder, as after a restart, does not renew the lease.
  if (holder === undefined || holder === env.self) return true;
  // The eventual store lets an isolated holder go on renewing, but the standby does not see that and will take over.
  const missesRenewals = env.config.etcd.eventual && !canCommitWrites(env, isReachable, holder);
  return missesRenewals || !isRunning(isReachable, standby.process, holder) || leaseAgeUs > OVERDUE_US;
}

/** Renews the lease, or tries to acquire it if it has expired. Called every two seconds. */
export function tryAcquireOrRenew(
  env: KubeEnv,
  effects: KubeEffects,
  informer: Informer,
  candidate: LeaseCandidate,
): void {
  const nowUs = env.activeUs();
  const lease = getCached<Lease>(informer, candidate.key);
  if (candidate.isLeader && nowUs - candidate.renewedUs >= RENEW_DEADLINE_US) {
    // The real process exits when it loses the lease, and is restarted.
    candidate.isLeader = false;
    candidate.observedUs = nowUs;
    effects.because?.(rules.leaseLost, {
      node: env.self,
      lease: candidate.key,
      component: objectNameOf(candidate.key),
      limit: RENEW_DEADLINE_US,
    });
  }

  // One attempt at a time: wait for the previous one, or abandon it after the deadline.
  if (candidate.call !== NO_OP) {
    if (nowUs - candidate.calledUs < RENEW_DEADLINE_US) return;
    effects.close(candidate.call);
    candidate.call = NO_OP;
  }

  if (!informer.synced) return;
  const version = lease?.version ?? 0;
  if (version !== candidate.version) {
    candidate.version = version;
    candidate.observedUs = nowUs;
  }

  // A restarted process has a new identity, so it must wait for its previous lease to expire.
  const heldByOther = lease !== undefined && !(candidate.isLeader && lease.object.holder === env.self);
  if (heldByOther && nowUs - candidate.observedUs < LEASE_DURATION_US) return;

  candidate.calledUs = nowUs;
  candidate.call = effects.call(
    'apiserver',
    currentApiServer(informer),
    { verb: 'renew', key: candidate.key, holder: env.self, version },
    HTTP2_TIMEOUTS,
  );
}

/**
 * Handles the response to a lease update. Returns true if the candidate has just become the leader.
 */
export function onLeaseResponse(
  env: KubeEnv,
  effects: KubeEffects,
  candidate: LeaseCandidate,
  reply: ApiReply,
): boolean {
  candidate.call = NO_OP;
  if (reply.kind !== 'written') return false;
  candidate.renewedUs = env.activeUs();
  if (candidate.isLeader) return false;
  effects.announce?.('election', `${nodeReference(env.self)} was elected the active ${candidate.process}`);
  candidate.isLeader = true;
  effects.because?.(rules.leaseWon, { node: env.self, lease: candidate.key, component: objectNameOf(candidate.key) });
  return true;
}
