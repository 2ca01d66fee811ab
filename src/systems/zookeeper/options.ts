import { isProblem, Problem } from '../../core/problem.ts';
import { parseDuration } from '../../core/units.ts';
import type { ZkConfig } from '../../protocols/zookeeper/types.ts';
import type { OptionSpec, Options } from '../system.ts';

export interface EnsembleConfig extends ZkConfig {
  /**
   * The number of ZooKeeper servers. They have the lowest machine ids, followed by the fenced
   * store.
   */
  readonly servers: number;
}

/** The name of the extra node that runs the fenced store. */
export const FENCED_STORE_NODE = 'bank';

const VERBS = ['set', 'read', 'delete', 'cas', 'create', 'lock', 'unlock', 'sync'] as const;

export const options: readonly OptionSpec[] = [
  {
    name: 'tickTime',
    on: ['use'],
    values: 'integer',
    range: [100, 60_000],
    default: '2000',
    help: 'length of a tick in milliseconds, the unit of syncLimit and initLimit',
  },
  {
    name: 'syncLimit',
    on: ['use'],
    values: 'integer',
    range: [1, 1000],
    default: '5',
    help: 'ticks without contact before a leader and a follower disconnect (10 s by default)',
  },
  {
    name: 'initLimit',
    on: ['use'],
    values: 'integer',
    range: [1, 1000],
    default: '10',
    help: 'ticks allowed for a new leader to synchronise a quorum',
  },
  {
    name: 'session',
    on: ['use'],
    values: 'duration',
    default: '30s',
    defaultClient: 'zkCli shell',
    help: 'session timeout that clients request (30 s, as in zkCli); the server grants 2 to 20 ticks',
  },
  {
    name: 'readonlymode.enabled',
    on: ['use'],
    values: 'boolean',
    default: 'false',
    help: 'servers without a leader keep serving reads, and clients accept read-only sessions',
  },
  {
    name: 'localSessionsEnabled',
    on: ['use'],
    values: 'boolean',
    default: 'true',
    help: 'required for read-only mode, because a global session needs a leader (off by default in real ZooKeeper)',
  },
  {
    name: 'db.autocreate',
    aliases: ['zookeeper.db.autocreate'],
    on: ['use'],
    values: 'boolean',
    default: 'true',
    help: 'a server that finds no database creates an empty one and votes; if false, it waits for a leader',
  },
  {
    name: 'initialize',
    on: ['restart'],
    values: 'boolean',
    help: 'create the initialize file, which lets a server without a database vote despite db.autocreate=false',
  },
  {
    name: 'ephemeral',
    on: ['create'],
    values: 'boolean',
    default: 'false',
    help: 'delete the znode when the session that created it ends',
  },
  {
    name: 'create',
    on: ['set'],
    values: 'boolean',
    default: 'true',
    help: 'false fails if the znode does not exist, as in zkCli',
  },
  {
    name: 'fence',
    isData: true,
    on: ['set', 'delete'],
    values: 'integer',
    range: [0, Number.MAX_SAFE_INTEGER],
    help: 'fencing token for a write to the bank, which rejects it if it has seen a higher one',
  },
  { name: 'timeout', on: ['use', ...VERBS], values: 'duration', help: 'client timeout' },
];

export function configure(settings: Options, names: readonly string[]): EnsembleConfig | Problem {
  const tickUs = Number(settings['tickTime'] ?? '2000') * 1000;
  const requestedUs = parseDuration(settings['session'] ?? '30s');
  if (isProblem(requestedUs)) return requestedUs;
  if (requestedUs === 0) return new Problem('a session timeout must be longer than 0', 'for example, session=10s');
  return {
    tickUs,
    syncLimit: Number(settings['syncLimit'] ?? '5'),
    initLimit: Number(settings['initLimit'] ?? '10'),
    sessionUs: Math.min(20 * tickUs, Math.max(2 * tickUs, requestedUs)),
    readOnly: settings['readonlymode.enabled'] === 'true',
    lacksLocalSessions: settings['localSessionsEnabled'] === 'false',
    distrustsEmptyDatabase: settings['db.autocreate'] === 'false',
    servers: names.filter((name) => name !== FENCED_STORE_NODE).length,
  };
}
