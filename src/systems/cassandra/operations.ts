import type { MachineId } from '../../core/ids.ts';
import { isProblem, Problem } from '../../core/problem.ts';
import { parseDuration } from '../../core/units.ts';
import { SAFE_INTEGER, standardOperations } from '../helpers.ts';
import type { OperationCall, OperationSpec } from '../system.ts';
import { blockFor, type ConsistencyLevel, isSerial, quorumLevelOf } from './consistency-levels.ts';
import type { CasRequest } from './messages.ts';
import type { CassandraConfig } from './options.ts';

// Cassandra's verbs, and the request that each builds for the client library (client.ts). `set x 1 level=quorum`
// becomes `{ kind: 'set', key: 'x', value: '1', level: 'QUORUM', … }`. A level that CQL does not allow for the
// operation is rejected here, with Cassandra's own message.

/**
 * A request to the client library, which generates the write timestamp unless the user supplies
 * one.
 */
export type CassandraRequest = { readonly timeoutUs: number } & (
  | {
      readonly kind: 'set';
      readonly key: string;
      readonly value: string;
      readonly level: ConsistencyLevel;
      readonly ts: number | undefined;
    }
  | { readonly kind: 'delete'; readonly key: string; readonly level: ConsistencyLevel; readonly ts: number | undefined }
  /** Adds an element to a set or, if `present` is false, removes it. */
  | {
      readonly kind: 'element';
      readonly key: string;
      readonly element: string;
      readonly present: boolean;
      readonly level: ConsistencyLevel;
      readonly ts: number | undefined;
    }
  | { readonly kind: 'read'; readonly key: string; readonly level: ConsistencyLevel }
  | { readonly kind: 'add'; readonly key: string; readonly delta: number; readonly level: ConsistencyLevel }
  | Omit<CasRequest, 'by'>
  | {
      readonly kind: 'compact' | 'flush' | 'repair';
      readonly nodes: readonly MachineId[];
      readonly localRanges: boolean;
    }
);

export const operations: readonly OperationSpec[] = [
  {
    ...standardOperations.set,
    valueType: 'plain value',
    help: 'UPDATE kv SET v = value WHERE k = key',
    example: 'set x apple level=quorum',
    buildRequest,
  },
  {
    ...standardOperations.read,
    help: 'SELECT v FROM kv WHERE k = key',
    example: 'read x level=quorum',
    buildRequest,
    // ANY is a level for writes only, and ONE is the weakest for reads.
    huntArguments: ({ level }) => (level === 'ANY' ? ['level=ONE'] : []),
  },
  { ...standardOperations.delete, help: 'DELETE FROM kv WHERE k = key: writes a tombstone', buildRequest },
  {
    ...standardOperations.cas,
    valueType: 'plain value',
    help: 'a lightweight transaction: UPDATE kv SET v = value WHERE k = key IF v = expected; `none` is IF NOT EXISTS. It uses a quorum at any `level` (a local one at LOCAL_SERIAL); `commit-level` sets how many replicas must apply it',
    noteOn: noteIgnoredLevel,
    buildRequest,
  },
  {
    ...standardOperations.add,
    valueType: 'counter',
    help: 'UPDATE counters SET n = n + value WHERE k = key',
    buildRequest,
  },
  {
    ...standardOperations.append,
    valueType: 'set',
    help: 'UPDATE sets SET s = s + {value} WHERE k = key: each element is a separate cell',
    buildRequest,
  },
  {
    ...standardOperations.remove,
    valueType: 'set',
    help: 'UPDATE sets SET s = s - {value} WHERE k = key',
    buildRequest,
  },
  {
    verb: 'repair',
    copiesWrites: true,
    wording: { text: 'repair finished', style: 'dim' },
    kind: 'admin',
    params: ['nodes?'],
    help: 'nodetool repair --full: compares Merkle trees and streams the differences, among all nodes or those named',
    example: 'repair a b',
    buildRequest,
  },
  {
    verb: 'compact',
    wording: { text: 'compaction finished', style: 'dim' },
    kind: 'admin',
    params: ['nodes?'],
    help: 'nodetool compact: rewrites SSTables, dropping tombstones older than gc_grace_seconds',
    example: 'compact a b',
    buildRequest,
  },
  {
    verb: 'flush',
    kind: 'admin',
    params: ['nodes?'],
    help: 'nodetool flush: writes memtables to disk, so the data no longer depends on the commit log',
    example: 'flush a',
    buildRequest,
  },
];

export const levelOf = ({ options }: OperationCall): ConsistencyLevel =>
  (options['level'] ?? 'LOCAL_ONE') as ConsistencyLevel;

/** The level at which a write is applied. For `cas` it is `commit-level`, which defaults to a quorum. */
export function writeLevelOf(call: OperationCall): ConsistencyLevel {
  if (call.kind !== 'cas') return levelOf(call);
  return (call.options['commit-level'] ?? quorumLevelOf(levelOf(call))) as ConsistencyLevel;
}

