import type { ConsistencyLevel } from './consistency-levels.ts';
import type { QueryResult } from './messages.ts';

/**
 * Errors are formatted as cqlsh prints them: code, name and server message (native protocol v4,
 * section 9), plus any fields that the message omits.
 */
const TIMED_OUT = "[Coordinator node timed out waiting for replica nodes' responses]";

/** A definite failure: the request was not sent to any replica. */
export function unavailableError(
  level: ConsistencyLevel,
  required: number,
  alive: number,
  dataCentre?: string,
): QueryResult {
  const place = dataCentre === undefined ? '' : ` in DC ${dataCentre}`;
  const info = `info={'consistency': '${level}', 'required_replicas': ${required}, 'alive_replicas': ${alive}}`;
  return {
    kind: 'result',
    status: 'fail',
    error: `code=1000 [Unavailable exception] message="Cannot achieve consistency level ${level}${place}" ${info}`,
  };
}

/** The outcome is unknown: some replicas may have the write, and it may still propagate. */
export function writeTimeoutError(received: number): QueryResult {
  return {
    kind: 'result',
    status: 'unknown',
    error: `code=1100 ${TIMED_OUT} message="Operation timed out - received only ${received} responses."`,
  };
}

/** Too few replicas responded to a read in time. */
export function readTimeoutError(received: number): QueryResult {
  return {
    kind: 'result',
    status: 'unknown',
    error: `code=1200 ${TIMED_OUT} message="Operation timed out - received only ${received} responses."`,
  };
}

export function casTimeoutError(required: number, received: number, contentions: number): QueryResult {
  const message = `CAS operation timed out: received ${received} of ${required} required responses after ${contentions} contention retries`;
  return { kind: 'result', status: 'unknown', error: `code=1100 ${TIMED_OUT} message="${message}"` };
}

export function casUnknownError(accepts: number): QueryResult {
  const message = `CAS operation result is unknown - proposal accepted by ${accepts} but not a quorum.`;
  return { kind: 'result', status: 'unknown', error: `code=1700 [CAS write unknown] message="${message}"` };
}

export const OK_RESULT: QueryResult = { kind: 'result', status: 'ok' };
