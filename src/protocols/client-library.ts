import { type Copyable, deepCopy } from '../core/copy.ts';
import { type MachineId, NO_OP, type OpId } from '../core/ids.ts';
import { PendingTable } from '../core/pending-table.ts';
import { assertDefined } from '../core/unreachable.ts';
import { defineRules } from '../sim/explanation-rules.ts';
import type { CallTimeouts, ClientInvocation, CloseReason, Effects, Env, Outcome, Process } from '../sim/process.ts';
import { timerKinds } from '../sim/program.ts';

export const clientRules = defineRules({
  nextServer: { effect: 'noted', template: '{server:node} {why}, so the client tried {next:node}' },
  noServerAvailable: { effect: 'refused', template: 'no server accepted the connection, so the request had no effect' },
  connectionBroken: {
    effect: 'refused',
    template: 'the connection to {server:node} broke during the request, so the outcome is unknown',
    caption: 'the connection to {server:node} broke during the request',
  },
  silent: {
    effect: 'refused',
    template: '{server:node} did not respond for {limit:time}, even to keepalives, so the client closed the connection',
  },
  timedOut: {
    effect: 'refused',
    template: 'the client reached its {limit:time} timeout without a response from {server:node}',
    caption: 'the client timed out waiting for {server:node}',
  },
  retried: { effect: 'noted', template: 'the client retried the request after an error: {error}' },
});

export const clientTimers = timerKinds({ clientTimeout: 'once', retry: 'once' });

interface ParallelCall {
  readonly call: OpId;
  readonly at: MachineId;
}

export interface PendingRequest<Q, S> {
  readonly op: OpId;
  readonly request: Q;
  readonly pinned: boolean;
  /**
   * The machine that the client is co-located with. `session` is the state kept for it between
   * operations.
   */
  readonly home: MachineId;
  readonly session: S;
  /**
   * The server that the current attempt was sent to. Between attempts, the `call` field is NO_OP.
   */
  at: MachineId;
  call: OpId;
  /**
   * How many times the request has been sent. `refusals` counts consecutive servers that failed;
   * `silence` is true if one of them timed out.
   */
  attempts: number;
  refusals: number;
  silence: boolean;
  /** The unanswered calls of a request that was sent to several servers at once. */
  calls: readonly ParallelCall[];
  /**
   * Per-request state for the system-specific client code, such as the phase of a
   * read-modify-write.
   */
  note: number | undefined;
  /**
   * The name of the routing service (such as Sentinel) while a lookup is pending. `found` is set
   * once the lookup succeeds.
   */
  directoryProcess: string | undefined;
  found: boolean;
}

/**
 * The client's reaction to a reply: complete the operation, retry, or keep waiting (undefined). An
 * outcome must be a fresh object, because its `node` is set in place.
 */
export type ReplyAction = FinalOutcome | RetryAction | undefined;
type FinalOutcome = Omit<Outcome, 'node'> & { node?: MachineId };

interface RetryAction {
  /** Retry on the same server, on the next one, or after a new directory lookup (`ask`). */
  readonly again: 'here' | 'next' | 'ask';
  /**
   * The error that caused the retry. Absent for the next step of an operation, such as the write
   * after a read.
   */
  readonly error?: string;
  /** The range of the backoff delay, in microseconds. */
  readonly afterUs?: readonly [number, number];
}

/** A service that tells the client where to send a request, such as Redis Sentinel or ZooKeeper. */
interface RoutingDirectory<Q, C, S> {
  /** The process to query, or undefined to skip the lookup and use the client's local server. */
  server(request: Q, pinned: boolean): string | undefined;
  lookupMessage(request: Q): unknown;
  /** Interprets the lookup's reply as a target machine, a final outcome or a retry. */
  resolve(reply: unknown, pending: PendingRequest<Q, S>, env: Env<never, C>): MachineId | FinalOutcome | RetryAction;
}

/** Records the reason for a decision in the trace. Undefined while tracing is off. */
export type ReasonRecorder = Effects<never>['because'];

