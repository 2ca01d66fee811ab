import { clientRules, clientTimers } from '../../protocols/client-library.ts';
import { meshRules } from '../../protocols/mesh-replication.ts';
import { SYSTEM_CATALOG } from '../catalog.ts';
import type { System } from '../system.ts';
import { copsClient } from './client.ts';
import { describeMessage, inspect } from './inspect.ts';
import { operations, options } from './operations.ts';
import { probeCopy } from './probe.ts';
import { rules } from './rules.ts';
import { server } from './server.ts';
import { copsTimers, SERVER } from './types.ts';

/**
 * COPS: a causally consistent store that stays available during partitions and never exposes a
 * write before its dependencies.
 */
export const cops: System = {
  ...SYSTEM_CATALOG.cops,
  modelNotes: [
    'Modelled on the COPS paper (Lloyd et al., *Don’t Settle for Eventual*, 2011). Each node is a data centre ' +
      'with a full replica and its own clients. Reads and writes are local and return immediately. A write ' +
      'carries its dependencies: the client’s previous write and everything the client has read since. Another ' +
      'data centre makes the write visible only after all its dependencies. If two writes to a key conflict, the ' +
      'higher Lamport timestamp wins everywhere. This gives causal+ (`check causal-convergent`). `check causal` tests ' +
      'causal memory, which such a conflict can violate.',
    'A client has a separate context at each data centre. If it moves (`@b`), its writes at `a` may not be visible at `b` yet.',
    'Not modelled: several servers in one data centre, get transactions (COPS-GT), conflict handlers, garbage collection.',
  ],
  hasLeader: false,
  writeOrder: () => ({ insteadOfClocks: 'COPS orders writes by Lamport time, which is a counter, not by clocks' }),
  rejoinDelayUs: 5000,
  options,
  operations,
  guarantees: [{ model: 'causal-convergent', with: '', requiresStickyClients: true }],
  rules: [...Object.values(rules), ...Object.values(meshRules), ...Object.values(clientRules)],
  program: {
    processes: [{ name: SERVER, process: server, timers: copsTimers }],
    client: { name: 'client', process: copsClient, timers: clientTimers },
    periodUs: 500_000,
    describe: describeMessage,
  },
  configure: () => ({}),
  inspect,
  probeCopy,
  // A client that moves to another data centre loses causal consistency.
  alternatives: () => [],
  configurations: [{ with: '', usually: 'PA/EL' }],
};
