import { captionOnly, defineRules } from '../../sim/explanation-rules.ts';

const TOO_FEW =
  'the write needs {need} in-sync replicas (min.insync.replicas), but the in-sync set contained only {isr:nodes}';
const LEADERLESS =
  'the partition has no leader: Kafka is waiting for a replica known to have every committed record ({eligible:nodes})';
const NOT_LEADER = 'the client was directed to {node:node}, which was not the leader';
const END_UNKNOWN =
  '{leader:node} is a new leader and cannot tell which records are committed until enough followers catch up';
const NO_CONTROLLER = { topic: 'controller', explains: ['unavailable'], local: true } as const;

/** Templates for the explanations that brokers and controllers record. */
export const rules = defineRules({
  // Explanations of how produce requests are handled.
  acknowledgedByIsr: {
    effect: 'answered',
    template: '{leader:node} acknowledged the record: all in-sync replicas ({isr:nodes}) have it',
    summary: '{leader:node} replied once all in-sync replicas ({isr:nodes}) had the record',
    caption:
      'all in-sync replicas ({isr:nodes}) had the record, so {leader:node} advanced the high watermark and replied',
    holders: 'isr',
    replaces: ['confirmed', 'waits', 'waitsForMore'],
  },
  onlyLeaderInSync: {
    effect: 'answered',
    template: '{leader:node} is the only in-sync replica, so acks=all waits for no follower',
    summary: 'with acks=all Kafka waits only for the in-sync replicas, and {leader:node} was the only one',
    caption: '{leader:node} was the only in-sync replica, so acks=all waited for no follower',
    replaces: ['waits'],
  },
  acknowledgedByLeader: {
    effect: 'answered',
    template: '{leader:node} appended the record without waiting for a follower (acks={acks})',
    summary: '{leader:node} did not wait for a follower (acks={acks})',
    caption: '{leader:node} did not wait for any follower (acks={acks})',
  },
  aboveHighWatermark: {
    effect: 'waited',
    template: 'on {leader:node} the record is above the high watermark until all in-sync replicas have it',
    summary: '{leader:node} hides a record from consumers until all in-sync replicas have it',
    caption: null,
  },
  watermarkHeld: {
    effect: 'waited',
    template:
      'the high watermark of {leader:node} cannot advance: fewer than {need} replicas are in sync (min.insync.replicas)',
    summary:
      '{leader:node} had the record, but its high watermark does not advance while fewer than {need} replicas are in sync (min.insync.replicas)',
    caption:
      '{leader:node} could not advance its high watermark, because fewer than {need} replicas were in sync (min.insync.replicas)',
  },
  noLongerAwaited: {
    effect: 'noted',
    template: '{leader:node} no longer counts {unreachable:nodes} as in sync',
    caption: null,
  },
  brokersFenced: {
    effect: 'noted',
    template: 'the metadata that {node:node} sent to the client omits {unreachable:nodes} (fenced)',
    caption: null,
  },
  duplicateIgnored: {
    effect: 'noted',
    template:
      '{leader:node} already has this record at offset {offset} and ignored the duplicate (idempotent producer)',
    caption: '{leader:node} already had the record from an earlier attempt, and ignored the duplicate',
  },
  notEnoughReplicas: {
    effect: 'refused',
    template: 'the in-sync set contains only {isr:nodes}, and min.insync.replicas is {need}',
    summary: TOO_FEW,
    unansweredSummary: TOO_FEW,
    caption:
      '{leader:node} rejected the record, because min.insync.replicas was {need} and the in-sync set held only {isr:nodes}',
  },
  notLeader: {
    effect: 'refused',
    template: "{node:node} is not the partition's leader",
    summary: NOT_LEADER,
    unansweredSummary: NOT_LEADER,
    caption: '{node:node} rejected the request, because it was not the leader of the partition',
  },
  leaderless: {
    effect: 'refused',
    template: 'the partition has no leader: no eligible replica ({eligible:nodes}) is available',
    summary: LEADERLESS,
    unansweredSummary: LEADERLESS,
    caption:
      'the partition had no leader, because no replica known to have every committed record ({eligible:nodes}) was available',
  },
  // Explanations of how consumer fetches are served.
  fetched: {
    effect: 'answered',
    template: '{leader:node} served its log up to the high watermark, {watermark}',
    summary: '{leader:node} served its log up to the high watermark, without checking that it was still the leader',
    caption: '{leader:node} served the records below its high watermark, which are the committed ones',
  },
  fetchedInPart: {
    effect: 'answered',
    template: '{leader:node} served its log up to the high watermark, {watermark}, and has a record for {key} above it',
    summary: '{leader:node} serves consumers only the records below its high watermark',
    caption: '{leader:node} served only the records below its high watermark, which left out the latest for {key}',
  },
  fetchedBehindFollowers: {
    effect: 'answered',
    template: '{leader:node} served its log up to the high watermark, {watermark}, and has a record for {key} above it',
    summary: 'the high watermark of {leader:node} was still waiting for {behind:nodes}',
    caption:
      '{leader:node} left out its latest record for {key}, because its high watermark was still waiting for {behind:nodes}',
  },
  offsetNotAvailable: {
    effect: 'refused',
    template: 'the high watermark of {leader:node} has not reached the beginning of its epoch',
    summary: END_UNKNOWN,
    unansweredSummary: END_UNKNOWN,
    caption:
      '{leader:node} was a new leader, and could not tell which records were committed until its followers had caught up',
  },
  // Explanations of the controllers' decisions.
  noController: {
    effect: 'detected',
    template: '{node:each} tried every controller and found no active one',
    summary: '{node:each} could reach no controller that was backed by a majority',
    caption: '{node:each} tried every controller, and found no active one',
  },
  leaderWithoutController: {
    effect: 'noted',
    template: '{node:node} remains the leader with its last in-sync set, because it has no controller',
    summary:
      'out of contact with any active controller, {node:node} could neither shrink the in-sync set nor learn of a new leader',
    decides: NO_CONTROLLER,
    caption: null,
  },
  followerWithoutController: {
    effect: 'noted',
    template: '{node:each} cannot learn of a new leader without a controller',
    summary:
      '{node:each} could reach no controller that was backed by a majority, and so could not learn of any change of leader',
    decides: NO_CONTROLLER,
    caption: null,
  },
  controllerFound: {
    effect: 'noted',
    template: '{node:each} connected to the active controller',
    decides: { topic: 'controller', local: true },
    caption: '{node:each} registered with the active controller',
  },
  fenced: {
    effect: 'stepped-down',
    template: 'the controllers fenced {broker:each}: no heartbeat for {limit:time}',
    summary:
      'the controllers took {broker:each} out of the in-sync set after {limit:time} without a heartbeat (broker.session.timeout.ms)',
    caption:
      'the controller fenced {broker:each} after {limit:time} without a heartbeat: a fenced broker cannot lead or be in sync',
  },
  lagged: {
    effect: 'stepped-down',
    template: '{broker:each} dropped out of the in-sync replicas after lagging for more than {limit:time}',
    summary: '{broker:each} left the in-sync set after lagging for {limit:time} (replica.lag.time.max.ms)',
    caption: '{broker:each} had lagged for more than {limit:time}, and dropped out of the in-sync set',
  },
  caughtUp: {
    effect: 'elected',
    template: '{broker:each} reached the high watermark and rejoined the in-sync replicas',
    summary: '{broker:each} rejoined the in-sync set',
    caption: '{broker:each} had caught up with the leader, and rejoined the in-sync set',
  },
  leadershipTaken: captionOnly(
    '{node:node} learnt from the controller that it was the leader, and began to accept records',
    'elected',
  ),
  leadershipLost: captionOnly(
    '{node:node} learnt from the controller that it was no longer the leader',
    'stepped-down',
  ),
  followerStarted: captionOnly(
    "{node:each} received the cluster's metadata from the controller, and became {node?a follower|followers}",
    'noted',
  ),
  controllerActivated: captionOnly(
    "as the leader of the controllers' Raft group, {node:node} became the active controller",
    'elected',
  ),
  leaderElected: {
    effect: 'elected',
    template: 'the controllers made {leader:node} the leader of epoch {epoch}',
    summary: 'the controllers made {leader:node}, {qualification}, the leader',
    decides: { topic: 'leader' },
    caption: '{leader:node}, {qualification}, was made the leader for epoch {epoch}',
    replaces: ['leadershipTaken', 'followerStarted', 'streamingStarted'],
  },
  eligibilityLost: {
    effect: 'detected',
    decides: { topic: 'eligibility', explains: ['unavailable'], sharedFact: 'leaderlessEpoch' },
    template: 'the controllers removed {broker:each} from the eligible leader replicas after an unclean shutdown',
    summary: '{broker:each} was no longer eligible to lead, because an unclean shutdown can lose records',
    caption: null,
  },
  noEligibleLeader: {
    effect: 'stepped-down',
    template: 'the controllers left the partition without a leader: {live:nodes} may lack committed records',
    summary:
      'the partition was left without a leader, because no available broker was known to have every committed record',
    caption: 'the controller left the partition without a leader, because {live:nodes} might lack committed records',
  },
  unclean: {
    effect: 'elected',
    template: '{leader:node} became leader of epoch {epoch} in an unclean election: it was not in sync',
    summary: '{leader:node} became leader although it was not an in-sync replica (unclean.leader.election.enable)',
    decides: { topic: 'leader', explains: ['lost', 'stale'] },
    caption: '{leader:node} was made the leader for epoch {epoch} although it was not in sync (an unclean election)',
  },
});
