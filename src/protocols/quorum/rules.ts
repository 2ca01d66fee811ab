import { captionOnly, defineRules } from '../../sim/explanation-rules.ts';

const READ_REPAIR_SUMMARY = 'the responses to {preceding}{read:command} triggered a read repair of {peer:each}';

/** The fact `flushing` of a read that met its quorum before the coordinator's own replica had answered. */
export const COORDINATOR_FLUSHING =
  '. The coordinator was still flushing a write of that key to its disk, so its own replica had not answered';

export const VECTOR_CLOCK_ORDER = 'vector clocks order writes by what their clients had read, not by the time of day';
export const CART_UPDATES =
  'to change a cart, a client silently reads it, and writes it back whole, so it keeps the items that it found';

/** Explanation templates shared by the Dynamo-style stores. */
export const quorumRules = defineRules({
  coordinates: {
    template: '{node:node} is the coordinator: {key} is stored on {places:nodes}, and {need} must respond',
    effect: 'noted',
    caption: null,
  },
  relayed: {
    template: '{node:node} is not a replica of {key}, so it forwards the request to {to:node}',
    effect: 'noted',
    caption: '{node:node} was not a replica of {key}, so it forwarded the request to {to:node}',
  },
  writeQuorumReached: {
    template: '{have:nodes} acknowledged the write ({need} required)',
    summary: '{have:nodes} acknowledged the write, meeting the write quorum',
    effect: 'answered',
    decides: { topic: 'resurrection' },
    caption: '{have:nodes} had acknowledged the write, meeting the write quorum of {need}',
    holders: 'have',
  },
  sloppyWrite: {
    template: '{have:nodes} acknowledged the write ({need} required), with fallbacks for {replaced:nodes}',
    summary:
      '{have:nodes} acknowledged the write, meeting the write quorum, with {fallbacks:nodes} {counted}as {fallbacks?a fallback|fallbacks} for {replaced:nodes} (sloppy quorum)',
    effect: 'answered',
    holders: 'have',
    weakensAcknowledgement: true,
    decides: { topic: 'resurrection' },
    caption:
      '{have:nodes} had acknowledged the write, meeting the write quorum of {need}, with {fallbacks:nodes} {counted}as {fallbacks?a fallback|fallbacks} for {replaced:nodes} (sloppy quorum)',
  },
  siblingAdded: {
    template: 'the write is a sibling of {rivals}: {why}',
    summary: '{have:nodes} acknowledged the write ({quorum}). It became a sibling of {rivals}, because {why}',
    effect: 'answered',
    caption: null,
    holders: 'have',
  },
  readQuorumReached: {
    template: '{have:nodes} responded ({need} required)',
    summary: 'the read needed a quorum of {need}, and returned the latest versions known to {have:nodes}{flushing}',
    staleSummary: '{have:nodes} answered, meeting the read quorum of {need}{flushing}',
    effect: 'answered',
    caption: '{have:nodes} answered, meeting the read quorum of {need}{flushing}',
  },
  sloppyRead: {
    template: '{have:nodes} responded ({need} required), with fallbacks for {replaced:nodes}',
    summary:
      'the read met its quorum of {need} with {fallbacks:nodes} {counted}as {fallbacks?a fallback|fallbacks} for {replaced:nodes} (sloppy quorum){flushing}',
    effect: 'answered',
    weakensAcknowledgement: true,
    caption:
      '{have:nodes} had answered, meeting the read quorum of {need}, with {fallbacks:nodes} {counted}as {fallbacks?a fallback|fallbacks} for {replaced:nodes} (sloppy quorum){flushing}',
  },
  emptyFallback: {
    template: '{fallbacks:nodes} had no version of {key}',
    effect: 'noted',
    caption: null,
    isDrawn: false,
  },
  keyNotFound: {
    template: '{have:nodes} responded ({need} required): {key} was not found',
    summary: 'the read needed a quorum of {need}, and did not find {key} on {have:nodes}{flushing}',
    effect: 'answered',
    caption: '{have:nodes} did not have {key}, and the read quorum of {need} needed no other answer{flushing}',
  },
  refused: {
    template: '{node:node} rejected the request immediately: {why}',
    summary: '{node:node} rejected the request without attempting it: {why}',
    effect: 'refused',
    caption: '{node:node} rejected the request without trying it, because the quorum could not be met: {why}',
  },
  quorumTimedOut: {
    template: 'the quorum is {need}, and {missing:nodes} did not respond within {limit:time}',
    summary: 'the {request} needed a quorum of {need}, but {responders} responded{fallback}',
    effect: 'waited',
    caption: 'the {kind} quorum of {need} was not met: {responders} responded{fallback}',
  },
  stillFlushing: {
    template: '{node:node} had not flushed the write within {limit:time}, so it had not sent it to the other replicas',
    summary:
      '{node:node} was still flushing the write to its own disk, which a coordinator does before it contacts the other replicas',
    effect: 'waited',
    caption: '{node:node} gave up while it was still flushing the write to its own disk',
  },
  failureUndetected: {
    template:
      'the quorum is {need}, and {missing:nodes} did not respond within {limit:time}; fallbacks replace only ' +
      'nodes already marked down when a request starts',
    summary:
      'the {request} needed a quorum of {need}, but {responders} responded. It used no fallback, because it began before {missing:nodes} {missing?was|were} marked down, which takes {silence} of silence',
    effect: 'waited',
    caption:
      '{missing:nodes} did not respond, so the {kind} quorum of {need} was not met. No fallback took over, because {missing:nodes} had not been marked down when the request began',
  },
  tooFewFound: {
    template: 'the key was found on {have} of the {need} replicas required; a "not found" response does not count',
    summary: 'the key was found on only {have} of the {need} replicas required',
    effect: 'waited',
    caption: 'only {have} of the {need} replicas required had the key, and a "not found" response did not count',
  },
  markedDown: {
    template: '{node:each} marked {peer:each} down after {silence:time} without a response',
    effect: 'detected',
    caption: '{node:each} marked {peer:each} down after {silence:time} without a response',
    summary: '{node:each} marked {peer:each} down after at least {limit:time} without a response',
    prominence: 'background',
  },
  markedUp: {
    template: '{node:each} marked {peer:each} up again after {down:time}',
    effect: 'detected',
    caption: '{node:each} marked {peer:each} up again',
    prominence: 'minor',
  },
  fallbackWrite: {
    template: '{at:node} is chosen as a fallback for {home:node}, to store the write with a hint',
    summary: 'the write had gone to {at:node} as a fallback for {home:node} (sloppy quorum)',
    effect: 'stored',
    caption: '{at:node} took the place of {home:each} as a fallback (sloppy quorum)',
    prominence: 'major',
  },
  hintedHandoff: {
    route: 'hinted handoff',
    template: '{at:node} hands off {key} to its intended replica, {home:node}',
    summary: '{at:node} had kept {key} as a fallback, and sent it to {home:each} (hinted handoff)',
    effect: 'repaired',
    caption: '{at:node} sent {home:each} the version of {key} that it had kept as a hint (hinted handoff)',
  },
  readRepair: {
    route: 'read repair',
    template: '{peer:each} {peer?was|were} stale, so read repair sends {peer?it|them} the result of the read',
    summary: READ_REPAIR_SUMMARY,
    effect: 'repaired',
    caption:
      '{node:node} compared all the responses to the read, and sent the newest data to {peer:each} (read repair)',
  },
  ownReadRepair: {
    route: 'read repair',
    template: '{peer:node} was stale, so read repair stores the result of the read there',
    summary: READ_REPAIR_SUMMARY,
    effect: 'repaired',
    caption: null,
  },
  purged: {
    playTopic: 'tombstone removal',
    purgesTombstone: true,
    template: '{node:each} removed the tombstone of {key}: every primary had it, and the delete_mode delay has elapsed',
    summary: 'the tombstone for {key} was removed on {node:each} once every primary had it (delete_mode)',
    effect: 'dropped',
    caption:
      '{node:each} removed the tombstone of {key}, because every primary replica had it and the delete_mode delay had passed',
  },
  resurrected: {
    template: '{from:node} handed off {key} to {node:node} after the tombstone had been removed',
    summary:
      '{from:node} still held a value as a fallback, and handed it off to {node:node} after the tombstone was gone',
    effect: 'noted',
    decides: { topic: 'resurrection', explains: ['stale'] },
    caption:
      '{node:node} had already removed the tombstone of {key}, so the old hint from {from:node} revived the deleted value',
    prominence: 'major',
  },
  deleteLost: {
    template: 'the tombstone of {op:quote} does not replace {winner:command}, which it had not seen',
    summary:
      'a delete replaces only the values that its client has read, so {winner:command} survived as a sibling of the tombstone',
    effect: 'dropped',
    caption:
      '{node:each} kept {winner:quote} as a sibling of the tombstone, because the client of {op:quote} had not read that value',
  },
  removalLost: {
    template: '{item} is still in the sibling cart of {winner:command}',
    summary:
      'the cart of {winner:command} was a concurrent sibling that still had {item}, so the merged cart has it too',
    effect: 'dropped',
    caption: null,
  },
  compared: {
    route: 'anti-entropy',
    template: '{node:node} and {peer:node} compared Merkle trees and exchanged the differences (keys: {keys})',
    summary: '{node:node} and {peer:node} merged their data (anti-entropy)',
    effect: 'repaired',
    caption:
      '{node:node} compared Merkle trees with {peer:node}, and they exchanged the keys that differed (anti-entropy)',
  },
  restored: {
    template: '{node:each} recovered {node?its|their} data from disk (records: {records})',
    effect: 'noted',
    caption: '{node:each} loaded {node?its|their} data from disk',
  },
  readSent: captionOnly(
    'the coordinator, {node:node}, asked {places:nodes} for {key}, and waited for a quorum of {need}',
  ),
  contextRead: captionOnly(
    'to learn which versions the write replaces, the client first read {key}: {node:node} asked {places:nodes} for it',
  ),
  writeSent: captionOnly('{node:node} sent the write to {places:nodes}, and waited for a quorum of {need}'),
  versioned: captionOnly('{node:node} coordinated the write, and stored {change} with the version vector {vector}'),
  replicaStored: captionOnly('{node:each} stored the write as {change}'),
  hintStored: captionOnly('{node:each} stored {change} as a hint for {homes:nodes}'),
  readRepaired: captionOnly('{node:each} caught up by storing {change} (read repair)'),
  caughtUp: captionOnly('{node:each} caught up by storing {change}'),
  siblingsKept: {
    ...captionOnly('{node:each} kept {change} as siblings, because the version vectors did not order the writes'),
    prominence: 'major',
  },
  blindSiblingsKept: {
    ...captionOnly(
      '{node:each} kept {change} as siblings, because a write without the causal context of a read replaces nothing',
    ),
    prominence: 'major',
  },
  siblingsReplaced: captionOnly(
    '{node:each} replaced the siblings with {change}, because the new version descended from them all',
  ),
  latestKept: captionOnly(
    '{node:each} compared timestamps (last write wins), because a client had written {key} without reading the other value',
  ),
  crdtMerged: captionOnly(
    '{node:each} merged the concurrent updates by the rules of the data type, which gave {change}',
  ),
  selfRepaired: captionOnly('{node:node} found its own version stale, and stored {change} (read repair)'),
  hintApplied: captionOnly('{node:each} caught up by storing {change} from the hint (hinted handoff)'),
  hintRedundant: captionOnly('{node:each} already had the version that was handed off'),
});
