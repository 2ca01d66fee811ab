import { clientRules, clientTimers } from '../../protocols/client-library.ts';
import { DottedCrdt } from '../../protocols/crdt.ts';
import { crdtMergeExplanations } from '../../protocols/crdt-merge-explanations.ts';
import { meshRules } from '../../protocols/mesh-replication.ts';
import { SYSTEM_CATALOG } from '../catalog.ts';
import type { System } from '../system.ts';
import { activeActiveClient } from './client.ts';
import { readValue } from './data-types.ts';
import { describeMessage, inspect } from './inspect.ts';
import { operations } from './operations.ts';
import { probeCopy } from './probe.ts';
import { rules } from './rules.ts';
import { server } from './server.ts';
import { activeActiveTimers } from './types.ts';

/**
 * Redis Enterprise with Active-Active geo-distribution, which merges concurrent writes with CRDTs.
 */
export const redisActiveActive: System = {
  ...SYSTEM_CATALOG['redis-active-active'],
  modelNotes: [
    'Modelled on the documentation of Active-Active databases in Redis Enterprise 7.22 (open-source Redis does ' +
      'not merge writes). Each node is an instance of the database in a separate region. It responds immediately ' +
      'and replicates to the others asynchronously. After a partition heals, the instances exchange the updates ' +
      'they missed.',
    "A counter is the sum of every instance's increments. `delete` and `set` remove only the increments that " +
      'their instance has observed (Redis documents this for `DEL`, “observed remove in counter value”; the ' +
      'model assumes it for `SET`). Sets are add-wins: an instance can remove only the additions it has ' +
      'observed. Between concurrent string writes, the later wall-clock timestamp wins, but a write always ' +
      'replaces one that its instance had already received. If a key is given two types concurrently, the first ' +
      "instance's type wins; Redis documents this only for JSON.",
    "If a client's local instance is down, it connects to the next one. Not modelled: hashes, lists, sorted " +
      'sets, expiry, causal consistency, the internals of a region (shards, replicas, `WAIT`), garbage ' +
      'collection of tombstones, counters longer than 15 digits.',
  ],
  hasLeader: false,
  writeOrder: () => ({
    replacement:
      'its instance already had that value, and timestamps decide only between writes that have not seen each other',
  }),
  options: [
    {
      name: 'timeout',
      on: ['use', 'set', 'read', 'delete', 'add', 'append', 'remove'],
      values: 'duration',
      help: 'client timeout',
    },
  ],
  operations,
  guarantees: [
    { model: 'read-your-writes', with: '', unless: 'powerloss', requiresStickyClients: true },
    { model: 'monotonic-reads', with: '', unless: 'powerloss skew drift', requiresStickyClients: true },
  ],
  guaranteeException:
    'A delete is an exception to monotonic reads. It removes only the writes that its instance has received, so a concurrent write that one of them had hidden can show again.',
  rules: [
    ...Object.values(rules),
    ...Object.values(crdtMergeExplanations),
    ...Object.values(meshRules),
    ...Object.values(clientRules),
  ],
  program: {
    processes: [{ name: 'redis', process: server, timers: activeActiveTimers }],
    client: { name: 'client', process: activeActiveClient, timers: clientTimers },
    periodUs: 1_000_000,
    describe: describeMessage,
    decodeValues: (part) => (part instanceof DottedCrdt ? { value: readValue(part) } : undefined),
  },
  configure: () => ({}),
  inspect,
  probeCopy,
  configurations: [{ with: '', usually: 'PA/EL' }],
};
