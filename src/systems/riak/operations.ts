import { majoritySize } from '../../core/majority.ts';
import { isProblem, Problem } from '../../core/problem.ts';
import { parseDuration } from '../../core/units.ts';
import type { QuorumRequirement } from '../../protocols/quorum/types.ts';
import type { Outcome } from '../../sim/process.ts';
import { alternativesOnOtherNodes, standardOperations } from '../helpers.ts';
import type { AlternativeCommand, OperationCall, OperationSpec, Options } from '../system.ts';
import type { RiakRequest } from './client.ts';
import { fieldType, validateFieldUpdate, validateIncrement } from './map-crdt.ts';
import { DEFAULT_NET_TICKTIME, parseQuorumOption, type RiakConfig } from './options.ts';

// Each verb becomes a kind of request, which may depend on the bucket's data type:
//
//   verb     no datatype       datatype=set   datatype=map
//   append   add (to a cart)   include
//   remove   take (from it)    exclude        field (removes it)
//   update                                    field
//
// The verb `add` is the kind `count`, and `set`, `read` and `delete` are `put`, `get` and `delete`.

/** The data type that an operation belongs to, as the protocol names it. */
const DATATYPE_BY_KIND: Readonly<Record<string, string>> = {
  count: 'counter',
  include: 'set',
  exclude: 'set',
  add: 'set',
  take: 'set',
  field: 'map',
};
const USAGE_HINTS: Readonly<Record<string, string>> = {
  counter: 'update a counter with add: add KEY 3',
  set: 'add to a set with append: append KEY milk',
  map: 'change a field with update: update KEY name_register ana',
};

/**
 * The consistency checkers do not support maps, so map operations count as `admin` and stay out of
 * the history.
 */
const excludeMapsFromHistory: NonNullable<OperationSpec['resolveArguments']> = (call, config) =>
  (config as RiakConfig).datatype === 'map' ? { ...call, kind: 'admin' } : call;

/**
 * The read quorum, with the number of "not found" responses that ends the read (FailThreshold in
 * riak_kv_get_fsm.erl).
 */
function readQuorum(options: Options, n: number, r: number, pr: number): QuorumRequirement {
  if (options['notfound_ok'] !== 'false') return { all: r, primary: pr };

  // After this many, too few replicas are left to meet the quorum.
  const failThreshold = n - Math.max(r, pr) + 1;
  const notFound = options['basic_quorum'] === 'true' ? Math.min(failThreshold, majoritySize(n)) : failThreshold;
  return { all: r, primary: pr, notFound };
}

function parseQuorums(
  options: Options,
  { n, bucketProperties }: RiakConfig,
): Pick<RiakRequest, 'read' | 'write'> | Problem {
  const quorums = (['r', 'pr', 'w', 'dw', 'pw'] as const).map((name) =>
    parseQuorumOption(options, name, n, bucketProperties),
  );
  const problem = quorums.find(isProblem);
  if (problem !== undefined) return problem;

  const [r, pr, w, dw, pw] = quorums as [number, number, number, number, number];
  // A simulated replica acknowledges a write only once it is on disk, so w and dw count the same responses.
  return { read: readQuorum(options, n, r, pr), write: { all: Math.max(w, dw), primary: pw } };
}

/** Turns a cart operation into the equivalent CRDT operation, if the bucket's data type has one. */
function kindInBucket(kind: RiakRequest['kind'], datatype: string | undefined): RiakRequest['kind'] {
  if (datatype === 'set' && kind === 'add') return 'include';
  if (datatype === 'set' && kind === 'take') return 'exclude';
  if (datatype === 'map' && kind === 'take') return 'field';
  return kind;
}

function requestFor(defaultKind: RiakRequest['kind']): OperationSpec['buildRequest'] {
  return (call: OperationCall, config: object): RiakRequest | Problem => {
    const { verb, key = '', options } = call;
    const { datatype, allowMult } = config as RiakConfig;
    const kind = kindInBucket(defaultKind, datatype);
    // In a map, `remove` takes a field name instead of a value.
    const removesField = kind === 'field' && call.field === undefined;
    const field = (removesField ? call.value : call.field) ?? '';
    const value = removesField ? undefined : call.value;

    const invalid =
      validateBucketType(verb, kind, value, datatype, allowMult) ??
      (kind === 'field' ? validateFieldUpdate(field, value) : undefined);
    if (invalid !== undefined) return invalid;
    const quorums = parseQuorums(options, config as RiakConfig);
    if (isProblem(quorums)) return quorums;
    const timeoutUs = options['timeout'] === undefined ? 0 : parseDuration(options['timeout']);
    if (isProblem(timeoutUs)) return timeoutUs;

    const { read, write } = quorums;
    const merge = options['merge'] !== 'none';
    return { kind, key, field, value: value ?? null, read, write, merge, timeoutUs };
  };
}

