import type { Tool } from '../system.ts';

const NEAREST_COMMANDS: Readonly<Record<string, string>> = {
  'kafka-topics': 'show, or state NODE; the one topic already exists',
  'kafka-configs': 'config, or config min.insync.replicas=2',
  'kafka-console-producer': 'append log m1 acks=all',
  'kafka-console-consumer': 'read log',
  'kafka-consumer-groups': 'read log; consumer groups are not modelled',
  'kafka-leader-election':
    'config unclean.leader.election.enable=true for an unclean election; preferred elections are not modelled',
  'kafka-metadata-quorum': 'state k1',
  'kafka-reassign-partitions': 'show; every broker has a replica',
  'kafka-get-offsets': 'state NODE',
  'kafka-dump-log': 'log NODE',
  'kafka-server-start': 'restart NODE',
  'kafka-server-stop': 'crash NODE; the real script hands over leadership first, which is not modelled',
};

/** Kafka's scripts are not translated. Some distributions install them without `.sh`. */
export const tools: readonly Tool[] = Object.entries(NEAREST_COMMANDS).map(([name, otherwise]) => ({
  programs: [`${name}.sh`, name],
  syntax: 'shell',
  forms: [],
  otherwise,
}));
