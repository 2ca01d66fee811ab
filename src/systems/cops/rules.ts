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
  overtook: {
    effect: 'noted',
    template: '{node:node} had seen {loser:command} at Lamport time {seen}, and stamped the write {time}',
    decisionSummary:
      '{node:node} had seen {loser:command}, with Lamport time {seen}, so it gave {op:command} a higher one, {time}',
    decides: { topic: 'last-write-wins', explains: ['ok'], sharedFact: 'winningTimestamp' },
    comesFirst: true,
    caption: null,
  },
  local: {
    effect: 'answered',
    template: '{node:node} answered from its local replica without contacting another data centre',
    summary: '{node:node} answered without contacting another data centre',
    staleSummary:
      '{node:node} answered without contacting another data centre. COPS does not promise that a read is up to date, only that it respects causal order while clients stay at one data centre',
  },
  moved: {
    effect: 'answered',
    template: 'the client had been at {other:node}, but has a separate context at each data centre',
    staleSummary:
      '{node:node} answered without contacting another data centre. The client had also used {other:node}, and COPS guarantees causal consistency only for a client that stays at one data centre',
    caption: null,
    isDrawn: false,
  },
  waitingForDependencies: {
    effect: 'waited',
    template:
      '{node:node} received {key} but holds it back: it depends on {missing} at time {time} from {origin:node}, which is not visible yet',
    summary:
      '{node:node} had received the write but held it back: it depends on a write to {missing} that was not visible there yet',
    caption:
      '{node:each} received the write to {key} but held it back, because it depended on a write to {missing} from {origin:node} that was not visible there yet',
    prominence: 'major',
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
      '{node:each} discarded the write to {key} at Lamport time {time} in favour of {winner:command}, at time {held}: {why}',
    summary: '{node:each} kept {winner:command} instead, by last-write-wins: {why}',
    caption:
      '{node:each} kept {winner:quote} (Lamport time {held}) rather than {op:quote} (Lamport time {time}), by last-write-wins: {why}',
    decisionSummary: 'last-write-wins chose {winner:command} over {op:command}: {why}',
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