/**
 * Checks an operation against the bucket's type, as riak_kv_pb_crdt.erl and riak_kv_pb_counter.erl
 * do.
 */
function validateBucketType(
  verb: string,
  kind: RiakRequest['kind'],
  value: string | undefined,
  datatype: string | undefined,
  allowMult: boolean,
): Problem | undefined {
  const type = DATATYPE_BY_KIND[kind];
  if (datatype !== undefined && kind === 'put')
    return new Problem(`set writes plain objects, but this bucket has datatype=${datatype}`, USAGE_HINTS[datatype]);
  if (datatype === undefined && kind === 'field')
    return new Problem('this bucket does not hold maps', 'use riak datatype=map');
  // The double space is in Riak's original message.
  if (datatype !== undefined && type !== undefined && type !== datatype)
    return new Problem(
      `Operation type is \`${type}\` but  bucket type is \`${datatype}\`.`,
      `${USAGE_HINTS[datatype]} (${verb} needs a bucket with datatype=${type})`,
    );
  if (kind === 'count' && !allowMult)
    return new Problem("Counters require bucket property 'allow_mult=true'", 'use riak allow_mult=true');
  return kind === 'count' ? validateIncrement(value ?? '', 'add KEY 3') : undefined;
}

export const operations: readonly OperationSpec[] = [
  {
    ...standardOperations.set,
    valueType: 'plain value',
    help: 'store an object with the context of your last fetch; overwriting without a fetch creates a sibling',
    example: 'set x apple pw=quorum',
    buildRequest: requestFor('put'),
  },
  {
    ...standardOperations.read,
    help: 'fetch an object and its siblings',
    example: 'read x pr=quorum',
    resolveArguments: excludeMapsFromHistory,
    buildRequest: requestFor('get'),
  },
  {
    ...standardOperations.delete,
    clearsType: true,
    help: 'store a tombstone',
    resolveArguments: excludeMapsFromHistory,
    buildRequest: requestFor('delete'),
  },
  {
    ...standardOperations.add,
    valueType: 'counter',
    help: 'increment a counter; increments from all nodes are summed',
    buildRequest: requestFor('count'),
  },
  {
    ...standardOperations.append,
    valueType: 'plain value',
    checksType: true,
    help: 'fetch the cart, merge its siblings, add to it and store it; with datatype=set: add to the set',
    example: 'append cart milk',
    buildRequest: requestFor('add'),
  },
  {
    ...standardOperations.remove,
    valueType: 'plain value',
    checksType: true,
    help: 'like append, but removes an item; in a set or map, only what you fetched is removed',
    example: 'remove cart milk',
    resolveArguments: excludeMapsFromHistory,
    buildRequest: requestFor('take'),
  },
  {
    verb: 'update',
    kind: 'admin',
    params: ['key', 'field', 'value'],
    help: 'with datatype=map: change a _register, _flag, _counter or _set field',
    example: 'update x n_counter 1',
    isIncrement: ({ field = '' }) => fieldType(field) === 'counter',
    buildRequest: requestFor('field'),
  },
];

/** Suggests other nodes and, after an unknown outcome, first waiting until fallbacks replace the silent nodes. */
export function alternatives(
  call: OperationCall,
  outcome: Outcome,
  nodes: readonly string[],
): readonly AlternativeCommand[] {
  const others = alternativesOnOtherNodes(call, outcome, nodes);
  if (outcome.status !== 'unknown') return others;
  // Erlang has marked a silent node down after 1.25 times net_ticktime.
  const seconds = Math.ceil(Number(call.options['net_ticktime'] ?? DEFAULT_NET_TICKTIME) * 1.25);
  const caveat = call.kind === 'read' ? 'may be stale' : 'reads elsewhere may miss it';
  return [{ wait: `${seconds}s`, caveat }, ...others];
}
