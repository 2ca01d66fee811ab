import type { MachineId, OpId } from '../../core/ids.ts';
import { assertDefined } from '../../core/unreachable.ts';
import { Call, type ProcessInstance, type SimEvent } from '../entities.ts';
import { EVENT_CALL_CLOSED, EVENT_CALL_TIMEOUT, EVENT_DELIVER } from '../event-kinds.ts';
import type { Kernel } from '../kernel.ts';
import type { CallTimeouts, CloseReason } from '../process.ts';
import { TRACE_LOST, TRACE_REPLIED, TRACE_SENT } from '../trace.ts';
import { applyTcpBackoff, discardBacklog, sendOverNetwork } from './connections.ts';
import { lossOnRoute } from './route.ts';

/** Close reasons, indexed by the numeric code that events and traces store. */
export const CLOSE_REASONS: readonly CloseReason[] = ['refused', 'reset', 'unreachable', 'closed', 'silent'];
const REASON_REFUSED = 0;
export const REASON_RESET = 1;
const REASON_UNREACHABLE = 2;
export const REASON_CLOSED = 3;
const REASON_SILENT = 4;

type Side = 0 | 1;
const CALLER: Side = 0;
const CALLEE: Side = 1;

/**
 * Opens a call (a connection for one request or stream) and returns the caller's id for it. Nothing
 * is sent until `sendCallMessage`.
 */
export function openNetworkCall(
  world: Kernel,
  caller: ProcessInstance,
  process: string,
  at: MachineId,
  timeouts: CallTimeouts | undefined,
  parentOp: OpId,
): OpId {
  const callee = assertDefined(
    world.machines[at]?.processes[world.kindNamed(process).index],
    'calls go to machines that exist',
  );
  const id = world.nextCall;
  world.nextCall += 2;
  const call = new Call(
    id,
    parentOp,
    caller,
    callee,
    caller.isClient ? world.clientHostOf(caller, parentOp) : undefined,
    timeouts,
  );
  world.calls.set(id, call);
  world.trace?.attributeCall(id, parentOp);
  return id;
}

/** Sends a message from one end of a call. If `last` is set, that end also closes. */
export function sendCallMessage(world: Kernel, endpointId: OpId, body: unknown, cause: number, last: boolean): void {
  const call = world.calls.get(endpointId & ~1);
  // The call has already ended, so the message is dropped.
  if (call === undefined) return;
  const side = (1 - (endpointId & 1)) as Side;
  if ((call.closedSides & (1 << side)) !== 0) {
    if (last) world.calls.delete(call.id);
    return;
  }
  if (last) call.closedSides |= 2 >> side;
  call.lastSentUs = world.nowUs;
  const event = createCallEvent(world, call, side, EVENT_DELIVER, cause);
  const kind = event.to.isClient ? TRACE_REPLIED : TRACE_SENT;
  if (world.trace !== undefined)
    event.cause = world.trace.add(kind, world.nowUs, event.from.self, event.to.self, cause, call.id, 0, body);
  call.row = event.cause;
  event.body = body;
  event.a = last ? 1 : 0;
  const { power, paused } = event.to.machine;
  sendOverNetwork(world, event);
  if (call.timeouts !== undefined && call.lostUs < 0 && (world.network.hasRules || !power || paused))
    checkConnectivity(world, call);
}

function createCallEvent(world: Kernel, call: Call, side: Side, kind: number, cause: number): SimEvent {
  const to = side === CALLER ? call.caller : call.callee;
  const from = side === CALLER ? call.callee : call.caller;
  const event = world.createEvent(kind, to, from, call.id, cause, false, 1);
  event.call = call;
  event.end = side;
  return event;
}

export function closeCall(world: Kernel, endpointId: OpId, cause: number, reason: number = REASON_CLOSED): void {
  const call = world.calls.get(endpointId & ~1);
  if (call !== undefined) closeSide(world, call, (endpointId & 1) as Side, reason, cause);
}

/**
 * Closes one end, drops the backlog addressed to it, and notifies the other end through the
 * network.
 */
function closeSide(world: Kernel, call: Call, side: Side, reason: number, cause: number): void {
  const other = (1 - side) as Side;
  call.closedSides |= 1 << side;
  discardBacklog(world, call.id + side);
  // A reset also drops unsent data, whereas after a normal close the operating system still
  // delivers it.
  if (reason !== REASON_CLOSED) discardBacklog(world, call.id + other);
  if ((call.closedSides & (1 << other)) !== 0) {
    world.calls.delete(call.id);
    return;
  }
  const event = createCallEvent(world, call, other, EVENT_CALL_CLOSED, cause);
  event.a = reason;
  sendOverNetwork(world, event);
}

/**
 * Returns true if the event's target process is still there to handle it. Otherwise disposes of the
 * event.
 */
export function acceptCallEvent(world: Kernel, event: SimEvent, call: Call): boolean {
  const { to } = event;
  if (event.end === CALLER) {
    if (to.up && to.incarnation === call.callerIncarnation) return true;
  } else if (event.kind === EVENT_CALL_CLOSED && call.calleeIncarnation < 0) world.calls.delete(call.id);
  else {
    if (to.up && call.calleeIncarnation < 0 && call.canBeAccepted) call.calleeIncarnation = to.incarnation;
    if (to.up && to.incarnation === call.calleeIncarnation) return true;
    const loss = { why: to.up ? 'old-connection' : 'down', command: to.downBy } as const;
    world.trace?.add(TRACE_LOST, world.nowUs, to.self, event.from.self, event.cause, event.op, 0, loss);
    closeSide(world, call, CALLEE, call.calleeIncarnation < 0 ? REASON_REFUSED : REASON_RESET, event.cause);
  }
  world.queue.release(event);
  return false;
}

