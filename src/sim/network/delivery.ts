import { pushAll } from '../../core/arrays.ts';
import type { MachineId, OpId } from '../../core/ids.ts';
import { assertDefined } from '../../core/unreachable.ts';
import type { Machine, ProcessInstance, SimEvent } from '../entities.ts';
import { EVENT_CALL_CLOSED, EVENT_CALL_TIMEOUT, EVENT_CANCEL, EVENT_DELIVER } from '../event-kinds.ts';
import type { Kernel } from '../kernel.ts';
import { NO_ROW, TRACE_HEARTBEAT, TRACE_SENT } from '../trace.ts';
import { acceptCallEvent, checkCallConnectivity } from './calls.ts';
import { extractEvents, isNetworkEvent, sendOverNetwork, survivesTransit, traceLossAtProcess } from './connections.ts';
import { arrivalTimeUs } from './route.ts';

// Sends messages between peers, and decides whether an arriving message reaches its process.
//
// When a message is due, `World` calls `acceptDelivery`. The message must first reach the machine (connections.ts), and
// then find the incarnation of the process that it was sent to, that is, one that has not restarted since.
//
// An accepted message may still have to wait: in the inbox of a paused machine, or back in the queue for a slow one. It
// then comes due a second time, marked as `arrived`, and the network can no longer lose it.

/**
 * Sends a message to the same kind of process on another machine, or to the sender itself.
 * `background` marks periodic traffic.
 */
export function sendToPeer(
  world: Kernel,
  from: ProcessInstance,
  to: MachineId,
  body: unknown,
  op: OpId,
  cause: number,
  background: boolean,
): void {
  const machine =
    to === from.self ? from.machine : assertDefined(world.machines[to], 'messages go to machines that exist');
  const peer = machine === from.machine ? from : (machine.processes[from.kind.index] as ProcessInstance);
  const traceKind = background ? TRACE_HEARTBEAT : TRACE_SENT;
  const row = world.trace?.add(traceKind, world.nowUs, from.self, to, cause, op, 0, body) ?? NO_ROW;
  const event = world.createEvent(EVENT_DELIVER, peer, from, op, row, background, background ? 0 : 1);
  event.body = body;
  event.incarnation = peer.incarnation;
  if (peer === from) {
    event.at = world.nowUs;
    event.sentUs = world.nowUs;
    world.push(event);
  } else sendOverNetwork(world, event);
}

/**
 * Returns true if the target process can handle this message or close notification. Otherwise drops
 * the event or moves it to a backlog.
 */
export function acceptDelivery(world: Kernel, event: SimEvent): boolean {
  const { to, from, call } = event;
  if (event.arrived) {
    // The process may have died while the event was waiting on its machine.
    if (to.isUpAs(event.incarnation)) return true;
    world.queue.release(event);
    return false;
  }

  const mayBeDisrupted = world.network.hasRules || world.stalledChannels.size > 0 || !to.machine.power;
  const isRemote = from.machine !== to.machine;
  if (isRemote && mayBeDisrupted && !survivesTransit(world, event, from.machine, to.machine)) return false;

  if (call !== undefined) {
    if (!acceptCallEvent(world, event, call)) return false;
    event.incarnation = to.incarnation; // For the check above, in case the event has to wait.
    return true;
  }

  if (to.isUpAs(event.incarnation)) return true;
  traceLossAtProcess(world, event);
  world.queue.release(event);
  return false;
}

/** These events only end a call or an operation. */
const CLOSING_EVENTS: readonly number[] = [EVENT_CALL_CLOSED, EVENT_CALL_TIMEOUT, EVENT_CANCEL];

/**
 * The trace rows that caused the events still to come: those in the queue, at a paused machine, or awaiting
 * retransmission. Periodic work and `CLOSING_EVENTS` are left out.
 */
export function listPendingCauses({ queue, machines, stalledChannels }: Kernel): readonly number[] {
  const buffered = machines.flatMap(({ inbox }) => inbox);
  const stalled = [...stalledChannels.values()].flatMap(({ events }) => events.list());
  return [...queue.heap, ...buffered, ...stalled]
    .filter(({ kind, background }) => !background && !CLOSING_EVENTS.includes(kind))
    .map(({ cause }) => cause);
}

/**
 * Unpauses a machine. Each buffered message is redelivered after its link's latency, so order is
 * preserved per connection but not across connections.
 */
export function resumeDelivery(world: Kernel, machine: Machine): void {
  machine.paused = false;
  const { inbox } = machine;
  machine.inbox = [];

  // Messages still in flight must arrive after the buffered ones.
  const senders = new Set(inbox.filter(isNetworkEvent).map(({ from }) => from));
  const inFlight = extractEvents(
    world,
    (event) => event.to.machine === machine && isNetworkEvent(event) && senders.has(event.from),
  );

  for (const event of inbox) event.arrived = true;
  for (const event of [...inbox, ...inFlight]) {
    event.at = isNetworkEvent(event)
      ? arrivalTimeUs(world, event.from.machine, machine, event.call?.clientHost, event.background)
      : world.nowUs;
    world.push(event);
  }
  checkCallConnectivity(world);
}

/** Pauses a machine. Messages held back by a processing delay go first into its inbox. */
export function suspendDelivery(world: Kernel, machine: Machine): void {
  machine.paused = true;
  const delayed = extractEvents(
    world,
    (event) => event.to.machine === machine && event.arrived && isNetworkEvent(event),
  );
  pushAll(machine.inbox, delayed);
}
