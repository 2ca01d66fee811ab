import { isProblem, Problem } from '../../core/problem.ts';
import { formatDuration, parseDuration, toMs, US_PER_S } from '../../core/units.ts';
import { etcdErrors } from '../../protocols/etcd/errors.ts';
import type { EtcdConfig } from '../../protocols/etcd/types.ts';
import type { InjectedRaftBug } from '../../protocols/raft/types.ts';
import { parseTimeoutOption, refuseTtlOnDeletion } from '../helpers.ts';
import type { OptionSpec, Options } from '../system.ts';

const OPERATIONS = ['set', 'read', 'delete', 'cas'] as const;
const BUGS: readonly InjectedRaftBug[] = [
  'vote-twice',
  'forget-vote',
  'commit-old-term',
  'local-read',
  'skip-log-check',
];

/** The default of etcdctl's --command-timeout. */
const ETCDCTL_TIMEOUT_US = 5_000_000;
/** The largest election timeout that etcd 3.6 accepts (maxElectionMs in server/embed/config.go). */
const MAX_ELECTION_US = 50_000_000;

export const options: readonly OptionSpec[] = [
  {
    name: 'level',
    aliases: ['consistency'],
    on: ['use', 'config', 'read'],
    values: ['linearizable', 'serializable'],
    valueAliases: { l: 'linearizable', s: 'serializable' },
    default: 'linearizable',
    help: 'linearizable: the leader first confirms its leadership with a quorum (ReadIndex). serializable: a local read, which may be stale',
  },
  {
    name: 'timeout',
    on: ['use', 'config', ...OPERATIONS, 'member'],
    values: 'duration',
    help: "client timeout; if unset, only the server's 7 s timeout applies",
  },
  {
    name: 'driver',
    on: ['use', 'config', ...OPERATIONS, 'member'],
    values: ['server', 'go', 'etcdctl'],
    default: 'server',
    help: "server: show the server's own response. go: the Go client, which retries timed-out reads until timeout= expires. etcdctl: the same, with a 5 s timeout",
  },
  {
    name: 'pre-vote',
    on: ['use'],
    values: 'boolean',
    default: 'true',
    help: 'check that an election can be won before starting it (--pre-vote)',
  },
  {
    name: 'read',
    on: ['use'],
    values: ['safe', 'lease'],
    default: 'safe',
    help: 'safe: ReadIndex checks with a quorum. lease: the leader relies on its own clock (ReadOnlyLeaseBased, which real etcd does not offer)',
  },
  {
    name: 'heartbeat-interval',
    on: ['use'],
    values: 'duration',
    default: '100ms',
    help: "time between the leader's heartbeats, one tick (--heartbeat-interval)",
  },
  {
    name: 'election-timeout',
    on: ['use'],
    values: 'duration',
    default: '1s',
    help: 'minimum time without a heartbeat before a follower starts an election (--election-timeout)',
  },
  {
    name: 'snapshot-count',
    on: ['use'],
    values: 'integer',
    range: [1, 1_000_000_000],
    default: '10000',
    help: 'number of applied entries between snapshots to disk (--snapshot-count)',
  },
  {
    name: 'snapshot-catchup-entries',
    on: ['use'],
    values: 'integer',
    range: [1, 1_000_000_000],
    default: '5000',
    help: 'log entries kept for slow followers; a follower further behind receives a snapshot (--snapshot-catchup-entries)',
  },
  {
    name: 'max-request-bytes',
    on: ['use'],
    values: 'integer',
    range: [128, 1_000_000_000],
    default: '1572864',
    help: 'maximum size of a write, 1.5 MiB by default (--max-request-bytes)',
  },
  {
    name: 'ttl',
    on: ['set', 'cas'],
    values: 'text',
    checkEffect: refuseTtlOnDeletion,
    help: 'attach the key to a new lease that is never renewed, such as ttl=10s; a TTL below the minimum (2 s by default) is raised to it',
  },
  {
    name: 'force-new-cluster',
    on: ['restart'],
    values: 'boolean',
    help: 'make this node the only member, keeping the writes that it knows to be committed (--force-new-cluster)',
  },
  {
    name: 'initial-cluster-state',
    on: ['restart'],
    values: ['new', 'existing'],
    help: 'whether an original member that has lost its disk bootstraps a cluster, as by default, or joins one',
  },
  {
    name: 'bug',
    on: ['use'],
    values: ['none', ...BUGS],
    default: 'none',
    help: "for exercises: deliberately break one of Raft's rules",
    hidden: true,
  },
];

