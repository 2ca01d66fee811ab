import { captionOnly, defineRules } from '../../sim/explanation-rules.ts';

/** Templates for the explanations that Active-Active instances record. */
export const rules = defineRules({
  local: {
    template: '{node:node} answered from its own memory',
    summary: '{node:node} answered without contacting another instance',
    effect: 'answered',
    caption: '{node:node} answered from its own memory, without contacting another instance',
  },
  wrote: {
    template: '{node:node} updated {key} in memory and acknowledged the write; replication is asynchronous',
    summary: '{node:node} acknowledged the write locally; replication is asynchronous',
    effect: 'answered',
    caption: null,
  },
  deleted: {
    template:
      '{node:node} removed the writes to {key} that it had seen and acknowledged the delete; replication is asynchronous',
    summary: '{node:node} acknowledged the delete locally; replication is asynchronous',
    effect: 'answered',
    caption: '{node:node} removed the writes to {key} that it had seen, and replied before replicating the deletion',
  },
  deleteLost: {
    template: '{key} survives: {op:quote} had not seen {winner:command}',
    summary:
      'a delete removes only the writes that it has seen, and {op:quote} had not seen {winner:command}, which survived the merge',
    effect: 'dropped',
    caption: null,
  },
  typeLost: {
    template: '{op:quote} is hidden by {winner:command}, which gave {key} another type on an instance with a lower id',
    summary:
      '{winner:command} had concurrently made {key} a {type}, and the type on the instance that is listed first wins',
    effect: 'dropped',
    caption: null,
  },
  merged: {
    template: '{node:each} merged the updates to {key} from {from:node}',
    effect: 'repaired',
    caption: null,
  },
  reset: {
    template: 'a reset ({by}) removes only the increments it had observed; the others total {rest}',
    summary: 'the counter was reset ({by}), but increments that the reset had not observed still count: {rest}',
    effect: 'answered',
    caption: 'the reset had removed only the increments that it had seen, and the others added up to {rest}',
  },
  typeConflict: {
    template:
      '{key} was written concurrently as a string and as a set: the instance with the lower id wins, so it is a {type}',
    summary:
      'one instance made {key} a string and another made it a set; the instance listed first wins, so it is a {type}',
    effect: 'answered',
    caption:
      'the key {key} had been written concurrently as a string and as a set. The instance listed first won, which made it a {type}',
  },
  invalidAmount: {
    template: '{node:node} refused INCRBY, because "{amount}" is not an integer of up to 15 digits',
    summary: 'INCRBY adds a number, and "{amount}" is not an integer of up to 15 digits',
    effect: 'refused',
  },
  refused: {
    template: '{name} cannot be applied to the value of {key} on {node:node} ({held})',
    summary: '{name} cannot be applied to the value of {key} ({held})',
    effect: 'refused',
    caption: '{node:node} could not apply {name} to the value of {key}, which was {held}',
  },
  applied: {
    ...captionOnly('{node:node} stored {change} in memory, and replied before replicating it', 'answered'),
    replaces: ['deleted'],
  },
  replicated: captionOnly('{node:each} received the update from {from:node} and stored {change}'),
  concurrentMerged: captionOnly(
    '{node:each} merged the update to {key} from {from:node} with a concurrent one, {how}',
    'repaired',
  ),
});
