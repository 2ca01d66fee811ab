import type { MachineId } from '../../core/ids.ts';
import { majoritySize } from '../../core/majority.ts';
import { isProblem, Problem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import { parseDuration } from '../../core/units.ts';
import type { OptionSpec, Options } from '../system.ts';
import { isUnknownMode, type MongoConfig, type WriteConcern } from './types.ts';

const WRITES = ['use', 'config', 'set', 'delete', 'cas', 'add'] as const;
const READS = ['use', 'config', 'read'] as const;
const READS_AND_WRITES = [...WRITES, 'read'] as const;

/** MongoDB's limits on the size of a replica set. Every simulated member votes. */
const MAX_MEMBERS = 50;
const MAX_VOTERS = 7;

const MIN_ELECTION_TIMEOUT_US = 100_000;
const MAX_ELECTION_TIMEOUT_US = 600_000_000;

export const READ_PREFERENCES = ['primary', 'primaryPreferred', 'secondary', 'secondaryPreferred', 'nearest'] as const;

export const options: readonly OptionSpec[] = [
  {
    name: 'readConcern',
    aliases: ['level', 'readConcernLevel', 'rc'],
    on: READS,
    values: ['local', 'majority', 'linearizable'],
    // These levels are equivalent for a single document in an unsharded collection.
    valueAliases: { available: 'local', snapshot: 'majority' },
    default: 'local',
    help: "local: the member's latest data. majority: data that cannot be rolled back but may be stale. linearizable: never stale, at the cost of a round trip",
  },
  {
    name: 'w',
    aliases: ['level', 'writeConcern'],
    on: WRITES,
    values: 'text',
    ranWith: matchWriteConcern('w'),
    help: 'write concern: how many members must acknowledge a write, as a number or majority (the default, or 1 if arbiters leave no data-bearing member to spare)',
  },
  {
    name: 'j',
    aliases: ['journal'],
    on: WRITES,
    values: 'boolean',
    ranWith: matchWriteConcern('j'),
    help: 'acknowledge a write only once it is in the on-disk journal; implied by w=majority',
  },
  {
    name: 'wtimeout',
    aliases: ['wtimeoutMS'],
    on: WRITES,
    values: 'text',
    isTimeLimit: true,
    help: 'how long the primary waits for the write concern (2s, or 2000); a timeout does not undo the write',
  },
  {
    name: 'readPreference',
    on: READS,
    values: READ_PREFERENCES,
    default: 'primary',
    help: 'which members may serve a read',
  },
  {
    name: 'secondaryOk',
    on: READS,
    values: 'boolean',
    default: 'true',
    help: 'let a secondary answer a direct (@node) read despite readPreference=primary; false in the legacy mongo shell',
  },
  {
    name: 'causalConsistency',
    aliases: ['causal'],
    on: READS_AND_WRITES,
    values: 'boolean',
    default: 'false',
    help: 'give each client a causally consistent session: a read waits until the member has everything the session has seen',
  },
  {
    name: 'maxTimeMS',
    on: READS_AND_WRITES,
    values: 'text',
    isTimeLimit: true,
    help: 'server-side time limit (2s, or 2000)',
  },
  {
    name: 'retryWrites',
    on: WRITES,
    values: 'boolean',
    default: 'true',
    help: 'retry a write once, on the current primary; it is applied at most once',
  },
  { name: 'retryReads', on: READS, values: 'boolean', default: 'true', help: 'retry a read once' },
  {
    name: 'serverSelectionTimeoutMS',
    on: [...READS_AND_WRITES, 'stepdown'],
    values: 'text',
    default: '30s',
    isTimeLimit: true,
    help: 'how long the driver looks for a suitable member',
  },
  {
    name: 'electionTimeoutMillis',
    on: ['use'],
    values: 'text',
    default: '10s',
    isTimeLimit: true,
    help: 'time without contact before secondaries call an election and an isolated primary steps down',
  },
  {
    name: 'arbiter',
    aliases: ['arbiterOnly'],
    on: ['use'],
    values: 'text',
    help: 'members that vote but store no data: arbiter=c or arbiter=d,e',
  },
  { name: 'force', on: ['stepdown'], values: 'boolean', help: 'step down even if no secondary has caught up' },
  { name: 'timeout', on: [...READS_AND_WRITES, 'stepdown'], values: 'duration', help: 'client timeout' },
];

/**
 * Parses a number of milliseconds or a duration with a unit. Returns microseconds, or 0 if the
 * option is unset.
 */
export function parseTimeOption(settings: Options, name: string): number | Problem {
  const text = settings[name] ?? '0';
  return parseDuration(/^\d+$/.test(text) ? `${text}ms` : text);
}

export function parseWriteConcern(
  settings: Options,
  { arbiters, dataNodes, majority }: MongoConfig,
): WriteConcern | Problem {
  // MongoDB manual, "Implicit Default Write Concern": default to w=1 if, with an arbiter, one
  // failed secondary would block every majority write.
  const implicitDefault = arbiters.length > 0 && dataNodes.length <= majority ? '1' : 'majority';
  const text = settings['w']?.replace(/^majority$/i, 'majority') ?? implicitDefault;
  const w = /^-?\d+$/.test(text) ? Number(text) : clipInput(text);
  if (typeof w === 'number' && (w < 0 || w > MAX_MEMBERS))
    return new Problem(
      `w has to be a non-negative number and not greater than ${MAX_MEMBERS}; found: ${clipInput(text)}`,
      'use w=1 or w=majority',
    );
  const wtimeoutUs = parseTimeOption(settings, 'wtimeout');
  return isProblem(wtimeoutUs) ? wtimeoutUs : { w, j: w === 'majority' || settings['j'] === 'true', wtimeoutUs };
}

/** Compares effective values, so that a write with `w=majority` counts as having run with `j=true`. */
function matchWriteConcern(field: 'w' | 'j'): NonNullable<OptionSpec['ranWith']> {
  return (value, call, config) => {
    const used = parseWriteConcern(call.options, config as MongoConfig);
    // The default w would imply j.
    const wanted = parseWriteConcern({ w: '1', [field]: value }, config as MongoConfig);
    return !isProblem(used) && !isProblem(wanted) && used[field] === wanted[field];
  };
}

/** A default write concern must name a mode that exists, as with `setDefaultRWConcern`. */
function parseDefaultWriteConcern(settings: Options, config: MongoConfig): WriteConcern | Problem {
  const concern = parseWriteConcern(settings, config);
  if (isProblem(concern) || !isUnknownMode(concern.w)) return concern;
  return new Problem(
    `No write concern mode named '${concern.w}' found in replica set configuration`,
    'w is majority or a number: w=1',
  );
}

function parseArbiters(text: string | undefined, names: readonly string[]): readonly MachineId[] | Problem {
  const listed = text?.trim().split(/\s*,\s*|\s+/) ?? [];
  const example = 'use mongodb a b c arbiter=c';
  if (names.every((name) => listed.includes(name)))
    return new Problem(
      'Replica set configuration must contain at least one non-arbiter member with priority > 0',
      example,
    );
  for (const [i, name] of listed.entries()) {
    const isUnknownOrFirst = names.indexOf(name) < 1;
    if (isUnknownOrFirst)
      return new Problem(`the arbiter must be a node other than the first, not "${clipInput(name)}"`, example);
    if (listed.indexOf(name) < i) return new Problem(`${name} is listed twice in arbiter=`, 'name each arbiter once');
  }
  return listed.map((name) => names.indexOf(name));
}

export function configure(settings: Options, names: readonly string[]): MongoConfig | Problem {
  if (names.length > MAX_VOTERS)
    return new Problem(
      `Replica set configuration contains ${names.length} voting members, but must be at least 1 and no more than ${MAX_VOTERS}`,
      'use mongodb nodes=7',
    );
  const arbiters = parseArbiters(settings['arbiter'], names);
  if (isProblem(arbiters)) return arbiters;
  const electionTimeoutUs = parseTimeOption(settings, 'electionTimeoutMillis');
  if (isProblem(electionTimeoutUs)) return electionTimeoutUs;
  if (electionTimeoutUs < MIN_ELECTION_TIMEOUT_US || electionTimeoutUs > MAX_ELECTION_TIMEOUT_US)
    return new Problem(
      'electionTimeoutMillis must be between 100ms and 10m in this simulator',
      'for example, electionTimeoutMillis=5000',
    );

  const dataNodes = [...names.keys()].filter((node) => !arbiters.includes(node));
  const majority = majoritySize(names.length);
  const config = {
    electionTimeoutUs,
    arbiters,
    dataNodes,
    majority,
    writeMajority: Math.min(majority, dataNodes.length),
  };

  // These settings are parsed for each operation. Check them now, so that a mistake is reported at once.
  const operationDefaults = [
    parseDefaultWriteConcern(settings, config),
    parseTimeOption(settings, 'maxTimeMS'),
    parseTimeOption(settings, 'serverSelectionTimeoutMS'),
  ];
  return operationDefaults.find(isProblem) ?? config;
}
