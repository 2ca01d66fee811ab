import { EXPLAINS_WINNING_VALUE } from '../../protocols/last-write-wins.ts';
import { captionOnly, defineRules } from '../../sim/explanation-rules.ts';

/** Templates for the explanations that COPS data centres record. */
export const rules = defineRules({
  wrote: {
    effect: 'answered',
    template: '{node:node} stored the write at Lamport time {time} and acknowledged it locally. It depends on {after}',
    summary: '{node:node} acknowledged the write locally; replication is asynchronous',
    caption: '{node:node} stored the write at Lamport time {time}, and replied before replicating it',
  },
  local: {
    effect: 'answered',
    template: '{node:node} answered from its local replica without contacting another data centre',
    summary: '{node:node} answered from its local replica without contacting another data centre',
  },
  waitingForDependencies: {
    effect: 'waited',
    template:
      '{node:node} received {key} but holds it back: it depends on {missing} at time {time}, which has not arrived from {origin:node}',
    summary: '{node:node} had received the write but held it back: it depends on a write to {missing} that had not arrived yet',
    caption:
      '{node:each} received the write to {key} but held it back, because it depended on a write to {missing} that had not arrived from {origin:node}',
  },
  madeVisible: {
    effect: 'stored',
    template: '{node:node} makes {key} visible: all its dependencies are satisfied',
    caption: null,
  },
  olderWriteIgnored: {
    ...EXPLAINS_WINNING_VALUE,
    effect: 'dropped',
    template:
      '{node:each} ignored the write to {key} at time {time} from {origin:node}: {node?it has|they have} one at time {held} from ' +
      '{winner:node}. The higher Lamport time wins, and node order breaks ties',
    summary: '{node:each} kept the other value, which is later in Lamport timestamp order',
    caption:
      '{node:each} ignored the write to {key} from {origin:node} (Lamport time {time}), because the one from {winner:node} (time {held}) came later in the order (last writer wins)',
  },
  dependenciesChecked: captionOnly('{node:each} checked that no dependency was missing, and made {change} visible'),
  storedLocally: {
    ...captionOnly(
      '{node:node} stored {change} at Lamport time {time}, and replied before replicating it. The write depended on {after}',
      'answered',
    ),
    replaces: ['wrote'],
  },
});
