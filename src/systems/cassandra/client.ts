import type { MachineId, OpId } from '../../core/ids.ts';
import { formatCount } from '../../core/text.ts';
import { unreachable } from '../../core/unreachable.ts';
import { createClientLibrary } from '../../protocols/client-library.ts';
import { createCellWrite, createRegisterWrite, createRowTombstone } from '../../protocols/last-write-wins.ts';
import type { Env } from '../../sim/process.ts';
import type { ClientMessage, QueryResult } from './messages.ts';
import type { CassandraRequest } from './operations.ts';
import type { CassandraConfig } from './options.ts';
import { SET_ELEMENT_PREFIX } from './row-values.ts';

// The client library. It turns a `CassandraRequest` into a message for a coordinator, and gives each plain write its
// timestamp: `set x 1` becomes a `write` of the row x = 1, stamped with the clock of the client's machine.
// `ClientDialect` in client-library.ts describes the hooks.
//
// `operation.note` is a number that the library keeps for us during one operation. For a plain write it is the
// timestamp, which stays the same if the write goes to another node. For `compact` it counts the tombstones dropped.

type ClientEnv = Env<never, CassandraConfig>;

/**
 * A client's timestamp generator on one node: the last timestamp issued, the instant of that write,
 * and its position among the writes of that instant.
 */
interface ClientSession {
  lastTs: number;
  instantUs: number;
  sequenceInInstant: number;
}

const NO_HOST = 'NoHostAvailable: Unable to complete the operation against any hosts: ';
const CONNECTION_ERRORS = {
  refused: `${NO_HOST}connection refused`,
  unreachable: `${NO_HOST}timed out`,
  reset: 'ConnectionShutdown: connection reset, the coordinator died',
  closed: 'ConnectionShutdown: connection reset, the coordinator died',
  silent: 'ConnectionShutdown: heartbeat timed out',
  clientTimeout: 'OperationTimedOut: Client request timeout. See Session.execute[_async](timeout)',
} as const;
const JMX_CLOSED = 'JMX connection closed. You should check server log';
const NODETOOL_ERRORS = {
  refused: "nodetool: Failed to connect - ConnectException: 'Connection refused'.",
  unreachable: "nodetool: Failed to connect - ConnectException: 'Connection timed out'.",
  reset: JMX_CLOSED,
  closed: JMX_CLOSED,
  silent: JMX_CLOSED,
  clientTimeout: JMX_CLOSED,
} as const;

/** A client that behaves like cqlsh or a driver connected to one node. */
export const cassandraClient = createClientLibrary<CassandraRequest, QueryResult, CassandraConfig, ClientSession>({
  server: 'cassandra',
  // Connection timeouts, from the Python driver's defaults for connect_timeout,
  // idle_heartbeat_interval and idle_heartbeat_timeout.
  callTimeouts: { dialUs: 5_000_000, idleUs: 30_000_000, silenceUs: 60_000_000 },
  session: () => ({ lastTs: Number.NEGATIVE_INFINITY, instantUs: -1, sequenceInInstant: 0 }),
  timeoutUs: (request) => request.timeoutUs,
  // The driver does not retry statements unless the application marks them idempotent.
  isRetryable: () => false,
  localServers: (home, { ring }) => ring.dataCentres[ring.dataCentreOf(home)] ?? [],
  errorText: (reason, { kind }) => (isAdmin(kind) ? NODETOOL_ERRORS : CONNECTION_ERRORS)[reason],

  message(operation, env, sessions) {
    if (operation.attempts === 1) operation.note = nextTimestamp(env, operation.session, sessions, operation.request);
    return buildMessage(env, operation.request, operation.note, operation.op);
  },

  handleReply(result, operation) {
    const { status, value } = result;
    if (status === 'ok' && value !== undefined) return { status, value };

    const isCompaction = operation.request.kind === 'compact';
    const timestamp = isCompaction ? undefined : operation.note;
    if (status === 'ok' && timestamp !== undefined) return { status, note: `ts ${timestamp}` };

    const { kind: _, dropped, ...outcome } = result;
    if (status !== 'ok' || !isCompaction) return outcome;

    // Each of the nodes replies in turn, and the last outcome reports the total.
    operation.note = (operation.note ?? 0) + (dropped ?? 0);
    return { ...outcome, note: `${formatCount(operation.note, 'tombstone')} dropped` };
  },

  /** nodetool runs against each node in turn, except that a repair has a single coordinator. */
  targets(request, home) {
    if (request.kind === 'compact' || request.kind === 'flush') return request.nodes;
    if (request.kind !== 'repair') return undefined;
    return [request.nodes.includes(home) ? home : (request.nodes[0] as MachineId)];
  },
});

function isAdmin(kind: CassandraRequest['kind']): boolean {
  return kind === 'compact' || kind === 'flush' || kind === 'repair';
}

/**
 * Generates a client-side timestamp (as drivers do since protocol v3) from the local clock, in
 * microseconds. Timestamps strictly increase per client and node. Writes that a client starts at
 * the same instant get successive offsets, even on different nodes. Undefined if the request is not a plain write.
 */
function nextTimestamp(
  env: ClientEnv,
  session: ClientSession,
  sessions: ReadonlyMap<MachineId, ClientSession>,
  request: CassandraRequest,
): number | undefined {
  if (request.kind !== 'set' && request.kind !== 'delete' && request.kind !== 'element') return undefined;
  if (request.ts !== undefined) return request.ts;

  const nowUs = env.monotonicUs();
  let sequence = session.instantUs === nowUs ? session.sequenceInInstant + 1 : 0;
  if (sessions.size > 1)
    for (const other of sessions.values())
      if (other.instantUs === nowUs) sequence = Math.max(sequence, other.sequenceInInstant + 1);

  session.instantUs = nowUs;
  session.sequenceInInstant = sequence;
  session.lastTs = Math.max(env.clockUs() + sequence, session.lastTs + 1);
  return session.lastTs;
}

function buildMessage(env: ClientEnv, request: CassandraRequest, ts: number | undefined, by: OpId): ClientMessage {
  const timestamp = ts ?? 0;
  switch (request.kind) {
    case 'set':
      return {
        kind: 'write',
        key: request.key,
        row: createRegisterWrite(request.value, timestamp, by),
        level: request.level,
      };
    case 'delete':
      return {
        kind: 'write',
        key: request.key,
        row: createRowTombstone(timestamp, env.clockUs(), by),
        level: request.level,
      };
    case 'element': {
      const path = SET_ELEMENT_PREFIX + request.element;
      // An element is a cell with an empty value. Removing it writes a tombstone, which records when it was made.
      const row = request.present
        ? createCellWrite(path, '', timestamp, 0, by)
        : createCellWrite(path, null, timestamp, env.clockUs(), by);
      return { kind: 'write', key: request.key, row, level: request.level };
    }
    case 'read':
      return { kind: 'read', key: request.key, level: request.level };
    case 'add':
      return { kind: 'add', key: request.key, delta: request.delta, level: request.level, by };
    case 'cas':
      return {
        kind: 'cas',
        key: request.key,
        expected: request.expected,
        value: request.value,
        serial: request.serial,
        commit: request.commit,
        by,
      };
    case 'repair':
      return { kind: 'repair', nodes: request.nodes, localRanges: request.localRanges };
    case 'compact':
    case 'flush':
      return { kind: request.kind };
    default:
      return unreachable(request);
  }
}
