import { isProblem, type Problem } from '../../core/problem.ts';
import { parseDuration } from '../../core/units.ts';
import { standardOperations } from '../helpers.ts';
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
  { ...standardOperations.set, help: 'SET key value', buildRequest: requestFor('SET') },
  {
    ...standardOperations.read,
    help: 'GET key, or SMEMBERS key for a set',
    example: 'read x@b',
    buildRequest: requestFor('GET'),
  },
  { ...standardOperations.delete, help: 'DEL key', buildRequest: requestFor('DEL') },
  { ...standardOperations.add, help: 'INCRBY key value', buildRequest: requestFor('INCRBY') },
  { ...standardOperations.append, help: 'SADD key value', buildRequest: requestFor('SADD') },
  { ...standardOperations.remove, help: 'SREM key value', buildRequest: requestFor('SREM') },
];
