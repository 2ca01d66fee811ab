import { captionOnly, defineRules } from '../../sim/explanation-rules.ts';

export const rules = defineRules({
  logged: { effect: 'noted', template: '{node:node} logged {text:code}', prominence: 'major', isDrawn: true },
  asked: captionOnly(
    '{node:node} sent {message:code} to {of:nodes}, and waited for {need} of them to answer',
    'waited',
  ),
  received: captionOnly('{node:each} received {message:code} from {from:node}, and stored {change}'),
  collected: {
    effect: 'answered',
    template: '{node:node} had the {have?answer|answers} of {have:nodes} to {message:code}, and went on',
    summary: '{node:node} went by the {have?answer|answers} of {have:nodes} to {message:code}',
    isDrawn: false,
  },
  returned: {
    effect: 'answered',
    template: '{verb:code} returned {value:value} on {node:node}',
  },
  acknowledged: {
    effect: 'answered',
    template: '{verb:code} returned on {node:node}, which acknowledged the write',
  },
  compared: {
    effect: 'refused',
    template: '{verb:code} returned false on {node:node}',
    summary: '{verb:code} returned false on {node:node}',
  },
  refused: {
    effect: 'refused',
    template: '{verb:code} threw Refused on {node:node}, with the reason {text:code}',
    summary: '{verb:code} threw Refused on {node:node}, with the reason {text:code}',
  },
  stopped: {
    effect: 'refused',
    template: 'the code on {node:node} stopped with {text:code}',
    summary: 'the code on {node:node} stopped with {text:code}',
    prominence: 'major',
  },
});
