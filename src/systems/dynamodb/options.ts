import { Problem } from '../../core/problem.ts';
import type { OptionSpec, Options } from '../system.ts';
import { PARTITION_PROCESSES } from './partitions.ts';
import type { DdbConfig } from './types.ts';

const WRITES = ['set', 'delete', 'cas', 'add'] as const;

export const options: readonly OptionSpec[] = [
  {
    name: 'ConsistentRead',
    aliases: ['level'],
    on: ['use', 'read'],
    values: ['true', 'false'],
    valueAliases: { strong: 'true', eventual: 'false' },
    default: 'false',
    help: 'true: a strongly consistent read from the leader. false: an eventually consistent read from the local replica, which may be stale',
  },
  {
    name: 'global',
    on: ['use'],
    values: ['none', 'MREC', 'MRSC'],
    default: 'none',
    selectsTopology: true,
    help: 'make the nodes regions of a global table with eventual (MREC) or strong (MRSC) consistency; otherwise they are zones of one region',
  },
  {
    name: 'partitions',
    on: ['use'],
    values: 'integer',
    range: [1, PARTITION_PROCESSES.length],
    default: '1',
    help: 'number of table partitions, each with its own leader and lease',
  },
  {
    name: 'max_attempts',
    on: ['use', 'read', ...WRITES],
    values: 'integer',
    range: [1, 20],
    default: '1',
    help: 'maximum attempts for a request that fails with a server error, write conflict, connection error or timeout; real SDKs default to 3 or more',
  },
  { name: 'timeout', on: ['use', 'read', ...WRITES], values: 'duration', help: 'client timeout' },
];

/**
 * Amazon publishes neither the lease duration nor the election timeout. The timeout must exceed the
 * lease even if a tick immediately follows the leader's last message.
 */
const LEASE_US = 2_000_000;
const TICK_US = 200_000;
const ELECTION_TICKS = 12;

export function configure(settings: Options, names: readonly string[]): DdbConfig | Problem {
  const global = (settings['global'] ?? 'none') as DdbConfig['global'];
  if (global === 'MRSC' && names.length !== 3)
    return new Problem(
      'a global table with multi-Region strong consistency has exactly three regions',
      'use dynamodb a b c global=MRSC',
    );
  const partitions = Number(settings['partitions'] ?? '1');
  if (global === 'MREC' && partitions > 1)
    return new Problem(
      'with global=MREC each node is a whole region, and its partitions are not simulated',
      'remove either global= or partitions=',
    );
  return {
    global,
    partitions,
    leaseUs: LEASE_US,
    preVote: true,
    electionTicks: ELECTION_TICKS,
    tickUs: TICK_US,
    leaseReads: false,
    bug: 'none',
  };
}
