import { captionOnly, defineRules } from '../../sim/explanation-rules.ts';

/** Templates for the explanations that replica set members and the driver record. */
export const rules = defineRules({
  // Explanations of writes and write concerns.
  acknowledgedLocally: {
    effect: 'answered',
    template: '{node:node} applied the write and replied: w={w} does not wait for a secondary',
    summary: '{node:node} replied without waiting for a secondary (write concern w={w})',
    caption: '{node:node} replied without waiting for a secondary (w={w})',
  },
  notPrimary: {
    effect: 'refused',
    template: '{node:node} is not a writable primary, so it cannot {what}',
    summary: 'only the primary can {what}, and {node:node} is not the primary',
    caption: '{node:node} was not the primary, so it could not {what}',
  },
  noMatch: {
    effect: 'refused',
    template: '{node:node} changed nothing: the current value of {key} is {value}',
    summary: '{node:node} found {key}={value}, so the update changed nothing',
    caption: '{node:node} changed nothing, because the value of {key} was {value}',
  },
  unchanged: {
    effect: 'answered',
    template:
      '{node:node} logged nothing, because the write did not change {key}; the write concern applies to its last oplog entry',
    summary: 'the write did not change {key}, so {node:node} logged nothing',
    caption: '{node:node} logged nothing, because the write did not change {key}',
  },
  unknownWriteConcern: {
    effect: 'refused',
    template: '{node:node} executed the write, but knows no write concern named {w}',
    unansweredSummary:
      '{node:node} executed the write, but knows no write concern named {w}: w is majority or a number. The write is not undone',
  },
  retryDeduplicated: {
    effect: 'noted',
    template: '{node:node} found the retried write in its oplog and did not apply it again',
  },
  unsatisfiableWriteConcern: {
    effect: 'refused',
    template: '{node:node} applied the write, but w={w} exceeds the number of data-bearing members ({count})',
    unansweredSummary:
      '{node:node} applied the write, but w={w} exceeds the number of data-bearing members ({count}). The write is not undone',
  },
  concernTimedOut: {
    effect: 'refused',
    template: '{node:node} stopped waiting because {limit} expired; a timeout does not undo a write',
    decisionSummary: '{limit} only ends the wait for acknowledgements, and does not undo the write',
    caption: '{node:node} stopped waiting when {limit} expired. A timeout does not undo a write',
  },
  interrupted: {
    effect: 'refused',
    template: '{node:node} stepped down and interrupted the operations that were waiting for replication',
    unansweredSummary: '{node:node} stepped down while it was waiting for acknowledgements, because {why}',
    caption: '{node:node} interrupted the operations that were waiting for replication',
  },
  handOverInterrupted: {
    effect: 'refused',
    template: '{node:node} stepped down before it had found a successor',
    unansweredSummary:
      'a requested step-down waits until a majority has caught up and an electable secondary can take over. Before that, {node:node} lost its role, because {why}',
  },
  interruptedByStepDown: {
    effect: 'refused',
    template: '{node:node} was asked to step down, and interrupted the operations that were waiting for replication',
    unansweredSummary: '{node:node} was asked to step down while it was waiting for acknowledgements',
    caption: '{node:node} was asked to step down, and interrupted the operations that were waiting for replication',
  },
  rolledBack: {
    effect: 'dropped',
    template: '{node:each} rolled back {key} and saved the document in rollback/…/removed.….bson',
    summary: '{node:each} rolled back the write, which the new primary lacked',
    caption:
      '{node:each} rolled back {write:item}, which the new primary did not have, and kept a copy in a rollback file',
    replaces: ['dropped', 'streamingStarted', 'entriesApplied'],
  },
  // Explanations of reads and read concerns.
  directRead: {
    effect: 'answered',
    template: '{node:node} is a secondary, and accepted the read because the connection was direct',
    summary: 'the client connected directly to {node:node}, a secondary; without `@`, the driver looks for the primary',
    caption: '{node:node}, a secondary, accepted the read because the connection was direct',
    comesFirst: true,
  },
  localRead: {
    effect: 'answered',
    template: '{node:node} served the read from its latest data (readConcern local)',
    summary: '{node:node} served the read locally, without checking for newer writes (read concern local)',
    caption: '{node:node} answered from its latest data, without checking that the data was up to date',
  },
  snapshot: {
    effect: 'answered',
    template: '{node:node} served the read as of entry {at}, its majority commit point (readConcern majority)',
    summary:
      '{node:node} returned the latest data it knew to be majority-committed, without checking for newer writes (read concern majority)',
    caption:
      '{node:node} answered from the latest data that it knew to be on a majority, without checking for newer writes',
  },
  commitPointBehind: {
    effect: 'answered',
    template:
      'the majority commit point of {node:node} is behind its latest write, which {unreachable:nodes} {unreachable?has|have} not made durable',
    summary: 'read concern majority stops at the commit point, which was still waiting for {unreachable:any}{arbiter}',
    caption:
      '{node:node} answered as of its majority commit point, which was still waiting for {unreachable:any}{arbiter}',
    replaces: ['snapshot'],
  },
  noopWritten: {
    effect: 'waited',
    template:
      '{node:node} read the document, then wrote a no-op, which a majority must acknowledge to confirm that it is still the primary',
    unansweredSummary: '{node:node} could not confirm with a majority that it was still the primary',
    caption: '{node:node} read the document, then replicated a no-op to confirm that it was still the primary',
    replaces: ['waits'],
  },
  noopCommitted: {
    effect: 'answered',
    template: 'the no-op reached a majority, so the value that {node:node} read was up to date',
    summary:
      '{node:node} confirmed with a majority that it was still the primary before replying (read concern linearizable)',
    caption: 'the no-op reached a majority, so {node:node} was still the primary and its value was up to date',
    replaces: ['confirmed', 'waits', 'waitsForMore'],
  },
  behind: {
    effect: 'waited',
    template: '{node:node} delays the read until it has {what}',
    summary: '{node:node} could not serve the read without {what}',
    caption: '{node:node} held the read back until it had {what}',
  },
  arbiter: {
    effect: 'refused',
    template: '{node:node} is an arbiter',
    summary: '{node:node} is an arbiter: it votes but stores no data',
    caption: '{node:node} was an arbiter, which votes but stores no data',
  },
  // Explanations of primary elections.
  dryRun: {
    isTrial: true,
    effect: 'detected',
    template: '{node:each} had no contact with a primary for {waited:time} and started a dry-run election',
    summary: '{node:each} had no contact with a primary and tried to start an election',
    caption:
      '{node:each} heard from no primary within {node?its election timeout|their election timeouts}, and held a dry run to see whether {node?it|they} could win an election',
  },
  candidacy: captionOnly(
    '{node:node} became a candidate in term {term}, voted for itself and asked the others for their votes',
    'detected',
  ),
  voteGranted: captionOnly(
    '{node:each} voted in {election} for {candidate:node}, whose oplog was at least as recent as {node?its|their} own',
    'noted',
  ),
  writable: captionOnly(
    '{node:node} began to accept writes, since no reachable member had a more recent oplog',
    'elected',
  ),
  voteDenied: {
    prominence: 'major',
    effect: 'detected',
    template: '{node:each} voted against {candidate:node}: {why}',
    summary: '{node:each} voted against {candidate:node}, because {reason}',
    caption: '{node:each} voted against {candidate:node}, because {reason}',
  },
  elected: {
    effect: 'elected',
    template: '{node:node} was elected primary for term {term} by {votes:nodes}',
    summary: '{node:node} was elected primary by {votes:nodes}',
    caption: '{node:node} was elected primary for term {term} with the votes of {votes:nodes}, a majority',
    replaces: ['dryRun', 'candidacy', 'voteGranted', 'voteDenied', 'streamingStarted'],
  },
  electedAlone: {
    effect: 'elected',
    template: '{node:node} elected itself primary for term {term}, as the only member',
    summary: '{node:node} elected itself primary, as the only member',
    replaces: ['candidacy', 'writable'],
  },
  succeeded: {
    effect: 'elected',
    template: '{node:node} was elected primary for term {term} by {votes:nodes}, after a requested step-down',
    summary: '{node:node} was elected primary after the requested step-down',
    caption: '{node:node} was elected primary for term {term} with the votes of {votes:nodes}, a majority',
    replaces: ['candidacy', 'voteGranted', 'voteDenied', 'streamingStarted'],
  },
  tooFewVoters: {
    effect: 'detected',
    template: '{node:each} cannot reach {unreachable:nodes}, so {node?it sees|they see} no majority',
    summary: '{node:each} {node?had|each had} only {have} of the {need} votes needed to elect a primary',
    decides: { topic: 'majority', explains: ['unavailable'], local: true },
    caption:
      '{node:each} had no recent contact with {unreachable:any}, so {node?it|they} had no majority with which to elect a primary',
  },
  majorityReachable: {
    effect: 'noted',
    template: '{node:node} can reach a majority of the voting members',
    decides: { topic: 'majority', local: true },
    caption: null,
  },
  stillFrozen: {
    effect: 'noted',
    template: '{node:node} does not seek election yet, because it stepped down on request',
    decisionSummary: '{node:node} had stepped down on request, and so could not seek election for {seconds} s',
    decides: { topic: 'freeze', explains: ['unavailable'], sharedFact: 'frozenUntilUs' },
    caption: null,
  },
  noPrimaryKnown: {
    effect: 'noted',
    template: '{node:node} knows of no primary',
    caption: '{node:each} told the driver that no primary was known',
  },
  commandWithoutPrimary: { effect: 'noted', template: '{node:node} knows of no primary', caption: null },
  noMajority: {
    effect: 'stepped-down',
    template: "{node:node} stepped down after {waited:time}: can't see a majority of the set, relinquishing primary",
    summary: '{node:node} lost contact with the majority and stepped down as primary',
    caption: '{node:node} stepped down, because it had not heard from a majority for {waited:time}',
  },
  laterTerm: {
    effect: 'stepped-down',
    template: '{node:node} stepped down: term {term} has begun',
    summary: '{node:node} learnt of a higher term and stepped down as primary',
    caption: '{node:node} learnt that term {term} had begun, and stepped down as primary',
  },
  handedOver: {
    effect: 'answered',
    template: '{node:node} stepped down on request and will not seek election for {frozen:time}',
    summary: '{node:node} stepped down on request and will not seek election for {frozen:time}',
    caption: '{node:node} stepped down, and agreed not to seek election for {frozen:time}',
  },
  alreadySteppingDown: {
    effect: 'refused',
    template: '{node:node} is already waiting to step down',
    summary: '{node:node} was already waiting to step down',
  },
  noSuccessor: {
    effect: 'refused',
    template:
      '{node:node} remains primary: its last entry has not reached a majority that includes an electable secondary',
    summary: '{node:node} remains primary because too few secondaries have caught up for one to take over',
    caption: '{node:node} remained primary, because too few secondaries had caught up for one to take over',
  },
  successorFrozen: {
    effect: 'refused',
    template: '{node:node} remains primary: {frozen:nodes} {frozen?is|are} up to date, but not electable',
    summary:
      '{node:node} remains primary: {frozen:nodes} had caught up, but a member that steps down cannot be elected for {limit:time}',
  },
  // Explanations of the client driver's decisions.
  selecting: {
    effect: 'waited',
    template: 'the driver has reached no {wanted} and keeps looking',
    summary: 'the client could not find a {wanted}',
    caption: 'the driver held the request back while it looked for a {wanted}',
  },
  primaryStillListed: {
    effect: 'noted',
    template:
      'the driver waits for {unreachable:node}, which other members still list as the primary (primaryPreferred)',
    summary:
      'the driver waited for {unreachable:node}, which other members still listed as the primary: primaryPreferred uses a secondary only when no primary is known',
    caption:
      'other members still listed {unreachable:node} as the primary, so the driver did not fall back to a secondary (primaryPreferred)',
  },
  noServer: {
    effect: 'refused',
    template: 'the driver found no {wanted} in {limit:time} (serverSelectionTimeoutMS)',
    summary: 'the client could not reach a {wanted} within {limit:time} (serverSelectionTimeoutMS)',
  },
  unacknowledged: {
    effect: 'answered',
    template: 'the driver sent the write to {node:node} without asking for an acknowledgement (w=0)',
    summary: 'with w=0 the client does not wait for an acknowledgement, so ok only means that the write was sent',
  },
});
