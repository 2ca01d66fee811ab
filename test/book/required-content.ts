/** A topic that the book must cover, with the chapters that must mark it. */

export interface RequiredClaim {
  /** The name in `<!-- claim: name -->`. */
  readonly id: string;
  readonly about: string;
  readonly chapters: readonly number[];
  /** Set if the claim cannot be simulated (dates, names), so a citation is enough. */
  readonly cited?: true;
}

export const REQUIRED_CLAIMS: readonly RequiredClaim[] = [
  // Common statements that the book corrects or qualifies.
  { id: 'two-of-three', about: 'two of three guarantees', chapters: [1, 2] },
  { id: 'same-data-everywhere', about: 'C: all nodes see the same data', chapters: [2] },
  { id: 'latest-write-or-error', about: 'C: the most recent write, or an error', chapters: [2] },
  { id: 'available-never-hangs', about: 'A: it never hangs', chapters: [2] },
  { id: 'available-may-be-stale', about: 'A: perhaps not the most recent write', chapters: [2] },
  { id: 'tolerant-keeps-running', about: 'P: the system goes on', chapters: [2] },
  { id: 'cp-is-unavailable', about: 'CP is unavailable in a partition', chapters: [1] },
  { id: 'cp-reads-latest-write', about: 'CP always returns the most recent write', chapters: [2] },
  { id: 'zab-is-paxos', about: 'Zab is a variant of Paxos', chapters: [8], cited: true },
  { id: 'zookeeper-never-stale', about: 'ZooKeeper is never stale', chapters: [5, 9] },
  { id: 'etcd-refuses-writes', about: 'without a quorum etcd refuses writes', chapters: [2] },
  { id: 'kubectl-apply-fails', about: 'kubectl apply will fail', chapters: [7] },
  { id: 'no-conflicting-versions', about: 'never two conflicting versions', chapters: [2] },
  { id: 'cassandra-never-rejects', about: 'Cassandra never rejects a write', chapters: [2] },
  { id: 'last-write-wins', about: 'the last write wins', chapters: [6] },
  { id: 'dynamodb-has-the-cart', about: 'DynamoDB has the shopping cart', chapters: [6] },
  { id: 'outdated-cart', about: 'a slightly outdated cart', chapters: [6] },
  { id: 'reported-lag-is-real', about: 'Seconds_Behind_Master is the lag', chapters: [4] },
  { id: 'pacelc-date', about: 'PACELC is of 2012', chapters: [3], cited: true },
  { id: 'semi-sync-is-raft', about: 'semi-synchronous is what Raft does', chapters: [4] },
  { id: 'majority-is-durable', about: 'two copies of three are durable', chapters: [4, 8] },
  { id: 'leader-writes-first', about: 'the leader writes first, then copies', chapters: [4] },
  { id: 'sync-all-or-quorum', about: 'synchronous: all, or a quorum', chapters: [4] },
  { id: 'two-standby-names', about: 'two standby names, two copies', chapters: [4] },
  { id: 'sync-means-consistent', about: 'synchronous means consistent', chapters: [4] },
  { id: 'distance-is-latency', about: '50 ms away costs 50 ms', chapters: [3] },
  { id: 'slow-replica-blocks', about: 'one slow replica blocks all writes', chapters: [4] },
  { id: 'async-loses-little', about: 'asynchronous may lose a little', chapters: [4] },
  { id: 'linearizable-is-strongest', about: 'linearizability is the strongest', chapters: [5] },
  { id: 'transfers-need-linearizability', about: 'bank transfers need linearizability', chapters: [5] },
  { id: 'linearizable-one-order', about: 'linearizable: all see one order', chapters: [5] },
  { id: 'controllers-see-latest', about: 'controllers must see the latest state', chapters: [7] },
  { id: 'eventual-is-weakest', about: 'eventual is the weakest useful guarantee', chapters: [3] },
  { id: 'eventual-suits-rare-writes', about: 'eventual is fine where writes are rare', chapters: [5] },
  { id: 'causal-speed', about: 'causal is a middle in speed', chapters: [5] },
  { id: 'dynamo-vector-clocks', about: 'Dynamo has vector clocks', chapters: [6] },
  { id: 'crdts-never-conflict', about: 'CRDTs have no conflicts', chapters: [6] },
  { id: 'redis-crdts', about: 'Redis has CRDTs', chapters: [6] },
  { id: 'couchdb-shows-conflicts', about: 'CouchDB presents conflicts', chapters: [6] },
  { id: 'clock-drift', about: 'clocks drift by 100 ms', chapters: [6] },
  { id: 'mongodb-pacelc', about: 'MongoDB is PC/EL', chapters: [3] },
  { id: 'dynamodb-pacelc', about: 'DynamoDB is PA/EL', chapters: [3] },
  { id: 'etcd-cassandra-pacelc', about: 'etcd is PC/EC, Cassandra PA/EL', chapters: [3] },
  { id: 'single-node-is-ca', about: 'one machine is CA', chapters: [2] },
  { id: 'kubernetes-is-cp', about: 'Kubernetes is CP', chapters: [7] },
  { id: 'kubelet-continues', about: 'the kubelet just goes on', chapters: [7] },
  { id: 'coredns-cache', about: 'CoreDNS serves from its cache', chapters: [7] },
  { id: 'kube-proxy-cache', about: 'kube-proxy uses what it knew', chapters: [7] },
  { id: 'hbase-unavailable', about: 'HBase is unavailable in partitions', chapters: [9] },
  { id: 'ap-may-be-stale', about: 'AP answers may be stale', chapters: [1, 6] },
  { id: 'classifying-kubernetes', about: 'the exercise on Kubernetes', chapters: [7], cited: true },
  // Topics.
  { id: 'cap-theorem', about: 'the theorem', chapters: [1] },
  { id: 'consistency', about: 'consistency', chapters: [2] },
  { id: 'availability', about: 'availability', chapters: [2] },
  { id: 'partition-tolerance', about: 'partition tolerance', chapters: [2] },
  { id: 'cap-triangle', about: 'the triangle', chapters: [2] },
  { id: 'cp-ap-ca', about: 'CP, AP and CA in a cut', chapters: [1] },
  { id: 'cp-systems', about: 'CP systems', chapters: [2] },
  { id: 'etcd', about: 'etcd', chapters: [1] },
  { id: 'zookeeper-locks', about: 'ZooKeeper and locks', chapters: [5, 9] },
  { id: 'ap-systems', about: 'AP systems', chapters: [1] },
  { id: 'cassandra', about: 'Cassandra', chapters: [1] },
  { id: 'dynamo-cart', about: 'the cart of Dynamo', chapters: [6] },
  { id: 'pacelc', about: 'PACELC', chapters: [3] },
  { id: 'sync-replication', about: 'synchronous replication', chapters: [4] },
  { id: 'async-replication', about: 'asynchronous replication', chapters: [4] },
  { id: 'semi-sync-replication', about: 'semi-synchronous replication', chapters: [4] },
  { id: 'linearizability', about: 'linearizability', chapters: [5, 7] },
  { id: 'eventual-consistency', about: 'eventual consistency', chapters: [5] },
  { id: 'causal-consistency', about: 'causal consistency', chapters: [5] },
  { id: 'model-comparison', about: 'the table of models', chapters: [5] },
  { id: 'conflict-strategies', about: 'four ways to resolve conflicts', chapters: [6] },
  { id: 'timestamp-ordering', about: 'last write wins, and clocks', chapters: [6] },
  { id: 'kubernetes-components', about: 'five parts of Kubernetes', chapters: [7] },
  { id: 'kubernetes-exercise', about: 'the exercise', chapters: [7] },
  { id: 'conclusion', about: 'conclusion', chapters: [7, 12], cited: true },
  { id: 'outlook', about: 'outlook', chapters: [12], cited: true },
];

