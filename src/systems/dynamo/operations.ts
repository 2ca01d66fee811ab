import { isProblem, type Problem } from '../../core/problem.ts';
import { parseDuration } from '../../core/units.ts';
import type { Outcome } from '../../sim/process.ts';
import { alternativesOnOtherNodes, standardOperations } from '../helpers.ts';
import type { AlternativeCommand, OperationCall, OperationSpec } from '../system.ts';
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
    return {
      kind,
      key,
      value: value ?? null,
      read: { all: r, primary: 0 },
      write: { all: w, primary: 0 },
      merge,
      timeoutUs,
    };
  };
}

export const operations: readonly OperationSpec[] = [
  {
    ...standardOperations.set,
    help: 'put with the context of your last read; reads first if you have not read since your last write',
    buildRequest: requestFor('put'),
  },
  { ...standardOperations.read, help: 'get: returns all concurrent versions', buildRequest: requestFor('get') },
  { ...standardOperations.delete, help: 'put a tombstone', buildRequest: requestFor('put') },
  {
    ...standardOperations.append,
    help: 'get the cart, merge its siblings, add an item and put it back',
    example: 'append cart milk',
    buildRequest: requestFor('add'),
  },
  {
    ...standardOperations.remove,
    help: 'like append, but removes an item',
    example: 'remove cart milk',
    buildRequest: requestFor('take'),
  },
];

export function alternatives(
  call: OperationCall,
  outcome: Outcome,
  nodes: readonly string[],
): readonly AlternativeCommand[] {
  const others = alternativesOnOtherNodes(call, outcome, nodes);
  if (outcome.status === 'ok') return others;
  const smallerQuorum =
    call.kind === 'read'
      ? { options: { R: '1' }, caveat: 'may be stale' }
      : { options: { R: '1', W: '1' }, caveat: 'one replica; reads may miss it' };
  return [smallerQuorum, ...others];
}
