import { captionOnly, defineRules } from '../../sim/explanation-rules.ts';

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
    summary: '{have:nodes} acknowledged the write, which met the write quorum',
    effect: 'answered',
    decides: { topic: 'resurrection' },
    caption: '{have:nodes} had acknowledged the write, which met the write quorum of {need}',
  },
  readQuorumReached: {
    template: '{have:nodes} responded ({need} required)',
    summary: 'the read needed a quorum of {need}, and returned the latest versions known to {have:nodes}',
    effect: 'answered',
    caption: '{have:nodes} had answered, which met the read quorum of {need}',
  },
  refused: {
    template: '{node:node} rejected the request immediately: {why}',
    summary: '{node:node} rejected the request without attempting it: {why}',
    effect: 'refused',
    caption: '{node:node} rejected the request without trying it, because the quorum could not be met: {why}',
  },
  quorumTimedOut: {
    template: 'the quorum is {need}, and {missing:nodes} did not respond within {limit:time}',
    summary: 'the quorum was not met because {missing:nodes} did not respond',
    effect: 'waited',
    caption: 'the quorum of {need} was not met, because {missing:nodes} did not respond',
  },
  failureUndetected: {
    template:
      'the quorum is {need}, and {missing:nodes} did not respond within {limit:time}; fallbacks replace only ' +
      'nodes already marked down when a request starts',
    summary:
      '{missing:nodes} did not respond, and no fallback took over: a node is marked down only after about ' +
      '{silence:time} without a response',
    effect: 'waited',
    caption:
      '{missing:nodes} did not respond, so the quorum of {need} was not met. No fallback took over, because that needs a node to be marked down first',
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
  },
  markedUp: {
    template: '{node:each} marked {peer:each} up again after {down:time}',
    effect: 'detected',
    caption: '{node:each} marked {peer:each} up again',
    prominence: 'minor',
  },
  fallbackWrite: {
    template: '{at:node} acts as a fallback for {home:node} and stores the write with a hint',
    summary: '{at:node} stored the write as a fallback for {home:node}, which was unreachable (sloppy quorum)',
    effect: 'stored',
    caption: '{at:node} took the place of {home:node} as a fallback (sloppy quorum)',
    prominence: 'major',
  },
  hintedHandoff: {
    template: '{at:node} hands off {key} to its intended replica, {home:node}',
    summary: '{home:node} received the write later from {at:node} (hinted handoff)',
    effect: 'repaired',
    caption: '{at:node} sent {home:node} the write that it had kept as a hint (hinted handoff)',
  },
  readRepair: {
    template: '{peer:each} {peer?was|were} stale, so read repair sends {peer?it|them} the result of the read',
    effect: 'repaired',
    caption: '{peer:each} had returned a stale version, so the coordinator sent back the merged result (read repair)',
  },
  purged: {
    purgesTombstone: true,
    template: '{node:each} removed the tombstone of {key}: every primary had it, and the delete_mode delay has elapsed',
    summary: 'the tombstone for {key} was removed on {node:each} once every primary had it (delete_mode)',
    effect: 'dropped',
    caption: '{node:each} removed the tombstone of {key}, because every primary replica had it and the delete_mode delay had passed',
  },
  resurrected: {
    template: '{from:node} handed off {key} to {node:node} after the tombstone had been removed',
    summary: '{from:node} still held a value as a fallback, and handed it off to {node:node} after the tombstone was gone',
    effect: 'noted',
    decides: { topic: 'resurrection', explains: ['stale'] },
    caption: '{node:node} had already removed the tombstone of {key}, so the old hint from {from:node} revived the deleted value',
    prominence: 'major',
  },
  compared: {
    template: '{node:node} and {peer:node} compared Merkle trees and exchanged the differences (keys: {keys})',
    summary: '{node:node} and {peer:node} compared and merged their data (anti-entropy)',
    effect: 'repaired',
    caption: '{node:node} compared Merkle trees with {peer:node}, and they exchanged the keys that differed (anti-entropy)',
  },
  restored: {
    template: '{node:each} recovered {node?its|their} data from disk (records: {records})',
    effect: 'noted',
    caption: '{node:each} loaded {node?its|their} data from disk',
  },
  readSent: captionOnly(
    'as the coordinator, {node:node} asked the replicas of {key} ({places:nodes}) for their versions, and waited for {need} of them',
  ),
  writeSent: captionOnly('{node:node} sent the write to the replicas ({places:nodes}), and waited for {need} of them'),
  versioned: captionOnly('{node:node} coordinated the write, and stored {change} with the version vector {vector}'),
  replicaStored: captionOnly('{node:each} stored {change} and acknowledged the write'),
  hintStored: captionOnly('{node:each} stored {change} as a hint for {homes:nodes}, and acknowledged the write'),
  caughtUp: captionOnly('{node:each} caught up by storing {change}'),
  siblingsKept: captionOnly('{node:each} kept {change} as siblings, because the writes had not seen each other'),
  siblingsReplaced: captionOnly('{node:each} replaced the siblings with {change}, because that write had seen them all'),
  latestKept: captionOnly('{node:each} had concurrent writes to {key}, and chose the one with the later timestamp (last write wins)'),
  crdtMerged: captionOnly('{node:each} merged the concurrent updates by the rules of the data type, which gave {change}'),
  selfRepaired: captionOnly('{node:node} found its own version stale, and stored {change} (read repair)'),
  hintApplied: captionOnly('{node:each} caught up by storing {change} from the hint'),
  hintRedundant: captionOnly('{node:each} already had the write in the hint'),
});