/**
 * Exercise slugs by chapter and kind. Named `guess` blocks count as `predict`, and timelines as
 * `order`.
 */
export const REQUIRED_EXERCISES: Readonly<Record<number, Readonly<Record<string, string>>>> = {
  1: { predict: 'c-answers who-sits wiser-later', break: 'two-receipts', do: 'keep-writing' },
  2: {
    predict: 'lagging-follower unknown-write cut-off-client frozen-node try-again',
    do: 'refuse-rather stale-on-purpose',
    judge: 'once-seen which-letter',
    drill: 'linearizable-order',
  },
  3: {
    predict: 'two-trips',
    do: 'fast-and-fresh',
    design: 'one-may-die',
    judge: 'class-it',
    drill: 'smallest-quorum consistent-hashing',
  },
  4: { order: 'when-ok', break: 'lying-ok', repair: 'hanging-shop', design: 'sleep-well' },
  5: {
    judge: 'which-film',
    order: 'legal-order',
    break: 'answer-first',
    repair: 'not-paid',
    design: 'weakest-that-serves',
    drill: 'merkle-comparison strongest-model lamport-timestamps',
  },
  6: {
    predict: 'fast-clock',
    judge: 'before-or-beside',
    do: 'settle-it',
    repair: 'last-ticket',
    design: 'right-merge',
    drill: 'compare-vectors vector-timestamps merge-vectors crdt-set-merge crdt-counter-merge',
  },
  7: { do: 'one-printer', repair: 'two-pods-one-name' },
  8: {
    predict: 'fourth-machine',
    do: 'make-b-lead',
    break: 'find-the-bug orphan-entry',
    drill:
      'write-quorum-overlap majority-arithmetic raft-votes raft-log-repair raft-commit-index raft-old-term paxos two-phase-commit',
  },
  9: { predict: 'sleeper new-leader', repair: 'pay-once', break: 'slow-clock' },
  10: { predict: 'all-of-one', break: 'gone-ok', repair: 'two-primaries', design: 'contract' },
  11: {
    judge: 'guilty-one',
    do: 'catch-it',
    design: 'false-alarm',
    break: 'beat-quorum',
    drill: 'linearizability-violation',
  },
  12: {
    diagnose: 'price-diagnosis receipt-diagnosis free-space-diagnosis kubectl-diagnosis payment-diagnosis',
    repair: 'stale-price ghost-order cart-again hanging-kubectl double-payout',
    design: 'second-hall',
  },
};

