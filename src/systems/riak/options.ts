import { isProblem, Problem } from '../../core/problem.ts';
import { parseDuration, US_PER_S } from '../../core/units.ts';
import { QUORUM_LEVELS, replicasRequired } from '../../protocols/quorum/consistency-levels.ts';
import { CART_UPDATES, VECTOR_CLOCK_ORDER } from '../../protocols/quorum/rules.ts';
import type { QuorumSettings } from '../../protocols/quorum/types.ts';
import { TokenRing } from '../../protocols/token-ring.ts';
import type { OptionSpec, Options, WriteOrder } from '../system.ts';

export interface RiakConfig extends QuorumSettings {
  readonly allowMult: boolean;
  readonly dvv: boolean;
  /**
   * If true, a vnode overwrites without reading the stored object (riak_kv_vnode.erl, put_merge).
   */
  readonly lastWriteWins: boolean;
  /** The bucket's data type, if it has one. */
  readonly datatype: string | undefined;
  /** The cluster's settings, to which a quorum of `default` refers. */
  readonly bucketProperties: Options;
}

export const DEFAULT_NET_TICKTIME = '60';

const WRITES = ['set', 'delete', 'append', 'remove', 'add', 'update'] as const;
const READS = ['read', 'delete', 'append', 'remove', 'update'] as const;
const QUORUM_VALUES = 'a number, quorum, all or one';

type QuorumName = 'r' | 'w' | 'dw' | 'pr' | 'pw';

/**
 * Whether an operation with the `given` options ran with `name=value`. It compares numbers of replicas, so with
 * n_val=3, `r=quorum` matches `r=2`.
 */
function ranWithQuorum(name: QuorumName, value: string, given: Options, config: object): boolean {
  const { n, bucketProperties } = config as RiakConfig;
  const decidingOption = name === 'dw' && given['dw'] === undefined ? 'w' : name;
  const actual = parseQuorumOption(given, decidingOption, n, bucketProperties);
  return actual === parseQuorumOption({ ...given, [name]: value }, name, n, bucketProperties);
}

function quorumOption(name: QuorumName, on: OptionSpec['on'], defaultText: string, help: string): OptionSpec {
  return {
    name,
    on: ['use', 'config', ...on],
    values: 'text',
    ranWith: (value, call, config) => ranWithQuorum(name, value, call.options, config),
    help: `${help}: ${QUORUM_VALUES}; default ${defaultText}`,
  };
}

export const options: readonly OptionSpec[] = [
  { name: 'n_val', on: ['use'], values: 'integer', range: [1, 1000], default: '3', help: 'replicas of each key' },
  quorumOption('r', READS, 'quorum', 'how many replicas must respond to a read'),
  quorumOption('w', WRITES, 'quorum', 'how many replicas must acknowledge a write'),
  quorumOption('dw', WRITES, 'same as w', 'how many replicas must pass a write to their storage backend'),
  {
    name: 'level',
    on: ['use', 'config', 'read', ...WRITES],
    values: QUORUM_LEVELS,
    ranWith: (level, call, config) => ranWithQuorum(call.verb === 'read' ? 'r' : 'w', level, call.options, config),
    help: 'sets both r and w, unless they are given explicitly',
  },
  quorumOption('pr', READS, '0', 'how many primaries must respond to a read'),
  quorumOption('pw', WRITES, '0', 'how many primaries must acknowledge a write'),
  {
    name: 'notfound_ok',
    on: ['use', 'config', ...READS],
    values: 'boolean',
    default: 'true',
    help: 'whether a "not found" response counts towards r',
  },
  {
    name: 'basic_quorum',
    on: ['use', 'config', ...READS],
    values: 'boolean',
    default: 'false',
    help: 'with notfound_ok=false: whether a read returns once a majority reports "not found"',
  },
  {
    name: 'last_write_wins',
    on: ['use'],
    values: 'boolean',
    default: 'false',
    help: 'writes overwrite without creating siblings; the latest timestamp wins between diverged replicas',
  },
  {
    name: 'allow_mult',
    on: ['use', 'config'],
    values: 'boolean',
    default: 'true',
    help: 'whether siblings are kept, as in a typed bucket; if false, as in an untyped one, the latest timestamp wins',
  },
  {
    name: 'dvv_enabled',
    on: ['use'],
    values: 'boolean',
    default: 'true',
    help: 'use dotted version vectors, which record the write behind each sibling, instead of plain vector clocks',
  },
  {
    name: 'datatype',
    on: ['use'],
    values: ['counter', 'set', 'map'],
    selectsTopology: true,
    help: "the bucket's CRDT type, which Riak merges automatically; omit for plain objects and Riak 1.4 counters",
  },
  {
    name: 'merge',
    on: ['use', 'config', 'read'],
    values: ['union', 'none'],
    default: 'union',
    defaultClient: 'simulated client',
    help: 'whether the client merges sibling carts or shows them all',
  },
  {
    name: 'delete_mode',
    on: ['use'],
    values: 'text',
    default: '3s',
    help: 'when a tombstone is removed once every primary has it: keep, immediate or a delay',
  },
  {
    name: 'net_ticktime',
    on: ['use'],
    values: 'integer',
    range: [4, 3600],
    default: DEFAULT_NET_TICKTIME,
    help: 'seconds without a response before Erlang marks a node down',
  },
  { name: 'timeout', on: ['use', 'config', 'read', ...WRITES], values: 'duration', help: 'client timeout' },
];