/**
 * The system-specific behaviour of a client library, for requests `Q`, replies `A`, configuration
 * `C` and session state `S`.
 */
export interface ClientDialect<Q, A, C, S> {
  /** The name of the server process. */
  readonly server: string;
  /** Chooses the server process for a particular request, overriding the default in `server`. */
  serverOf?(request: Q, config: C): string;
  readonly callTimeouts: CallTimeouts | ((config: C) => CallTimeouts);
  /**
   * Creates the client's session state. A client has one session for each machine (`home`) that it
   * sends requests from.
   */
  session(env: Env<never, C>, home: MachineId): S;
  /** The client-side timeout in microseconds, or 0 for none. */
  timeoutUs(request: Q): number;
  /** True if the request is safe to resend after a server may have received it. */
  isRetryable(request: Q): boolean;
  message(pending: PendingRequest<Q, S>, env: Env<never, C>, sessions: ReadonlyMap<MachineId, S>): unknown;
  handleReply(
    reply: A,
    pending: PendingRequest<Q, S>,
    env: Env<never, C>,
    because: ReasonRecorder,
    sessions: ReadonlyMap<MachineId, S>,
  ): ReplyAction;
  /**
   * Custom recovery after losing a server that had received the request. After a directory lookup,
   * it is also called if the target never received it.
   */
  resume?(request: Q, pinned: boolean, reason: CloseReason): RetryAction | undefined;
  /**
   * The service that routes requests to the right server. Omit it if any server can handle any
   * request.
   */
  readonly directory?: RoutingDirectory<Q, C, S>;
  /** The error message for a closed connection or a client timeout. */
  errorText(reason: CloseReason | 'clientTimeout', request: Q): string;
  /**
   * The machines that an admin request addresses, all of which must reply. Undefined for an
   * ordinary request.
   */
  targets?(request: Q, home: MachineId): readonly MachineId[] | undefined;
  /** A health check sent to an unresponsive server. Requests skip that server until it replies. */
  readonly probe?: unknown;
  /**
   * Builds the message that asks the server to cancel the request. If omitted, the client closes
   * the connection instead.
   */
  cancel?(pending: PendingRequest<Q, S>): unknown;
  /** The error message for a cancelled request. Defaults to the timeout message. */
  readonly cancelledText?: string;
}

export class ClientState<Q, S> implements Copyable {
  pending: PendingTable<PendingRequest<Q, S>> = new PendingTable();
  sessions: Map<MachineId, S> = new Map();
  /** Servers that timed out, which later requests avoid. */
  unresponsive: readonly MachineId[] = [];

  /**
   * A pending operation's session is the same object as the one in `sessions`. A plain deep copy
   * would separate them.
   */
  copy(): this {
    const clone = new ClientState<Q, S>();
    clone.pending = deepCopy(this.pending);
    clone.sessions = deepCopy(this.sessions);
    clone.unresponsive = this.unresponsive;
    for (const pending of clone.pending.values()) Object.assign(pending, { session: clone.sessions.get(pending.home) });
    return clone as this;
  }
}

/**
 * Plain-language reasons for a closed connection, used in explanations instead of the real
 * library's error text.
 */
const CLOSE_DESCRIPTIONS: Readonly<Record<CloseReason, string>> = {
  refused: 'refused the connection',
  reset: 'crashed during the request',
  unreachable: 'was unreachable',
  closed: 'closed the connection',
  silent: 'stopped responding',
};

/** Shared to avoid an allocation, since few requests make parallel calls. */
const NO_CALLS: readonly ParallelCall[] = [];

/** The server that a call went to. Undefined if the request no longer waits for that call. */
function findAwaitedServer(pending: PendingRequest<unknown, unknown>, call: OpId): MachineId | undefined {
  return pending.call === call ? pending.at : pending.calls.find((other) => other.call === call)?.at;
}

