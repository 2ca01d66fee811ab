import { type MachineId, NO_MACHINE, NO_OP } from '../../core/ids.ts';
import { US_PER_S } from '../../core/units.ts';
import { propose } from '../raft/message-dispatch.ts';
import type { RaftConfig, RaftEntry } from '../raft/types.ts';
import { etcdRules as rules } from './rules.ts';
import {
  type EtcdEffects,
  type EtcdEnv,
  type EtcdRequest,
  type EtcdState,
  type EtcdWriteCommand,
  etcdTimers,
  type LeaseRevocation,
} from './types.ts';

// Only the leader times leases (server/lease/lessor.go). It revokes an expired lease through the
// log, so no key expires without a quorum.
//
// Here a lease belongs to one write of one key, and is identified by that write's revision, `mod`. If a put with a TTL
// of 5 s gives x the revision 7, the leader sets a timer with the tag 7. When it fires, the leader proposes to revoke
// (x, 7), which deletes x unless x has been written again.

/** etcd looks for expired leases this often, so a timer here fires up to this much late. */
const EXPIRY_CHECK_INTERVAL_US = 500_000;

/** etcd raises a short TTL to 1.5 election timeouts, rounded up to whole seconds. */
export function grantedTtlUs({ electionTicks, tickUs }: RaftConfig, requestedUs: number): number {
  const minimumUs = Math.floor(1.5 * electionTicks) * tickUs;
  return Math.max(requestedUs, Math.ceil(minimumUs / US_PER_S) * US_PER_S);
}

/** The TTL that a write asks for, if any. */
export const requestedTtlUs = (request: EtcdRequest | EtcdWriteCommand): number | undefined =>
  request.kind === 'put' || request.kind === 'cas' ? request.ttlUs : undefined;

/** Attaches a new lease to the key that a log entry has just written. */
export function grantLease(
  env: EtcdEnv,
  memory: EtcdState,
  effects: EtcdEffects,
  { term, op }: RaftEntry,
  key: string,
  requestedUs: number,
): void {
  const ttlUs = grantedTtlUs(env.config, requestedUs);
  memory.store.leases.set(key, { ttlUs, term, op });
  if (memory.raft.role === 'leader') startLeaseTimer(memory, effects, key, ttlUs);
}

/** A new leader gives every lease its full TTL plus one election timeout (lessor.Promote). */
export function restartLeases({ config }: EtcdEnv, memory: EtcdState, effects: EtcdEffects): void {
  for (const [key, { ttlUs }] of memory.store.leases.map)
    startLeaseTimer(memory, effects, key, ttlUs + config.electionTicks * config.tickUs);
}

function startLeaseTimer(memory: EtcdState, effects: EtcdEffects, key: string, dueUs: number): void {
  const mod = memory.store.keys.get(key)?.mod;
  // The store keeps a lease, for explanations, after its key has expired.
  if (mod === undefined) return;
  memory.timedLeases.set(mod, key);
  effects.withOp(NO_OP, () => effects.timer(etcdTimers.leaseExpiry, mod, dueUs, dueUs + EXPIRY_CHECK_INTERVAL_US));
}

/** Called when the leader changes. */
export function cancelLeaseTimers({ timedLeases }: EtcdState, effects: EtcdEffects): void {
  for (const mod of [...timedLeases.map.keys()]) {
    effects.cancel(etcdTimers.leaseExpiry, mod);
    timedLeases.delete(mod);
  }
}

/** Proposes the revocation, unless the key has been written or deleted since the timer was set. */
export function onLeaseExpiry(env: EtcdEnv, memory: EtcdState, effects: EtcdEffects, mod: number): void {
  const key = memory.timedLeases.get(mod);
  memory.timedLeases.delete(mod);
  if (key === undefined || memory.store.keys.get(key)?.mod !== mod) return;
  effects.because?.(rules.leaseRevoked, { node: env.self, key });
  const command: LeaseRevocation = { kind: 'revoke', key, mod };
  propose(env, memory.raft, effects, { op: NO_OP, from: NO_MACHINE, command });
}

/** Records, for the write that created a leased key, that the leader has applied its revocation. */
export function traceRevocation({ self }: EtcdEnv, { store }: EtcdState, effects: EtcdEffects, key: string): void {
  const lease = store.leases.get(key);
  if (lease !== undefined)
    effects.because?.(rules.leasedKeyDeleted, { node: self, key, ttl: lease.ttlUs, op: lease.op });
}

/**
 * Records how a key's lease affected the result of a read: it has expired, it cannot expire without a leader, or a new
 * leader has restarted it. The fact `unreachable` lists the nodes whose faults `why` may name as the cause.
 */
export function traceLease(
  node: MachineId,
  { store, raft, previousLead }: EtcdState,
  effects: EtcdEffects,
  key: string,
): void {
  const lease = store.leases.get(key);
  if (lease === undefined) return;
  const facts = { key, ttl: lease.ttlUs, leader: raft.lead };
  if (!store.keys.has(key)) {
    effects.because?.(rules.leaseExpired, facts);
  } else if (raft.lead === NO_MACHINE) {
    effects.because?.(rules.leaseWithoutLeader, { ...facts, node, unreachable: raft.voters });
  } else if (raft.term > lease.term) {
    const unreachable = previousLead === NO_MACHINE ? [] : [previousLead];
    effects.because?.(rules.leaseRestarted, { ...facts, unreachable });
  }
}
