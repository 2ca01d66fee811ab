import { clientRules } from '../../protocols/client-library.ts';
import { logShippingRules } from '../../protocols/log-shipping/index.ts';
import { ownerClientRules, ownerClientTimers } from '../../protocols/owner-routing-client.ts';
import { raftRules } from '../../protocols/raft/rules.ts';
import { SYSTEM_CATALOG } from '../catalog.ts';
import type { System } from '../system.ts';
import { broker } from './broker.ts';
import { alternatives, kafkaClient, operations } from './client.ts';
import { controller, controllerTimers } from './controller.ts';
import { describeMessage, inspect, leaderProbe, probeCopy } from './inspect.ts';
import { CONTROLLER_NAMES, configure, options } from './options.ts';
import { rules } from './rules.ts';
import { tools } from './tools.ts';
import { brokerTimers, type KafkaConfig } from './types.ts';

const isBroker = (machine: number, config: unknown): boolean => machine < (config as KafkaConfig).brokers;

/**
 * Apache Kafka: a replicated log whose leader waits for all in-sync replicas, a set that the
 * controllers maintain.
 */
export const kafka: System = {
  ...SYSTEM_CATALOG.kafka,
  modelNotes: [
    'Models Kafka 4.1 with one topic of one partition and a replica on each broker: in-sync replicas (ISR), eligible leader replicas, the high watermark, leader epochs and truncation, `acks`, an idempotent producer (with `acks=all`) and unclean leader election. By default brokers do not fsync; the operating system writes the log to disk after 30 s. Tests compare crashes, power failures, pauses and partitions of brokers with recordings of Kafka 4.1.1.',
    'The controllers `k1 k2 k3` use Raft to agree on the leader and the ISR. They fence a broker 9 s after losing contact; real controllers count from its last heartbeat, up to 2 s earlier. A leader that is cut off from them does not learn that it has been replaced, so it serves stale reads and acknowledges `acks=1` writes.',
    '`append log m` produces a record with the key `log`, and `read log` returns all records with that key. `set` and `delete` supersede earlier records, as in a compacted topic. Clients always connect to the leader. They retry until their timeout and then show the last error. The Java client throws a `TimeoutException` instead, which does not tell the application whether the record was stored. `retries=0` shows the first error, as in a real producer.',
    'The producer has the defaults of the Java client: `acks=all` and idempotence. Other clients differ, so check yours. Sarama waits only for the leader, and neither Sarama nor KafkaJS is idempotent by default, so a retry can store a record twice.',
    'Not modelled: multiple partitions, consumer groups, transactions, follower reads, retention (seven days), the rejection of timestamps over an hour ahead of the broker’s clock (`message.timestamp.after.max.ms`), the size limit of a record (`message.max.bytes`), batching (`linger.ms` adds 5 ms to the Java producer’s latency), controlled shutdown, preferred leader election every five minutes. `config unclean.leader.election.enable=true` takes effect immediately, as if you had also run `kafka-leader-election.sh`.',
  ],
  hasLeader: true,
  writeOrder: () => ({ insteadOfClocks: 'Kafka orders writes by their offset in the log, not by clocks' }),
  isVoter: (node, config) => !isBroker(node, config),
  auxiliaryNodes: CONTROLLER_NAMES,
  auxiliaryLabel: 'controllers',
  arbiters: CONTROLLER_NAMES,
  options,
  operations,
  tools,
  guarantees: [
    { model: 'no-lost-write', with: '', unless: 'powerloss' },
    { model: 'no-lost-write', with: 'min.insync.replicas=2 flush.messages=1' },
  ],
  rules: [rules, logShippingRules, raftRules, ownerClientRules, clientRules].flatMap((book) => Object.values(book)),
  program: {
    processes: [
      { name: 'broker', process: broker, timers: brokerTimers, runsOn: isBroker },
      {
        name: 'controller',
        process: controller,
        timers: controllerTimers,
        leaderTitle: 'active controller',
        runsOn: (machine, config) => !isBroker(machine, config),
      },
    ],
    client: { name: 'client', process: kafkaClient, timers: ownerClientTimers },
    periodUs: 2_000_000,
    describe: describeMessage,
    compactLabels: { 'owner?': null },
  },
  configure,
  inspect,
  durabilityOptions: [{ acks: 'all' }, { 'min.insync.replicas': '2' }, { 'flush.messages': '1' }],
  leaderProbe,
  probeCopy,
  alternatives,
  notableDefaults: [
    {
      option: 'acks',
      whenSet: true,
      disables: ['min.insync.replicas'],
      rules: ['acknowledgedByLeader'],
      consequence: 'min.insync.replicas does not apply to the acknowledgement',
    },
    {
      option: 'acks',
      value: '1',
      rules: ['fetched'],
      when: 'duplicate',
      consequence: 'the producer is not idempotent: that needs acks=all',
    },
    { option: 'min.insync.replicas', rules: ['onlyLeaderInSync'], consequence: 'one replica is enough' },
    {
      option: 'unclean.leader.election.enable',
      rules: ['leaderless', 'noEligibleLeader'],
      consequence: 'a replica that may lack records cannot lead',
    },
  ],
  configurations: [
    { with: '', note: 'An isolated leader cannot acknowledge writes, but keeps serving the records it has.' },
    { with: 'min.insync.replicas=2', usually: 'PC/EC' },
    { with: 'acks=1', usually: 'PA/EL' },
  ],
};
