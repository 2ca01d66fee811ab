import { isProblem, type Problem } from '../../core/problem.ts';
import { parseTimeoutOption, standardOperations } from '../helpers.ts';
import type { OperationCall, OperationSpec, OptionSpec } from '../system.ts';

export interface CopsRequest {
  readonly kind: 'get' | 'put';
  readonly key: string;
  readonly value: string | null;
  /** The client timeout, or 0 for none. */
  readonly timeoutUs: number;
}

export const options: readonly OptionSpec[] = [
  { name: 'timeout', on: ['use', 'set', 'read', 'delete'], values: 'duration', help: 'client timeout' },
];

function buildRequest({ kind, key = '', value, options: settings }: OperationCall): CopsRequest | Problem {
  const timeoutUs = parseTimeoutOption(settings);
  if (isProblem(timeoutUs)) return timeoutUs;
  return { kind: kind === 'read' ? 'get' : 'put', key, value: value ?? null, timeoutUs };
}

export const operations: readonly OperationSpec[] = [
  { ...standardOperations.set, help: 'write locally and replicate asynchronously (put_after)', buildRequest },
  { ...standardOperations.read, help: 'read from your local data centre (get)', example: 'read x@c', buildRequest },
  { ...standardOperations.delete, help: 'write a deletion marker', buildRequest },
];
