/** The part of known-differences.ts for CouchDB and HBase. */
import type { KnownDifference } from './known-differences.ts';

const CUMULATIVE_COUNT =
  "CouchDB adds the counts of earlier runs of the same replication. The simulator reports this run's.";
const OTHER_CLIENT = "The simulator follows curl. The recording has the exception of Python's HTTP client.";
const FOLLOWS_THE_RACE = 'It follows that read, which gave the real client a revision to update.';
const FREE = '1-274898228f8eb1b4ca17a0940f8a988b';
const BEN2 = '2-85d6b7b9769b3b22c624d0ae929ee7bd';

export const COUCHDB_HBASE_DIFFERENCES: readonly KnownDifference[] = [
  {
    system: 'couchdb',
    steps: {
      'the longer history wins': [8],
      'resolving a conflict': [7],
      'overwriting the winner': [7, 11],
      'a deletion against an edit': [8],
      'both sides resolve': [7, 12, 13],
    },
    simulated: { output: 'docs_written 1' },
    reason: CUMULATIVE_COUNT,
  },
  {
    system: 'couchdb',
    steps: { 'resolving a conflict': [11] },
    simulated: { output: 'docs_written 2' },
    reason: CUMULATIVE_COUNT,
  },
  {
    system: 'couchdb',
    steps: { 'JSON documents': [6] },
    simulated: {
      outcome: 'invalid',
      output: undefined,
      error:
        'line 1, column 1: CouchDB reserves the field _deleted, and it is not simulated; rename the field; to name a revision use rev=, and to delete a document use delete',
    },
    reason:
      'CouchDB treats this write as a deletion. The simulator refuses it, because the history would record a written value.',
  },
  {
    system: 'couchdb',
    steps: { 'JSON documents': [7] },
    simulated: { output: '404 {"error":"not_found","reason":"missing"}' },
    reason: 'The read follows that refusal.',
  },
  {
    system: 'couchdb',
    steps: { 'replication with a server down': [4] },
    simulated: {
      error: '{http_request_failed,"GET","http://b:5984/db/",{error,{error,{conn_failed,{error,econnrefused}}}}}',
    },
    reason:
      'The real replicator had credentials, so its first request to fail was for a session. The simulator has no users.',
  },
  {
    system: 'couchdb',
    steps: { 'replication with a server down': [5] },
    simulated: { error: 'curl: (7) Failed to connect: Connection refused' },
    reason: OTHER_CLIENT,
  },
  {
    system: 'couchdb',
    steps: {
      'a short partition of a cluster': [9],
      'a paused node': [6, 7],
      'an abandoned resolve': [5],
      'a write that arrives after a short partition': [6],
    },
    simulated: { error: 'curl: (28) Operation timed out' },
    reason: OTHER_CLIENT,
  },
  {
    system: 'couchdb',
    steps: { 'a long partition of a cluster': [9] },
    simulated: {
      outcome: 'fail',
      value: undefined,
      output: undefined,
      error: '500 {"error":"error","reason":"timeout"}',
    },
    reason:
      'A race: c marked its peers down after 59 s, just before the read would have timed out. In five other runs, it timed out.',
  },
  {
    system: 'couchdb',
    steps: { 'a long partition of a cluster': [10] },
    simulated: {
      outcome: 'fail',
      output: undefined,
      error: '409 {"error":"conflict","reason":"Document update conflict."}',
    },
    reason: FOLLOWS_THE_RACE,
  },
  {
    system: 'couchdb',
    steps: { 'a long partition of a cluster': [12] },
    simulated: { value: 'free', output: FREE },
    reason: FOLLOWS_THE_RACE,
  },
  {
    system: 'couchdb',
    steps: { 'a long partition of a cluster': [13] },
    simulated: { output: `202 ${BEN2}` },
    reason: FOLLOWS_THE_RACE,
  },
  {
    system: 'couchdb',
    steps: { 'a long partition of a cluster': [21] },
    simulated: { output: BEN2 },
    reason: FOLLOWS_THE_RACE,
  },
  {
    system: 'couchdb',
    steps: { 'the isolated node, run 3': [9], 'the isolated node, run 4': [9] },
    simulated: { outcome: 'ok', value: 'free', output: FREE, error: undefined },
    reason: 'Just after the heal, real read repair crashed with badmatch in two of five runs. The other three match.',
  },
  {
    system: 'hbase',
    steps: { 'operations without a fault': [4] },
    simulated: { error: 'checkAndMutate returned false' },
    reason: 'A failed condition is a return value, which the simulator words as an error.',
  },
  {
    system: 'hbase',
    steps: { 'operations without a fault': [11] },
    simulated: { outcome: 'ok', error: undefined },
    reason:
      '`add` accepts a value that looks like a number, which an application would store as a long. The recording stored text.',
  },
  {
    system: 'hbase',
    steps: { 'a timeline read, run 1': [3], 'a timeline read, run 2': [3] },
    simulated: { output: undefined },
    reason:
      "A race: a secondary answered the real client's first read, which took over 10 ms. The simulated primary answers in 1 ms.",
  },
  {
    system: 'hbase',
    steps: { 'a client across a partition': [5] },
    simulated: { error: 'SocketTimeoutException: callTimeout=5000: CallTimeoutException' },
    reason: 'Neither client gets an answer. The real one, which could not reach ZooKeeper, also overran its deadline.',
  },
  {
    system: 'hbase',
    steps: { 'an isolated server': [5, 9] },
    simulated: { outcome: 'ok', value: '1' },
    reason:
      'A real client that is new, or has timed out, needs ZooKeeper and hbase:meta to find the region. A simulated one asks a server.',
  },
  {
    system: 'hbase',
    steps: { 'without ZooKeeper': [5] },
    simulated: { outcome: 'ok', value: '2' },
    reason: 'A new real client needs ZooKeeper to find hbase:meta. A simulated one asks a region server.',
  },
];
