import { isProblem, Problem } from '../../core/problem.ts';
import { formatCount } from '../../core/text.ts';
import { parseDuration, US_PER_S } from '../../core/units.ts';
import type { OptionSpec, Options } from '../system.ts';
import { CONSISTENCY_LEVELS } from './consistency-levels.ts';
import { dataCentreName, NetworkTopology, parseDataCentres } from './topology.ts';

/**
 * A cluster's configuration: cassandra.yaml and the options of the keyspace and its one table.
 * Times are microseconds.
 */
export interface CassandraConfig {
  readonly names: readonly string[];
  readonly ring: NetworkTopology;
  readonly hasDefaultRf: boolean;
  readonly commitlogSync: 'periodic' | 'batch';
  readonly readRepair: 'BLOCKING' | 'NONE';
  readonly speculativeRetry: '99p' | 'ALWAYS' | 'NONE';
  readonly gcGraceUs: number;
  readonly hints: boolean;
  readonly maxHintWindowUs: number;
  readonly phiThreshold: number;
  readonly writeTimeoutUs: number;
  readonly readTimeoutUs: number;
  readonly counterTimeoutUs: number;
  readonly casContentionUs: number;
}

const DEFAULT_RF = 3;

const CLUSTER_COMMANDS: OptionSpec['on'] = ['use', 'config'];

export const options: readonly OptionSpec[] = [
  {
    name: 'level',
    aliases: ['cl', 'consistency'],
    on: [...CLUSTER_COMMANDS, 'set', 'read', 'delete', 'cas', 'add', 'append', 'remove'],
    values: CONSISTENCY_LEVELS,
    valueAliases: { any: 'ANY', one: 'ONE' },
    default: 'LOCAL_ONE',
    defaultClient: 'Java driver',
    help: "consistency level: how many replicas must respond (but see `help cas`); the default is the Java driver's",
  },
  {
    name: 'commit-level',
    on: [...CLUSTER_COMMANDS, 'cas'],
    values: CONSISTENCY_LEVELS,
    help: 'how many replicas must apply a lightweight transaction; default QUORUM, or LOCAL_QUORUM with LOCAL_SERIAL',
  },
  {
    name: 'ts',
    on: ['set', 'delete', 'append', 'remove'],
    values: 'integer',
    range: [-9_000_000_000_000_000, 9_000_000_000_000_000],
    help: 'the write timestamp, in microseconds (USING TIMESTAMP)',
  },
  {
    name: 'ranges',
    on: ['repair'],
    values: ['all', 'local'],
    default: 'all',
    help: "local repairs only the keys that the client's node stores, as one run of nodetool repair does",
  },
  {
    name: 'timeout',
    on: [...CLUSTER_COMMANDS, 'set', 'read', 'delete', 'cas', 'add', 'append', 'remove'],
    values: 'duration',
    default: '10s',
    help: 'client timeout (cqlsh --request-timeout)',
  },
  {
    name: 'rf',
    aliases: ['replication_factor'],
    on: CLUSTER_COMMANDS,
    values: 'integer',
    range: [1, 1000],
    impliedDefault: (_settings, config) => String((config as CassandraConfig).ring.localRf),
    help: 'replication factor: replicas of each key in each data centre; default 3, or the size of the smallest data centre if that is less',
  },
  {
    name: 'dc',
    on: ['use'],
    values: 'text',
    selectsTopology: true,
    groupsNodes: (value) => value?.includes('|') === true,
    help: 'the nodes of each data centre, as in dc="a b c | d e f"; default one data centre',
  },
  {
    name: 'read_repair',
    aliases: ['read-repair'],
    on: CLUSTER_COMMANDS,
    values: ['BLOCKING', 'NONE'],
    default: 'BLOCKING',
    help: 'whether a read repairs the stale replicas it finds before returning',
  },
  {
    name: 'speculative_retry',
    aliases: ['speculative-retry'],
    on: CLUSTER_COMMANDS,
    values: ['99p', 'ALWAYS', 'NONE'],
    valueAliases: { NEVER: 'NONE', '99PERCENTILE': '99p', '99.0p': '99p', '99.0PERCENTILE': '99p' },
    default: '99p',
    remedy: 'use 99p, ALWAYS or NONE; other percentiles, fixed delays, MIN and MAX are not simulated',
    help: 'when a slow read contacts an extra replica',
  },
  {
    name: 'gc_grace_seconds',
    aliases: ['gc_grace'],
    on: CLUSTER_COMMANDS,
    values: 'integer',
    range: [0, 3_000_000_000],
    default: '864000',
    help: 'how long compaction must keep a tombstone',
  },
  {
    name: 'commitlog_sync',
    on: CLUSTER_COMMANDS,
    values: ['periodic', 'batch'],
    default: 'periodic',
    remedy: 'use periodic or batch; group is not simulated',
    help: 'periodic: fsync every 10 s; batch: fsync before each acknowledgement',
  },
  {
    name: 'hinted_handoff_enabled',
    aliases: ['hinted_handoff', 'hinted-handoff', 'hints'],
    on: CLUSTER_COMMANDS,
    values: 'boolean',
    default: 'true',
    help: 'whether coordinators store hints for replicas that miss a write',
  },
  {
    name: 'max_hint_window',
    on: CLUSTER_COMMANDS,
    values: 'duration',
    default: '3h',
    help: 'a coordinator stops storing hints for a node that has been down, or has had a hint waiting, for this long',
  },
  {
    name: 'phi_convict_threshold',
    on: CLUSTER_COMMANDS,
    values: 'number',
    default: '8',
    help: 'failure detector threshold (5 to 16); a higher value marks nodes down later',
  },
  {
    name: 'write_request_timeout',
    on: CLUSTER_COMMANDS,
    values: 'duration',
    default: '2s',
    help: 'how long a coordinator waits for replicas to write',
  },
  {
    name: 'read_request_timeout',
    on: CLUSTER_COMMANDS,
    values: 'duration',
    default: '5s',
    help: 'how long a coordinator waits for replicas to read',
  },
  {
    name: 'counter_write_request_timeout',
    on: CLUSTER_COMMANDS,
    values: 'duration',
    default: '5s',
    help: 'how long a coordinator waits for a counter update',
  },
  {
    name: 'cas_contention_timeout',
    on: CLUSTER_COMMANDS,
    values: 'duration',
    default: '1s',
    help: 'how long a lightweight transaction keeps retrying under contention',
  },
];