/**
 * Converts a quorum option to a number of replicas, like riak_kv_util:expand_rw_value. If the request leaves it out or
 * says `default`, the bucket's setting applies. Failing that, r and w follow `level`, and the others are 0.
 */
export function parseQuorumOption(
  options: Options,
  name: QuorumName,
  n: number,
  bucket: Options = {},
): number | Problem {
  const fallback = name === 'r' || name === 'w' ? (options['level'] ?? 'quorum') : '0';
  const explicit = [options[name], bucket[name]].find((value) => value !== undefined && !/^default$/i.test(value));
  const text = (explicit ?? fallback).toLowerCase();

  const named = replicasRequired(text, n);
  if (named !== undefined) return named;
  return /^\d{1,4}$/.test(text)
    ? Number(text)
    : new Problem(`{error,{${name}_val_violation,${text}}}`, `${name} must be ${QUORUM_VALUES}`);
}

/** A coordinator gives up after 60 s (riak_kv_put_fsm.erl, DEFAULT_TIMEOUT). */
const COORDINATOR_TIMEOUT_US = 60 * US_PER_S;

/** The delay before a tombstone is removed, or undefined to keep it. As in Riak, a bare number is in milliseconds. */
function parseDeleteMode(text: string): number | undefined | Problem {
  if (text === 'keep') return undefined;
  if (text === 'immediate') return 0;
  const delayUs = parseDuration(/^\d+$/.test(text) ? `${text}ms` : text);
  if (!isProblem(delayUs) && delayUs >= 0) return delayUs;
  return new Problem(`delete_mode must be keep, immediate or a delay, not "${text}"`, 'for example: delete_mode=3s');
}

export function configure(settings: Options, names: readonly string[]): RiakConfig | Problem {
  const n = Number(settings['n_val'] ?? '3');
  for (const name of ['r', 'w', 'dw', 'pr', 'pw'] as const) {
    const value = parseQuorumOption(settings, name, n);
    if (isProblem(value)) return value;
  }
  const timeoutUs = settings['timeout'] === undefined ? 0 : parseDuration(settings['timeout']);
  if (isProblem(timeoutUs)) return timeoutUs;
  const reapDelayUs = parseDeleteMode(settings['delete_mode'] ?? '3s');
  if (isProblem(reapDelayUs)) return reapDelayUs;

  const lastWriteWins = settings['last_write_wins'] === 'true';
  const allowMult = settings['allow_mult'] !== 'false' && !lastWriteWins;
  if (settings['datatype'] !== undefined && !allowMult)
    return new Problem(
      'a bucket with a datatype must allow siblings',
      'leave out allow_mult=false and last_write_wins=true',
    );

  const silenceUs = Number(settings['net_ticktime'] ?? DEFAULT_NET_TICKTIME) * US_PER_S;
  return {
    ring: new TokenRing(names.length, Math.min(n, names.length)),
    n,
    allowsColocation: true,
    replicaTimeoutUs: 0,
    requestTimeoutUs: COORDINATOR_TIMEOUT_US,
    silenceUs,
    // Erlang ticks every quarter of net_ticktime. The model uses 15 s or 1 s, which both divide the
    // system's 15 s period.
    tickUs: silenceUs >= 60 * US_PER_S ? 15 * US_PER_S : US_PER_S,
    reapDelayUs,
    allowMult,
    lastWriteWins,
    dvv: settings['dvv_enabled'] !== 'false',
    datatype: settings['datatype'],
    bucketProperties: settings,
  };
}

export function describeWriteOrder({ allowMult, lastWriteWins, datatype }: RiakConfig): WriteOrder {
  if (datatype !== undefined) return {};
  if (lastWriteWins)
    return {
      replacement: 'with `last_write_wins=true`, a write overwrites what its coordinator has, whatever the timestamps',
    };
  return allowMult ? { insteadOfClocks: VECTOR_CLOCK_ORDER, collection: CART_UPDATES } : {};
}
