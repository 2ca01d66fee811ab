/**
 * The commands from which incidents are drawn. An entry that is repeated is drawn more often.
 *
 * `$v` is a new value and `$old` the previous one. `$f` is the node that the incident hits, `$n` a
 * random node, and `$m` a third one.
 */

export interface Workload {
  /** The first write also creates the key. */
  readonly writes: readonly [string, ...string[]];
  readonly reads: readonly string[];
}

/** What an incident can have besides its faults, reads and writes. */
export type Feature = 'plain' | 'transaction' | 'cas' | 'wipe' | 'clock' | 'background';

export interface SystemProfile {
  readonly workloads: readonly Workload[];
  /** Arguments of `use`. */
  readonly setups?: readonly string[];
  /** The node names, if they are not letters. */
  readonly nodes?: readonly string[];
  /** An administrator's responses to a fault. */
  readonly interventions?: readonly string[];
  /** Supported features other than `COMMON_FEATURES`. */
  readonly features?: readonly Feature[];
  /** Replaces `settle` after the first write. */
  readonly warmUp?: string;
}

const REGISTER: Workload = { writes: ['set x $v', 'set x $v', 'set x $v', 'delete x'], reads: ['read x'] };
const COUNTER: Workload = { writes: ['add x 1'], reads: ['read x'] };
const LIST: Workload = { writes: ['append x v$v'], reads: ['read x'] };
const LOCK: Workload = { writes: ['lock x'], reads: ['read x'] };
export const COMPARE_AND_SET: Workload = {
  writes: ['set x $v', 'cas x $old $v', 'cas x $old $v', 'cas x 1 $v'],
  reads: ['read x'],
};

const registerWith = (writeOptions: readonly string[], readOptions: readonly string[]): Workload => ({
  writes: [...REGISTER.writes, ...writeOptions.map((option) => `set x $v ${option}`)],
  reads: [...REGISTER.reads, ...readOptions.map((option) => `read x ${option}`)],
});

const MANUAL_FAILOVER = ['promote $m', 'promote $m', 'follow $n $m'];

export const PROFILES: Readonly<Record<string, SystemProfile>> = {
  etcd: { setups: ['', 'nodes=5'], workloads: [registerWith([], ['level=serializable'])], features: ['cas', 'wipe'] },
  cassandra: {
    workloads: [registerWith(['level=quorum', 'level=all'], ['level=quorum']), COUNTER],
    interventions: ['repair'],
    features: ['cas', 'clock'],
  },
  zookeeper: { workloads: [REGISTER, REGISTER, LOCK], features: ['cas', 'wipe'] },
  postgresql: {
    setups: ['', 'synchronous_standby_names=b'],
    workloads: [REGISTER, REGISTER, COUNTER],
    interventions: MANUAL_FAILOVER,
    features: ['transaction', 'cas', 'wipe'],
  },
  rdbms: { nodes: ['a'], workloads: [REGISTER, COUNTER], features: ['transaction', 'cas'] },
  mysql: {
    setups: ['', 'rpl_semi_sync_source_enabled=ON'],
    workloads: [REGISTER, REGISTER, COUNTER],
    interventions: MANUAL_FAILOVER,
    features: ['transaction', 'cas'],
  },
  mongodb: {
    workloads: [registerWith(['w=1', 'w=1'], ['readPreference=secondary', 'readPreference=nearest'])],
    interventions: ['stepdown'],
    features: ['cas'],
  },
  dynamodb: { workloads: [REGISTER, COUNTER], features: ['cas'] },
  dynamo: { setups: ['', 'nodes=5'], workloads: [REGISTER, LIST] },
  riak: { setups: ['', 'nodes=5', 'allow_mult=false'], workloads: [REGISTER, COUNTER, LIST] },
  couchdb: { workloads: [REGISTER], interventions: ['replicate $n $m'] },
  redis: {
    setups: ['', 'sentinel=true'],
    workloads: [REGISTER, REGISTER, COUNTER],
    interventions: ['failover'],
    features: ['wipe'],
  },
  'redis-active-active': { workloads: [REGISTER, COUNTER, LIST], features: ['clock'] },
  kafka: {
    setups: ['', 'min.insync.replicas=2'],
    workloads: [{ ...LIST, writes: ['append x v$v', 'append x v$v acks=1'] }],
  },
  hbase: { workloads: [registerWith([], ['consistency=timeline'])], features: ['cas'] },
  cops: { workloads: [REGISTER] },
  kubernetes: {
    nodes: ['cp1', 'cp2', 'cp3', 'n1', 'n2'],
    workloads: [{ writes: ['apply web replicas=2 image=v$v'], reads: ['get deployment web', 'curl web'] }],
    warmUp: 'wait 10s',
  },
};

export const COMMON_FEATURES: readonly Feature[] = ['plain', 'clock', 'background'];

/** Features that few systems support weigh more, so that 60 scenes have several of each. */
export const FEATURE_WEIGHTS: Readonly<Record<Feature, number>> = {
  plain: 6,
  transaction: 14,
  cas: 4,
  wipe: 9,
  clock: 1.5,
  background: 2,
};

export const FAULTS: readonly string[] = [
  ...['partition $f', 'partition $f', 'partition $f', 'partition $n $m', 'crash $f', 'crash $n', 'powerloss $f'],
  ...['cut $f $m', 'pause $f 20s', 'delay $f $m 2s', 'slow disk $f 10s', 'slow $f 2s', 'loss $f $m 60%'],
];
export const CLOCK_FAULTS: readonly string[] = [
  'skew $f +60s',
  'skew $f -60s',
  'skew $m -60s',
  'drift $f 0.1x',
  'drift $m 3x',
];
export const WIPES: readonly string[] = ['wipe $f', 'wipe $m'];
export const WAITS: readonly string[] = ['wait 100ms', 'wait 2s', 'wait 15s', 'wait 1m'];
export const BEGINS: readonly string[] = ['begin', 'begin isolation=repeatable-read', 'begin isolation=serializable'];