class ClientLibrary<Q, A, C, S> implements Process<ClientState<Q, S>, never, ClientInvocation<Q> | Outcome, C> {
  private readonly dialect: ClientDialect<Q, A, C, S>;

  constructor(dialect: ClientDialect<Q, A, C, S>) {
    this.dialect = dialect;
  }

  boot(): ClientState<Q, S> {
    return new ClientState();
  }

  onCall(
    env: ClientEnv<C>,
    memory: ClientState<Q, S>,
    effects: ClientEffects<Q>,
    op: OpId,
    invocation: ClientInvocation<Q> | Outcome,
  ): void {
    const { request, at: home, pinned } = invocation as ClientInvocation<Q>;
    const dialect = this.dialect;
    let session = memory.sessions.get(home);
    if (session === undefined) {
      session = dialect.session(env, home);
      memory.sessions.set(home, session);
    }
    const targets = dialect.targets?.(request, home);
    const pending: PendingRequest<Q, S> = {
      op,
      request,
      pinned: pinned || targets !== undefined,
      home,
      session,
      at: home,
      call: NO_OP,
      attempts: 0,
      refusals: 0,
      silence: false,
      calls: NO_CALLS,
      note: undefined,
      directoryProcess: dialect.directory?.server(request, pinned),
      found: false,
    };
    memory.pending.set(op, pending);
    const timeoutUs = dialect.timeoutUs(request);
    if (timeoutUs > 0) effects.timer(clientTimers.clientTimeout, op, timeoutUs, timeoutUs);
    if (targets !== undefined) {
      pending.calls = targets.map((at) => ({
        call: this.send(env, memory, effects, Object.assign(pending, { at })),
        at,
      }));
      return;
    }
    if (memory.unresponsive.length > 0 && !pinned) this.skipUnresponsive(env, memory, effects, pending);
    this.send(env, memory, effects, pending);
  }

  onResponse(
    env: ClientEnv<C>,
    memory: ClientState<Q, S>,
    effects: ClientEffects<Q>,
    call: OpId,
    reply: unknown,
  ): void {
    const pending = memory.pending.get(effects.op);
    if (pending === undefined) return;
    if (memory.unresponsive.length > 0)
      memory.unresponsive = memory.unresponsive.filter(
        (server) => server !== (pending.call === call ? pending.at : pending.home),
      );
    const at = findAwaitedServer(pending, call);
    if (at === undefined) return;
    const action =
      pending.directoryProcess === undefined
        ? this.dialect.handleReply(reply as A, pending, env, effects.because, memory.sessions)
        : this.resolveRoute(reply, pending, env);
    if (action === undefined) return;
    if (action === 'found') {
      this.send(env, memory, effects, pending);
      return;
    }
    if ('again' in action) this.retry(env, memory, effects, pending, action);
    else {
      if (pending.calls.length > 0) pending.calls = pending.calls.filter((other) => other.call !== call);
      if (action.status !== 'ok')
        this.complete(memory, effects, Object.assign(pending, { at }), { serverResponded: true, ...action });
      else if (pending.calls.length === 0) this.complete(memory, effects, pending, action);
    }
  }

  private resolveRoute(reply: unknown, pending: PendingRequest<Q, S>, env: ClientEnv<C>): ReplyAction | 'found' {
    const target = assertDefined(this.dialect.directory, 'a lookup requires a directory').resolve(reply, pending, env);
    if (typeof target !== 'number') return target;
    Object.assign(pending, { at: target, directoryProcess: undefined, found: true, silence: false });
    return 'found';
  }

  onTimer(env: ClientEnv<C>, memory: ClientState<Q, S>, effects: ClientEffects<Q>, kind: number, op: OpId): void {
    const pending = memory.pending.get(op);
    if (pending === undefined) return;
    if (kind === clientTimers.retry) {
      this.send(env, memory, effects, pending);
      return;
    }
    // If the request went to several servers, report the first that has not replied.
    pending.at = pending.calls[0]?.at ?? pending.at;
    effects.because?.(clientRules.timedOut, { limit: this.dialect.timeoutUs(pending.request), server: pending.at });
    this.complete(memory, effects, pending, {
      status: 'unknown',
      error: this.dialect.errorText('clientTimeout', pending.request),
    });
  }

