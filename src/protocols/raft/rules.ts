import { captionOnly, defineRules } from '../../sim/explanation-rules.ts';

/**
 * Explanation templates for Raft's decisions. An answer to a vote request that `why` treats as a
 * cluster event has a second rule, which `play` treats as an acceptance or a refusal.
 */
export const raftRules = defineRules({
  voteGranted: {
    effect: 'noted',
    template: '{voter:each} granted {candidate:node} a {kind} for term {term}',
    summary: '{voter:each} {voted} for {candidate:node}, {ground}',
    prominence: 'major',
    replaces: ['higherTerm'],
    caption:
      '{voter:each} granted a {kind} for term {term} to {candidate:node}, whose log was at least as up to date as {voter?its|their} own',
  },
  voteWithoutLogCheck: {
    effect: 'elected',
    template: '{voter:each} granted {candidate:node} a {kind} for term {term} without comparing logs',
    summary:
      '{voter:each} voted for {candidate:node} although the log of {candidate:node} was less up to date (bug=skip-log-check)',
    caption: null,
    decides: { topic: 'log check', explains: ['lost', 'stale'] },
  },
  staleCandidateAccepted: {
    ...captionOnly(
      '{voter:each} granted a {kind} for term {term} to {candidate:node}, although the log of {candidate:node} was less up to date',
      'noted',
    ),
    prominence: 'major',
    replaces: ['higherTerm'],
  },
  alreadyVoted: {
    effect: 'refused',
    template:
      "{voter:each} rejected {candidate:node}'s {kind} request, having already voted for {votedFor:node} in term {term}",
    caption:
      '{voter:each} rejected the {kind} request from {candidate:node}, because {voter?it|they} had already voted for {votedFor:node} in term {term}',
  },
  voteHasLeader: {
    effect: 'refused',
    template:
      "{voter:each} rejected {candidate:node}'s {kind} request: {leader:node} is already the leader of term {term}",
    caption:
      '{voter:each} rejected the {kind} request from {candidate:node}, because {leader:node} was already the leader of term {term}',
  },
  voteLogBehind: {
    effect: 'refused',
    protectsWrites: true,
    template:
      "{voter:node} rejected {candidate:node}'s {kind} request: the candidate's log (last entry {theirIndex}, term {theirTerm}) is less up to date than the voter's (last entry {index}, term {term})",
    summary: '{voter:each} refused to vote for {candidate:node}, whose log was less up to date',
    caption:
      '{voter:each} rejected the {kind} request from {candidate:node}, whose log was less up to date than {voter?its|their} own',
    prominence: 'major',
  },
  voteOldTerm: {
    effect: 'refused',
    template: "{voter:each} rejected {candidate:node}'s {kind} request for term {asked}: the current term is {term}",
    caption:
      '{voter:each} rejected the {kind} request from {candidate:node} for term {asked}, because {voter?it was|they were} already in term {term}',
  },
  voteInLease: {
    effect: 'refused',
    template:
      "{voter:each} ignored {candidate:node}'s {kind} request: the leader, {leader:node}, had been in contact within the election timeout (lease is not expired)",
    caption:
      '{voter:each} ignored the {kind} request from {candidate:node}, because {voter?it|they} had heard from the leader, {leader:node}, within the election timeout',
  },
  voteWithLiveLeader: {
    effect: 'detected',
    template:
      "{voter:each} ignored {candidate:node}'s {kind} request: the leader, {leader:node}, was sending heartbeats (lease is not expired)",
    summary:
      '{voter:each} ignored the {kind} request from {candidate:node}, because {leader:node} was still sending heartbeats (leader lease)',
    caption: null,
  },
  disruptionIgnored: captionOnly(
    '{voter:each} ignored the {kind} request from {candidate:node}, because the leader, {leader:node}, was still sending heartbeats',
    'refused',
  ),
  voteAtLeader: {
    effect: 'refused',
    template: "{voter:node} ignored {candidate:node}'s {kind} request: it is the leader (lease is not expired)",
    caption: '{voter:node} ignored the {kind} request from {candidate:node}, because {voter:node} was still the leader',
  },
  heartbeatsOverdue: {
    effect: 'detected',
    template: '{node:node} missed heartbeats from the leader, {leader:node}, for {waited:time}',
    summary:
      '{node:each} missed heartbeats from {leader:node}; the election timeout is {shortest:time} to {longest:time}',
    caption: null,
  },
  preVoteFailed: {
    effect: 'detected',
    template: '{node:node} got {count} of the {need} pre-votes that it needed, and stayed in term {term}',
    summary: '{node:each} heard from no leader, but did not get the {need} pre-votes needed to start an election',
    caption: null,
  },
  electionTimedOut: {
    effect: 'detected',
    template: '{node:node} got {count} of the {need} votes that it needed in term {term}',
    summary: '{node:each} heard from no leader, but did not get the {need} votes needed to win an election',
    caption: null,
  },
  preVoteRequested: {
    isTrial: true,
    effect: 'detected',
    template:
      '{node:each} received no heartbeat for {waited:time} (the election timeout) and requested pre-votes for term {term}',
    caption: '{node:each} heard from no leader within the election timeout, and asked for pre-votes for term {term}',
  },
  voteRequested: {
    effect: 'detected',
    template: '{node:node} started an election for term {term} and requested votes',
    caption: '{node:node} became a candidate in term {term}, voted for itself and asked the others for their votes',
  },
  elected: {
    effect: 'elected',
    template: '{node:node} was elected leader of term {term} by {votes:nodes} (quorum: {need})',
    summary: '{node:node} was elected {title} by {votes:nodes}',
    caption: '{node:node} became the leader of term {term} with the votes of {votes:nodes}, a majority',
    replaces: [
      'preVoteRequested',
      'voteRequested',
      'voteGranted',
      'alreadyVoted',
      'voteHasLeader',
      'voteLogBehind',
      'voteOldTerm',
      'voteInLease',
      'disruptionIgnored',
      'voteAtLeader',
      'electionLost',
      'higherTerm',
      'follows',
    ],
  },
  electionLost: {
    effect: 'refused',
    template: '{node:node} lost the election for term {term}: {against:nodes} voted against',
    caption: '{node:node} could not win term {term}, because {against:nodes} had voted no',
  },
  follows: {
    effect: 'elected',
    template: '{node:each} started following {leader:node} in term {term}',
    caption: '{node:each} heard from {leader:node} and accepted it as the leader of term {term}',
    replaces: ['higherTerm'],
  },
  quorumLost: {
    effect: 'stepped-down',
    template:
      '{node:node} stepped down in term {term}: it could not reach a quorum for {window:time} (reachable: {heard:nodes})',
    summary: '{node:node} lost contact with the majority and stepped down as {title}',
    caption: '{node:node} stepped down as leader, because no majority had answered within the last {window:time}',
  },
  higherTerm: {
    effect: 'stepped-down',
    template: '{node:node}, {role} in term {old}, stepped down: {from:node} is in term {term}',
    caption: '{node:node} learnt of term {term} from {from:node}, and gave up its own election',
    prominence: 'minor',
  },
  deposed: {
    effect: 'stepped-down',
    template: '{node:node}, leader in term {old}, stepped down: {from:node} is in term {term}',
    summary: '{node:node} stepped down as {title} because {from:node} had a higher term ({term})',
    caption: '{node:node} learnt from {from:node} that term {term} had begun, and stepped down as leader',
    replaces: ['follows'],
  },
  oldLeader: {
    effect: 'refused',
    template: '{node:each} rejected a message from {from:node}, the leader of term {old}: the current term is {term}',
    caption:
      '{node:each} rejected a message that {from:node} had sent as the leader of term {old}, because term {term} had begun',
    prominence: 'minor',
  },
  appended: {
    effect: 'stored',
    template: '{leader:node} appended the request as entry {index} of term {term}, to be replicated to {others:nodes}',
    unansweredSummary: '{leader:node} logged the write, but could not commit it without a majority',
    earlySummary: '{leader:node} logged the write, and was still replicating it to a majority',
    caption: 'the leader, {leader:node}, logged the request as entry {index}, and began to replicate it',
  },
  appendedAlone: {
    effect: 'stored',
    template: '{leader:node}, the only member, appended the request as entry {index} of term {term}',
    unansweredSummary: '{leader:node} logged the write, but had not flushed it to disk',
    caption: 'the only member, {leader:node}, appended the request to its log as entry {index}',
  },
  stored: { effect: 'stored', template: '{node:each} flushed the log to disk up to entry {index}', caption: null },
  committed: {
    effect: 'stored',
    template: 'entry {index} is committed: it is on disk on {have:nodes} (quorum: {need})',
    summary: 'the write was committed: a majority ({have:nodes}) had stored it',
    caption: 'a majority ({have:nodes}) had entry {index} on disk, so the leader, {leader:node}, committed it',
    holders: 'have',
    unansweredSummary: '{leader:node} committed the write, but the client got no confirmation',
  },
  preliminaryCommitted: {
    effect: 'noted',
    template:
      'entry {index}, which prepares for the write, is committed: it is on disk on {have:nodes} (quorum: {need})',
    caption: 'a majority ({have:nodes}) had entry {index} on disk, so the leader, {leader:node}, committed it',
    unansweredSummary: '{leader:node} committed the request for a lease, which comes before the write',
  },
  oldTermWaits: {
    effect: 'waited',
    template:
      'entry {index} of term {old} is on a majority, but {leader:node} can commit it only by committing an entry of the current term, {term}',
    caption:
      'entry {index} was on a majority, but was from term {old}, so {leader:node} had to commit an entry of its own term first',
  },
  truncated: {
    effect: 'dropped',
    template:
      '{node:each} discarded entry {index} of term {term}, not known to be committed: it conflicts with the log of the leader, {leader:node}',
    summary: "{node:each} discarded the write because it was not in the new leader's log",
    caption: '{node:each} discarded the entries that conflicted with the log of the leader, {leader:node}',
  },
  mismatch: {
    effect: 'refused',
    template: "{node:node} did not have the leader's entry {index} of term {term} and rejected the entries after it",
    caption: "{node:each} rejected the leader's new entries, because {node?it|they} did not have the preceding entry",
    prominence: 'major',
  },
  backedUp: {
    effect: 'repaired',
    template: '{leader:node} retried replication to {follower:each} from entry {next}',
    caption: '{leader:node} went back in its log, and resent the entries that {follower:node} lacked',
  },
  snapshotSent: {
    effect: 'repaired',
    template:
      '{leader:node} had compacted the entries that {follower:node} needs (after {match}) and sent a snapshot at entry {index} instead',
    caption:
      '{leader:node} had already compacted the entries that {follower:each} lacked, so it sent a snapshot instead',
  },
  snapshotInstalled: {
    effect: 'repaired',
    template: '{node:each} installed the snapshot at entry {index} of term {term}',
    caption: "{node:each} replaced its data with the leader's snapshot",
  },
  memberChangeDropped: {
    effect: 'dropped',
    template: '{node:node} ignored the membership change, because an earlier one may still be in progress',
    unansweredSummary:
      'the leader, {node:node}, ignored the membership change, because an earlier one may still have been in progress',
  },
  proposalDropped: {
    effect: 'dropped',
    template: '{node:node} dropped a forwarded proposal: it is no longer the leader and knows of no other',
    summary: 'the write was forwarded to {node:node}, which was no longer the leader',
    caption: '{node:node} dropped the forwarded write, because it was no longer the leader and knew of no other',
  },
  readPostponed: {
    effect: 'waited',
    template: '{leader:node} cannot serve the read until it has committed an entry in its own term, {term}',
    caption: '{leader:node} held the read back until it had committed an entry in its own term, {term}',
  },
  readConfirmationRequested: {
    effect: 'waited',
    template: '{leader:node} asked {others:nodes} to confirm its leadership; its commit index is {index}',
    caption: '{leader:node} asked {others:nodes} to confirm that it was still the leader',
    unansweredSummary: '{leader:node} waited for a quorum to confirm the linearizable read',
  },
  readConfirmed: {
    effect: 'noted',
    template:
      '{have:nodes} confirmed that {leader:node} was still the leader: the read can be served once entry {index} is applied',
    caption: 'a majority ({have:nodes}) confirmed that {leader:node} was still the leader',
    unansweredSummary: 'a quorum confirmed {leader:node} as the leader, but the client got no result',
  },
  readByLease: {
    effect: 'answered',
    template: '{leader:node} skipped the quorum check and relied on its leader lease',
    summary: '{leader:node} relied on its leader lease instead of checking with a quorum (read=lease)',
    staleSummary:
      '{leader:node} relied on its leader lease, which lasts until a periodic check, timed by its own clock, finds no quorum',
  },
});
