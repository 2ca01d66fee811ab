import { EXPLAINS_WINNING_VALUE } from '../../protocols/last-write-wins.ts';
import { captionOnly, defineRules } from '../../sim/explanation-rules.ts';

/**
 * Templates for the explanations that DynamoDB's routers and replicas record, in addition to
 * Raft's.
 */
export const rules = defineRules({
  routed: {
    effect: 'noted',
    template: "{node:node} routed the request to the partition's leader, {leader:node}",
    unansweredSummary: '{node:node} routed the request to the leader, {leader:node}, and got no response',
    caption: "{node:node} routed the request to the partition's leader, {leader:node}",
  },
  attemptFailed: {
    effect: 'noted',
    template: 'the SDK retried the request after an error: {error}',
    summary: 'the SDK got no response from {unreachable:node} and retried',
    caption: 'the SDK got no response from {unreachable:node}, and retried the request',
  },
  noLeader: {
    effect: 'refused',
    template: '{node:node} knows of no leader for the partition',
    summary: '{node:node} knew of no leader, and only the leader can serve this request',
    unansweredSummary: '{node:node} knew of no leader, and only the leader can serve this request',
    caption: '{node:node} knew of no leader, and only the leader can serve a write or a strongly consistent read',
  },
  notLeader: {
    effect: 'refused',
    template: '{node:node} rejected the routed request: it is no longer the leader',
    summary: 'the request was routed to {node:node}, which was no longer the leader',
    unansweredSummary: 'the request was routed to {node:node}, which was no longer the leader',
    caption: '{node:node} rejected the routed request, because {node:node} was no longer the leader',
  },
  leaderUnresponsive: {
    effect: 'refused',
    template: '{node:node} routed the request to the leader, {leader:node}, which {why}',
    summary: '{node:node} got no result from the leader, {leader:node}, which alone can serve this request',
    unansweredSummary: '{node:node} got no result from the leader, {leader:node}, which alone can serve this request',
    caption: '{node:node} got no response from the leader, {leader:node}, and no other replica could serve the request',
  },
  leaderDown: {
    effect: 'noted',
    template: '{node:node} routed the request to the leader, {leader:node}, which {why}',
    summary: 'no replica could replace {leader:node} until its leader lease had expired',
    unansweredSummary:
      'only the leader can serve this request, and no replica can replace {leader:node} until its leader lease has expired',
    caption: '{node:node} got no response from the leader, {leader:node}, and no other replica could serve the request',
  },
  leadershipLost: {
    effect: 'refused',
    template: '{node:node} is no longer the leader, so the outcome of its pending requests is unknown',
    unansweredSummary:
      'a leader needs a majority, and {node:node} lost its leadership before it could complete the request',
    caption: '{node:node} was no longer the leader, so it could not tell whether its pending requests would succeed',
  },
  applied: {
    effect: 'answered',
    template: '{node:node} applied entry {index} and replied',
    caption: '{node:node} applied {change} and replied to the client',
  },
  refused: {
    effect: 'answered',
    template: '{node:node} applied entry {index}, which changed nothing: {error}',
    summary: 'the item did not have the expected value or type: {node:node} found {found}',
    caption:
      '{node:node} applied the entry, which changed nothing, because the item did not have the expected value or type',
  },
  beingModified: {
    effect: 'refused',
    template: '{leader:node} rejected the write: a write to {key} from region {region:node} is not committed yet',
    summary: 'the same item was being modified in region {region:node}',
    caption:
      '{leader:node} rejected the write, because a write to {key} from region {region:node} was not committed yet',
  },
  leaseRead: {
    effect: 'answered',
    template: '{leader:node} served the read locally: by its own clock, its lease is valid for another {left:time}',
    summary: '{leader:node} holds the leader lease, so it served the read without contacting another replica',
    caption:
      '{leader:node} answered without asking another replica, because by its own clock its leader lease was valid for another {left:time}',
    staleSummary: '{leader:node} relied on its leader lease, which it times by its own clock',
  },
  leaseExpired: {
    effect: 'waited',
    template:
      '{leader:node} has no valid lease: no majority has granted one within {lease:time}, so another replica may be the leader',
    unansweredSummary: '{leader:node} could not renew its leader lease with a majority',
    caption:
      '{leader:node} could not answer, because no majority had granted it a leader lease within {lease:time}, and another replica might have become the leader',
  },
  voteBlockedByLease: {
    effect: 'detected',
    template: '{voter:node} cannot vote yet: a lease that it may have granted is valid for another {left:time}',
    caption: null,
    summary: '{voter:each} did not vote for {candidate:node}, because a leader lease might still have been valid',
  },
  voteWithheld: captionOnly(
    '{voter:each} would not vote for {candidate:node}, because a leader lease might still have been valid',
    'refused',
  ),
  localRead: {
    effect: 'answered',
    template: '{node:node} served the read locally, without checking that its data was up to date',
    summary:
      '{node:node} served the read locally, without checking that its data was up to date (an eventually consistent read)',
    caption:
      '{node:node} answered from its own replica, without checking that it was up to date (an eventually consistent read)',
  },
  // Explanations for global tables with eventual consistency.
  regionRead: {
    effect: 'answered',
    template: '{node:node} served the read from its own region',
    summary: '{node:node} served the read locally: with global=MREC, no read checks the other regions',
    caption: '{node:node} answered from its own region, without checking the other regions',
  },
  localRegionWrite: {
    effect: 'answered',
    template:
      '{node:node} wrote {key} with timestamp {ts} and replied; replication to other regions normally takes about a second',
    summary: '{node:node} acknowledged the write without waiting for another region',
    caption: null,
  },
  conditionFailed: {
    effect: 'answered',
    template: '{node:node} checked its local replica and rejected the write: {error}',
    summary: 'the item did not have the expected value or type: {node:node} found {found}',
    caption:
      '{node:node} rejected the write, because the item in its own region did not have the expected value or type',
  },
  lastWriter: {
    ...EXPLAINS_WINNING_VALUE,
    effect: 'dropped',
    template:
      '{node:each} discarded the write to {key} with timestamp {ts} in favour of one with timestamp {held} (last writer wins)',
    summary:
      'the merge between regions discarded the write in favour of one made at {winner:node}, which had {advantage} (last writer wins)',
    caption:
      '{node:each} discarded the write to {key} from {loser:node}, because the write from {winner:node} had {advantage} (last writer wins)',
    decisionSummary: 'last-write-wins chose the write at {winner:node}, which had {advantage}, over {op:command}',
  },
  streamFailed: {
    effect: 'noted',
    template: '{node:node} could not replicate {keys} to {peer:each} and will retry',
    caption: '{node:node} could not replicate its writes to {peer:each}, and kept them for another attempt',
    prominence: 'major',
  },
  commitLearned: captionOnly('{node:each} learnt of the commit, and applied {change}'),
  regionStored: captionOnly(
    '{node:node} stored {change} with timestamp {ts}, and replied without waiting for another region',
    'answered',
  ),
  streamApplied: captionOnly('{node:each} received {change} from {from:node} (asynchronous replication)'),
});