/**
 * Builds the cluster configuration. Each option is already valid by itself; this checks the
 * constraints between options.
 */
export function configure(settings: Options, names: readonly string[] = []): EtcdConfig | Problem {
  const tickUs = parseDuration(settings['heartbeat-interval'] ?? '100ms');
  const electionUs = parseDuration(settings['election-timeout'] ?? '1s');
  if (isProblem(tickUs)) return tickUs;
  if (isProblem(electionUs)) return electionUs;
  const timeoutUs = parseTimeoutOption(settings);
  if (isProblem(timeoutUs)) return timeoutUs;
  if (tickUs < 1000)
    return new Problem('--heartbeat-interval must be at least 1 ms', 'for example, heartbeat-interval=100ms');
  if (electionUs < 5 * tickUs) {
    return new Problem(
      `--election-timeout[${toMs(electionUs)}ms] should be at least as 5 times as --heartbeat-interval[${toMs(tickUs)}ms]`,
      `choose election-timeout=${toMs(10 * tickUs)}ms, ten times the heartbeat interval`,
    );
  }
  if (electionUs > MAX_ELECTION_US) {
    return new Problem(
      `--election-timeout[${toMs(electionUs)}ms] is too long, and should be set less than ${toMs(MAX_ELECTION_US)}ms`,
      `choose at most ${formatDuration(MAX_ELECTION_US)}`,
    );
  }
  const electionTicks = Math.floor(electionUs / tickUs);
  return {
    initialSize: names.length,
    preVote: (settings['pre-vote'] ?? 'true') === 'true',
    electionTicks,
    tickUs,
    leaseReads: settings['read'] === 'lease',
    bug: BUGS.find((bug) => bug === settings['bug']) ?? 'none',
    // etcd's request timeout is 5 s plus two election timeouts: 7 s by default.
    requestTimeoutUs: 5_000_000 + 2 * electionTicks * tickUs,
    maxRequestBytes: Number(settings['max-request-bytes'] ?? '1572864'),
    snapshotCount: Number(settings['snapshot-count'] ?? '10000'),
    catchUpEntries: Number(settings['snapshot-catchup-entries'] ?? '5000'),
  };
}

/** Returns the client timeout in microseconds, or 0 for no timeout. */
export function clientTimeoutOf(settings: Options): number | Problem {
  return settings['timeout'] === undefined && settings['driver'] === 'etcdctl'
    ? ETCDCTL_TIMEOUT_US
    : parseTimeoutOption(settings);
}

/** etcd's MaxLeaseTTL, in seconds. */
const MAX_TTL_S = 9_000_000_000;

/** Parses a lease's TTL, given as a duration or in seconds, to microseconds. */
export function parseTtl(text: string): number | Problem {
  const ttlUs = /^[+-]?\d+$/.test(text) ? Math.max(0, Number(text)) * US_PER_S : parseDuration(text, true);
  if (isProblem(ttlUs)) return ttlUs;
  if (ttlUs > MAX_TTL_S * US_PER_S) return new Problem(etcdErrors.ttlTooLarge, `choose at most ttl=${MAX_TTL_S}`);
  return ttlUs % US_PER_S === 0
    ? ttlUs
    : new Problem('bad TTL: a lease lasts a whole number of seconds', 'for example, ttl=10s');
}
