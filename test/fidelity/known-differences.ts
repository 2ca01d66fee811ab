/** Every recorded result that the simulator does not reproduce. */
import { COUCHDB_HBASE_DIFFERENCES } from './couchdb-hbase-differences.ts';
import type { Observation } from './recordings.ts';

export interface KnownDifference {
  readonly system: string;
  /** Step numbers by scene name. `use` is step 1. */
  readonly steps: Readonly<Record<string, readonly number[]>>;
  /** The simulator's result, for the fields that differ. */
  readonly simulated: Observation;
  readonly reason: string;
}

export const KNOWN_DIFFERENCES: readonly KnownDifference[] = [
  ...COUCHDB_HBASE_DIFFERENCES,
  {
    system: 'etcd',
    steps: { 'read during an election': [4] },
    simulated: { outcome: 'ok', value: 'free', error: undefined },
    reason:
      'Simulated clients retry a read after "leader changed". So does etcdctl, whose recording matches; the JSON gateway does not.',
  },
  {
    system: 'etcd',
    steps: {
      'the leader removes itself': [6],
      'an isolated member is removed': [12],
      'a removal commits after a restart': [7],
      'a paused member is removed': [7],
      'a follower rejects a removed member': [8],
      'a removal commits after a pause': [6],
      'a minority is removed': [13],
    },
    simulated: { outcome: 'fail', error: 'transport: Error while dialing: dial tcp: connect: connection refused' },
    reason:
      'The member has exited in both. etcdctl redials until its deadline, whereas simulated clients report the refusal at once.',
  },
  {
    system: 'etcd',
    steps: { 'the leader removes itself': [3] },
    simulated: { error: 'context deadline exceeded' },
    reason:
      "A race: the server also knows the client's deadline, and here it reported the timeout first. Another run matched.",
  },
  {
    system: 'etcd',
    steps: { 'a third member is added too soon': [6] },
    simulated: { error: 'etcdserver: unhealthy cluster' },
    reason:
      'A simulated member counts as started once it connects, and a real one only after the election that follows.',
  },
  {
    system: 'etcd',
    steps: { 'a new member waits for a paused peer': [17, 19, 21, 23] },
    simulated: { outcome: 'ok', error: undefined },
    reason:
      "3.5.30 kept waiting for the peer's version. In the source of 3.6.17, getVersion gives up after the request timeout.",
  },
  {
    system: 'etcd',
    steps: { 'a partition straight after an addition': [5] },
    simulated: { outcome: 'ok', error: undefined },
    reason:
      'The partition races with the start-up checks of the new member. The simulator skips them in a healthy cluster.',
  },
  {
    system: 'kafka',
    steps: {
      'too few in-sync replicas': [4],
      'a minimum of three with one broker down': [4],
      'restarted followers cannot lead': [4],
    },
    simulated: {
      outcome: 'fail',
      error: 'NOT_ENOUGH_REPLICAS: Messages are rejected since there are fewer in-sync replicas than required.',
    },
    reason: 'The leader rejects every attempt in both. The Java producer only logs that error, and reports a timeout.',
  },
  {
    system: 'kafka',
    steps: { 'two brokers down': [8], 'restarted followers cannot lead': [8] },
    simulated: {
      outcome: 'fail',
      error:
        'LEADER_NOT_AVAILABLE: There is no leader for this topic-partition as we are in the middle of a leadership election.',
    },
    reason: 'The partition has no leader in both. The Java consumer reports only its timeout.',
  },
  {
    system: 'kafka',
    steps: { 'a paused leader': [5, 6], 'slow and paused followers': [7], 'an isolated leader': [7] },
    simulated: { error: 'REQUEST_TIMED_OUT: The request timed out.' },
    reason:
      'The Java producer words a timeout in two ways, depending on whether the request or the record expires first.',
  },
  {
    system: 'cassandra',
    steps: { 'compare-and-set after a coordinator crash': [5] },
    simulated: { error: '[applied] = False, v = ana' },
    reason: 'A failed condition returns a row, which the Python driver formats differently.',
  },
  {
    system: 'mysql',
    steps: { 'a replica passes on only what it has executed': [7], 'a clone copies what the donor has executed': [11] },
    simulated: { value: '1' },
    reason: 'A simulated replica passes on the transactions that it has received, even if it has not applied them.',
  },
  {
    system: 'mysql',
    steps: { 'a replica passes on only what it has executed': [13] },
    simulated: { value: null },
    reason: 'A simulated replica passes on its own writes only when it is promoted.',
  },
  {
    system: 'mysql',
    steps: { 'replication commands on a source and with a source that is down': [17] },
    simulated: { error: "ERROR 2003 (HY000): Can't connect to MySQL server (111)" },
    reason:
      'The simulator follows the mysql client, without the address. Connector/Python words its own errors differently.',
  },
  {
    system: 'mongodb',
    steps: { 'write concerns that cannot be met': [11] },
    simulated: {
      error: 'DuplicateKey (11000): E11000 duplicate key error collection: test.kv index: _id_ dup key: { _id: "r" }',
    },
    reason: 'The simulator names the error code. A real write error has only the number.',
  },
  {
    system: 'mongodb',
    steps: { 'write concerns that cannot be met': [12] },
    simulated: { outcome: 'ok', error: undefined },
    reason:
      'Simulated values have no type, so `add` accepts one that looks like a number. The recording stored the string "1".',
  },
  {
    system: 'mongodb',
    steps: { 'write concerns that cannot be met': [13] },
    simulated: { value: 2 },
    reason: 'The read follows that `add`.',
  },
  {
    system: 'mongodb',
    steps: { 'the cinema': [3] },
    simulated: { error: 'MongoServerSelectionError: Server selection timed out after 30000 ms' },
    reason: "If one of the driver's monitoring connections has failed, its error replaces this message.",
  },
  {
    system: 'kubernetes',
    steps: { 'conflicting updates': [7] },
    simulated: {
      error:
        'Error from server (Conflict): Operation cannot be fulfilled on deployments.apps "shop": the object has been modified; please apply your changes to the latest version and try again',
    },
    reason: 'kubectl also names the manifest file, and the simulator has none.',
  },
  {
    system: 'kubernetes',
    steps: {
      'writes during a partition': [5],
      'reads during a partition': [9],
      'unchanged manifest on an isolated node': [5],
    },
    simulated: {
      error:
        'Error from server (Timeout): the server was unable to return a response in the time allotted, but may still be processing the request (get deployments.apps shop)',
    },
    reason:
      'After 60 s, the real API server reset the HTTP/2 stream instead of sending a Timeout status. kubectl apply also names the object that it was reading.',
  },
  {
    system: 'kubernetes',
    steps: { 'reads during a partition': [6], 'both sides after twenty seconds and two minutes': [6, 10] },
    simulated: {
      error:
        'Unable to connect to the server: context deadline exceeded (Client.Timeout exceeded while awaiting headers)',
    },
    reason: 'kubectl reports its own timeout in two ways. The recordings contain both; the simulator uses one.',
  },
  {
    system: 'zookeeper',
    steps: { 'the last server stops': [7] },
    simulated: { outcome: 'fail' },
    reason:
      'The simulator knows that no server received the request. The Java client reports the same error either way.',
  },
  {
    system: 'zookeeper',
    steps: { 'a short session at an isolated follower': [8] },
    simulated: { outcome: 'unknown', error: 'KeeperErrorCode = ConnectionLoss for /job' },
    reason:
      'A race: one round of connection attempts, with its random delays, takes about 4/3 of this timeout. Other seeds match.',
  },
  {
    system: 'zookeeper',
    steps: { 'both followers pause': [5, 6] },
    simulated: { outcome: 'ok', value: 'ana', error: undefined },
    reason:
      'A race: the session timeout equals syncLimit. The session expired in all three real runs, but does so only with some seeds.',
  },
  {
    system: 'zookeeper',
    steps: { 'a paused leader cannot be replaced': [6] },
    simulated: { value: null },
    reason:
      'A race: on resuming, the real leader expired the session before it stepped down in two of three runs. The simulated one always does.',
  },
  {
    system: 'zookeeper',
    steps: { 'a paused leader cannot be replaced': [7] },
    simulated: { outcome: 'fail', value: undefined, error: 'KeeperErrorCode = Session expired for /job' },
    reason: 'The read follows that expiry.',
  },
];
