import { SharedMap } from '../../core/copy.ts';
import type { MachineId, OpId } from '../../core/ids.ts';
import { createClientLibrary, type PendingRequest, type ReplyAction } from '../../protocols/client-library.ts';
import type { CouchRequest } from './operations.ts';
import type { RevId } from './revision-tree.ts';
import type { ClientMessage, CouchConfig, CouchResponse } from './types.ts';

/**
 * The revisions of each document that a client has seen on one database, newest first. An update
 * must be based on one of them.
 */
interface ClientSession {
  seen: SharedMap<string, readonly RevId[]>;
  latest: SharedMap<string, { readonly op: OpId; readonly rev: RevId | undefined }>;
}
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
  sessions: ReadonlyMap<MachineId, ClientSession>,
): ClientMessage {
  switch (request.kind) {
    case 'replicate':
      return { kind: 'replicate', to: request.to };
    case 'get':
    case 'conflicts':
      return { kind: 'get', key: request.key, r: request.r };
    default: {
      const { kind, key, value, rev, w } = request;
      if (kind === 'resolve')
        return { kind: 'write', edit: { kind, key, value: value ?? '', rev, leaves: [], by: op }, w };
      const [localRevs, remoteRevs]: [RevId[], RevId[]] = [[], []];
      for (const [node, { seen }] of sessions) (node === home ? localRevs : remoteRevs).push(...(seen.get(key) ?? []));
      const responses = [...sessions.values()].flatMap(({ latest }) => latest.get(key) ?? []);
      const lastSeen = responses.sort((a, b) => b.op - a.op)[0]?.rev;
      return {
        kind: 'write',
        edit: { kind, key, value, rev, seen: [...localRevs, ...remoteRevs], lastSeen, by: op },
        w,
      };
    }
  }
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
