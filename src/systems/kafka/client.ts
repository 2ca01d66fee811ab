import { isProblem, type Problem } from '../../core/problem.ts';
import type { OwnerClientRequest } from '../../protocols/owner-routing-client.ts';
import type { Outcome } from '../../sim/process.ts';
import { parseTimeoutOption } from '../helpers.ts';
import type { AlternativeCommand, ClusterNow, OperationCall, OperationSpec } from '../system.ts';
import { ConnectionTrackingClient } from './connections.ts';
import { isWatermarkHeld } from './inspect.ts';
import { errors, type KafkaConfig, type KafkaQuery, REQUEST_TIMEOUT_US } from './types.ts';

/**
 * The Java producer and consumer. On timeout it reports the last error, which is more informative
 * than TimeoutException. If every attempt was rejected, the operation definitely failed.
 */
export const kafkaClient = new ConnectionTrackingClient({
  server: 'broker',
  // The connect timeout is Kafka's default socket.connection.setup.timeout.ms.
  callTimeouts: { dialUs: 10_000_000, silenceUs: REQUEST_TIMEOUT_US },
  // The retry delay starts at retry.backoff.ms and doubles up to retry.backoff.max.ms.
  backoffUs: [100_000, 200_000, 400_000, 800_000, 1_000_000],
  errorText(reason) {
    if (reason === 'no owner') return errors.noLeader;
    if (reason === 'refused' || reason === 'unreachable') return errors.noBroker;
    return reason === 'silent' ? errors.timedOut : errors.network;
  },
  failureOutcome: (_request, { error = errors.timedOut, indeterminate }) => ({
    status: indeterminate ? 'unknown' : 'fail',
    error,
  }),
});

/**
 * The default timeouts of a producer (delivery.timeout.ms) and a consumer (default.api.timeout.ms).
 */
const DELIVERY_TIMEOUT_US = 120_000_000;
const CONSUMER_TIMEOUT_US = 60_000_000;

function defineOperation(
  verb: KafkaQuery['verb'],
  kind: OperationSpec['kind'],
  example: string,
  help: string,
): OperationSpec {
  const buildRequest = ({ key = '', value = '', options }: OperationCall): OwnerClientRequest<KafkaQuery> | Problem => {
    const timeoutUs = parseTimeoutOption(options);
    if (isProblem(timeoutUs)) return timeoutUs;
    const { acks = 'all', retries = 'Infinity' } = options;
    if (verb === 'read')
      return { query: { verb, key }, timeoutUs: timeoutUs || CONSUMER_TIMEOUT_US, retries: Number(retries) };
    const request = {
      query: { verb, key, value, acks },
      timeoutUs: timeoutUs || DELIVERY_TIMEOUT_US,
      retries: Number(retries),
    };
    return acks === '0' ? { ...request, fireAndForget: true } : request;
  };
  return {
    verb,
    kind,
    params: verb === 'read' || verb === 'delete' ? ['key'] : ['key', 'value'],
    help,
    example,
    buildRequest,
  };
}

export const operations: readonly OperationSpec[] = [
  defineOperation('append', 'append', 'append log m1', 'produce a record with this key'),
  defineOperation(
    'read',
    'read',
    'read log',
    'consume the records of a key, from the beginning up to the high watermark',
  ),
  defineOperation(
    'set',
    'write',
    'set x apple',
    'produce a record that supersedes earlier ones with the same key, as in a compacted topic',
  ),
  defineOperation('delete', 'delete', 'delete x', 'produce a tombstone for a key'),
];

/** Suggests sending the request from another node and, for a producer, acks=1. */
export function alternatives(
  call: OperationCall,
  _outcome: Outcome,
  nodes: readonly string[],
  cluster: ClusterNow,
): readonly AlternativeCommand[] {
  const others = nodes.map((node) => ({ node }));
  return call.kind === 'read'
    ? others
    : [...others, { options: { acks: '1' }, caveat: describeLeaderOnlyRisk(cluster) }];
}

function describeLeaderOnlyRisk(cluster: ClusterNow): string {
  const config = cluster.config as KafkaConfig;
  return isWatermarkHeld(cluster.machines, config)
    ? `may be lost, and cannot be read until ${config.minInSync} replicas are in sync`
    : 'may be lost';
}
