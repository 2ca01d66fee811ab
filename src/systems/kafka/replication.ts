import type { MachineId } from '../../core/ids.ts';
import { formatDuration } from '../../core/units.ts';
import { LogShipping } from '../../protocols/log-shipping/index.ts';
import { consumeRecord } from './consumer.ts';
import { rules } from './rules.ts';
import {
  type BrokerState,
  brokerTimers,
  fetchTimeoutUs,
  type KafkaConfig,
  type KafkaEffects,
  type KafkaMessage,
  type ProducedRecord,
  REQUEST_TIMEOUT_US,
} from './types.ts';

// Kafka's settings for the shared log shipping, whose `ReplicationHooks` describes each of them. The *ISR* is the set
// of in-sync replicas. The *high watermark* is the number of records that they all have; those are applied to
// `broker.visible`, which consumers read. `at` is a position in the log, counted from 1, so offset 0 is at 1.

/**
 * The "maximal ISR" of KIP-497: the union of the current and the proposed ISR. The leader cannot
 * know whether the controllers accepted its proposal, so it waits for both sets. An isolated leader
 * therefore cannot shrink the ISR and acknowledge `acks=all` on its own.
 */
export function maximalIsr({ metadata, leaderState }: BrokerState): readonly MachineId[] {
  return [...new Set([...(metadata?.isr ?? []), ...(leaderState?.proposedIsr ?? [])])];
}

export const logShipping = new LogShipping<ProducedRecord, BrokerState, KafkaConfig, KafkaMessage>({
  server: 'broker',
  // A restarted broker learns its leader from the controllers.
  sourceIsVolatile: true,
  callTimeouts: (config) => ({ dialUs: REQUEST_TIMEOUT_US, silenceUs: fetchTimeoutUs(config) }),
  // How long a follower waits before retrying a failed fetch (replica.fetch.backoff.ms).
  reconnectDelayUs: [1_000_000, 1_000_000],
  // With flush.messages=1, a record is flushed before it is shipped. Otherwise the operating system flushes it later.
  eager: ({ flushEachRecord }) => !flushEachRecord,
  flushes: ({ flushEachRecord }) => flushEachRecord,
  formatPosition: (at) => `record ${at}`,
  describeFailoverCondition: ({ sessionUs }, hasCrashed) =>
    hasCrashed
      ? `the controllers replace a leader only after ${formatDuration(sessionUs)} without a heartbeat (broker.session.timeout.ms)`
      : undefined,
  failoverDelayUs: ({ sessionUs }) => sessionUs,
  quorum({ self, config }, broker, { at }) {
    // A record below the high watermark is committed and waits for nobody, as when a producer retries it.
    const of = at <= broker.watermark ? [] : maximalIsr(broker).filter((other) => other !== self);
    return {
      need: of.length,
      of,
      stage: config.flushEachRecord ? 'flushed' : 'received',
      subject: 'the record',
      policy: 'acks=all',
    };
  },
  onReplicated({ self }, broker, effects, { op, at }) {
    const isr = maximalIsr(broker);
    effects.because?.(isr.length === 1 ? rules.onlyLeaderInSync : rules.acknowledgedByIsr, { leader: self, isr });
    effects.cancel(brokerTimers.requestTimeout, op);
    effects.reply(op, { kind: 'outcome', outcome: { status: 'ok', note: `offset ${at - 1}` } });
  },
  apply: ({ visible }, { change }) => consumeRecord(visible, change),
  isReplayPaused: ({ applied, watermark }) => applied >= watermark,
  // The log has been truncated, so `visible` is rebuilt from its start.
  resetAppliedState(broker) {
    broker.watermark = Math.min(broker.watermark, broker.log.length);
    broker.visible.clear();
  },
});

/**
 * How often the high watermark is saved to disk (replica.high.watermark.checkpoint.interval.ms).
 */
const CHECKPOINT_INTERVAL_US = 5_000_000;

/**
 * Advances the high watermark, which makes records visible to consumers, and sends it to the
 * followers.
 */
export function advanceHighWatermark(broker: BrokerState, effects: KafkaEffects, to: number): void {
  const at = Math.min(to, broker.log.length);
  if (at <= broker.watermark) return;
  broker.watermark = at;
  logShipping.applyAll(broker);
  for (const call of broker.replicas.keys()) effects.sendOnCall(call, { kind: 'watermark', at });
  if (!broker.checkpointDue) effects.timer(brokerTimers.checkpoint, 0, CHECKPOINT_INTERVAL_US, CHECKPOINT_INTERVAL_US);
  broker.checkpointDue = true;
}
