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

/**
 * The library's record of an operation (`PendingRequest` in client-library.ts). As used here:
 *
 *   note       The number of retries so far.
 *   silence    Set once an attempt may have taken effect, so that a later error cannot be reported as definite.
 *   call       NO_OP during a backoff.
 *   refusals   How many zones the current attempt has tried in vain.
 *   pinned     The user named the node, as in `read x@b`, so no other is tried.
 */
type SdkOperation = PendingRequest<DdbRequest, null>;

const hasAttemptsLeft = ({ note: retries = 0, request }: SdkOperation): boolean => retries + 1 < request.attempts;
/** True if `clientTimeout` limits one attempt, and false if it limits the whole operation. 0 means no `timeout=`. */
const timesEachAttempt = ({ timeoutUs }: DdbRequest): boolean => timeoutUs === 0 || timeoutUs > SDK_TIMEOUT_US;

const processFor = (key: string, config: DdbConfig): string =>
  config.global === 'MREC' ? 'region' : partitionForKey(key, config);
/** Every partition is on every node, so any key will do. */
const nodeCount = (env: Env<never, DdbConfig>): number => env.machinesRunning(processFor('', env.config)).length;

/** Ends the current attempt and counts a retry. The delay is random: up to 100 ms, then up to 200 ms, and so on. */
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

/** Starts a backoff after a connection error or a timeout. The library itself does so only after an error reply. */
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
    // A single attempt ends after 60 s, before such a `timeout=` could expire.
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
    const isTimedPerAttempt = operation !== undefined && timesEachAttempt(operation.request);

    // The next attempt is about to start, and gets its own 60 s.
    if (isTimedPerAttempt && kind === sdkTimers.retry)
      effects.timer(sdkTimers.clientTimeout, op, SDK_TIMEOUT_US, SDK_TIMEOUT_US);

    if (isTimedPerAttempt && kind === sdkTimers.clientTimeout) {
      // An attempt that ended with an error reply has left its timer running.
      const isBackingOff = operation.call === NO_OP;
      if (isBackingOff) return;
      if (hasAttemptsLeft(operation)) {
        retryTimedOutAttempt(env, effects, operation);
        return;
      }
    }

    // The library sends the next attempt on `retry`, and ends the operation on any other timer.
    library.onTimer?.(env, state, effects, kind, op);
  },
};
