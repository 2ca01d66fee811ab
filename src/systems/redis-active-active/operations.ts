import { isProblem, type Problem } from '../../core/problem.ts';
import { parseDuration } from '../../core/units.ts';
import type { OperationCall, OperationSpec } from '../system.ts';
import type { RedisCommand } from './types.ts';

export interface RedisRequest {
  readonly name: RedisCommand['name'];
  readonly key: string;
  readonly value: string;
  /** The client timeout, or 0 to wait as long as the connection is open. */
  readonly timeoutUs: number;
}

function requestFor(name: RedisCommand['name']): OperationSpec['buildRequest'] {
  return ({ key = '', value = '', options }: OperationCall): RedisRequest | Problem => {
    const timeoutUs = options['timeout'] === undefined ? 0 : parseDuration(options['timeout']);
    return isProblem(timeoutUs) ? timeoutUs : { name, key, value, timeoutUs };
  };
}

export const operations: readonly OperationSpec[] = [
  { verb: 'set', kind: 'write', params: ['key', 'value'], help: 'SET key value', example: 'set x apple', buildRequest: requestFor('SET') },
  {
    verb: 'read',
    kind: 'read',
    params: ['key'],
    help: 'GET key, or SMEMBERS key for a set',
    example: 'read x@b',
    buildRequest: requestFor('GET'),
  },
  { verb: 'delete', kind: 'delete', params: ['key'], help: 'DEL key', example: 'delete x', buildRequest: requestFor('DEL') },
  { verb: 'add', kind: 'add', params: ['key', 'value'], help: 'INCRBY key value', example: 'add x 3', buildRequest: requestFor('INCRBY') },
  {
    verb: 'append',
    kind: 'insert',
    params: ['key', 'value'],
    help: 'SADD key value',
    example: 'append x milk',
    buildRequest: requestFor('SADD'),
  },
  {
    verb: 'remove',
    kind: 'remove',
    params: ['key', 'value'],
    help: 'SREM key value',
    example: 'remove x milk',
    buildRequest: requestFor('SREM'),
  },
];