/** Builds the configuration, or returns the first validation error. */
export function configure(settings: Options, names: readonly string[]): CassandraConfig | Problem {
  const ring = buildRing(settings, names);
  if (isProblem(ring)) return ring;
  const durationsUs = parseDurations(settings);
  if (isProblem(durationsUs)) return durationsUs;
  const phiThreshold = Number(settings['phi_convict_threshold']);
  if (!(phiThreshold >= 5 && phiThreshold <= 16))
    return new Problem('phi_convict_threshold must be between 5 and 16', 'for example: phi_convict_threshold=8');

  const retry = settings['speculative_retry'];
  return {
    names,
    ring,
    hasDefaultRf: settings['rf'] === undefined,
    commitlogSync: settings['commitlog_sync'] === 'batch' ? 'batch' : 'periodic',
    readRepair: settings['read_repair'] === 'NONE' ? 'NONE' : 'BLOCKING',
    speculativeRetry: retry === 'NONE' || retry === 'ALWAYS' ? retry : '99p',
    gcGraceUs: Number(settings['gc_grace_seconds']) * US_PER_S,
    hints: settings['hinted_handoff_enabled'] !== 'false',
    maxHintWindowUs: durationsUs.max_hint_window,
    phiThreshold,
    writeTimeoutUs: durationsUs.write_request_timeout,
    readTimeoutUs: durationsUs.read_request_timeout,
    counterTimeoutUs: durationsUs.counter_write_request_timeout,
    casContentionUs: durationsUs.cas_contention_timeout,
  };
}

/** Places the replicas according to `dc` and `rf`. Every data centre must have at least `rf` nodes. */
function buildRing(settings: Options, names: readonly string[]): NetworkTopology | Problem {
  const dataCentres = parseDataCentres(settings['dc'], names);
  if (isProblem(dataCentres)) return dataCentres;
  const smallest = dataCentres.reduce((a, b) => (b.length < a.length ? b : a));
  const size = smallest.length;
  const rf = settings['rf'] === undefined ? Math.min(DEFAULT_RF, size) : Number(settings['rf']);
  if (rf > size) {
    const place = dataCentres.length === 1 ? 'the cluster' : dataCentreName(dataCentres.indexOf(smallest));
    const addNodes = dataCentres.length === 1 ? `start the cluster with nodes=${rf}, or ` : '';
    return new Problem(`rf=${rf} needs ${rf} nodes, but ${place} has ${size}`, `${addNodes}choose rf=${size} or less`);
  }
  return new NetworkTopology(dataCentres, rf);
}

/** Says so if one of several data centres is too small for the usual replication factor. */
export function describeLoweredRf({
  ring: { dataCentres, localRf },
  hasDefaultRf,
}: CassandraConfig): string | undefined {
  if (!hasDefaultRf || dataCentres.length === 1 || localRf === DEFAULT_RF) return undefined;
  const smallest = dataCentres.findIndex((nodes) => nodes.length === localRf);
  return `rf=${localRf}, because ${dataCentreName(smallest)} has only ${formatCount(localRf, 'node')}`;
}

const DURATION_OPTIONS = [
  'max_hint_window',
  'write_request_timeout',
  'read_request_timeout',
  'counter_write_request_timeout',
  'cas_contention_timeout',
] as const;
type DurationsUs = Record<(typeof DURATION_OPTIONS)[number], number>;

const MIN_TIMEOUT_US = 1000;

function parseDurations(settings: Options): DurationsUs | Problem {
  const durationsUs = {} as DurationsUs;
  for (const name of DURATION_OPTIONS) {
    const us = parseDuration(settings[name] ?? '');
    if (isProblem(us)) return us;
    const isTimeout = name !== 'max_hint_window';
    if (isTimeout && us < MIN_TIMEOUT_US) return new Problem(`${name} must be at least 1ms`, `for example: ${name}=2s`);
    durationsUs[name] = us;
  }
  return durationsUs;
}
