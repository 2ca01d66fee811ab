import { SharedMap } from '../../core/copy.ts';
import type { MachineId, OpId } from '../../core/ids.ts';
import { createClientLibrary, type PendingRequest, type ReplyAction } from '../../protocols/client-library.ts';
import type { CouchRequest } from './operations.ts';
import type { RevId } from './revision-tree.ts';
import type { ClientMessage, CouchConfig, CouchResponse } from './types.ts';

// An update must name the revision that it is based on: after `read x` has returned 1-a, `set x 2` names 1-a. One
// client can use several databases, whose trees may differ, so it sends candidates, and the node that it contacts
// chooses (`withBaseRevision` in database.ts, and `coordinateWrite` in coordinator.ts):
//
//   rev        The user's `rev=`. It takes precedence.
//   seen       For a node that has the document's tree. It takes the first of these that is a leaf there.
//   lastSeen   For a cluster's coordinator that is not a replica, and so has no tree to choose from.

/** What a client remembers of each document from the requests that it sent from one node, its `home`. */
interface ClientSession {
  /**
   * The revisions that responses have named, newest first. They outlast a delete or a 404: another database may still
   * have one as a leaf, and a node without a live leaf ignores them.
   */
  seen: SharedMap<string, readonly RevId[]>;
  /**
   * The revision in the latest response. It is undefined after a delete or a 404, because a write that recreates the
   * document must name none. `op` orders the sessions' entries.
   */
  latest: SharedMap<string, { readonly op: OpId; readonly rev: RevId | undefined }>;
}

type Sessions = ReadonlyMap<MachineId, ClientSession>;

/** Per document and session. A database whose leaf has been forgotten answers 409 until the client reads it again. */
const MAX_REMEMBERED_REVISIONS = 20;

/** curl's error message for each kind of connection failure. */
const CONNECTION_ERRORS = {
  refused: 'curl: (7) Failed to connect: Connection refused',
  unreachable: 'curl: (28) Failed to connect: Connection timed out',
  reset: 'curl: (56) Recv failure: Connection reset by peer',
  closed: 'curl: (52) Empty reply from server',
  silent: 'curl: (28) Operation timed out',
  clientTimeout: 'curl: (28) Operation timed out',
} as const;

/** The operating system's connect timeout, and the read timeout of a client that sets none. */
const DIAL_US = 130_000_000;
const SILENCE_US = 300_000_000;

export const couchdbClient = createClientLibrary<CouchRequest, CouchResponse, CouchConfig, ClientSession>({
  server: 'couchdb',
  callTimeouts: { dialUs: DIAL_US, silenceUs: SILENCE_US },
  session: () => ({ seen: new SharedMap(), latest: new SharedMap() }),
  timeoutUs: ({ timeoutUs }) => timeoutUs,
  isRetryable: isRead,
  errorText: (reason) => CONNECTION_ERRORS[reason],
  message: buildMessage,
  handleReply: handleResponse,
  /**
   * `replicate` goes to its source. An independent database has no other node to fail over to. In a cluster, the
   * library chooses the node, and may fail over.
   */
  targets(request, home) {
    if (request.kind === 'replicate') return [request.from];
    return request.standalone ? [home] : undefined;
  },
});

function buildMessage(
  { op, request, home }: PendingRequest<CouchRequest, ClientSession>,
  _env: unknown,
  sessions: Sessions,
): ClientMessage {
  switch (request.kind) {
    case 'replicate':
      return { kind: 'replicate', to: request.to };
    case 'get':
    case 'conflicts':
      return { kind: 'get', key: request.key, r: request.r };
    case 'resolve': {
      // The server fills in the leaves. `value` is null only for a delete, which is a `put`.
      const { key, value, rev, w } = request;
      return { kind: 'write', edit: { kind: 'resolve', key, value: value ?? '', rev, leaves: [], by: op }, w };
    }
    case 'put': {
      const { key, value, rev, w } = request;
      const seen = listSeenRevisions(sessions, home, key);
      const lastSeen = findLastSeenRevision(sessions, key);
      return { kind: 'write', edit: { kind: 'put', key, value, rev, seen, lastSeen, by: op }, w };
    }
  }
}

/**
 * The revisions of a document in all sessions. Those seen at `home` come first, so that of two conflicting leaves, an
 * update prefers the one that the client saw on the database that it is using.
 */
function listSeenRevisions(sessions: Sessions, home: MachineId, key: string): readonly RevId[] {
  const local = sessions.get(home)?.seen.get(key) ?? [];
  const remote = [...sessions].flatMap(([node, { seen }]) => (node === home ? [] : (seen.get(key) ?? [])));
  return [...local, ...remote];
}

/** The revision that the latest operation on a document saw, from any node. */
function findLastSeenRevision(sessions: Sessions, key: string): RevId | undefined {
  const responses = [...sessions.values()].flatMap(({ latest }) => latest.get(key) ?? []);
  const [newest] = responses.sort((a, b) => b.op - a.op);
  return newest?.rev;
}

function handleResponse(
  result: CouchResponse,
  { op, request, session }: PendingRequest<CouchRequest, ClientSession>,
): ReplyAction {
  if (request.kind !== 'replicate') rememberRevision(session, op, request, result);

  switch (result.kind) {
    case 'written': {
      // For a `resolve`, the server chooses the revision, so the client has set no condition.
      const success = { status: 'ok', ...(request.kind === 'put' && { replaced: result.replaced }) } as const;
      return result.status === 202
        ? { ...success, note: `202 Accepted, _rev ${result.rev}`, shortfall: '202 Accepted' }
        : { ...success, note: `_rev ${result.rev}` };
    }
    case 'document': {
      const { value, rev, conflicts } = result;
      const hasConflicts = conflicts.length > 0;
      const note = hasConflicts ? `_conflicts ${conflicts.map(({ id }) => id).join(', ')}` : 'no conflicts';
      if (request.kind === 'get')
        return { status: 'ok', value, note: request.conflicts ? `_rev ${rev}, ${note}` : `_rev ${rev}` };
      // The result of `conflicts` is the losing values.
      return { status: 'ok', value: hasConflicts ? conflicts.map((loser) => loser.value ?? '') : null, note };
    }
    case 'error': {
      const { status, error, reason } = result;
      const text = `${status} {"error":"${error}","reason":"${reason}"}`;
      if (status === 404 && isRead(request)) return { status: 'ok', value: null, note: text };
      const mayHaveWritten = status === 500 && !isRead(request);
      return { status: mayHaveWritten ? 'unknown' : 'fail', error: text };
    }
    case 'replicated':
      return { status: 'ok', note: `docs_written ${result.written}` };
    case 'failed':
      return { status: result.definite ? 'fail' : 'unknown', error: result.error };
  }
}

/** Notes the revision that a response names, or that the document does not exist. */
function rememberRevision(
  { seen, latest }: ClientSession,
  op: OpId,
  request: Exclude<CouchRequest, { kind: 'replicate' }>,
  result: CouchResponse,
): void {
  const { key } = request;
  if (result.kind === 'error' && result.status === 404) latest.set(key, { op, rev: undefined });
  if (!('rev' in result)) return;

  const older = (seen.get(key) ?? []).filter((rev) => rev !== result.rev);
  seen.set(key, [result.rev, ...older].slice(0, MAX_REMEMBERED_REVISIONS));
  const isDeleted = request.kind === 'put' && request.value === null;
  latest.set(key, { op, rev: isDeleted ? undefined : result.rev });
}

function isRead({ kind }: CouchRequest): boolean {
  return kind === 'get' || kind === 'conflicts';
}
