import { isProblem, type Problem } from '../../core/problem.ts';
import { parseDuration } from '../../core/units.ts';
import type { OperationCall, OperationSpec } from '../system.ts';
import type { DynamoRequest } from './client.ts';
import { type DynamoConfig, parseQuorumSize } from './options.ts';

function requestFor(kind: DynamoRequest['kind']): OperationSpec['buildRequest'] {
  return ({ key = '', value, options }: OperationCall, config: object): DynamoRequest | Problem => {
    const { n } = config as DynamoConfig;
    const r = parseQuorumSize(options, 'R', n);
    if (isProblem(r)) return r;
    const w = parseQuorumSize(options, 'W', n);
    if (isProblem(w)) return w;
    const timeoutUs = parseDuration(options['timeout'] ?? '5s');
    if (isProblem(timeoutUs)) return timeoutUs;
    const merge = options['merge'] !== 'none';
    return { kind, key, value: value ?? null, read: { all: r, primary: 0 }, write: { all: w, primary: 0 }, merge, timeoutUs };
  };
}

export const operations: readonly OperationSpec[] = [
  {
    verb: 'set',
    kind: 'write',
    params: ['key', 'value'],
    help: 'put with the context of your last read; reads first if you have not read since your last write',
    example: 'set x apple',
    buildRequest: requestFor('put'),
  },
  {
    verb: 'read',
    kind: 'read',
    params: ['key'],
    help: 'get: returns all concurrent versions',
    example: 'read x',
    buildRequest: requestFor('get'),
  },
  { verb: 'delete', kind: 'delete', params: ['key'], help: 'put a tombstone', example: 'delete x', buildRequest: requestFor('put') },
  {
    verb: 'append',
    kind: 'insert',
    params: ['key', 'value'],
    help: 'get the cart, merge its siblings, add an item and put it back',
    example: 'append cart milk',
    buildRequest: requestFor('add'),
  },
  {
    verb: 'remove',
    kind: 'remove',
    params: ['key', 'value'],
    help: 'like append, but removes an item',
    example: 'remove cart milk',
    buildRequest: requestFor('take'),
  },
];
