import { NO_OP } from '../../core/ids.ts';
import { createClientLibrary, type PendingRequest } from '../../protocols/client-library.ts';
import type { Effects, Env } from '../../sim/process.ts';
import { timerKinds } from '../../sim/program.ts';
import { CONNECTION_ERRORS, errors } from './errors.ts';
import type { DdbRequest } from './operations.ts';
import { partitionForKey } from './partitions.ts';
import { rules } from './rules.ts';
import { type DdbConfig, type DdbReply, requestKey } from './types.ts';

// The AWS SDK, as a wrapper around the shared client library. With `max_attempts=3`, a request that fails with a server
// error, a write conflict or a connection error is sent up to twice more, each time after a backoff (`retry` timer).
//
// Each attempt may take 60 s. A `timeout=` of at most 60 s is the library's `clientTimeout`, and covers all attempts.
// With a longer one, or none, `clientTimeout` is set anew for each attempt, and `overallTimeout` enforces `timeout=`.

/** botocore's connect_timeout and read_timeout. */
const SDK_TIMEOUT_US = 60_000_000;
const TIMEOUTS = { dialUs: SDK_TIMEOUT_US, silenceUs: SDK_TIMEOUT_US };
/** botocore's exponential backoff starts at 50 ms for DynamoDB. */
const BASE_BACKOFF_US = 50_000;
const MAX_BACKOFF_US = 20_000_000;

/** The shared client library's timers must come first and in its order, because kinds are numbered by position. */
export const sdkTimers = timerKinds({ clientTimeout: 'once', retry: 'once', overallTimeout: 'once' });

/** `note` counts the retries, and `silence` is set once an attempt may have taken effect. */
type SdkOperation = PendingRequest<DdbRequest, null>;

const hasAttemptsLeft = ({ note: retries = 0, request }: SdkOperation): boolean => retries + 1 < request.attempts;
const timesEachAttempt = ({ timeoutUs }: DdbRequest): boolean => timeoutUs === 0 || timeoutUs > SDK_TIMEOUT_US;

const processFor = (key: string, config: DdbConfig): string =>
  config.global === 'MREC' ? 'region' : partitionForKey(key, config);
/** Every partition is on every node, so any key will do. */
const nodeCount = (env: Env<never, DdbConfig>): number => env.machinesRunning(processFor('', env.config)).length;

/** Ends the current attempt and counts a retry. Returns the range of the delay before it. */
function beginBackoff(operation: SdkOperation): readonly [minUs: number, maxUs: number] {
  const retries = (operation.note ?? 0) + 1;
  operation.note = retries;
  // The next attempt may try every zone again.
  operation.refusals = 0;
  operation.call = NO_OP;
  return [1, Math.min(MAX_BACKOFF_US, BASE_BACKOFF_US * (1 << retries))];
}

/** Sends each attempt to a process that depends on the table type and the key's partition. */
const library = createClientLibrary<DdbRequest, DdbReply, DdbConfig, null>({
  server: 'dynamodb',
  serverOf: ({ message }, config) => processFor(requestKey(message), config),
  callTimeouts: TIMEOUTS,
  session: () => null,
  timeoutUs: ({ timeoutUs }) => (timeoutUs === 0 ? SDK_TIMEOUT_US : Math.min(timeoutUs, SDK_TIMEOUT_US)),
  isRetryable: ({ message }) => message.kind === 'get',
  errorText: (reason) => CONNECTION_ERRORS[reason],
  message: ({ request }) => request.message,
  handleReply(reply, operation) {
    if (reply.kind === 'item') return { status: 'ok', value: reply.value };
    if (reply.kind === 'changed') return { status: 'ok' };

    const { error, definite, compared } = reply;
    const isTransient = !definite || error === errors.conflict;
    if (isTransient && hasAttemptsLeft(operation)) {
      operation.silence ||= !definite;
      return { again: 'here', error, afterUs: beginBackoff(operation) };
    }
    // A condition may have failed because an earlier attempt succeeded.
    if (!definite || operation.silence) return { status: 'unknown', error };
    return { status: 'fail', error, ...(compared === true ? { compared } : {}) };
  },
});

function retryConnection(
  effects: Effects<never>,
  operation: SdkOperation,
  reason: keyof typeof CONNECTION_ERRORS,
): void {
  effects.because?.(rules.attemptFailed, { error: CONNECTION_ERRORS[reason], unreachable: operation.at });
  operation.silence ||= reason !== 'refused';
  if (timesEachAttempt(operation.request)) effects.cancel(sdkTimers.clientTimeout, operation.op);
  effects.timer(sdkTimers.retry, operation.op, ...beginBackoff(operation));
}

function retryTimedOutAttempt(env: Env<never, DdbConfig>, effects: Effects<never>, operation: SdkOperation): void {
  effects.close(operation.call);
  retryConnection(effects, operation, 'clientTimeout');
  // A region's endpoint covers all its zones, so the next attempt can reach another.
  if (!operation.pinned && env.config.global === 'none') operation.at = (operation.at + 1) % nodeCount(env);
}

export const dynamodbClient: typeof library = {
  boot: (env, effects, start) => library.boot(env, effects, start),

  onCall(env, state, effects, op, invocation) {
    library.onCall(env, state, effects, op, invocation);
    const request = state.pending.get(op)?.request;
    if (request !== undefined && request.attempts > 1 && request.timeoutUs > SDK_TIMEOUT_US)
      effects.timer(sdkTimers.overallTimeout, op, request.timeoutUs, request.timeoutUs);
  },

  onResponse: (env, state, effects, call, reply) => library.onResponse?.(env, state, effects, call, reply),

  onClose(env, state, effects, call, reason) {
    const operation = state.pending.get(effects.op);
    // After a refusal, the other zones are tried within the same attempt.
    const triesNextZone =
      reason === 'refused' && operation?.pinned === false && operation.refusals + 1 < nodeCount(env);
    if (operation?.call === call && !triesNextZone && hasAttemptsLeft(operation))
      retryConnection(effects, operation, reason);
    else library.onClose?.(env, state, effects, call, reason);
  },

  onTimer(env, state, effects, kind, op) {
    const operation = state.pending.get(op);
    if (operation !== undefined && timesEachAttempt(operation.request)) {
      if (kind === sdkTimers.retry) effects.timer(sdkTimers.clientTimeout, op, SDK_TIMEOUT_US, SDK_TIMEOUT_US);
      else if (kind === sdkTimers.clientTimeout) {
        const isBackingOff = operation.call === NO_OP;
        if (isBackingOff) return;
        if (hasAttemptsLeft(operation)) {
          retryTimedOutAttempt(env, effects, operation);
          return;
        }
      }
    }

    // The library sends the next attempt on `retry`, and ends the operation on any other timer.
    library.onTimer?.(env, state, effects, kind, op);
  },
};