  onClose(
    env: ClientEnv<C>,
    memory: ClientState<Q, S>,
    effects: ClientEffects<Q>,
    call: OpId,
    reason: CloseReason,
  ): void {
    const pending = memory.pending.get(effects.op);
    if (pending === undefined) return;
    if (call === effects.op) {
      this.cancel(memory, effects, pending);
      return;
    }

    const at = findAwaitedServer(pending, call);
    if (at === undefined) return;
    const { dialect } = this;
    const error = dialect.errorText(reason, pending.request);
    pending.at = at;
    pending.call = NO_OP;

    if (reason === 'silent') {
      effects.because?.(clientRules.silent, { server: pending.at, limit: this.callTimeouts(env).silenceUs ?? 0 });
    }
    if (reason === 'unreachable' || reason === 'silent') {
      pending.silence = true;
      // A library without a health probe redials an unreachable server on every request.
      const shouldAvoid = dialect.directory === undefined && (reason === 'silent' || dialect.probe !== undefined);
      if (shouldAvoid && !memory.unresponsive.includes(at)) memory.unresponsive = [...memory.unresponsive, at];
    }

    const wasDelivered = pending.directoryProcess === undefined && reason !== 'refused' && reason !== 'unreachable';
    const resumed =
      wasDelivered || pending.found ? dialect.resume?.(pending.request, pending.pinned, reason) : undefined;
    if (resumed !== undefined) {
      this.retry(env, memory, effects, pending, resumed);
    } else if (wasDelivered && !dialect.isRetryable(pending.request)) {
      if (reason !== 'silent') effects.because?.(clientRules.connectionBroken, { server: pending.at });
      this.complete(memory, effects, pending, { status: 'unknown', error });
    } else {
      this.tryNextServer(env, memory, effects, pending, reason, error);
    }
  }

  /** Ends the request with `error` if no server is left. */
  private tryNextServer(
    env: ClientEnv<C>,
    memory: ClientState<Q, S>,
    effects: ClientEffects<Q>,
    pending: PendingRequest<Q, S>,
    reason: CloseReason,
    error: string,
  ): void {
    pending.refusals++;
    const next = this.nextServer(env, memory, pending);
    if (next === undefined) {
      // Only explicit refusals make the failure definite. Any timeout, even while connecting, is
      // reported as unknown.
      if (!pending.silence) effects.because?.(clientRules.noServerAvailable, { server: pending.at });
      this.complete(memory, effects, pending, { status: pending.silence ? 'unknown' : 'fail', error });
      return;
    }

    effects.because?.(clientRules.nextServer, { server: pending.at, next, why: CLOSE_DESCRIPTIONS[reason] });
    pending.at = next;
    this.send(env, memory, effects, pending);
  }

  private cancel(memory: ClientState<Q, S>, effects: ClientEffects<Q>, pending: PendingRequest<Q, S>): void {
    const { cancel, cancelledText, errorText } = this.dialect;
    if (cancel !== undefined && pending.call !== NO_OP) effects.sendOnCall(pending.call, cancel(pending) as Outcome);
    else
      this.complete(memory, effects, pending, {
        status: 'unknown',
        error: cancelledText ?? errorText('clientTimeout', pending.request),
      });
  }

  /**
   * The next responsive server. Undefined if the request is tied to one server or all have been
   * tried.
   */
  private nextServer(
    env: ClientEnv<C>,
    memory: ClientState<Q, S>,
    pending: PendingRequest<Q, S>,
  ): MachineId | undefined {
    const servers = env.machinesRunning(pending.directoryProcess ?? this.server(env, pending));
    if (pending.pinned || pending.found || pending.refusals >= servers.length) return undefined;
    const at = servers.indexOf(pending.at);
    const others = servers.map((_, i) => servers[(at + 1 + i) % servers.length] as MachineId);
    return others.find((server) => !memory.unresponsive.includes(server));
  }

