import type { CloseReason } from '../../sim/process.ts';
import type { CommandResult } from './types.ts';

const definiteError = (error: string): CommandResult => ({ kind: 'result', outcome: { status: 'fail', error } });
const indefiniteError = (error: string): CommandResult => ({ kind: 'result', outcome: { status: 'unknown', error } });
const retryable = (result: CommandResult): CommandResult => ({ ...result, retryable: true });

/**
 * Errors in the form `codeName (code): errmsg`, as observed on a MongoDB 8.3.7 replica set; 13435
 * and 13436 come from its source. A write concern error does not undo the write.
 */
export const errors = {
  notPrimary: retryable(definiteError('NotWritablePrimary (10107): not primary')),
  noSecondaryOk: retryable(definiteError('NotPrimaryNoSecondaryOk (13435): not primary and secondaryOk=false')),
  notPrimaryOrSecondary: definiteError('NotPrimaryOrSecondary (13436): node is not in primary or recovering state'),
  notLinearizable: retryable(
    definiteError('NotWritablePrimary (10107): cannot satisfy linearizable read concern on non-primary node'),
  ),
  cannotStepDown: definiteError("NotWritablePrimary (10107): not primary so can't step down"),
  alreadySteppingDown: definiteError(
    'ConflictingOperationInProgress (117): This node is already in the process of stepping down',
  ),
  steppedDownMeanwhile: indefiniteError(
    'PrimarySteppedDown (189): While waiting for secondaries to catch up before stepping down, this node decided to step down for other reasons',
  ),
  noSuccessor: definiteError('ExceededTimeLimit (262): No electable secondaries caught up'),
  notNumeric: definiteError('TypeMismatch (14): Cannot apply $inc to a value of non-numeric type'),
  duplicateKey: (key: string) =>
    definiteError(
      `DuplicateKey (11000): E11000 duplicate key error collection: test.kv index: _id_ dup key: { _id: "${key}" }`,
    ),
  interrupted: retryable(indefiniteError('InterruptedDueToReplStateChange (11602): operation was interrupted')),
  wtimeout: indefiniteError('WriteConcernTimeout (64): waiting for replication timed out'),
  maxTime: indefiniteError('MaxTimeMSExpired (50): operation exceeded time limit'),
  unsatisfiable: indefiniteError('UnsatisfiableWriteConcern (100): Not enough data-bearing nodes'),
  unknownConcern: (mode: string) =>
    indefiniteError(
      `UnknownReplWriteConcern (79): No write concern mode named '${mode}' found in replica set configuration`,
    ),
} as const;

const TIMED_OUT = 'MongoNetworkTimeoutError: connection timed out';

/** The Node.js driver's connection errors, without the addresses. */
export const CONNECTION_ERRORS: Readonly<Record<CloseReason, string>> = {
  refused: 'MongoNetworkError: connect ECONNREFUSED',
  reset: 'MongoNetworkError: read ECONNRESET',
  closed: 'MongoNetworkError: connection closed',
  unreachable: TIMED_OUT,
  silent: TIMED_OUT,
};
