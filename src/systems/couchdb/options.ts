import { majoritySize } from '../../core/majority.ts';
import { QUORUM_LEVELS, replicasRequired } from '../../protocols/quorum/consistency-levels.ts';
import type { OperationCall, OptionSpec, Options } from '../system.ts';
import type { CouchConfig } from './types.ts';

const READS = ['read', 'conflicts'];

export const options: readonly OptionSpec[] = [
  {
    name: 'rev',
    aliases: ['_rev'],
    on: ['set', 'delete', 'resolve'],
    values: 'text',
    help: 'the revision to update; defaults to the one this client last saw',
  },
  { name: 'conflicts', on: ['read'], values: 'boolean', help: 'also list the conflicting revisions' },
  {
    name: 'cluster',
    on: ['use'],
    values: 'boolean',
    default: 'false',
    selectsTopology: true,
    help: 'form one cluster that replicates automatically, instead of independent databases',
  },
  {
    name: 'q',
    on: ['use'],
    values: 'integer',
    range: [1, 256],
    default: '2',
    help: 'shards of a database, in a cluster',
  },
  {
    name: 'n',
    on: ['use'],
    values: 'integer',
    range: [1, 100],
    default: '3',
    help: 'replicas of each document, in a cluster',
  },
  {
    name: 'r',
    on: ['use', 'read', 'conflicts'],
    values: 'integer',
    range: [1, 100],
    ranWith: matchQuorum('r'),
    help: 'replicas that must agree on a read, only with cluster=true; default a majority',
  },
  {
    name: 'w',
    on: ['use', 'set', 'delete', 'resolve'],
    values: 'integer',
    range: [1, 100],
    ranWith: matchQuorum('w'),
    help: 'replicas that must acknowledge a write, only with cluster=true; default a majority. Fewer gives 202 Accepted',
  },
  {
    name: 'level',
    on: ['use', 'read', 'conflicts', 'set', 'delete', 'resolve'],
    values: QUORUM_LEVELS,
    ranWith: matchQuorum('level'),
    help: 'sets both r and w, only with cluster=true',
  },
  {
    name: 'timeout',
    on: ['use', 'set', 'read', 'delete', 'conflicts', 'resolve', 'replicate'],
    values: 'duration',
    help: 'client timeout (curl --max-time)',
  },
];

/** The r or w that an operation asks for. Undefined leaves it to the server. */
export function requestedQuorum({ verb, options: given }: OperationCall, n: number): number | undefined {
  const count = given[READS.includes(verb) ? 'r' : 'w'];
  return count === undefined ? replicasRequired(given['level'], n) : Number(count);
}

/**
 * Builds the test of whether an operation ran with `name=value`. In a cluster it compares numbers of replicas, so with
 * n=3, a read without options ran with both `r=2` and `level=quorum`.
 */
function matchQuorum(name: 'r' | 'w' | 'level'): NonNullable<OptionSpec['ranWith']> {
  return (value, call, config) => {
    const { cluster, n } = config as CouchConfig;
    // Independent databases have no quorums, so there an option matches only as it was given.
    if (!cluster) return call.options[name] === value;

    const actual = requestedQuorum(call, n) ?? majoritySize(n);
    const named = replicasRequired(value, n) ?? Number(value);
    // The coordinator caps r at n, but not w.
    return READS.includes(call.verb) ? Math.min(actual, n) === Math.min(named, n) : actual === named;
  };
}

export function configure(settings: Options, names: readonly string[]): CouchConfig {
  const cluster = settings['cluster'] === 'true';
  const n = Math.min(Number(settings['n'] ?? '3'), names.length);
  // The default quorum is a majority (mem3:quorum).
  const quorum = majoritySize(n);
  const [r, w] = [Number(settings['r'] ?? quorum), Number(settings['w'] ?? quorum)];
  return { cluster, q: Number(settings['q'] ?? '2'), n, r, w, names };
}
