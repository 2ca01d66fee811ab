import { createClientLibrary } from '../../protocols/client-library.ts';
import type { RedisRequest } from './operations.ts';
import type { CommandReply } from './types.ts';

/** redis-cli's error messages. */
const CONNECTION_ERRORS = {
  refused: 'Could not connect to Redis: Connection refused',
  unreachable: 'Could not connect to Redis: Connection timed out',
  reset: 'Error: Connection reset by peer',
  closed: 'Error: Server closed the connection',
  silent: 'Error: Connection timed out',
  clientTimeout: 'Error: Connection timed out',
} as const;

/** A client that uses its local instance and fails over to another if that one is down. */
export const activeActiveClient = createClientLibrary<RedisRequest, CommandReply, object, undefined>({
  server: 'redis',
  // The connection times out after three unanswered keepalive intervals
  // (REDIS_CLI_KEEPALIVE_INTERVAL).
  callTimeouts: { dialUs: 15_000_000, idleUs: 15_000_000, silenceUs: 45_000_000 },
  session: () => undefined,
  timeoutUs: ({ timeoutUs }) => timeoutUs,
  isRetryable: ({ name }) => name === 'GET',
  errorText: (reason) => CONNECTION_ERRORS[reason],
  message: ({ op, request: { name, key, value } }) => ({ kind: 'command', command: { name, key, value, by: op } }),
  handleReply({ value, integer, error }) {
    if (error !== undefined) return { status: 'fail', error };
    if (value !== undefined) return { status: 'ok', value };
    return { status: 'ok', ...(integer === undefined ? {} : { note: `(integer) ${integer}` }) };
  },
});
