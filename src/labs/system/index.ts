import { Problem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import { clientRules, clientTimers, createClientLibrary } from '../../protocols/client-library.ts';
import type { Outcome } from '../../sim/process.ts';
import { alternativesOnOtherNodes, standardOperations } from '../../systems/helpers.ts';
import { LEARNER_SYSTEM, type OperationCall, type OperationSpec, type System } from '../../systems/index.ts';
import type { Engine, Verb } from '../runtime/types.ts';
import { defectOf, inspect, PROCESS, probeCopy } from './inspect.ts';
import { describe, type Request } from './messages.ts';
import { LearnerNode, SETTLE_US, timers } from './node.ts';
import { rules } from './rules.ts';

const CLIENT_TIMEOUT_US = 1_000_000;

/** A client sends each request to one node, and never retries. */
const client = createClientLibrary<Request, Outcome, object, object>({
  server: PROCESS,
  callTimeouts: {},
  session: () => ({}),
  timeoutUs: () => CLIENT_TIMEOUT_US,
  isRetryable: () => false,
  errorText: (reason) => (reason === 'clientTimeout' ? 'no reply within 1 s' : `connection ${reason}`),
  message: ({ request }) => request,
  handleReply: (reply) => ({ ...reply }),
  targets: (_request, home) => [home],
});

/** How `hunt` writes to a store that has no `set`. */
const WRITE_TEMPLATES: Partial<Record<Verb, string>> = { add: 'add {key} 1', cas: 'cas {key} none {value}' };

function buildRequest(verb: Verb, { key = '', value = '', expected }: OperationCall): Request | Problem {
  if (verb === 'add' && !/^[+-]?\d{1,15}$/.test(value))
    return new Problem(`"${clipInput(value)}" is not a whole number`, 'for example: add x 3');
  const args = { read: [key], set: [key, value], add: [key, Number(value)], cas: [key, expected ?? null, value] };
  return { kind: 'request', verb, args: args[verb] };
}

/** Makes a learner's file a system like the others. */
export function createLearnerSystem(engine: Engine): System {
  const { verbs, file } = engine;
  const toOperation = (verb: Verb): OperationSpec => {
    const registerTemplate = verbs.includes('set') ? undefined : WRITE_TEMPLATES[verb];
    return {
      ...standardOperations[verb],
      help: `call the function ${verb} on one node`,
      buildRequest: (call) => buildRequest(verb, call),
      ...(registerTemplate === undefined ? {} : { registerTemplate }),
    };
  };
  return {
    name: LEARNER_SYSTEM,
    title: file,
    version: '',
    tagline: 'your own code',
    verbs,
    modelNotes: [
      `Every node runs ${file}. A client sends each request to one node, and waits 1 s for the reply. \`show\` displays the disks, and \`settle\` lets timers run for 2 s.`,
      'Not modelled: duplicated messages, the loss of a disk, changes of membership.',
    ],
    hasLeader: false,
    options: [],
    operations: verbs.map(toOperation),
    guarantees: [],
    configurations: [],
    rules: [...Object.values(rules), ...Object.values(clientRules)],
    program: {
      // Without a connection that outlasts it, a partition drops messages instead of holding them until `heal`.
      processes: [{ name: PROCESS, process: new LearnerNode(engine), timers, silenceUs: 0 }],
      client: { name: 'client', process: client, timers: clientTimers },
      periodUs: SETTLE_US,
      describe,
      compactLabels: { flushed: null },
    },
    configure: (_options, names) => ({ names }),
    inspect,
    probeCopy,
    identifiesWritesByValue: true,
    printRule: rules.logged,
    defectOf: (machine) => defectOf(machine)?.text,
    alternatives: alternativesOnOtherNodes,
  };
}
