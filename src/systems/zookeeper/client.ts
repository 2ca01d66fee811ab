import { FIRST_CLIENT_ID, type MachineId, NO_OP, type OpId } from '../../core/ids.ts';
import { assertDefined } from '../../core/unreachable.ts';
import { type ClientState, createClientLibrary, type PendingRequest, type ReplyAction } from '../../protocols/client-library.ts';
import { SESSIONS_PER_CLIENT } from '../../protocols/zookeeper/data-tree.ts';
import { formatKeeperError, zkErrors } from '../../protocols/zookeeper/errors.ts';
import {
  connectSession,
  SESSION_RECONNECT_US,
  type SessionConnection,
  switchToNextServer,
  zkCallTimeouts,
} from '../../protocols/zookeeper/session-connection.ts';
import type { ZnodeChange, Zxid } from '../../protocols/zookeeper/transaction.ts';
import type { ZkClientMessage, ZkReply } from '../../protocols/zookeeper/types.ts';
import type { ClientInvocation, Effects, Env, Outcome, Process } from '../../sim/process.ts';
import { timerKinds } from '../../sim/program.ts';
import type { FencedStoreReply, FencedStoreRequest } from './fenced-store.ts';
import type { ZkRequest } from './operations.ts';
import type { EnsembleConfig } from './options.ts';

/**
 * The shared client library's timers must come first and in its order, because timer kinds are
 * numbered by position.
 */
export const zkClientTimers = timerKinds({ clientTimeout: 'once', retry: 'once', sessionReconnect: 'background' });

/**
 * After losing its server, a client waits up to 1 s before it reconnects, and new operations wait
 * too (ClientCnxn).
 */
const RECONNECT_DELAY_US = [0, 1_000_000] as const;

/** A client has a separate ZooKeeper session for each node it has issued commands from. */
interface ZkSession {
  id: number;
  seen: Zxid;
}

const baseClient = createClientLibrary<ZkRequest, ZkReply, EnsembleConfig, ZkSession>({
  server: 'zookeeper',
  callTimeouts: (config) => zkCallTimeouts(config, config.servers),
  session: ({ self }, home) => ({ id: (self - FIRST_CLIENT_ID + 1) * SESSIONS_PER_CLIENT + home * GENERATIONS, seen: 0 }),
  timeoutUs: ({ effectiveTimeoutUs }) => effectiveTimeoutUs,
  isRetryable: () => false,
  resume: ({ kind }, pinned) =>
    kind === 'lock' ? { again: pinned ? 'here' : 'next', error: zkErrors.connectionLoss, afterUs: RECONNECT_DELAY_US } : undefined,
  errorText: (reason, { key, timeoutUs, effectiveTimeoutUs }) =>
    formatKeeperError(reason === 'clientTimeout' && timeoutUs === effectiveTimeoutUs ? zkErrors.timeout : zkErrors.connectionLoss, key),
  message: ({ request, session, op }) => buildMessage(request, session, op),
  handleReply: interpretReply,
  probe: { kind: 'ping' },
  cancelledText: 'java.lang.InterruptedException',
});

/** The number of successive session ids reserved for each pair of client and node. */
const GENERATIONS = 4096;

function buildMessage(
  { kind, key = '', value, expected, ephemeral, mustExist }: ZkRequest,
  { id, seen }: ZkSession,
  op: OpId,
): ZkClientMessage {
  const header = { session: id, seen };
  const change = (payload: ZnodeChange): ZkClientMessage => ({ ...header, kind: 'change', change: payload });
  switch (kind) {
    case 'get':
      return { ...header, kind, key };
    case 'sync':
      return { ...header, kind };
    case 'set':
      return change({ kind, key, value, mustExist, session: id });
    case 'cas':
      return change(
        expected === null ? { kind: 'create', key, value, ephemeral, session: id } : { kind, key, expected, value, session: id },
      );
    case 'create':
      return change({ kind, key, value, ephemeral, session: id });
    case 'lock':
      return change({ kind, key, value, session: id, guid: op });
    case 'delete':
    case 'unlock':
      return change({ kind, key, session: id });
  }
}

function interpretReply(reply: ZkReply, pending: PendingRequest<ZkRequest, ZkSession>, env: Env<never, EnsembleConfig>): ReplyAction {
  const { request, session } = pending;
  const { kind, key } = request;
  const lost = { status: 'unknown', error: formatKeeperError(zkErrors.connectionLoss, key) } as const;
  if ('zxid' in reply) session.seen = Math.max(session.seen, reply.zxid);
  switch (reply.kind) {
    case 'done':
      return reply.fence !== 0 && (kind === 'lock' || request.ephemeral)
        ? { status: 'ok', note: `fence ${reply.fence}`, fencingToken: reply.fence }
        : { status: 'ok' };
    case 'data': {
      const notes = [...(reply.value === null ? [formatKeeperError(zkErrors.noNode, key)] : []), ...(reply.readOnly ? ['read-only'] : [])];
      return { status: 'ok', value: reply.value, ...(notes.length === 0 ? {} : { note: notes.join(', ') }) };
    }
    case 'error': {
      const compared = reply.error !== zkErrors.notReadOnly && (kind === 'cas' || kind === 'create' || kind === 'lock');
      return { status: 'fail', error: formatKeeperError(reply.error, key), ...(compared ? { compared } : {}) };
    }
    case 'looking': {
      const first = pending.note === undefined;
      pending.note = 1;
      return first || kind === 'lock' ? { again: 'here', error: zkErrors.connectionLoss, afterUs: RECONNECT_DELAY_US } : lost;
    }
    case 'behind':
      return pending.pinned || pending.attempts >= env.machinesRunning('zookeeper').length
        ? lost
        : { again: 'next', error: zkErrors.connectionLoss };
    case 'expired':
      // Start a new session. The error tells the application that the old session's ephemeral
      // znodes are gone.
      session.id++;
      return { status: 'fail', error: formatKeeperError(zkErrors.expired, key) };
    case 'gone':
    case 'pong':
      return undefined;
  }
}

