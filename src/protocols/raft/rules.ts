import { defineRules } from '../../sim/explanation-rules.ts';

/** Explanation templates for Raft's decisions. */
export const raftRules = defineRules({
  voteGranted: {
    effect: 'noted',
    template: '{voter:node} granted {candidate:node} a {kind} for term {term}',
    caption:
      '{voter:node} granted {candidate:node} a {kind} for term {term}, because the log of {candidate:node} is at least as up to date as its own',
  },
  alreadyVoted: {
    effect: 'refused',
    template: "{voter:node} rejected {candidate:node}'s {kind} request, having already voted for {votedFor:node} in term {term}",
  },
  voteHasLeader: {
    effect: 'refused',
    template: "{voter:node} rejected {candidate:node}'s {kind} request: {leader:node} is already the leader of term {term}",
  },
  voteLogBehind: {
    effect: 'refused',
    template:
      "{voter:node} rejected {candidate:node}'s {kind} request: the candidate's log (last entry {theirIndex}, term {theirTerm}) is less up to date than the voter's (last entry {index}, term {term})",
  },
  voteOldTerm: {
    effect: 'refused',
    template: "{voter:node} rejected {candidate:node}'s {kind} request for term {asked}: the current term is {term}",
  },
  voteInLease: {
    effect: 'refused',
    template:
      "{voter:node} ignored {candidate:node}'s {kind} request: the leader, {leader:node}, had been in contact within the election timeout (lease is not expired)",
  },
  preVoteRequested: {
    effect: 'detected',
    template: '{node:node} received no heartbeat for {waited:time} (the election timeout) and requested pre-votes for term {term}',
    summary: '{node:node} received no heartbeat from a leader and tried to start an election',
  },
  voteRequested: { effect: 'detected', template: '{node:node} started an election for term {term} and requested votes' },
  elected: {
    effect: 'elected',
    template: '{node:node} was elected leader of term {term} by {votes:nodes} (quorum: {need})',
    summary: '{node:node} was elected leader by {votes:nodes}',
  },
  electionLost: { effect: 'refused', template: '{node:node} lost the election for term {term}: {against:nodes} voted against' },
  follows: { effect: 'elected', template: '{node:node} started following {leader:node} in term {term}' },
  quorumLost: {
    effect: 'stepped-down',
    template: '{node:node} stepped down in term {term}: it could not reach a quorum for {window:time} (reachable: {heard:nodes})',
    summary: '{node:node} lost contact with the majority and stepped down as leader',
  },
  higherTerm: { effect: 'stepped-down', template: '{node:node}, {role} in term {old}, stepped down: {from:node} is in term {term}' },
  deposed: {
    effect: 'stepped-down',
    template: '{node:node}, leader in term {old}, stepped down: {from:node} is in term {term}',
    summary: '{node:node} stepped down as leader because {from:node} had a higher term ({term})',
  },
  oldLeader: {
    effect: 'refused',
    template: '{node:node} rejected a message from {from:node}, the leader of term {old}: the current term is {term}',
  },
  appended: {
    effect: 'stored',
    template: '{leader:node} appended the request as entry {index} of term {term} and sent it to {others:nodes}',
    unansweredSummary: '{leader:node} could not replicate the write to a majority',
  },
  stored: { effect: 'stored', template: '{node:node} flushed the log to disk up to entry {index}', caption: null },
  committed: {
    effect: 'stored',
    template: 'entry {index} is committed: it is on disk on {have:nodes} (quorum: {need})',
    summary: 'the write was committed once a majority ({have:nodes}) had stored it',
  },
  oldTermWaits: {
    effect: 'waited',
    template:
      'entry {index} of term {old} is on a majority, but {leader:node} can commit it only by committing an entry of the current term, {term}',
  },
  truncated: {
    effect: 'dropped',
    template:
      '{node:node} discarded entry {index} of term {term}, not known to be committed: it conflicts with the log of the leader, {leader:node}',
    summary: "{node:node} discarded the write because it was not in the new leader's log",
  },
  mismatch: {
    effect: 'refused',
    template: "{node:node} did not have the leader's entry {index} of term {term} and rejected the entries after it",
  },
  backedUp: { effect: 'repaired', template: '{leader:node} retried replication to {follower:node} from entry {next}' },
  snapshotSent: {
    effect: 'repaired',
    template:
      '{leader:node} had compacted the entries that {follower:node} needs (after {match}) and sent a snapshot at entry {index} instead',
  },
  snapshotInstalled: { effect: 'repaired', template: '{node:node} installed the snapshot at entry {index} of term {term}' },
  proposalDropped: {
    effect: 'dropped',
    template: '{node:node} dropped a forwarded proposal: it is no longer the leader and knows of no other',
    summary: 'the write was forwarded to {node:node}, which was no longer the leader',
  },
  readPostponed: {
    effect: 'waited',
    template: '{leader:node} cannot serve the read until it has committed an entry in its own term, {term}',
  },
  readConfirmationRequested: {
    effect: 'waited',
    template: '{leader:node} asked {others:nodes} to confirm its leadership; its commit index is {index}',
  },
  readConfirmed: {
    effect: 'noted',
    template: '{have:nodes} confirmed that {leader:node} was still the leader: the read can be served once entry {index} is applied',
  },
  readByLease: {
    effect: 'answered',
    template: '{leader:node} skipped the quorum check because, by its own clock, its leader lease was still valid',
    summary: '{leader:node} relied on its leader lease, timed by its own clock, instead of checking with a quorum',
  },
});
