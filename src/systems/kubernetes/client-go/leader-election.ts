import { NO_OP, type OpId } from '../../../core/ids.ts';
import { nodeReference } from '../../../core/references.ts';
import type { Lease } from '../objects.ts';
import { objectNameOf } from '../objects.ts';
import { canCommitWrites } from '../quiescence.ts';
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

/**
 * A participant in leader election. It measures lease expiry on its own clock from the last renewal
 * it observed, and never trusts the holder's timestamps.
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
  call: OpId;
  calledUs: number;
}

/**
 * Creates a candidate. `isLeader` is true for the one that holds the lease when the cluster starts.
 */
export function newLeaseCandidate(process: string, nowUs: number, isLeader: boolean): LeaseCandidate {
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
  const description = `leader election for ${candidate.key}`;
  const nowUs = env.activeUs();
  const isOverdue = (sinceUs: number): boolean => nowUs - sinceUs > 2 * LEASE_RETRY_PERIOD_US + RENEW_MARGIN_US;
  const holder = getCached<Lease>(informer, candidate.key)?.object.holder;
  const { eventual } = env.config.etcd;
  if (candidate.isLeader) {
    const cannotRenew = eventual
      ? holder !== env.self || !canCommitWrites(env, isReachable, env.self)
      : env.peers.filter((peer) => peer === env.self || isReachable(peer, env.self, 'etcd')).length * 2 <= env.size;
    return cannotRenew || informer.call === NO_OP || isOverdue(candidate.renewedUs) ? description : undefined;
  }
  if (nowUs - candidate.observedUs > LEASE_DURATION_US + RENEW_DEADLINE_US)
    return canCommitWrites(env, isReachable, env.self) ? description : undefined;
  if (eventual && holder !== undefined && !canCommitWrites(env, isReachable, holder)) return description;
  return holder === undefined ||
    holder === env.self ||
    !isReachable(holder, holder, candidate.process) ||
    isOverdue(candidate.observedUs)
    ? description
    : undefined;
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
