import type { MachineId } from '../../core/ids.ts';
import { createClientLibrary } from '../../protocols/client-library.ts';
import type { CopsRequest } from './operations.ts';
import { rules } from './rules.ts';
import type { CopsReply, Dependency } from './types.ts';
import { SERVER } from './types.ts';

// The COPS client library. It remembers the versions that the client has seen, its *context*, and sends them with the
// next write as that write's dependencies. If a client writes x and reads a value of y, its next write depends on
// both, and then replaces them in the context. A client has a separate session, and so a separate context, at each data
// centre that it uses. `home` is the data centre of the current request.

/**
 * The nearest dependencies of a client's next write: its last write and everything it has read
 * since (COPS paper, section 4.2).
 */
interface ClientSession {
  context: readonly Dependency[];
}

/** Connection error messages. They are invented, since the COPS paper specifies none. */
const CONNECTION_ERRORS = {
  refused: 'connection refused: the data centre is down',
  unreachable: 'the data centre does not answer',
  reset: 'connection reset: the data centre died with the request',
  closed: 'connection closed',
  silent: 'the data centre does not answer',
  clientTimeout: 'the client gave up',
} as const;
const SILENCE_US = 10_000_000;

export const copsClient = createClientLibrary<CopsRequest, CopsReply, object, ClientSession>({
  server: SERVER,
  callTimeouts: { dialUs: SILENCE_US, silenceUs: SILENCE_US },
  session: () => ({ context: [] }),
  timeoutUs: ({ timeoutUs }) => timeoutUs,
  isRetryable: () => false,
  errorText: (reason) => CONNECTION_ERRORS[reason],
  message({ op, request, session }) {
    return request.kind === 'get'
      ? request
      : { kind: 'put', key: request.key, value: request.value, dependencies: session.context, by: op };
  },
  handleReply(reply, { request: { key }, session, home }, _env, because, sessions) {
    if (reply.kind === 'put done') {
      session.context = [{ key, version: reply.version }];
      return { status: 'ok' };
    }

    const { value, version } = reply;
    if (because !== undefined) {
      // For `why`: the read may seem to break causal order because the client has moved between data centres.
      const other = findLaterContext(sessions, home, key, version);
      if (other !== undefined) because(rules.moved, { node: home, other });
    }

    // Keep earlier versions of the same key: the newer version need not depend on them or on their
    // dependencies.
    if (version !== undefined && !session.context.some((known) => known.version === version))
      session.context = [...session.context, { key, version }];
    return { status: 'ok', value };
  },
  /** A client never fails over, because another data centre may lack writes that it has seen. */
  targets: (_request, home) => [home],
});

/**
 * Finds another data centre at which the client saw a write later than the version read (0 if the key was not found).
 * Only such a write can depend on one that the read missed. Of several, a write to the same key is preferred, and then
 * the latest.
 */
function findLaterContext(
  sessions: ReadonlyMap<MachineId, ClientSession>,
  home: MachineId,
  key: string,
  versionRead = 0,
): MachineId | undefined {
  const seen = [...sessions].flatMap(([node, { context }]) => context.map((write) => ({ node, ...write })));
  const later = seen.filter(({ node, version }) => node !== home && version > versionRead);
  later.sort((a, b) => b.version - a.version);
  return (later.find((write) => write.key === key) ?? later[0])?.node;
}
