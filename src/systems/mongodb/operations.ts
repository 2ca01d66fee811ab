import { isProblem, Problem } from '../../core/problem.ts';
import type { Outcome } from '../../sim/process.ts';
import { alternativesOnOtherNodes, parseTimeoutOption, standardOperations } from '../helpers.ts';
import type { AlternativeCommand, DecidingRead, OperationCall, OperationSpec, Options } from '../system.ts';
import { parseTimeOption, parseWriteConcern, type READ_PREFERENCES } from './options.ts';
import type { FindCommand, MongoCommand, MongoConfig, UpdateCommand } from './types.ts';

export interface MongoRequest {
  readonly command: MongoCommand;
  readonly preference: (typeof READ_PREFERENCES)[number];
  /** True if a secondary may answer on a direct connection, whatever the preference. */
  readonly directSecondaryOk: boolean;
  readonly causal: boolean;
  readonly retries: boolean;
  readonly selectionUs: number;
  /** The server-side time limit and the client timeout; 0 for none. */
  readonly maxTimeUs: number;
  readonly timeoutUs: number;
}

/** The argument of `add`, such as `3` or `-0.5`. */
const INCREMENT = /^[+-]?\d{1,15}(\.\d+)?$/;

function buildRequest(call: OperationCall, config: object): MongoRequest | Problem {
  const { options } = call;
  const command = buildCommand(call, config as MongoConfig);
  if (isProblem(command)) return command;
  const timeoutUs = parseTimeoutOption(options);
  if (isProblem(timeoutUs)) return timeoutUs;
  const maxTimeUs = parseTimeOption(options, 'maxTimeMS');
  if (isProblem(maxTimeUs)) return maxTimeUs;
  const selectionUs = parseTimeOption(options, 'serverSelectionTimeoutMS');
  if (isProblem(selectionUs)) return selectionUs;
  return {
    command,
    preference: (options['readPreference'] ?? 'primary') as MongoRequest['preference'],
    directSecondaryOk: options['secondaryOk'] === 'true',
    causal: options['causalConsistency'] === 'true',
    retries: (options['retryWrites'] ?? options['retryReads']) === 'true',
    selectionUs,
    maxTimeUs,
    timeoutUs,
  };
}

function buildCommand(
  { kind, key = '', value, expected, options }: OperationCall,
  config: MongoConfig,
): MongoCommand | Problem {
  if (kind === 'admin') return { kind: 'stepDown', force: options['force'] === 'true' };
  if (kind === 'read')
    return {
      kind: 'find',
      key,
      level: options['readConcern'] as FindCommand['level'],
      secondaryOk: options['readPreference'] !== 'primary',
    };

  const concern = parseWriteConcern(options, config);
  if (isProblem(concern)) return concern;
  if (kind === 'add') {
    if (INCREMENT.test(value ?? '')) return { kind: 'update', key, value: Number(value), concern };
    return new Problem('Cannot increment with non-numeric argument', 'use a number, such as add KEY 3');
  }
  const update: UpdateCommand = { kind: 'update', key, value: value ?? null, concern };
  return kind === 'cas' ? { ...update, expected: expected ?? null } : update;
}

/**
 * A write or read concern may wait indefinitely for a member that the primary's majority does not
 * need. Every write counts, because the default write concern depends on the replica set.
 */
function mayBlock({ kind, options }: OperationCall): boolean {
  const { timeout, readConcern = 'local', causalConsistency } = options;
  return timeout === undefined && (kind !== 'read' || readConcern !== 'local' || causalConsistency === 'true');
}

export const operations: readonly OperationSpec[] = [
  {
    ...standardOperations.set,
    help: 'write a document (updateOne with upsert)',
    example: 'set x apple w=1',
    buildRequest,
    mayBlock,
  },
  {
    ...standardOperations.read,
    help: 'read a document (findOne)',
    example: 'read x readConcern=majority',
    buildRequest,
    mayBlock,
  },
  { ...standardOperations.delete, help: 'delete a document (deleteOne)', buildRequest, mayBlock },
  {
    ...standardOperations.cas,
    help: 'update a document if it has the expected value (updateOne with that value in the filter); `none` is insertOne',
    buildRequest,
    mayBlock,
  },
  { ...standardOperations.add, help: 'add to a number ($inc)', buildRequest, mayBlock },
  {
    verb: 'stepdown',
    kind: 'admin',
    params: ['node?'],
    help: 'make the primary step down so that a secondary takes over (rs.stepDown); it cannot be elected again for 60 s',
    example: 'stepdown',
    buildRequest,
    hunt: true,
    deposesLeader: true,
  },
];

/** Suggests another read or write concern, or another member. */
export function alternatives(
  call: OperationCall,
  outcome: Outcome,
  nodes: readonly string[],
): readonly AlternativeCommand[] {
  // A step-down can fail because the secondaries stepped down less than a minute ago, and are not yet electable.
  if (call.kind === 'admin') return outcome.status === 'fail' ? [{ wait: '1m' }] : [];

  const others = alternativesOnOtherNodes(call, outcome, nodes);
  if (call.kind !== 'read') {
    const majority: AlternativeCommand = { options: { w: 'majority' }, caveat: 'waits only for a majority' };
    const isOtherConcern = !/^(?:0|1|majority)$/i.test(call.options['w'] ?? 'majority');
    return [...others, ...(isOtherConcern ? [majority] : []), { options: { w: '1' }, caveat: 'may be rolled back' }];
  }
  if (outcome.status === 'ok')
    return [{ options: { readConcern: 'linearizable', readPreference: undefined } }, ...others];
  return alternativesToFailedRead(call.options, others);
}

/** Suggests a local read on the nearest member, and the same read on the other nodes. */
function alternativesToFailedRead(
  { readConcern = 'local', secondaryOk }: Options,
  onOtherNodes: readonly AlternativeCommand[],
): readonly AlternativeCommand[] {
  const caveat = 'may be stale';
  const weakerConcern = readConcern === 'local' ? {} : { readConcern: 'local' };
  const nearest: AlternativeCommand = { options: { readPreference: 'nearest', ...weakerConcern }, caveat };
  const needsPrimary = readConcern === 'linearizable' || secondaryOk === 'false';
  if (needsPrimary) return [...onOtherNodes, nearest];
  return [nearest, ...onOtherNodes.map((other) => ({ ...other, caveat }))];
}

/** Only the primary serves a linearizable read, and not in a causally consistent session. */
export function decidingRead(_write: OperationCall, defaults: Options): DecidingRead {
  const { readPreference = 'primary', causalConsistency } = defaults;
  const options = {
    readConcern: 'linearizable',
    ...(readPreference === 'primary' ? {} : { readPreference: 'primary' }),
    ...(causalConsistency === 'true' ? { causalConsistency: 'false' } : {}),
  };
  return { options, isCertain: true };
}
