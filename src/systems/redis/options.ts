import { majoritySize } from '../../core/majority.ts';
import { isProblem, Problem } from '../../core/problem.ts';
import { parseDurationOption, parseMillisOption, refuseTtlOnDeletion } from '../helpers.ts';
import type { OptionSpec, Options } from '../system.ts';
import { SHARD_COUNT } from './hash-slots.ts';
import type { RedisConfig } from './types.ts';

export const options: readonly OptionSpec[] = [
  {
    name: 'wait',
    on: ['use', 'set', 'delete', 'cas', 'add'],
    values: 'integer',
    range: [0, 1000],
    help: 'after a write, wait up to timeout= for this many replicas to acknowledge it; the reply says how many did',
  },
  {
    name: 'ttl',
    on: ['cas'],
    values: 'duration',
    checkEffect: refuseTtlOnDeletion,
    help: 'the key expires after this time (PX), by the wall clock of whichever server is asked',
  },
  {
    name: 'min-replicas-to-write',
    aliases: ['min-slaves-to-write'],
    on: ['use', 'config'],
    values: 'integer',
    range: [0, 1000],
    default: '0',
    help: 'the master rejects writes if it is in contact with fewer replicas than this',
  },
  {
    name: 'min-replicas-max-lag',
    aliases: ['min-slaves-max-lag'],
    on: ['use', 'config'],
    values: 'text',
    default: '10',
    help: 'seconds without an acknowledgement before a replica stops counting towards min-replicas-to-write',
  },
  {
    name: 'appendonly',
    on: ['use', 'config'],
    values: 'boolean',
    impliedDefault: (settings) => String(settings['appendfsync'] !== undefined),
    help: 'log every write to the append-only file so that it can survive a restart (off unless appendfsync= is set)',
  },
  {
    name: 'appendfsync',
    on: ['use', 'config'],
    values: ['everysec', 'always', 'no'],
    impliedDefault: () => 'everysec',
    note: (settings) =>
      settings['appendonly'] === undefined
        ? 'Real Redis also needs `appendonly yes`; here appendfsync implies it.'
        : undefined,
    help: 'when to fsync the append-only file: every second (everysec), before each reply (always) or when the operating system decides (no)',
  },
  {
    name: 'sentinel',
    on: ['use'],
    values: 'boolean',
    default: 'false',
    selectsTopology: true,
    help: 'run a Sentinel on each node for automatic failover',
  },
  {
    name: 'quorum',
    on: ['use', 'config'],
    values: 'integer',
    range: [1, 1000],
    help: 'number of Sentinels that must agree that the master is down (a majority by default); the failover itself always needs a majority vote',
  },
  {
    name: 'down-after-milliseconds',
    on: ['use', 'config'],
    values: 'text',
    default: '30000',
    isTimeLimit: true,
    help: 'time without a valid reply before a Sentinel considers a server down',
  },
  {
    name: 'failover-timeout',
    on: ['use', 'config'],
    values: 'text',
    default: '180000',
    isTimeLimit: true,
    help: 'in milliseconds; the limit for promoting a replica. A failover is retried after twice this time',
  },
  {
    name: 'cluster-enabled',
    aliases: ['cluster'],
    on: ['use'],
    values: 'boolean',
    selectsTopology: true,
    groupsNodes: (value) => value === 'true',
    help: 'Redis Cluster: the first three nodes are masters with a third of the hash slots each, and the next three are their replicas',
  },
  {
    name: 'cluster-node-timeout',
    on: ['use', 'config'],
    values: 'text',
    default: '15000',
    isTimeLimit: true,
    help: 'milliseconds without contact before a cluster master is failed over, and before an isolated master stops serving',
  },
  {
    name: 'cluster-replica-validity-factor',
    aliases: ['cluster-slave-validity-factor'],
    on: ['use', 'config'],
    values: 'integer',
    range: [0, 1_000_000],
    default: '10',
    help: 'a replica does not seek election if it lost its master more than this many node timeouts (plus one, plus 10 s) ago; 0 disables the check',
  },
  {
    name: 'cluster-require-full-coverage',
    on: ['use', 'config'],
    values: ['yes'],
    valueAliases: { true: 'yes', on: 'yes' },
    default: 'yes',
    help: 'the cluster serves no keys while any hash slot has no working master; only yes is simulated',
    hidden: true,
    remedy: 'only yes is simulated; with no, a real cluster keeps serving the hash slots that have a working master',
  },
  {
    name: 'takeover',
    on: ['failover'],
    values: 'boolean',
    help: "in a Redis Cluster, the replica named with @ takes its master's hash slots without a vote (CLUSTER FAILOVER TAKEOVER)",
  },
  {
    name: 'direct',
    on: ['failover'],
    values: 'boolean',
    help: 'send FAILOVER to the server even if there are Sentinels, which are not told about it',
  },
  {
    name: 'timeout',
    on: ['use', 'set', 'read', 'delete', 'cas', 'add', 'replicaof', 'failover'],
    values: 'duration',
    help: 'client timeout; with wait=, the timeout of WAIT',
  },
];

export function configure(settings: Options, names: readonly string[]): RedisConfig | Problem {
  const downAfterUs = parseMillisOption('down-after-milliseconds', settings['down-after-milliseconds'] ?? '30000');
  if (isProblem(downAfterUs)) return downAfterUs;
  const failoverTimeoutUs = parseMillisOption('failover-timeout', settings['failover-timeout'] ?? '180000');
  if (isProblem(failoverTimeoutUs)) return failoverTimeoutUs;
  const maxLagUs = parseDurationOption('min-replicas-max-lag', settings['min-replicas-max-lag'] ?? '10', 's');
  if (isProblem(maxLagUs)) return maxLagUs;
  const nodeTimeoutUs = parseMillisOption('cluster-node-timeout', settings['cluster-node-timeout'] ?? '15000');
  if (isProblem(nodeTimeoutUs)) return nodeTimeoutUs;
  const cluster = settings['cluster-enabled'] === 'true';
  if (cluster && (names.length < SHARD_COUNT || names.length > 2 * SHARD_COUNT || settings['sentinel'] === 'true'))
    return new Problem(
      'a simulated Redis Cluster needs three to six nodes and no Sentinels',
      'type use redis nodes=6 cluster-enabled=yes',
    );
  const fsync = settings['appendfsync'] ?? 'everysec';
  const appendOnly = settings['appendonly'] ?? String(settings['appendfsync'] !== undefined);
  return {
    minReplicas: Number(settings['min-replicas-to-write'] ?? '0'),
    maxLagUs,
    names,
    cluster,
    nodeTimeoutUs,
    replicaValidityFactor: Number(settings['cluster-replica-validity-factor'] ?? '10'),
    fsync: appendOnly === 'true' ? (fsync as RedisConfig['fsync']) : 'none',
    sentinel: settings['sentinel'] === 'true',
    downAfterUs,
    failoverTimeoutUs,
    quorum: Number(settings['quorum'] ?? majoritySize(names.length)),
  };
}
