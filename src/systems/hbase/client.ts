import { isProblem, Problem } from '../../core/problem.ts';
import { type OwnerClientRequest, OwnerRoutingClient } from '../../protocols/owner-routing-client.ts';
import type { CloseReason, Outcome } from '../../sim/process.ts';
import { parseTimeoutOption, standardOperations } from '../helpers.ts';
import type { AlternativeCommand, OperationCall, OperationSpec } from '../system.ts';
import { type HBaseQuery, NOT_SERVING_ERROR, RPC_TIMEOUTS } from './types.ts';

const CLOSED = 'ConnectionClosedException: Connection closed';

const CONNECTION_ERRORS: Readonly<Record<CloseReason | 'no owner', string>> = {
  'no owner': NOT_SERVING_ERROR,
  refused: 'ConnectException: Connection refused',
  unreachable: 'ConnectTimeoutException: connection timed out',
  silent: 'CallTimeoutException',
  reset: CLOSED,
  closed: CLOSED,
};

/**
 * Models HBase's RpcRetryingCallerImpl, whose exceptions do not reveal whether any attempt took
 * effect.
 */
export const hbaseClient = new OwnerRoutingClient<HBaseQuery>({
  server: 'regionserver',
  callTimeouts: RPC_TIMEOUTS,
  // The delay before each retry: HBase's RETRY_BACKOFF multipliers times hbase.client.pause.
  backoffUs: [1, 2, 3, 5, 10, 20, 40, 100, 100, 100, 100, 200].map((times) => times * 100_000),
  errorText: (reason) => CONNECTION_ERRORS[reason],
  failureOutcome({ retries, timeoutUs }, { failures, error = CONNECTION_ERRORS.silent }) {
    const exception =
      failures > retries
        ? `RetriesExhaustedException: Failed after attempts=${failures}`
        : `SocketTimeoutException: callTimeout=${timeoutUs / 1000}`;
    return { status: 'unknown', error: `${exception}: ${error}` };
  },
});

/**
 * The client's default timeouts (hbase.client.operation.timeout and
 * hbase.client.primaryCallTimeout.get).
 */
const OPERATION_TIMEOUT_US = 1_200_000_000;
const PRIMARY_CALL_TIMEOUT_US = 10_000;

function buildQuery({ kind, key = '', value, expected, options }: OperationCall): HBaseQuery | Problem {
  if (kind === 'read') return { verb: 'get', key, timeline: options['level'] === 'timeline' };
  if (kind !== 'add')
    return { verb: 'put', key, value: value ?? null, ...(kind === 'cas' ? { expected: expected ?? null } : {}) };
  if (/^[+-]?\d{1,15}$/.test(value ?? '')) return { verb: 'increment', key, delta: Number(value) };
  return new Problem('the increment must be a whole number', 'for example: add KEY 3');
}

function buildRequest(call: OperationCall): OwnerClientRequest<HBaseQuery> | Problem {
  const timeoutUs = parseTimeoutOption(call.options);
  if (isProblem(timeoutUs)) return timeoutUs;
  const query = buildQuery(call);
  if (isProblem(query)) return query;
  const request = {
    query,
    timeoutUs: timeoutUs || OPERATION_TIMEOUT_US,
    retries: Number(call.options['hbase.client.retries.number']),
  };
  return query.verb === 'get' && query.timeline ? { ...request, hedgeUs: PRIMARY_CALL_TIMEOUT_US } : request;
}

export const operations: readonly OperationSpec[] = [
  { ...standardOperations.set, help: 'write a row (Put)', buildRequest },
  {
    ...standardOperations.read,
    help: 'read a row from its region server (Get); with consistency=timeline, a secondary replica may answer after 10 ms',
    example: 'read x consistency=timeline',
    buildRequest,
  },
  { ...standardOperations.delete, help: 'delete a row (Delete)', buildRequest },
  { ...standardOperations.cas, help: 'write a row if it has the expected value (checkAndMutate)', buildRequest },
  { ...standardOperations.add, help: 'add to a counter (Increment)', buildRequest },
];

/**
 * Suggests sending the request from each node. For a read, it first suggests strong consistency after a successful
 * timeline read, and otherwise timeline consistency.
 */
export function alternatives(
  call: OperationCall,
  { status }: Outcome,
  nodes: readonly string[],
): readonly AlternativeCommand[] {
  const others = nodes.map((node) => ({ node }));
  if (call.kind !== 'read') return others;
  if (status === 'ok' && call.options['level'] === 'timeline')
    return [{ options: { consistency: 'strong' } }, ...others];
  return [{ options: { consistency: 'timeline' }, caveat: 'may be stale' }, ...others];
}
