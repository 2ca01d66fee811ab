/** Converts recorded and simulated results to one form, so that they can be compared exactly. */
import type { Cluster } from '../../src/library/index.ts';
import { HBASE_VARIABLE_TEXT, replyFacts } from './couchdb-hbase-replies.ts';
import type { Observation, Step } from './recordings.ts';

type Result = ReturnType<Cluster['run']>;

/** The parts of a real error that the simulator leaves out, or that change from run to run. */
const VARIABLE_TEXT = [
  ...HBASE_VARIABLE_TEXT,
  // The prefix that Cassandra's Python driver adds to errors, and its suffix on timeouts.
  /^\w+: Error from server: (?=code=)/,
  / info=\{.*'received_responses'.*\}$/,
  // The time and the advice after MongoDB's "No electable secondaries caught up".
  / as of \d{4}-.*$/,
  // The binlog position in MySQL's Last_SQL_Error.
  / at source log \S*, end_log_pos \d+/,
];

/** Removes variable text, and replaces a node's address or server UUID with its name. */
function normalizeText(text: string): string {
  return VARIABLE_TEXT.reduce((rest, pattern) => rest.replace(pattern, ''), text).replace(
    /(?<=')(?:10\.77\.0\.|[\da-f-]{24}02000000000)([1-3])(?=:)/,
    (_, number: string) => 'abc'[Number(number) - 1]!,
  );
}

/** The simulator does not report the total after an increment, so that is not compared. */
function recordedValue(command: string, value: unknown): unknown {
  if (command.startsWith('replica_status')) return JSON.parse(normalizeText(JSON.stringify(value)));
  return /^(?:\S+: )?add /.test(command) ? undefined : value;
}

export function observeRecorded({ command, outcome, pending, value, error, replicas, output }: Step): Observation {
  return {
    outcome,
    pending,
    value: recordedValue(command, value),
    error: error && normalizeText(error),
    replicas,
    output,
  };
}

/** The recorded fields of SHOW REPLICA STATUS, which is empty on a source. */
function replicaStatus(rows: readonly { field: string; value: unknown }[]): object {
  const fields = rows.length === 0 ? [] : ['Replica_IO_Running', 'Replica_SQL_Running', 'Last_SQL_Error'];
  return Object.fromEntries(fields.map((name) => [name, rows.find(({ field }) => field === name)?.value ?? '']));
}

/** Returns the value read. For a Deployment, that is its desired replica count: 2 in "0/2". */
function returnedValue({ kind, value }: Result): unknown {
  if (kind === 'get' && Array.isArray(value)) return Number(value[0].ready.split('/')[1]);
  if (kind === 'replica_status' && Array.isArray(value)) return replicaStatus(value);
  return kind === 'read' || kind === 'conflicts' ? value : undefined;
}

export function observeSimulated(result: Result): Observation {
  const { kind, outcome, pending, error, note } = result;
  if (outcome !== 'ok') return { outcome, pending, error };
  const replicas = note?.match(/^WAIT: \(integer\) (\d+)/)?.[1];
  return {
    outcome,
    value: returnedValue(result),
    replicas: replicas === undefined ? undefined : Number(replicas),
    output: kind === 'apply' || kind === 'replace' ? note : replyFacts(note),
  };
}
