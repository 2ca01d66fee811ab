import { SharedMap } from '../../core/copy.ts';
import type { MachineId, OpId } from '../../core/ids.ts';
import { createClientLibrary, type PendingRequest, type ReplyAction } from '../../protocols/client-library.ts';
import type { CouchRequest } from './operations.ts';
import type { RevId } from './revision-tree.ts';
import type { ClientMessage, CouchConfig, CouchResponse } from './types.ts';

/**
 * What a client remembers of each document from the requests that it sent from one node. An update must name the
 * revision that it is based on, so after `read x` has returned 1-a, `set x 2` names 1-a.
 */
interface ClientSession {
  /** The revisions that responses have named, newest first. */
  seen: SharedMap<string, readonly RevId[]>;
  /**
   * The revision in the latest response, or undefined after a delete or a 404. `op` orders the sessions' entries.
   */
  latest: SharedMap<string, { readonly op: OpId; readonly rev: RevId | undefined }>;
}

type Sessions = ReadonlyMap<MachineId, ClientSession>;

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
  /** An independent database has no other node to fail over to. */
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
      // The server fills in the leaves.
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

/** The revisions of a document in all sessions, with those of the session at `home` first. */
function listSeenRevisions(sessions: Sessions, home: MachineId, key: string): readonly RevId[] {
  const local = sessions.get(home)?.seen.get(key) ?? [];
  const remote = [...sessions].flatMap(([node, { seen }]) => (node === home ? [] : (seen.get(key) ?? [])));
  return [...local, ...remote];
}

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
    case 'written':
      return { status: 'ok', note: result.status === 202 ? `202 Accepted, _rev ${result.rev}` : `_rev ${result.rev}` };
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