/**
 * The mechanisms that must be shown step by step: for each lesson file, the names of its `cap play`
 * blocks, each with a pattern for the caption that tells the mechanism.
 */
export const REQUIRED_PLAYS: Readonly<Record<string, Readonly<Record<string, RegExp>>>> = {
  '01-cap-theorem.md': { 'told-free': /stale/ },
  '03-quorums-and-pacelc.md': { 'read-index': /ReadIndex/ },
  '04-replication.md': { night: /asynchronous replication/, 'both-standbys': /held back its reply/ },
  '05-consistency-models.md': { 'two-hours': /hinted handoff/, 'read-repair': /read repair/ },
  '07-kubernetes.md': { eight: /for deletion/ },
  '08-consensus.md': {
    election: /became a candidate/,
    'log-repair': /went back in its log/,
    'healthy-commit': /committed/,
    'paxos-phases': /promise/,
  },
  '09-locks-and-leases.md': { twice: /expired .*session/, 'one-server': /fencing/, 'redis-lock': /became a master/ },
  '10-durability.md': { 'rolled-back': /rolled back/ },
  'workshops/cap-60.md': {
    etcd: /was lost/,
    failover: /asynchronous replication/,
    skew: /last-write-wins/,
    siblings: /as siblings/,
    pods: /for deletion/,
  },
};

/** The mechanisms that the reader is invited to replay: the section, the line that its text quotes, and a pattern for a caption. */
export const OFFERED_PLAYS: readonly (readonly [section: string, line: string, mechanism: RegExp])[] = [
  ['6.1', 'play 7', /last-write-wins/],
  ['6.3', 'play 18', /as siblings/],
];
