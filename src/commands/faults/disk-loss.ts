import type { MachineId } from '../../core/ids.ts';
import { Problem } from '../../core/problem.ts';
import { substituteNodeNames } from '../../session/cluster-overview.ts';
import type { CommandContext, CommandResult } from '../../session/command.ts';
import type { SessionState } from '../../session/state.ts';
import type { Machine } from '../../sim/entities.ts';
import { recordRefusedStart, restartMachine } from '../../sim/faults.ts';
import type { Options, StartFailure } from '../../systems/system.ts';
import { type Block, styled, textBlock } from '../../view/block.ts';

// Starting a node that has lost its disk.

function reachablePeers({ world }: SessionState, { self }: Machine): readonly Machine[] {
  return world.machines.filter(
    (peer) => peer.self !== self && peer.up && !peer.paused && world.network.areConnected(self, peer.self),
  );
}

/** Records and describes a server's refusal to start on its empty disk, or returns undefined. */
export function refuseStart(
  { state, n }: CommandContext,
  machine: Machine,
  options: Options,
): StartFailure | undefined {
  const { diskLoss } = state.system;
  if (diskLoss === undefined || !machine.isWiped) return undefined;
  const failure = diskLoss.startFailure?.(
    machine,
    reachablePeers(state, machine),
    options,
    state.world.config as object,
  );
  if (failure === undefined) return undefined;
  recordRefusedStart(state.world, machine.self, n, diskLoss.process);
  return {
    error: `${state.name(machine.self)} did not start: ${substituteNodeNames(state, failure.error)}`,
    remedy: substituteNodeNames(state, failure.remedy),
  };
}

/** The result of a `restart` that some servers refused. `started` reports the others. */
export function reportRefusals(started: readonly Block[], refusals: readonly StartFailure[]): CommandResult {
  return {
    blocks: [...started, ...refusals.map(({ error, remedy }) => textBlock([error], [styled(remedy, 'dim')]))],
    row: { error: refusals.map(({ error }) => error).join('; ') },
    showInFull: true,
  };
}

/** Reports a wiped node that needs a backup of `source` but cannot reach it. */
export function refuseBackup(
  state: SessionState,
  machine: Machine,
  source: MachineId | undefined,
): Problem | undefined {
  const failure = state.system.diskLoss?.backupFailure;
  if (failure === undefined || !machine.isWiped || reachablePeers(state, machine).some(({ self }) => self === source))
    return undefined;
  return new Problem(failure.error, failure.remedy);
}

/** Starts a wiped node from a copy of the disk of `source`. */
export function startFromBackup({ world }: SessionState, machine: Machine, source: Machine, command: number): void {
  for (const process of machine.processes)
    if (process.disk.wipedBy > 0) process.disk = source.process(process.kind.spec.name).disk.backup();
  restartMachine(world, machine.self, command);
}
