import { type MachineId, NO_OP, type OpId } from '../../core/ids.ts';
import { OwnerRoutingClient, ownerClientTimers } from '../../protocols/owner-routing-client.ts';
import type { CloseReason, Effects, Env } from '../../sim/process.ts';
import type { KafkaQuery } from './types.ts';

// A simulated call carries its request at once, and TCP still delivers that after the caller has closed it. The Java
// client writes a request only to an established connection. So if it gives up during a partition, the record arrives
// after the heal only if the client was already connected to that broker.

/** The client closes a connection that has been idle for this long (connections.max.idle.ms). */
const MAX_IDLE_US = 540_000_000;

type ClientEnv = Env<never, unknown>;

interface ClientState extends ReturnType<OwnerRoutingClient<KafkaQuery>['boot']> {
  /** When each broker last answered a request, unless that connection has since ended. */
  readonly lastReplyUs: Map<MachineId, number>;
}

/** A client that remembers the brokers to which it is connected. */
export class ConnectionTrackingClient extends OwnerRoutingClient<KafkaQuery> {
  override boot(): ClientState {
    return { ...super.boot(), lastReplyUs: new Map() };
  }

  override onResponse(
    env: ClientEnv,
    memory: ClientState,
    effects: Effects<unknown>,
    call: OpId,
    reply: unknown,
  ): void {
    const pending = memory.open.get(effects.op);
    if (pending?.call === call) memory.lastReplyUs.set(pending.at, env.monotonicUs());
    super.onResponse(env, memory, effects, call, reply);
  }

  override onClose(env: ClientEnv, memory: ClientState, effects: Effects<unknown>, call: OpId, why: CloseReason): void {
    const pending = memory.open.get(effects.op);
    if (pending?.call === call) memory.lastReplyUs.delete(pending.at);
    const isCancelledByUser = call === effects.op;
    if (isCancelledByUser) disconnect(env, memory, effects);
    super.onClose(env, memory, effects, call, why);
  }

  override onTimer(env: ClientEnv, memory: ClientState, effects: Effects<unknown>, kind: number, op: OpId): void {
    if (kind === ownerClientTimers.clientTimeout) disconnect(env, memory, effects);
    super.onTimer(env, memory, effects, kind, op);
  }
}

/** Ends the current attempt's connection. If there was none, its request is dropped unless it has got through. */
function disconnect(env: ClientEnv, { open, lastReplyUs }: ClientState, effects: Effects<unknown>): void {
  const pending = open.get(effects.op);
  if (pending === undefined || pending.call === NO_OP) return;
  const idleUs = env.monotonicUs() - (lastReplyUs.get(pending.at) ?? Number.NEGATIVE_INFINITY);
  if (idleUs > MAX_IDLE_US) effects.reset(pending.call);
  lastReplyUs.delete(pending.at);
}
