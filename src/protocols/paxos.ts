import type { Copyable } from '../core/copy.ts';
import type { MachineId } from '../core/ids.ts';
import { EMPTY_LWW_ROW, isEmptyRow, type LwwRow } from './last-write-wins.ts';

// The acceptor of Cassandra's lightweight transactions (Paxos v1, service/paxos/PaxosState), and the proposer's rule
// for reading promises. For an `INSERT … IF NOT EXISTS`, the coordinator, as proposer, picks a ballot and sends:
//
//   prepare  A replica promises to reject lower ballots (`promiseBallot`), and reports its last proposal and commit.
//   propose  With a quorum of promises and no earlier work to finish (`chooseProposerAction`), the coordinator reads
//            the row and proposes the insert. It is chosen once a quorum has accepted it (`acceptProposal`).
//   commit   The replicas learn that it was chosen (`commitProposal`).
//
// Each partition runs a sequence of Paxos instances: a commit ends one, and a proposal with a higher ballot starts the
// next. Transitions return a new state, which must be persisted before the reply is sent.

export interface Ballot {
  /**
   * The proposer's clock in microseconds, raised above any higher ballot it has seen. It becomes
   * the cells' write timestamp.
   */
  readonly ts: number;
  /** The proposer, whose id breaks a tie between timestamps. */
  readonly by: MachineId;
}

export const NO_BALLOT: Ballot = { ts: Number.NEGATIVE_INFINITY, by: -1 };

function compareBallots(a: Ballot, b: Ballot): number {
  if (a.ts === b.ts) return a.by - b.by;
  return a.ts < b.ts ? -1 : 1;
}

export interface Proposal {
  readonly ballot: Ballot;
  /** The mutation. Empty for a read or a failed condition, which must also go through consensus. */
  readonly row: LwwRow;
}

const NO_PROPOSAL: Proposal = { ballot: NO_BALLOT, row: EMPTY_LWW_ROW };

/** One replica's Paxos state for one partition. */
export class Acceptor implements Copyable {
  /** The highest ballot that the replica has promised, accepted or committed. */
  readonly promised: Ballot;
  /** The last proposal that it accepted. A new commit of that ballot or a higher one resets this to NO_PROPOSAL. */
  readonly accepted: Proposal;
  /** The committed proposal with the highest ballot. */
  readonly committed: Proposal;

  constructor(promised: Ballot, accepted: Proposal, committed: Proposal) {
    this.promised = promised;
    this.accepted = accepted;
    this.committed = committed;
  }

  /** Acceptor states are immutable. */
  copy(): this {
    return this;
  }
}

export const INITIAL_ACCEPTOR = new Acceptor(NO_BALLOT, NO_PROPOSAL, NO_PROPOSAL);

/** Handles a prepare. Returns `state` unchanged if the ballot is rejected. */
export function promiseBallot(state: Acceptor, ballot: Ballot): Acceptor {
  if (compareBallots(ballot, state.promised) <= 0) return state;
  return new Acceptor(ballot, state.accepted, state.committed);
}

/** Returns `state` unchanged if a higher ballot has been promised. */
export function acceptProposal(state: Acceptor, proposal: Proposal): Acceptor {
  if (compareBallots(proposal.ballot, state.promised) < 0) return state;
  return new Acceptor(proposal.ballot, proposal, state.committed);
}

/** A commit needs no promise, since the proposal has been chosen. Returns `state` unchanged if it is not the newest. */
export function commitProposal(state: Acceptor, proposal: Proposal): Acceptor {
  if (compareBallots(proposal.ballot, state.committed.ballot) <= 0) return state;
  const hasAcceptedLater = compareBallots(state.accepted.ballot, proposal.ballot) > 0;
  const promised = compareBallots(state.promised, proposal.ballot) < 0 ? proposal.ballot : state.promised;
  return new Acceptor(promised, hasAcceptedLater ? state.accepted : NO_PROPOSAL, proposal);
}

/** An acceptor's positive reply to a prepare. */
export interface PaxosPromise {
  readonly from: MachineId;
  readonly accepted: Proposal;
  readonly committed: Proposal;
}

/** The step that a proposer with a quorum of promises must take before proposing its own value. */
export type ProposerAction =
  /**
   * A proposal was accepted but is not known to be committed. It may have been chosen, so it must
   * be proposed again.
   */
  | { readonly kind: 'finish'; readonly proposal: Proposal }
  /** Some acceptors missed the last commit and must receive it first. */
  | { readonly kind: 'inform'; readonly proposal: Proposal; readonly peers: readonly MachineId[] }
  /** No earlier work is left, so the proposer can go ahead. */
  | { readonly kind: 'free' };

export function chooseProposerAction(promises: readonly PaxosPromise[]): ProposerAction {
  // Find the accepted proposal and the committed one with the highest ballots.
  let accepted = NO_PROPOSAL;
  let committed = NO_PROPOSAL;
  for (const reply of promises) {
    if (compareBallots(reply.accepted.ballot, accepted.ballot) > 0) accepted = reply.accepted;
    if (compareBallots(reply.committed.ballot, committed.ballot) > 0) committed = reply.committed;
  }

  // Only the highest accepted ballot counts. If its proposal is empty, it supersedes any older
  // unfinished proposal.
  const isUnfinished = compareBallots(accepted.ballot, committed.ballot) > 0;
  if (isUnfinished && !isEmptyRow(accepted.row)) return { kind: 'finish', proposal: accepted };

  const peers = promises
    .filter((reply) => compareBallots(reply.committed.ballot, committed.ballot) < 0)
    .map((reply) => reply.from);
  return peers.length > 0 ? { kind: 'inform', proposal: committed, peers } : { kind: 'free' };
}
