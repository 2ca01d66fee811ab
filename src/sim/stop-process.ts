import { NO_MACHINE, NO_OP } from '../core/ids.ts';
import type { ProcessInstance } from './entities.ts';
import type { Kernel } from './kernel.ts';
import { checkCallConnectivity, resetCalls } from './network/calls.ts';
import { discardBacklog } from './network/connections.ts';
import { NO_ROW, TRACE_FAULT, type TracedFault } from './trace.ts';

/** Discards a process's memory and timers without notifying its peers, as in a power loss. */
export function stopProcess(world: Kernel, process: ProcessInstance, command: number): void {
  const { machine } = process;
  // Cancel the queued timers here. Those in a paused machine's inbox are removed below.
  for (const event of process.timers.all()) if (event.isQueued) world.withdraw(event);
  process.timers.clear();
  machine.inbox = machine.inbox.filter((event) => event.to !== process);
  process.up = false;
  process.memory = undefined;
  process.disk.abortFlushes();
  process.downBy = command;
  process.incarnation++;
}

/** Stops processes and resets their connections, as in a crash. `row` is the trace row of the cause. */
export function killProcesses(world: Kernel, killed: readonly ProcessInstance[], command: number, row: number): void {
  for (const victim of killed) stopProcess(world, victim, command);
  for (const victim of killed) resetCalls(world, victim, row);

  // The connection between two peers is not a call. Resetting it drops the messages that await retransmission.
  for (const [channel, { events }] of [...world.stalledChannels]) {
    const { from, to, call } = events.first;
    if (call === undefined && (killed.includes(from) || killed.includes(to))) discardBacklog(world, channel);
  }
}

/** Ends a process at its own request. The trace shows a crash caused by `command`. */
export function exitProcess(world: Kernel, process: ProcessInstance, command: number): void {
  const fault: TracedFault = {
    command,
    what: 'crash',
    nodes: [process.self],
    process: process.kind.spec.name,
    isExit: true,
  };
  const row = world.trace?.add(TRACE_FAULT, world.nowUs, process.self, NO_MACHINE, NO_ROW, NO_OP, 0, fault) ?? NO_ROW;
  killProcesses(world, [process], command, row);
  checkCallConnectivity(world);
}
