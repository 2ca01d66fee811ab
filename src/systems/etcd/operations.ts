import type { MachineId } from '../../core/ids.ts';
import { isProblem, Problem } from '../../core/problem.ts';
import { etcdErrors } from '../../protocols/etcd/errors.ts';
import type { EtcdRequest, LeasableRequest } from '../../protocols/etcd/types.ts';
import type { Outcome } from '../../sim/process.ts';
import { alternativesOnOtherNodes, casOrDelete, standardOperations } from '../helpers.ts';
import type { AlternativeCommand, OperationCall, OperationSpec, Options } from '../system.ts';
import { clientTimeoutOf, parseTtl } from './options.ts';

function buildRequest(call: OperationCall): EtcdRequest | Problem {
  const timeoutUs = clientTimeoutOf(call.options);
  if (isProblem(timeoutUs)) return timeoutUs;
  const key = call.key ?? '';
  if (key === '')
    return new Problem('etcdserver: key is not provided', { before: 'give a key, such as ', example: 'set x apple' });
  switch (call.kind) {
    case 'write':
      return withTtl({ kind: 'put', key, value: call.value ?? '', timeoutUs }, call.options);
    case 'delete':
      return { kind: 'delete', key, timeoutUs };
    case 'cas':
      return withTtl(
        { kind: 'cas', key, expected: call.expected ?? null, value: call.value ?? null, timeoutUs },
        call.options,
      );
    case 'read':
      return {
        kind: 'range',
        key,
        serializable: call.options['level'] === 'serializable',
        timeoutUs,
        repeats: (call.options['driver'] ?? 'server') !== 'server',
      };
    default:
      return new Problem(`etcd does not support ${call.verb}`, 'use set, read, delete or cas');
  }
}

function withTtl(request: LeasableRequest, { ttl }: Options): EtcdRequest | Problem {
  if (ttl === undefined) return request;
  const ttlUs = parseTtl(ttl);
  return isProblem(ttlUs) ? ttlUs : { ...request, ttlUs };
}

export const operations: readonly OperationSpec[] = [
  { ...standardOperations.set, help: 'put a value (etcdctl put)', buildRequest },
  {
    ...standardOperations.read,
    help: 'get a value (etcdctl get)',
    example: 'read x@c level=serializable',
    buildRequest,
    mayBlock: ({ options }) => options['driver'] === 'go' && options['timeout'] === undefined,
  },
  { ...standardOperations.delete, help: 'remove a key (etcdctl del)', buildRequest },
  {
    ...casOrDelete,
    help: 'compare-and-set: put a value if the current one matches (etcdctl txn); none matches a missing key, and as the new value deletes the key',
    buildRequest,
  },
];

/** Builds the request for `etcdctl member add` or `member remove`. */
export function buildMemberRequest(
  change: 'add' | 'remove',
  node: MachineId,
  command: number,
  options: Options = {},
): EtcdRequest | Problem {
  const timeoutUs = clientTimeoutOf(options);
  return isProblem(timeoutUs)
    ? timeoutUs
    : { kind: change === 'add' ? 'add-member' : 'remove-member', member: node, command, timeoutUs };
}

/**
 * Suggests commands that might have a different outcome: the other consistency level, or another
 * member.
 */
export function suggestAlternatives(
  call: OperationCall,
  outcome: Outcome,
  nodes: readonly string[],
): readonly AlternativeCommand[] {
  if (call.verb === 'member' && outcome.error === etcdErrors.unhealthy) return suggestMembershipRemedies(nodes);
  const others = alternativesOnOtherNodes(call, outcome, nodes);
  if (call.kind !== 'read') return others;
  if (call.options['level'] !== 'serializable')
    return [{ options: { level: 'serializable' }, caveat: 'may be stale' }, ...others];
  return [{}, ...others].map((other) => ({ ...other, options: { level: 'linearizable' } }));
}

/** Waits for a member that has just returned, or removes one that has not. */
function suggestMembershipRemedies(nodes: readonly string[]): readonly AlternativeCommand[] {
  return [
    { wait: '10s' },
    ...nodes.map((node) => ({ first: { verb: 'member remove', nodes: [node] }, caveat: `removes ${node} for good` })),
  ];
}