/**
 * A connection that keeps alive a session with ephemeral znodes. `home` is the node where the
 * client opened the session.
 */
interface SessionKeepalive extends SessionConnection {
  readonly home: MachineId;
}

interface ZkClientState {
  readonly base: ClientState<ZkRequest, ZkSession>;
  readonly keepalives: Map<MachineId, SessionKeepalive>;
  /** Operations in progress at the fenced store. */
  readonly storeOps: Set<OpId>;
}

type ClientEnv = Env<never, EnsembleConfig>;
type ZkClientEffects = Effects<ClientInvocation<ZkRequest> | Outcome>;

/** A client of both ZooKeeper and the external fenced store. */
export const zookeeperClient: Process<ZkClientState, never, ClientInvocation<ZkRequest> | Outcome, EnsembleConfig> = {
  boot: (env, effects, start) => ({ base: baseClient.boot(env, effects, start), keepalives: new Map(), storeOps: new Set() }),

  onCall(env, state, effects, op, invocation) {
    const { request, at } = invocation as ClientInvocation<ZkRequest>;
    if (at >= env.config.servers) {
      sendToStore(state, effects, op, request, at);
      return;
    }
    if (request.fence !== undefined) {
      effects.reply(op, {
        status: 'fail',
        error: 'ZooKeeper does not check fencing tokens; send the write to the bank: set x apple @bank fence=1',
        node: at,
      });
      return;
    }
    baseClient.onCall(env, state.base, effects, op, invocation);
    if (request.kind === 'lock' || request.ephemeral) ensureKeepalive(env, state, effects, at);
  },

  onResponse(env, state, effects, call, reply) {
    if (state.storeOps.delete(effects.op)) {
      effects.reply(effects.op, { ...storeOutcomeOf(reply as FencedStoreReply), node: env.config.servers });
      return;
    }
    const keepalive = findKeepalive(state, call);
    // The only message on a keepalive connection is session expiry. The application learns of it on
    // its next request.
    if (keepalive !== undefined) state.keepalives.delete(keepalive.home);
    else baseClient.onResponse?.(env, state.base, effects, call, reply);
  },

  onClose(env, state, effects, call, reason) {
    if (state.storeOps.delete(effects.op)) {
      const refused = reason === 'refused';
      effects.reply(effects.op, {
        status: refused ? 'fail' : 'unknown',
        error: refused ? 'connection refused' : 'the bank does not answer',
      });
      return;
    }
    const keepalive = findKeepalive(state, call);
    if (keepalive === undefined) {
      baseClient.onClose?.(env, state.base, effects, call, reason);
      return;
    }
    switchToNextServer(env, keepalive);
    effects.timer(zkClientTimers.sessionReconnect, keepalive.home, SESSION_RECONNECT_US, SESSION_RECONNECT_US);
  },

  onTimer(env, state, effects, kind, tag) {
    const keepalive = kind === zkClientTimers.sessionReconnect ? state.keepalives.get(tag) : undefined;
    if (keepalive !== undefined) connectSession(env, effects as Effects<never>, keepalive, env.config);
    else if (kind !== zkClientTimers.sessionReconnect) baseClient.onTimer?.(env, state.base, effects, kind, tag);
  },
};

function findKeepalive({ keepalives }: ZkClientState, call: OpId): SessionKeepalive | undefined {
  return [...keepalives.values()].find((keepalive) => keepalive.call === call);
}

function ensureKeepalive(
  env: ClientEnv,
  { base: { sessions }, keepalives }: ZkClientState,
  effects: ZkClientEffects,
  home: MachineId,
): void {
  const { id } = assertDefined(sessions.get(home), 'the operation has just begun in this session');
  if (keepalives.get(home)?.session === id) return;
  const keepalive: SessionKeepalive = { home, session: id, at: home, call: NO_OP };
  keepalives.set(home, keepalive);
  connectSession(env, effects as Effects<never>, keepalive, env.config);
}

function sendToStore(
  { storeOps }: ZkClientState,
  effects: ZkClientEffects,
  op: OpId,
  { kind, key = '', value, fence, timeoutUs }: ZkRequest,
  at: MachineId,
): void {
  if (kind !== 'get' && kind !== 'set' && kind !== 'delete') {
    effects.reply(op, { status: 'fail', error: `the bank is a plain store, and has no ${kind}: it has set, read and delete`, node: at });
    return;
  }
  const request: FencedStoreRequest = kind === 'get' ? { kind, key } : { kind: 'put', key, value: kind === 'set' ? value : null, fence };
  const limitUs = timeoutUs === 0 ? STORE_TIMEOUT_US : timeoutUs;
  storeOps.add(op);
  effects.call('bank', at, request, { dialUs: limitUs, silenceUs: limitUs });
}

/** The default timeout for requests to the fenced store. */
const STORE_TIMEOUT_US = 10_000_000;

function storeOutcomeOf(reply: FencedStoreReply): Outcome {
  switch (reply.kind) {
    case 'found':
      return { status: 'ok', value: reply.value };
    case 'stored':
      return { status: 'ok' };
    case 'fenced':
      return { status: 'fail', error: `fencing token ${reply.token} rejected: the store has seen ${reply.highest}` };
  }
}