  private server({ config }: ClientEnv<C>, { request }: PendingRequest<Q, S>): string {
    return this.dialect.serverOf?.(request, config) ?? this.dialect.server;
  }

  private send(
    env: ClientEnv<C>,
    memory: ClientState<Q, S>,
    effects: ClientEffects<Q>,
    pending: PendingRequest<Q, S>,
  ): OpId {
    const { directory } = this.dialect;
    pending.attempts++;
    const message =
      pending.directoryProcess === undefined
        ? this.dialect.message(pending, env, memory.sessions)
        : directory?.lookupMessage(pending.request);
    pending.call = effects.call(
      pending.directoryProcess ?? this.server(env, pending),
      pending.at,
      message,
      this.callTimeouts(env),
    );
    return pending.call;
  }

  private callTimeouts(env: ClientEnv<C>): CallTimeouts {
    const { callTimeouts } = this.dialect;
    return typeof callTimeouts === 'function' ? callTimeouts(env.config) : callTimeouts;
  }

  private retry(
    env: ClientEnv<C>,
    memory: ClientState<Q, S>,
    effects: ClientEffects<Q>,
    pending: PendingRequest<Q, S>,
    { again, error, afterUs }: RetryAction,
  ): void {
    if (error !== undefined) effects.because?.(clientRules.retried, { error });
    if (again === 'ask') {
      const directoryProcess = this.dialect.directory?.server(pending.request, pending.pinned);
      Object.assign(pending, {
        at: directoryProcess === undefined ? pending.at : pending.home,
        directoryProcess,
        found: false,
        refusals: 0,
      });
    }
    if (again === 'next') {
      const servers = env.machinesRunning(this.server(env, pending));
      pending.at = assertDefined(servers[(servers.indexOf(pending.at) + 1) % servers.length], 'there are servers');
    }
    if (afterUs === undefined) this.send(env, memory, effects, pending);
    else effects.timer(clientTimers.retry, effects.op, afterUs[0], afterUs[1]);
  }

  /**
   * If the chosen server is marked unresponsive, probes it and routes the request to the next one.
   */
  private skipUnresponsive(
    env: ClientEnv<C>,
    memory: ClientState<Q, S>,
    effects: ClientEffects<Q>,
    pending: PendingRequest<Q, S>,
  ): void {
    if (!memory.unresponsive.includes(pending.at)) return;
    const next = this.nextServer(env, memory, pending);
    if (next === undefined) return;
    const { probe, server } = this.dialect;
    effects.because?.(clientRules.nextServer, { server: pending.at, next, why: CLOSE_DESCRIPTIONS.silent });
    if (probe !== undefined) effects.call(server, pending.at, probe, this.callTimeouts(env));
    pending.at = next;
  }

  private complete(
    memory: ClientState<Q, S>,
    effects: ClientEffects<Q>,
    pending: PendingRequest<Q, S>,
    outcome: FinalOutcome,
  ): void {
    const { op } = effects;
    memory.pending.delete(op);
    if (this.dialect.timeoutUs(pending.request) > 0) effects.cancel(clientTimers.clientTimeout, op);
    if (pending.call !== NO_OP) effects.close(pending.call);
    outcome.node = pending.at;
    effects.reply(op, outcome);
  }
}

type ClientEnv<C> = Env<never, C>;
type ClientEffects<Q> = Effects<ClientInvocation<Q> | Outcome>;

/**
 * A generic client library. It contacts its local server, fails over if the request was not
 * delivered, and gives up at its timeout. By default it never resends a request that may have taken
 * effect. A `ClientDialect` supplies the behaviour and error texts of a particular real library.
 */
export function createClientLibrary<Q, A, C, S>(
  dialect: ClientDialect<Q, A, C, S>,
): Process<ClientState<Q, S>, never, ClientInvocation<Q> | Outcome, C> {
  return new ClientLibrary(dialect);
}
