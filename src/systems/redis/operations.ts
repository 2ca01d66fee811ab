import { type MachineId, NO_MACHINE } from '../../core/ids.ts';
import { isProblem, Problem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import { parseDuration } from '../../core/units.ts';
import type { Outcome } from '../../sim/process.ts';
import {
  alternativesOnOtherNodes,
  casOrDelete,
  hasNoTimeout,
  parseTimeoutOption,
  standardOperations,
} from '../helpers.ts';
import type { AlternativeCommand, OperationCall, OperationSpec } from '../system.ts';
import type { RedisCommand, RedisConfig } from './types.ts';

export interface RedisRequest {
  readonly query: RedisCommand;
  /** The client timeout, or 0 for none. */
  readonly timeoutUs: number;
  /** The process to ask for the master's address; undefined to use the local server. */
  readonly directory: 'sentinel' | 'redis' | undefined;
}

/** Wraps a command in a request. `buildCommand` leaves a write's `wait` undefined, and it is filled in here. */
function requestFor(
  buildCommand: (call: OperationCall, config: RedisConfig) => RedisCommand | Problem,
): OperationSpec['buildRequest'] {
  return (call: OperationCall, config: object): RedisRequest | Problem => {
    const timeoutUs = parseTimeoutOption(call.options);
    if (isProblem(timeoutUs)) return timeoutUs;
    const command = buildCommand(call, config as RedisConfig);
    if (isProblem(command)) return command;

    // A takeover is the one administrative command that a Redis Cluster accepts here.
    if (command.kind === 'cluster-takeover') return { query: command, timeoutUs, directory: undefined };
    if ((config as RedisConfig).cluster && call.kind === 'admin') return notAllowedInCluster(call.verb);

    const directory = directoryFor(command, call, config as RedisConfig);
    const isWrite = command.kind === 'set' || command.kind === 'incrby';
    if (!isWrite || call.options['wait'] === undefined) return { query: command, timeoutUs, directory };

    // With WAIT, the server enforces the timeout instead of the client.
    const wait = { replicas: Number(call.options['wait']), timeoutUs };
    return { query: { ...command, wait }, timeoutUs: 0, directory };
  };
}

function notAllowedInCluster(verb: string): Problem {
  const advice = verb === 'failover' ? ' Use CLUSTER FAILOVER command instead.' : '';
  return new Problem(
    `ERR ${verb.toUpperCase()} not allowed in cluster mode.${advice}`,
    'failover is automatic while most masters are up; to promote a replica without a vote, type failover @d takeover=true',
  );
}

function directoryFor(
  command: RedisCommand,
  { options }: OperationCall,
  { sentinel, cluster }: RedisConfig,
): RedisRequest['directory'] {
  if (cluster) return 'redis';
  const isDirect = command.kind === 'replicaof' || options['direct'] === 'true';
  return sentinel && !isDirect ? 'sentinel' : undefined;
}

function buildCas({ key = '', value, expected, options }: OperationCall): RedisCommand | Problem {
  const command = { kind: 'set', key, value: value ?? null, wait: undefined, expected: expected ?? null } as const;
  const { ttl } = options;
  if (ttl === undefined) return command;

  const ttlUs = parseDuration(ttl);
  if (isProblem(ttlUs)) return ttlUs;
  if (ttlUs > 0 && ttlUs % 1000 === 0) return { ...command, ttlUs };
  return new Problem("ERR invalid expire time in 'set' command", 'use whole milliseconds, at least 1, such as ttl=30s');
}

const NO_MASTER = /^(no[ -]one|none)$/i;

/** `replicaof b no one` gives the source b, and `replicaof b b` gives NO_MACHINE; see `RedisCommand`. */
function buildReplicaOf({ nodes = [], rest = [] }: OperationCall, { names }: RedisConfig): RedisCommand | Problem {
  const node = nodes[0] as MachineId;
  const master = rest.join(' ');
  const source = names.indexOf(master);
  if (source >= 0) return { kind: 'replicaof', source: source === node ? NO_MACHINE : source, wasDown: false };
  if (NO_MASTER.test(master)) return { kind: 'replicaof', source: node, wasDown: false };
  const message =
    master === '' ? 'replicaof needs the name of a master' : `there is no node "${clipInput(master)}" here`;
  return new Problem(message, 'for example, replicaof b a or replicaof b no one');
}

function buildFailover({ options }: OperationCall, { cluster }: RedisConfig): RedisCommand | Problem {
  if (options['takeover'] !== 'true') return { kind: 'failover' };
  return cluster
    ? { kind: 'cluster-takeover' }
    : new Problem(
        'ERR This instance has cluster support disabled',
        'to promote a replica without a vote, type replicaof b no one',
      );
}

const mayBlockOnWait = (call: OperationCall): boolean => call.options['wait'] !== undefined && hasNoTimeout(call);

export const operations: readonly OperationSpec[] = [
  {
    ...standardOperations.set,
    help: 'set a key (SET); with wait=N, then wait for N replicas to acknowledge it (WAIT)',
    example: 'set x apple wait=1 timeout=1s',
    buildRequest: requestFor((call) => ({
      kind: 'set',
      key: call.key ?? '',
      value: call.value ?? '',
      wait: undefined,
    })),
    mayBlock: mayBlockOnWait,
  },
  {
    ...standardOperations.read,
    help: 'read a key (GET); a replica may return stale data',
    example: 'read x@c',
    buildRequest: requestFor(({ key = '' }) => ({ kind: 'get', key })),
  },
  {
    ...standardOperations.delete,
    help: 'delete a key (DEL)',
    buildRequest: requestFor((call) => ({ kind: 'set', key: call.key ?? '', value: null, wait: undefined })),
    mayBlock: mayBlockOnWait,
  },
  {
    ...casOrDelete,
    help: 'set a key if it does not exist (SET NX), or if it has the expected value (a Lua script); the new value none deletes it',
    example: 'cas job none ana ttl=30s',
    buildRequest: requestFor(buildCas),
    mayBlock: mayBlockOnWait,
  },
  {
    ...standardOperations.add,
    help: 'add to a number, and return the result (INCRBY)',
    example: 'add stock -1',
    buildRequest: requestFor((call) => {
      const { key = '', value = '' } = call;
      const delta = Number(value);
      if (!/^[+-]?\d{1,15}$/.test(value))
        return new Problem(
          `ERR value is not an integer or out of range: "${value}"`,
          'use an integer, such as add KEY 3',
        );
      return { kind: 'incrby', key, delta, wait: undefined };
    }),
    mayBlock: mayBlockOnWait,
  },
  {
    verb: 'replicaof',
    wording: {
      text: ({ args: [node, ...master] }) =>
        NO_MASTER.test(master.join(' ')) ? `${node} is now a master` : `${node} follows ${master[0]}`,
      style: 'dim',
    },
    kind: 'admin',
    params: ['node', 'rest'],
    help: 'make the first node a replica of the second (REPLICAOF); "no one" makes it a master',
    example: 'replicaof b a',
    buildRequest: requestFor(buildReplicaOf),
  },
  {
    verb: 'failover',
    kind: 'admin',
    params: [],
    help: 'promote a replica in place of the master (FAILOVER, or SENTINEL FAILOVER with Sentinels); in a Redis Cluster, failover @d takeover=true',
    example: 'failover',
    buildRequest: requestFor(buildFailover),
    hunt: true,
    huntArguments: (options) => (options['cluster-enabled'] === 'true' ? ['@{node}', 'takeover=true'] : []),
  },
];

/** Suggests the same operation on the other servers. */
export function alternatives(
  call: OperationCall,
  outcome: Outcome,
  nodes: readonly string[],
): readonly AlternativeCommand[] {
  return call.kind === 'admin' ? [] : alternativesOnOtherNodes(call, outcome, nodes);
}
