import { assertDefined } from '../core/unreachable.ts';
import type { Call, Machine, ProcessInstance, SimEvent } from './entities.ts';
import { EVENT_TIMER } from './event-kinds.ts';
import { cloneEvent } from './event-queue.ts';
import { World } from './world.ts';

/**
 * Returns an independent copy that behaves exactly as the original would. The trace is not copied. Values that are
 * never mutated, such as messages, process kinds and the records of operations, are shared. A new field of `World`
 * that affects the run must be copied here.
 */
export function cloneWorld(world: World): World {
  const clone = new World(world.program, world.seed, world.network.copy(), world.config);
  clone.kinds = world.kinds;
  clone.nowUs = world.nowUs;
  clone.events = world.events;
  clone.changedUs = world.changedUs;
  clone.lastSentUs = world.lastSentUs;
  clone.pending = world.pending;
  clone.seq = world.seq;
  clone.rank = world.rank;
  clone.nextCall = world.nextCall;
  clone.finished = world.finished.slice();
  clone.systemWriteIds = world.systemWriteIds.copy();
  clone.expiries = world.expiries.copy();
  clone.systemWrites = world.systemWrites.slice();

  clone.machines = world.machines.map((machine) => machine.copy());
  clone.clients = world.clients.map((machine) => machine.copy());
  for (const open of world.open.values()) clone.open.set(open.op, open);
  copyEventsAndCalls(world, clone);
  return clone;
}

/**
 * Events and calls refer to processes and machines, so their copies must refer to the clone's. Each `…Of` function
 * below maps an object of `world` to its counterpart in `clone`, whose machines have been copied already.
 */
function copyEventsAndCalls(world: World, clone: World): void {
  const machineOf = (machine: Machine): Machine =>
    assertDefined(clone.at(machine.self), 'a clone has the same machines');

  const processOf = (process: ProcessInstance): ProcessInstance => {
    // A client's machine has only the client library.
    const index = process.isClient ? 0 : process.kind.index;
    return machineOf(process.machine).processes[index] as ProcessInstance;
  };

  // Several events may refer to one call, which must be copied once.
  const copiedCalls = new Map<Call, Call>();
  const callOf = (call: Call): Call => {
    const known = copiedCalls.get(call);
    if (known !== undefined) return known;
    const copied = call.copy(processOf, call.clientHost === undefined ? undefined : machineOf(call.clientHost));
    copiedCalls.set(call, copied);
    return copied;
  };

  // Makes a new copy each time. A pending timer must also be added to its process's timer table.
  const eventOf = (event: SimEvent): SimEvent => {
    const copied = cloneEvent(event);
    copied.to = processOf(event.to);
    copied.from = processOf(event.from);
    if (event.call !== undefined) copied.call = callOf(event.call);
    const { a: timer, b: tag } = event;
    const isPendingTimer = event.kind === EVENT_TIMER && event.to.timers.get(timer, tag) === event;
    if (isPendingTimer) copied.to.timers.add(copied);
    return copied;
  };

  // The copies keep their positions, so the new array is a valid heap too.
  for (const event of world.queue.heap) clone.queue.heap.push(eventOf(event));
  for (const machine of [...world.machines, ...world.clients]) machineOf(machine).inbox = machine.inbox.map(eventOf);
  for (const [channel, stalled] of world.stalledChannels)
    clone.stalledChannels.set(channel, { ...stalled, events: stalled.events.copy(eventOf) });
  for (const call of world.calls.values()) clone.calls.set(call.id, callOf(call));
}