/** Warns that `level` does not apply to the commit of a `cas`, if it asks for more replicas than the commit gets. */
function noteIgnoredLevel(call: OperationCall, config: object): string | undefined {
  const { ring } = config as CassandraConfig;
  const chosen = levelOf(call);
  const used = writeLevelOf(call);
  // A plain quorum may be as large, and still leave a data centre without its own.
  const needsEachDataCentre = chosen === 'EACH_QUORUM' && ring.dataCentreCount > 1;
  const needsMore = needsEachDataCentre || blockFor(chosen, ring) > blockFor(used, ring);
  if (!needsMore || call.options['commit-level'] !== undefined) return undefined;
  return `cas commits at ${used}, not at level=${chosen}. For that, add commit-level=${chosen}.`;
}

/** Most requests have the default timeout, which then need not be parsed. */
const DEFAULT_TIMEOUT = { text: '10s', us: 10_000_000 };

/** nodetool's timeout, which is longer than any simulated repair session. */
const ADMIN_TIMEOUT_US = 70_000_000;

/** Builds the client request, or returns the error with which CQL would reject it. */
function buildRequest(call: OperationCall, config: object): CassandraRequest | Problem {
  const { ring } = config as CassandraConfig;
  const timeout = call.options['timeout'] ?? DEFAULT_TIMEOUT.text;
  const timeoutUs = timeout === DEFAULT_TIMEOUT.text ? DEFAULT_TIMEOUT.us : parseDuration(timeout);
  if (isProblem(timeoutUs)) return timeoutUs;
  if (call.kind === 'admin') return adminRequest(call, ring.size, timeoutUs);

  const level = levelOf(call);
  const key = call.key ?? '';
  const value = call.value ?? '';
  switch (call.kind) {
    case 'read':
      if (level === 'ANY')
        return new Problem(
          'ANY ConsistencyLevel is only supported for writes',
          'read at another level, such as level=ONE',
        );
      return { kind: 'read', key, level, timeoutUs };
    case 'cas':
      return casRequest(call, key, value, level, timeoutUs);
    case 'add':
      return addRequest(key, value, level, timeoutUs);
    default:
      return plainWriteRequest(call, key, value, level, timeoutUs);
  }
}

/** A write that is ordered by its timestamp alone: `set`, `delete`, `append` or `remove`. */
function plainWriteRequest(
  call: OperationCall,
  key: string,
  value: string,
  level: ConsistencyLevel,
  timeoutUs: number,
): CassandraRequest | Problem {
  if (isSerial(level))
    return new Problem('You must use conditional updates for serializable writes', 'for example: cas KEY none VALUE');

  const ts = call.options['ts'] === undefined ? undefined : Number(call.options['ts']);
  switch (call.kind) {
    case 'write':
      return { kind: 'set', key, value, level, ts, timeoutUs };
    case 'delete':
      return { kind: 'delete', key, level, ts, timeoutUs };
    case 'insert':
    case 'remove':
      return { kind: 'element', key, element: value, present: call.kind === 'insert', level, ts, timeoutUs };
  }
  throw new Error(`Cassandra does not support the operation kind of ${call.verb}`);
}

function adminRequest(call: OperationCall, size: number, timeoutUs: number): CassandraRequest {
  const kind = call.verb === 'repair' || call.verb === 'flush' ? call.verb : 'compact';
  const named = call.nodes ?? [];
  const nodes = named.length > 0 ? [...new Set(named)] : Array.from({ length: size }, (_, i) => i);
  return {
    kind,
    nodes,
    localRanges: call.options['ranges'] === 'local',
    timeoutUs: Math.max(timeoutUs, ADMIN_TIMEOUT_US),
  };
}

function addRequest(
  key: string,
  value: string,
  level: ConsistencyLevel,
  timeoutUs: number,
): CassandraRequest | Problem {
  const delta = Number(value);
  if (!SAFE_INTEGER.test(value))
    return new Problem(`a counter increment must be an integer, not "${value}"`, 'for example: add KEY 3');
  if (level === 'ANY')
    return new Problem(
      'Consistency level ANY is not yet supported for counter table counters',
      'for example: level=ONE',
    );
  if (isSerial(level))
    return new Problem('Counter operations are inherently non-serializable', 'for example: level=QUORUM');
  return { kind: 'add', key, delta, level, timeoutUs };
}

/**
 * A CAS has two consistency levels: `level` (SERIAL or LOCAL_SERIAL) for the Paxos rounds, and
 * `commit-level` for the final write.
 */
function casRequest(
  call: OperationCall,
  key: string,
  value: string,
  level: ConsistencyLevel,
  timeoutUs: number,
): CassandraRequest | Problem {
  const commit = writeLevelOf(call);
  if (isSerial(commit)) {
    return new Problem(
      `${commit} is not supported as conditional update commit consistency`,
      'try commit-level=QUORUM, or ANY if the value only needs to be accepted',
    );
  }
  return {
    kind: 'cas',
    key,
    expected: call.expected ?? null,
    value,
    serial: isSerial(level) ? level : 'SERIAL',
    commit,
    timeoutUs,
  };
}
