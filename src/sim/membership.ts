import type { MachineId } from '../core/ids.ts';
import { assertDefined } from '../core/unreachable.ts';
import { stopMachine } from './faults.ts';
import { isReachable } from './network/route.ts';
import type { World } from './world.ts';

// Adds and removes machines in a running cluster, for programs whose processes run on every
// machine. The simulated system handles its own membership protocol.

/** Adds a machine connected to all others. `restartMachine` starts its processes. */
export function addMachine(world: World): MachineId {
  const machineId = world.size;
  changePeers(world, (peers) => [...peers, machineId]);
  world.addMachine(machineId, world.network.grow(1));
  return machineId;
}

/** Removes the most recently added machine, which must not have been sent any message. */
export function undoAddMachine(world: World): void {
  const { self } = assertDefined(world.machines.pop(), 'a machine was added');
  changePeers(world, (peers) => peers.filter((peer) => peer !== self));
}

/**
 * Marks a machine as permanently removed, and stops it if `informant` can reach it. Otherwise it runs
 * until its processes learn of the removal and exit.
 */
export function removeMachine(world: World, machineId: MachineId, informant: MachineId, command: number): void {
  const machine = assertDefined(world.machines[machineId], 'only machines are removed');
  machine.removed = true;
  if (machine.up && !isReachable(world, informant, machineId)) return;
  if (machine.up) stopMachine(world, machineId, { command, isExit: true });
  changePeers(world, (peers) => peers.filter((peer) => peer !== machineId));
}

function changePeers(world: World, change: (peers: readonly MachineId[]) => readonly MachineId[]): void {
  const { client } = world.program;
  world.setKinds(world.kinds.map((kind) => (kind.spec === client ? kind : { ...kind, peers: change(kind.peers) })));
}
