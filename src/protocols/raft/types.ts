import type { SharedList, SharedRef } from '../../core/copy.ts';
import type { MachineId, OpId } from '../../core/ids.ts';
import type { Effects, Env } from '../../sim/process.ts';

// The records, messages and state of Raft. The implementation follows etcd-io/raft: Ongaro and Ousterhout, "In Search
// of an Understandable Consensus Algorithm" (ATC'14), with pre-vote, check-quorum and single-server membership changes
// (Ongaro's dissertation, sections 9.6, 6.2 and 4.1). Indexes and terms start at 1; 0 means none.
//
// A request and its responses are these kinds of `RaftMessage`:
//
//   append      appended, mismatch   AppendEntries in the paper
//   install     appended             InstallSnapshot
//   ask-vote    vote                 RequestVote, or with `pre` a pre-vote, which asks who would vote in the next term
//   heartbeat   alive                keeps followers from campaigning, and confirms the leader for reads
//   read-index  read-at              ReadIndex: asks the leader which index a linearizable read must wait for

export interface RaftEntry {
  readonly kind: 'entry';
  readonly index: number;
  readonly term: number;
  /**
   * The client operation and the server that received it. NO_OP and NO_MACHINE for internal
   * entries.
   */
  readonly op: OpId;
  readonly from: MachineId;
  /** The state machine command, or null for a new leader's empty entry. */
  readonly command: object | null;
}

/** A state machine's whole state up to and including an index. */
export interface RaftSnapshot {
  readonly kind: 'snapshot';
  readonly index: number;
  readonly term: number;
  readonly voters: readonly MachineId[];
  readonly state: SharedRef<object>;
}

/**
 * Persistent state other than the log (dissertation, section 3.8). etcd also saves the commit
 * index, but does not flush for it.
 */
export interface HardState {
  readonly kind: 'state';
  readonly term: number;
  readonly vote: MachineId;
  readonly commit: number;
}

/**
 * A record of the write-ahead log. An entry replaces every earlier one of its index and above; a
 * snapshot replaces every earlier entry.
 */
export type RaftRecord = RaftEntry | HardState | RaftSnapshot;

export interface RaftProposal {
  readonly op: OpId;
  readonly from: MachineId;
  readonly command: object;
}

export type RaftMessage =
  | {
      readonly kind: 'append';
      readonly term: number;
      /** The index of the entry before `entries`. The follower must have it, with the term `prevTerm`. */
      readonly prev: number;
      readonly prevTerm: number;
      readonly entries: readonly RaftEntry[];
      readonly commit: number;
    }
  /**
   * The follower's log is durable and matches up to `index`. Index 0 only reports a higher term.
   */
  | { readonly kind: 'appended'; readonly term: number; readonly index: number }
  /**
   * The follower has no matching entry at `index`. The leader should retry after `hint`, whose term
   * there is `hintTerm`.
   */
  | {
      readonly kind: 'mismatch';
      readonly term: number;
      readonly index: number;
      readonly hint: number;
      readonly hintTerm: number;
    }
  /** `read` is the sequence number of the newest pending ReadIndex request, or 0. */
  | { readonly kind: 'heartbeat'; readonly term: number; readonly commit: number; readonly read: number }
  /** `read` echoes that of the heartbeat. */
  | { readonly kind: 'alive'; readonly term: number; readonly read: number }
  | {
      readonly kind: 'ask-vote';
      readonly term: number;
      readonly pre: boolean;
      readonly lastIndex: number;
      readonly lastTerm: number;
    }
  | { readonly kind: 'vote'; readonly term: number; readonly pre: boolean; readonly granted: boolean }
  | { readonly kind: 'install'; readonly term: number; readonly snapshot: RaftSnapshot }
  /** A proposal forwarded to the leader. It has no term, so any leader accepts it. */
  | { readonly kind: 'propose'; readonly proposal: RaftProposal }
  /**
   * The requester chooses `id`, and `read-at` returns it. An id is unique only at its requester, which is not the sender
   * if a former leader has forwarded the request. `ops` are the client reads that wait for the answer.
   */
  | { readonly kind: 'read-index'; readonly requester: MachineId; readonly id: number; readonly ops: readonly OpId[] }
  | { readonly kind: 'read-at'; readonly term: number; readonly id: number; readonly index: number }
  /** Sent by the leader to itself when its log is durable up to `index`. */
  | { readonly kind: 'flushed'; readonly term: number; readonly index: number };

export type VoteRequest = Extract<RaftMessage, { kind: 'ask-vote' }>;

