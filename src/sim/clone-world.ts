import { assertDefined } from '../core/unreachable.ts';
import type { Call, Machine, ProcessInstance, SimEvent } from './entities.ts';
import { EVENT_TIMER } from './event-kinds.ts';
import { cloneEvent } from './event-queue.ts';
import { World } from './world.ts';

/**
 * Returns an independent copy that behaves exactly as the original would. The trace is not copied.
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
  clone.systemWrites = world.systemWrites.slice();
  clone.machines = world.machines.map((machine) => machine.copy());
  clone.clients = world.clients.map((machine) => machine.copy());
  for (const open of world.open.values()) clone.open.set(open.op, open);

  const machineOf = (machine: Machine): Machine =>
    assertDefined(clone.at(machine.self), 'a clone has the same machines');
  const processOf = (process: ProcessInstance): ProcessInstance =>
    machineOf(process.machine).processes[process.isClient ? 0 : process.kind.index] as ProcessInstance;
  const calls = new Map<Call, Call>();
  const callOf = (call: Call): Call => {
    const known = calls.get(call);
    if (known !== undefined) return known;
    const copied = call.copy(processOf, call.clientHost === undefined ? undefined : machineOf(call.clientHost));
    calls.set(call, copied);
    return copied;
  };
  /**
   * Copies an event into the clone. A pending timer must also be added to its process's timer
   * table.
   */
  const eventOf = (event: SimEvent): SimEvent => {
    const copied = cloneEvent(event);
    copied.to = processOf(event.to);
    copied.from = processOf(event.from);
    if (event.call !== undefined) copied.call = callOf(event.call);
    if (event.kind === EVENT_TIMER && event.to.timers.get(event.a, event.b) === event) copied.to.timers.add(copied);
    return copied;
  };

  for (const event of world.queue.heap) clone.queue.heap.push(eventOf(event));
  for (const machine of [...world.machines, ...world.clients]) machineOf(machine).inbox = machine.inbox.map(eventOf);
  for (const [channel, waiting] of world.stalledChannels)
    clone.stalledChannels.set(channel, { ...waiting, events: waiting.events.copy(eventOf) });
  for (const call of world.calls.values()) clone.calls.set(call.id, callOf(call));
  return clone;
}
