import type { SystemInfo } from './system.ts';

/**
 * Metadata that is available before a system's code is loaded: enough to list the systems and to
 * tell which of them support a verb. Each `System` includes its entry from here, and a test checks
 * that the verbs match its operations.
 */
export const SYSTEM_CATALOG = {
  etcd: {
    name: 'etcd',
    title: 'etcd',
    version: '3.6',
    tagline: 'linearizable key-value store on Raft; needs a majority',
    verbs: ['set', 'read', 'delete', 'cas'],
  },
  cassandra: {
    name: 'cassandra',
    title: 'Cassandra',
    version: '4.1/5.0',
    tagline: 'leaderless store; tunable consistency, last-write-wins',
    verbs: ['set', 'read', 'delete', 'cas', 'add', 'append', 'remove', 'repair', 'compact', 'flush'],
  },
  zookeeper: {
    name: 'zookeeper',
    title: 'ZooKeeper',
    version: '3.9',
    tagline: 'coordination on Zab; ordered writes, possibly stale reads',
    verbs: ['set', 'read', 'delete', 'cas', 'create', 'lock', 'unlock', 'sync'],
  },
  postgresql: {
    name: 'postgresql',
    aliases: ['postgres'],
    title: 'PostgreSQL',
    version: '17',
    tagline: 'SQL primary with streaming standbys; manual failover',
    verbs: [
      'set',
      'read',
      'delete',
      'cas',
      'add',
      'begin',
      'commit',
      'rollback',
      'promote',
      'follow',
      'pg_wal_replay_pause',
      'pg_wal_replay_resume',
    ],
  },
  rdbms: {
    name: 'rdbms',
    title: 'PostgreSQL alone',
    version: '17',
    tagline: 'single SQL server ("CA"); no replication and no failover',
    verbs: ['set', 'read', 'delete', 'cas', 'add', 'begin', 'commit', 'rollback'],
  },
  mysql: {
    name: 'mysql',
    title: 'MySQL',
    version: '8.4',
    tagline: 'SQL source with asynchronous or semi-synchronous replicas',
    verbs: [
      'set',
      'read',
      'delete',
      'cas',
      'add',
      'begin',
      'commit',
      'rollback',
      'promote',
      'follow',
      'clone',
      'stop_replica',
      'start_replica',
      'replica_status',
    ],
  },
  mongodb: {
    name: 'mongodb',
    aliases: ['mongo'],
    title: 'MongoDB',
    version: '8',
    tagline: 'replica set; elected primary, write and read concerns',
    verbs: ['set', 'read', 'delete', 'cas', 'add', 'stepdown'],
  },
  dynamodb: {
    name: 'dynamodb',
    title: 'DynamoDB',
    version: '2025',
    tagline: 'Amazon’s managed store; leaders, eventual or strong reads',
    verbs: ['set', 'read', 'delete', 'cas', 'add'],
  },
  dynamo: {
    name: 'dynamo',
    title: 'Dynamo',
    version: '2007',
    tagline: 'Amazon’s cart store; sloppy quorums and vector clocks',
    verbs: ['set', 'read', 'delete', 'append', 'remove'],
  },
  riak: {
    name: 'riak',
    title: 'Riak',
    version: '2.2.3',
    tagline: 'open-source Dynamo-style store with siblings and CRDTs',
    verbs: ['set', 'read', 'delete', 'add', 'append', 'remove', 'update'],
  },
  couchdb: {
    name: 'couchdb',
    title: 'CouchDB',
    version: '3.4',
    tagline: 'multi-leader document store; keeps conflicting revisions',
    verbs: ['set', 'read', 'delete', 'conflicts', 'resolve', 'replicate'],
  },
  redis: {
    name: 'redis',
    title: 'Redis',
    version: '7.0',
    tagline: 'in-memory store; asynchronous replicas, Sentinel, Cluster',
    verbs: ['set', 'read', 'delete', 'cas', 'add', 'replicaof', 'failover'],
  },
  'redis-active-active': {
    name: 'redis-active-active',
    title: 'Redis Active-Active',
    version: '7.22',
    tagline: 'multi-leader Redis; CRDTs merge the regions’ writes',
    verbs: ['set', 'read', 'delete', 'add', 'append', 'remove'],
  },
  kafka: {
    name: 'kafka',
    title: 'Kafka',
    version: '4.1',
    tagline: 'replicated log whose leader waits for the in-sync replicas',
    verbs: ['append', 'read', 'set', 'delete'],
  },
  hbase: {
    name: 'hbase',
    title: 'HBase',
    version: '2.6',
    tagline: 'one RegionServer per row; unavailable while it fails over',
    verbs: ['set', 'read', 'delete', 'cas', 'add'],
  },
  cops: {
    name: 'cops',
    title: 'COPS',
    version: '2011',
    tagline: 'research store with causal consistency and local requests',
    verbs: ['set', 'read', 'delete'],
  },
  kubernetes: {
    name: 'kubernetes',
    title: 'Kubernetes',
    version: '1.34',
    tagline: 'container orchestrator; keeps its desired state in etcd',
    verbs: ['apply', 'get', 'scale', 'replace', 'delete', 'curl', 'nslookup', 'cordon', 'uncordon', 'drain'],
    viewVerbs: ['get', 'curl', 'nslookup'],
    commandPrefixes: ['kubectl', 'k'],
  },
} as const satisfies Readonly<Record<string, SystemInfo>>;

/** The programs in each system's tools.ts, which must be recognised before the system is loaded. */
export const TOOL_PROGRAMS: Readonly<Record<string, readonly string[]>> = {
  etcd: ['etcdctl', 'etcd', 'etcdutl'],
  cassandra: ['cqlsh', 'nodetool'],
  zookeeper: ['zkcli.sh', 'zkcli', 'zkserver.sh'],
  postgresql: ['psql', 'pg_ctl', 'pg_rewind', 'pg_basebackup'],
  rdbms: ['psql'],
  mysql: ['mysql'],
  mongodb: ['mongosh', 'mongo'],
  redis: ['redis-cli'],
  kafka:
    `topics configs console-producer console-consumer consumer-groups leader-election metadata-quorum reassign-partitions
    get-offsets dump-log server-start server-stop`
      .split(/\s+/)
      .flatMap((name) => [`kafka-${name}.sh`, `kafka-${name}`]),
  kubernetes: ['kubectl'],
};
