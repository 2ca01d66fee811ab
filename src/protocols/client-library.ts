import { type Copyable, deepCopy } from '../core/copy.ts';
import { type MachineId, NO_OP, type OpId } from '../core/ids.ts';
import { PendingTable } from '../core/pending-table.ts';
import { assertDefined } from '../core/unreachable.ts';
import { defineRules } from '../sim/explanation-rules.ts';
import type { CallTimeouts, ClientInvocation, CloseReason, Effects, Env, Outcome, Process } from '../sim/process.ts';
import { timerKinds } from '../sim/program.ts';

// The client that most systems use. It runs as a process beside the user, receives each operation as a call, and calls
// servers until it has an outcome. A `ClientDialect` supplies the behaviour and error texts of one real library.
//
// For a write by a client on machine a (its *home*), while a is down:
//
//   onCall      sends the request to a
//   onClose     a refused the connection, so the request had no effect, and `tryNextServer` sends it to b
//   onResponse  the dialect turns b's reply into an outcome, which `complete` returns
//
// Had b crashed after receiving the write, the outcome would be unknown: by default, a request that may have taken
// effect is not resent. With a `RoutingDirectory`, the first call is a *lookup*, which asks where to send the request.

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
  /** True if the request names its server, as in `read x@b`, or has `targets`. It then does not fail over. */
  readonly pinned: boolean;
  /** The machine that the client is co-located with. */
  readonly home: MachineId;
  /** The dialect's state for `home`, which is kept between operations. */
  readonly session: S;
  /** The server of the current attempt. */
  at: MachineId;
  /** The call of the latest attempt, or NO_OP if its connection has closed. */
  call: OpId;
  /** How many times the request or its lookup has been sent. */
  attempts: number;
  /** How many servers have failed, so that failover ends once all have been tried. A new lookup resets it. */
  refusals: number;
  /** True if one of those servers timed out instead of refusing. */
  silence: boolean;
  /** The unanswered calls of a request that was sent to several servers at once. */
  calls: readonly ParallelCall[];
  /**
   * Per-request state for the system-specific client code, such as the phase of a
   * read-modify-write.
   */
  note: number | undefined;
  /** The name of the routing service (such as Sentinel) while a lookup is pending. */
  directoryProcess: string | undefined;
  /** True once a lookup has named the server. */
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
  /** Builds the message for the next attempt. */
  message(pending: PendingRequest<Q, S>, env: Env<never, C>, sessions: ReadonlyMap<MachineId, S>): unknown;
  handleReply(
    reply: A,
    pending: PendingRequest<Q, S>,
    env: Env<never, C>,
    because: ReasonRecorder,
    sessions: ReadonlyMap<MachineId, S>,
  ): ReplyAction;
  /**
   * Custom recovery after losing a server that had received the request, as when ZooKeeper resends `lock`. After a
   * directory lookup, it is also called if the target never received it.
   */
  resume?(request: Q, pinned: boolean, reason: CloseReason): RetryAction | undefined;
  /**
   * The service that routes requests to the right server. Omit it if any server can handle any
   * request.
   */
  readonly directory?: RoutingDirectory<Q, C, S>;
  /** The servers that a client at `home` tries before any other, such as those of its data centre. */
  localServers?(home: MachineId, config: C): readonly MachineId[];
  /** The error message for a closed connection or a client timeout. */
  errorText(reason: CloseReason | 'clientTimeout', request: Q): string;
  /**
   * The machines that an admin request addresses, all of which must reply. Undefined for an
   * ordinary request.
   */
  targets?(request: Q, home: MachineId): readonly MachineId[] | undefined;
  /**
   * A health check sent to an unresponsive server, such as the ping of etcd and ZooKeeper. Requests skip that server
   * until it replies.
   */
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
  /** Servers that timed out, which later requests avoid. `noteSilence` adds one, and `onResponse` removes it. */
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

/**
 * True unless nothing listened (`refused`) or connecting timed out (`unreachable`). The server may then have received
 * the call's message.
 */
function wasConnected(reason: CloseReason): boolean {
  return reason !== 'refused' && reason !== 'unreachable';
}

const rotate = <T>(items: readonly T[], start: number): readonly T[] => [
  ...items.slice(start),
  ...items.slice(0, start),
];

type ClientEnv<C> = Env<never, C>;
type ClientEffects<Q> = Effects<ClientInvocation<Q> | Outcome>;