// A node's response in an election or pre-vote.
export const NO_ANSWER = 0;
export const GRANTED = 1;
export const REFUSED = 2;
export type VoteResponse = typeof NO_ANSWER | typeof GRANTED | typeof REFUSED;

type RaftRole = 'follower' | 'pre-candidate' | 'candidate' | 'leader';

/** Deliberate bugs for exercises and for validating the property tests. See safety-rules.ts. */
export type InjectedRaftBug =
  | 'none'
  | 'vote-twice'
  | 'forget-vote'
  | 'commit-old-term'
  | 'local-read'
  | 'skip-log-check';

export interface RaftConfig {
  readonly preVote: boolean;
  /** The shortest election timeout. The actual one is random in [electionTicks, 2 * electionTicks - 1]. */
  readonly electionTicks: number;
  readonly tickUs: number;
  /**
   * Answer reads by the leader's lease (ReadOnlyLeaseBased) instead of by asking a majority
   * (ReadOnlySafe).
   */
  readonly leaseReads: boolean;
  readonly bug: InjectedRaftBug;
}

/** The leader's view of one follower's log. */
export interface FollowerProgress {
  /** The highest index known to be durable on the follower. */
  match: number;
  /** The next entry to send. */
  next: number;
  /** How the leader sends entries to the follower. See follower-progress.ts. */
  state: 'probe' | 'replicate' | 'snapshot';
  /** True while the leader waits for the reply to a probing append and sends no further entries. */
  paused: boolean;
  /** True if the follower has responded since the last quorum check. */
  active: boolean;
  /** The highest commit index sent to the follower. */
  sentCommit: number;
  /** The index of the snapshot in flight. `pendingTicks` counts the ticks since it was sent. */
  pendingSnapshot: number;
  pendingTicks: number;
}

/** A read that is waiting for a majority to confirm the leader. */
export interface PendingRead {
  /** The requester's id for the read, unique only per requester. */
  readonly id: number;
  readonly from: MachineId;
  readonly ops: readonly OpId[];
  /** The leader's sequence number for the read, which heartbeats carry. 0 until it is assigned. */
  readonly seq: number;
  /** The commit index when the read started. */
  readonly index: number;
  /** The nodes that have confirmed the leader. */
  acks: readonly MachineId[];
}

export interface RaftLog {
  /**
   * The index of the last compacted entry, after which the log starts. `baseTerm` is that entry's
   * term.
   */
  base: number;
  baseTerm: number;
  entries: SharedList<RaftEntry>;
}

/** The in-memory Raft state of one node. */
export interface RaftState {
  role: RaftRole;
  term: number;
  /** The candidate that this node voted for in `term`, and the leader of `term`. Each may be NO_MACHINE. */
  vote: MachineId;
  lead: MachineId;
  /**
   * The voting members as of `applied`, sorted by id. Empty on a new node that has not yet received
   * the configuration.
   */
  voters: readonly MachineId[];
  log: RaftLog;
  commit: number;
  /** The index of the last applied entry. The state machine updates it. */
  applied: number;
  /** Ticks since the leader's last message or, on the leader, since the last quorum check. */
  elapsed: number;
  /** A node that is not the leader campaigns when `elapsed` reaches this. */
  timeoutTicks: number;
  /** Each node's response in the current election or pre-vote, by node id. */
  votes: VoteResponse[];
  /** Elections and pre-votes started since the last message from any peer. */
  unansweredElections: number;

  /** The leader's view of each node, itself included, by node id. Empty on other nodes. */
  progress: FollowerProgress[];
  /** The leader's unconfirmed reads, oldest first. */
  reads: PendingRead[];
  /** Reads that arrived before the leader's first commit in its term. */
  postponed: PendingRead[];
  /**
   * The last read sequence number. It resets on restart, which is safe because the node can only
   * lead again in a later term.
   */
  readSeq: number;

  // The next three fields are outputs. The host (the process that embeds Raft) acts on them and clears them.
  /** The newest confirmed read, or id 0 if there is none. */
  confirmed: { id: number; index: number };
  /** The followers that need a snapshot. */
  snapshotsDue: MachineId[];
  /** A snapshot from the leader, which must replace the state machine. */
  incoming: RaftSnapshot | null;

  /** The last log index and hard state written to disk. */
  savedIndex: number;
  savedTerm: number;
  savedVote: MachineId;
  savedCommit: number;
  /** The number of disk records that must be durable before the outbox is sent. */
  syncAt: number;
  /** Messages to send after the next flush, and their recipients. Empty between handler calls. */
  outbox: RaftMessage[];
  outboxTargets: MachineId[];
}

export type RaftEnv = Env<RaftRecord, RaftConfig>;
export type RaftEffects = Effects<RaftMessage>;