/**
 * Yields the connections left over from before a process crashed or restarted, each with that
 * process's side.
 */
function* staleCalls(
  world: Kernel,
  process: ProcessInstance,
  includeClosed = false,
): Generator<readonly [Call, Side], void> {
  const { incarnation } = process;
  for (const call of world.calls.values()) {
    const includesCaller = includeClosed || (call.closedSides & 1) === 0;
    if (call.caller === process && call.callerIncarnation !== incarnation && includesCaller) yield [call, CALLER];
    // A refused call was never accepted by any incarnation, but its callee side is closed.
    const isCalleeOpen = (call.closedSides & 2) === 0;
    const includesCallee = isCalleeOpen ? call.calleeIncarnation >= 0 : includeClosed;
    if (call.callee === process && call.calleeIncarnation !== incarnation && includesCallee) yield [call, CALLEE];
  }
}

/** Resets the connections of a crashed process, as its operating system would. */
export function resetCalls(world: Kernel, process: ProcessInstance, cause: number): void {
  for (const [call, side] of staleCalls(world, process)) closeSide(world, call, side, REASON_RESET, cause);
}

/**
 * A machine that restarts after a power loss has forgotten its connections. Peers get a reset on
 * their next message or keepalive.
 */
export function resetHalfOpenCalls(world: Kernel, process: ProcessInstance, cause: number): void {
  // Include closed calls, because a reset delayed by a partition was lost with the power.
  for (const [call, side] of staleCalls(world, process, true)) {
    if (call.timeouts?.silenceUs === undefined) continue;
    const event = createCallEvent(world, call, (1 - side) as Side, EVENT_CALL_TIMEOUT, cause);
    event.weight = 0;
    event.a = HALF_OPEN;
    event.at = Math.max(world.nowUs, call.lastSentUs + (call.timeouts.idleUs ?? 0));
    world.push(event);
  }
}

/**
 * A sentinel that a timeout event carries instead of a start time, to request the reset of a
 * half-open connection.
 */
const HALF_OPEN = -2;

/**
 * True if a keepalive will reveal a half-open connection between two servers that can communicate.
 * Clients do not count, because their keepalives can take hours.
 */
export function hasPendingReset({ queue, calls, network }: Kernel): boolean {
  return queue.heap.some(({ kind, a, call, from, to }) => {
    if (kind !== EVENT_CALL_TIMEOUT || a !== HALF_OPEN || call === undefined) return false;
    return calls.has(call.id) && !call.caller.isClient && network.areConnected(from.self, to.self);
  });
}

/**
 * Starts or cancels call timeouts after a fault or a repair. Keepalives are not simulated
 * individually, so idle connections cost nothing.
 */
export function checkCallConnectivity(world: Kernel): void {
  for (const call of world.calls.values()) if (call.timeouts !== undefined) checkConnectivity(world, call);
}

function checkConnectivity(world: Kernel, call: Call): void {
  // A dial that cannot succeed keeps its timeout.
  if (!call.canBeAccepted && call.lostUs >= 0) return;
  const caller = call.caller.machine;
  const callee = call.callee.machine;
  const partitioned = caller !== callee && lossOnRoute(world, caller, callee, call.clientHost, false) !== undefined;
  const paused = (callee.paused || caller.paused) && call.timeouts?.tcpKeepaliveOnly !== true;
  if (!partitioned && callee.power && caller.power && !paused) {
    if (call.partitioned) applyTcpBackoff(world.nowUs, call);
    call.partitioned = false;
    call.lostUs = -1;
    return;
  }
  call.partitioned ||= partitioned;
  if (call.lostUs >= 0) return;
  call.lostUs = world.nowUs;
  // The operating system of a paused machine still accepts connections.
  const isConnecting = call.calleeIncarnation < 0 && (partitioned || !callee.power);
  const limitUs = isConnecting ? (call.timeouts?.dialUs ?? call.timeouts?.silenceUs) : call.timeouts?.silenceUs;
  if (limitUs === undefined) return;
  // Servers retry failed connections indefinitely, so their connect timeouts count as background
  // work.
  const event = world.createEvent(
    EVENT_CALL_TIMEOUT,
    call.caller,
    call.callee,
    call.id,
    call.row,
    isConnecting && !call.caller.isClient,
    0,
  );
  event.call = call;
  event.at = world.nowUs + limitUs;
  event.a = call.lostUs;
  event.b = isConnecting ? REASON_UNREACHABLE : REASON_SILENT;
  world.push(event);
}

/** Closes both ends of a call, unless contact was restored before the timeout. */
export function onCallTimeout(world: Kernel, { call, end, a, b, cause }: SimEvent): void {
  if (call !== undefined && a === HALF_OPEN) {
    if (world.calls.has(call.id)) closeSide(world, call, (1 - end) as Side, REASON_RESET, cause);
    return;
  }
  if (call === undefined || call.lostUs !== a || !world.calls.delete(call.id)) return;
  for (const side of [CALLER, CALLEE] as const) {
    discardBacklog(world, call.id + side);
    if ((call.closedSides & (1 << side)) !== 0 || (side === CALLEE && call.calleeIncarnation < 0)) continue;
    const event = createCallEvent(world, call, side, EVENT_CALL_CLOSED, cause);
    event.a = b;
    event.at = world.nowUs;
    // The timeout is local, so the event bypasses the network.
    event.arrived = true;
    event.incarnation = side === CALLER ? call.callerIncarnation : call.calleeIncarnation;
    world.push(event);
  }
}
