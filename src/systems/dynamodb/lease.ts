import type { MachineId } from '../../core/ids.ts';
import { majoritySize } from '../../core/majority.ts';
import type { RaftMessage } from '../../protocols/raft/types.ts';
import { rules } from './rules.ts';
import type { DdbEffects, DdbMessage, ReplicaEnv, ReplicaState } from './types.ts';

/**
 * Requests a leader lease (Elhemali et al., *Amazon DynamoDB*, USENIX ATC 2022, section 2). A
 * replica that grants it does not vote for its duration, and the leader counts from the time of its
 * request. Without clock drift, the lease therefore expires before another leader can be elected.
 */
export function requestLease(env: ReplicaEnv, replica: ReplicaState, effects: DdbEffects): void {
  const { raft } = replica;
  if (raft.role !== 'leader') return;
  const requestedAtUs = env.activeUs();
  replica.lastContactUs[env.self] = requestedAtUs;
  for (const peer of raft.voters)
    if (peer !== env.self) effects.heartbeat(peer, { kind: 'lease?', term: raft.term, requestedAtUs });
  updateLeaseExpiry(env, replica);
}

type LeaseMessage = Extract<DdbMessage, { kind: 'lease?' | 'lease' }>;

export function onLeaseMessage(
  env: ReplicaEnv,
  replica: ReplicaState,
  effects: DdbEffects,
  from: MachineId,
  { kind, term, requestedAtUs }: LeaseMessage,
): void {
  const { raft } = replica;
  if (term !== raft.term) return;
  if (kind === 'lease?') {
    replica.promisedUntilUs = env.activeUs() + env.config.leaseUs;
    effects.heartbeat(from, { kind: 'lease', term, requestedAtUs });
  } else if (raft.role === 'leader') {
    replica.lastContactUs[from] = Math.max(replica.lastContactUs[from] ?? 0, requestedAtUs);
    updateLeaseExpiry(env, replica);
  }
}

function updateLeaseExpiry(env: ReplicaEnv, replica: ReplicaState): void {
  const { voters } = replica.raft;
  const granted = voters.map((peer) => replica.lastContactUs[peer] ?? Number.NEGATIVE_INFINITY).sort((a, b) => b - a);
  replica.leaseUntilUs = (granted[majoritySize(voters.length) - 1] ?? 0) + env.config.leaseUs;
}

export function hasLease(env: ReplicaEnv, { raft, leaseUntilUs }: ReplicaState): boolean {
  return raft.role === 'leader' && env.activeUs() < leaseUntilUs;
}

/**
 * Whether a vote request must be ignored because a lease that this replica granted may still be
 * valid.
 */
export function isVoteBlockedByLease(
  env: ReplicaEnv,
  replica: ReplicaState,
  effects: DdbEffects,
  from: MachineId,
  message: RaftMessage,
): boolean {
  const left = replica.promisedUntilUs - env.activeUs();
  if (message.kind !== 'ask-vote' || left <= 0) return false;
  effects.because?.(rules.voteBlockedByLease, { voter: env.self, candidate: from, left });
  effects.because?.(rules.voteWithheld, { voter: env.self, candidate: from });
  return true;
}
