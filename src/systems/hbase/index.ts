import { clientRules } from '../../protocols/client-library.ts';
import { ownerClientRules, ownerClientTimers } from '../../protocols/owner-routing-client.ts';
import { zkRules as zooKeeperRules } from '../../protocols/zookeeper/rules.ts';
import { createZkServer } from '../../protocols/zookeeper/server.ts';
import { zkTimers as zooKeeperTimers } from '../../protocols/zookeeper/types.ts';
import type { ProcessSpec } from '../../sim/program.ts';
import { SYSTEM_CATALOG } from '../catalog.ts';
import type { System } from '../system.ts';
import { alternatives, hbaseClient, operations } from './client.ts';
import { probeCopy } from './copies.ts';
import { dataNode, dataNodeTimers, nameNode } from './hdfs.ts';
import { describeMessage, inspect, leaderProbe } from './inspect.ts';
import { master, masterTimers } from './master.ts';
import { AUXILIARY_NODES, configure, options, processNameOn } from './options.ts';
import { rules } from './rules.ts';
import { createServerZnode, regionServer } from './server.ts';
import { type HBaseConfig, regionServerTimers, zkSessionId } from './types.ts';
import { cleanupTimers, znodeCleanup } from './znode-cleanup.ts';

const zooKeeper = createZkServer(({ servers }: HBaseConfig) =>
  Array.from({ length: servers }, (_, at) => createServerZnode(zkSessionId(at, 0))),
);

const processes: readonly ProcessSpec[] = [
  { name: 'regionserver', process: regionServer, timers: regionServerTimers },
  { name: 'master', process: master, timers: masterTimers },
  {
    name: 'zookeeper',
    process: zooKeeper,
    timers: zooKeeperTimers,
    leaderTitle: 'ZooKeeper leader',
    isLowerLayer: true,
  },
  { name: 'namenode', process: nameNode },
  { name: 'datanode', process: dataNode, timers: dataNodeTimers },
  { name: 'hbase-daemon.sh', process: znodeCleanup, timers: cleanupTimers, exitHookOf: 'regionserver' },
];

/**
 * Apache HBase: each row is served by one region server, and is unavailable while its region is
 * reassigned.
 */
export const hbase: System = {
  ...SYSTEM_CATALOG.hbase,
  modelNotes: [
    'Modelled on HBase 2.6 from its documentation and source, and compared with a 2.6.4 cluster. The table has one region, which one region server serves to all clients. The others hold secondary replicas, read only with `consistency=timeline`. They lag, because the primary polls its log for writes to send them. The polling delay is 1 s here; HBase sets no limit on the lag. (In real HBase, secondary replicas and WAL replication to them must both be enabled.)',
    'The supporting nodes are `master`, a one-server ZooKeeper (`zk`), the HDFS NameNode (`hdfs`) and the DataNodes `dn1 dn2 dn3`. A write is acknowledged once the DataNodes have its write-ahead log (WAL) entry in memory.',
    "The master reassigns the region when its server's ephemeral znode disappears. After `crash` (kill -9), the start script hbase-daemon.sh deletes the znode, here after 1 s, if the host can reach ZooKeeper. After `powerloss`, or during a pause or partition, the znode remains until the session expires. The timeout is 90 s with the ZooKeeper that HBase manages, and 40 s with a separate ensemble in its sample configuration (`HBASE_MANAGES_ZK=false`). Here it runs from the fault. A real session expires 90 s after its last heartbeat, which may be 30 s before the fault.",
    'The new server fences and replays the WAL, which takes 4 s here; a large WAL would take longer. The old server can no longer write, but serves reads until it learns that it has been declared dead, or until a write has waited 5 minutes for the WAL. It then aborts and is restarted at once.',
    'Like the Java client, the simulated one retries 15 times by default, for over two minutes. Servers deduplicate every retried request; real ones deduplicate increments but may apply a Put twice. Here the master stores hbase:meta, and each server gives clients the last region location it received. A real client needs ZooKeeper and hbase:meta to find the region, so a new one gets no answer without them, even beside an isolated server. `add` accepts a number written by `set`; HBase rejects one that is stored as text.',
    'Not modelled: multiple regions, splits and balancing, column families, cell versions and timestamps, scans, store files (each new WAL starts with all earlier edits), backup masters, and HDFS block repair.',
  ],
  hasLeader: true,
  leaderTitle: 'primary',
  auxiliaryNodes: Object.keys(AUXILIARY_NODES),
  arbiters: ['zk'],
  options,
  operations,
  guarantees: [
    { model: 'linearizable', with: 'hbase.wal.hsync=true', unless: 'partition cut pause' },
    { model: 'no-lost-write', with: 'hbase.wal.hsync=true' },
  ],
  rules: [rules, zooKeeperRules, ownerClientRules, clientRules].flatMap((book) => Object.values(book)),
  program: {
    processes: processes.map((spec) => ({
      ...spec,
      runsOn: (machine, config) => processNameOn(machine, config) === spec.name,
    })),
    client: { name: 'client', process: hbaseClient, timers: ownerClientTimers },
    periodUs: 2_000_000,
    describe: describeMessage,
    compactLabels: { 'owner?': null },
  },
  configure,
  inspect,
  durabilityOptions: [{ 'hbase.wal.hsync': 'true' }],
  leaderProbe,
  probeCopy,
  alternatives,
  decidingRead: (_write, { level }) =>
    level === 'timeline' ? { options: { consistency: 'strong' }, isCertain: true } : { isCertain: true },
  notableDefaults: [
    {
      option: 'hbase.wal.hsync',
      rules: ['editLost'],
      when: 'stale',
      consequence: 'a write is acknowledged before it is on any disk',
    },
    {
      option: 'zookeeper.session.timeout',
      rules: ['sessionExpired'],
      whenSet: true,
      unless: ['HBASE_MANAGES_ZK'],
      consequence: 'a silent session expires after that many milliseconds',
    },
    {
      option: 'HBASE_MANAGES_ZK',
      value: 'false',
      rules: ['sessionExpired'],
      consequence: 'ZooKeeper grants a session of at most 40 s',
    },
    {
      option: 'hbase.client.retries.number',
      rules: ['ownerUnreachable', 'ownerUnknown', 'notOnline'],
      when: 'unavailable',
      whenSet: true,
      unless: ['timeout'],
      consequence: 'the client gives up after that many retries',
    },
  ],
  configurations: [
    {
      with: '',
      abadi: 'PC/EC',
      note: 'An isolated region server does not learn that its region has been reassigned, so it may serve stale reads.',
    },
    { with: 'consistency=timeline' },
  ],
};