/** In each handler, `effects.op` is the operation being served, which is also the id of the user's call. */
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
      pending.calls = targets.map((at) => {
        pending.at = at;
        return { call: this.send(env, memory, effects, pending), at };
      });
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
    if (memory.unresponsive.length > 0) {
      // A reply on any other call is taken to answer the probe, which went to the home server.
      const responder = call === pending.call ? pending.at : pending.home;
      memory.unresponsive = memory.unresponsive.filter((server) => server !== responder);
    }
    const at = findAwaitedServer(pending, call);
    if (at === undefined) return;

    const { directory } = this.dialect;
    const action =
      pending.directoryProcess === undefined
        ? this.dialect.handleReply(reply as A, pending, env, effects.because, memory.sessions)
        : assertDefined(directory, 'a lookup requires a directory').resolve(reply, pending, env);
    if (action === undefined) return;

    if (typeof action === 'number') {
      // The lookup has named the machine to which the request must go.
      Object.assign(pending, { at: action, directoryProcess: undefined, found: true, silence: false });
      this.send(env, memory, effects, pending);
    } else if ('again' in action) {
      this.retry(env, memory, effects, pending, action);
    } else {
      this.onOutcome(memory, effects, pending, call, at, action);
    }
  }

  /** Handles server `at`'s final reply. A request to several servers ends at the first error or the last success. */
  private onOutcome(
    memory: ClientState<Q, S>,
    effects: ClientEffects<Q>,
    pending: PendingRequest<Q, S>,
    call: OpId,
    at: MachineId,
    outcome: FinalOutcome,
  ): void {
    if (pending.calls.length > 0) pending.calls = pending.calls.filter((other) => other.call !== call);
    if (outcome.status !== 'ok') {
      pending.at = at;
      this.complete(memory, effects, pending, { serverResponded: true, ...outcome });
    } else if (pending.calls.length === 0) {
      this.complete(memory, effects, pending, outcome);
    }
  }

  onTimer(env: ClientEnv<C>, memory: ClientState<Q, S>, effects: ClientEffects<Q>, kind: number, op: OpId): void {
    const pending = memory.pending.get(op);
    if (pending === undefined) return;
    if (kind === clientTimers.retry) {
      this.send(env, memory, effects, pending);
      return;
    }

    // The client's timeout has expired. If the request went to several servers, report the first that has not replied.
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
    const isCancelledByUser = call === effects.op;
    if (isCancelledByUser) {
      this.cancel(memory, effects, pending);
      return;
    }

    const at = findAwaitedServer(pending, call);
    if (at === undefined) return;
    const { dialect } = this;
    const error = dialect.errorText(reason, pending.request);
    pending.at = at;
    pending.call = NO_OP;
    if (reason === 'unreachable' || reason === 'silent') this.noteSilence(env, memory, effects, pending, reason);

    // During a lookup, the request itself has not been sent.
    const mayHaveArrived = pending.directoryProcess === undefined && wasConnected(reason);
    const canResume = mayHaveArrived || pending.found;
    const resumed = canResume ? dialect.resume?.(pending.request, pending.pinned, reason) : undefined;
    // Unless the dialect resumes it, the request fails over if it cannot have arrived or is safe to repeat.
    if (resumed !== undefined) {
      this.retry(env, memory, effects, pending, resumed);
    } else if (mayHaveArrived && !dialect.isRetryable(pending.request)) {
      if (reason !== 'silent') effects.because?.(clientRules.connectionBroken, { server: pending.at });
      this.complete(memory, effects, pending, { status: 'unknown', error });
    } else {
      this.tryNextServer(env, memory, effects, pending, reason, error);
    }
  }

  /** Notes that the current server timed out, while connecting (`unreachable`) or afterwards (`silent`). */
  private noteSilence(
    env: ClientEnv<C>,
    memory: ClientState<Q, S>,
    effects: ClientEffects<Q>,
    pending: PendingRequest<Q, S>,
    reason: 'unreachable' | 'silent',
  ): void {
    const { at } = pending;
    if (reason === 'silent')
      effects.because?.(clientRules.silent, { server: at, limit: this.callTimeouts(env).silenceUs ?? 0 });
    pending.silence = true;

    const { directory, probe } = this.dialect;
    // With a directory, the lookup chooses the server, so no list of unresponsive ones is kept.
    if (directory !== undefined) return;
    // A library without a health probe redials an unreachable server on every request.
    if (reason === 'unreachable' && probe === undefined) return;
    if (!memory.unresponsive.includes(at)) memory.unresponsive = [...memory.unresponsive, at];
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

  /** Asks the server to cancel the request and awaits its reply, if the dialect can. Otherwise gives up at once. */
  private cancel(memory: ClientState<Q, S>, effects: ClientEffects<Q>, pending: PendingRequest<Q, S>): void {
    const { cancel: buildCancelMessage, cancelledText, errorText } = this.dialect;
    if (buildCancelMessage !== undefined && pending.call !== NO_OP) {
      effects.sendOnCall(pending.call, buildCancelMessage(pending) as Outcome);
      return;
    }
    const error = cancelledText ?? errorText('clientTimeout', pending.request);
    this.complete(memory, effects, pending, { status: 'unknown', error });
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
    const servers = env.machinesRunning(pending.directoryProcess ?? this.serverProcess(env, pending));
    if (pending.pinned || pending.found || pending.refusals >= servers.length) return undefined;

    const local = this.dialect.localServers?.(pending.home, env.config) ?? servers;
    const fromHome = rotate(servers, Math.max(0, servers.indexOf(pending.home)));
    const plan = fromHome.toSorted((a, b) => Number(local.includes(b)) - Number(local.includes(a)));
    // Go round the plan, starting after the current server and ending with it.
    return rotate(plan, plan.indexOf(pending.at) + 1).find((server) => !memory.unresponsive.includes(server));
  }

  private serverProcess({ config }: ClientEnv<C>, { request }: PendingRequest<Q, S>): string {
    return this.dialect.serverOf?.(request, config) ?? this.dialect.server;
  }

  /** Sends the lookup, if one is pending, or else the request, to `pending.at`. Returns the new call. */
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
      pending.directoryProcess ?? this.serverProcess(env, pending),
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
      // A lookup starts again at the home machine.
      if (directoryProcess !== undefined) pending.at = pending.home;
      Object.assign(pending, { directoryProcess, found: false, refusals: 0 });
    }
    if (again === 'next') {
      const servers = env.machinesRunning(this.serverProcess(env, pending));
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

export function createClientLibrary<Q, A, C, S>(
  dialect: ClientDialect<Q, A, C, S>,
): Process<ClientState<Q, S>, never, ClientInvocation<Q> | Outcome, C> {
  return new ClientLibrary(dialect);
}
