import type { MachineId } from '../../core/ids.ts';
import { majoritySize } from '../../core/majority.ts';
import type { RaftMessage } from '../../protocols/raft/types.ts';
import { rules } from './rules.ts';
import type { DdbEffects, DdbMessage, ReplicaEnv, ReplicaState } from './types.ts';

// A leader lease lets the leader serve consistent reads without asking another replica (Elhemali et al., *Amazon
// DynamoDB*, USENIX ATC 2022, section 2). The leader requests one on every tick. A replica that grants it does not vote
// for its duration, and the leader counts from the time of its request. If a request sent at 10 s is granted at 10.1 s,
// a 2 s lease ends at 12 s, and that replica does not vote until 12.1 s. Without clock drift, the lease therefore
// expires before another leader can be elected.
//
// The leader's `lastContactUs` has, for each voter, the time of the latest request that this voter has granted.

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

/** The lease runs from the oldest grant among the majority of voters whose grants are the latest. */
function updateLeaseExpiry(env: ReplicaEnv, replica: ReplicaState): void {
  const { voters } = replica.raft;
  const latestFirst = voters
    .map((peer) => replica.lastContactUs[peer] ?? Number.NEGATIVE_INFINITY)
    .sort((a, b) => b - a);
  const majorityGrantedUs = latestFirst[majoritySize(voters.length) - 1] ?? 0;
  replica.leaseUntilUs = majorityGrantedUs + env.config.leaseUs;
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
