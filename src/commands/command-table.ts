import { NO_MACHINE } from '../core/ids.ts';
import { isProblem, type Problem } from '../core/problem.ts';
import { assertDefined } from '../core/unreachable.ts';
import type { Command } from '../session/command.ts';
import { Session } from '../session/session.ts';
import type { SessionOptions } from '../session/types.ts';
import { findConcept, systemNameFor } from '../systems/concepts.ts';
import { findSystem, unknownSystemProblem } from '../systems/index.ts';
import type { AnalysisSource } from './analysis-source.ts';
import { configCommand, switchClientCommand } from './cluster/client-and-config.ts';
import { memberCommand } from './cluster/membership.ts';
import { defaultNodeNames, resetCommand, useCommand } from './cluster/start-cluster.ts';
import { createExpectCommand } from './expect/expect.ts';
import { cutCommand, delayCommand, healCommand, lossCommand, partitionCommand } from './faults/network.ts';
import {
  clockDriftCommand,
  clockSkewCommand,
  crashCommand,
  pauseCommand,
  powerlossCommand,
  restartCommand,
  resumeCommand,
  slowCommand,
  wipeCommand,
} from './faults/node.ts';
import { legendCommand, logCommand, showCommand, stateCommand } from './inspect/cluster-state.ts';
import { statsCommand } from './inspect/stats.ts';
import { cancelCommand } from './operations/blocked-operations.ts';
import { operationCommands } from './operations/client-operations.ts';
import { quitCommand, saveCommand } from './save-load.ts';
import { branchesCommand, forkCommand, switchCommand } from './time/branches.ts';
import { redoCommand, rewindCommand, settleCommand, undoCommand, waitCommand } from './time/virtual-time.ts';

/**
 * The commands that are loaded, in the order shown by `help`. Register new commands here. The cast
 * erases each command's argument type.
 */
export function listCommands(source: AnalysisSource): readonly Command[] {
  const analysis = source.loaded;
  return [
    ...operationCommands,
    partitionCommand,
    cutCommand,
    healCommand,
    crashCommand,
    powerlossCommand,
    wipeCommand,
    restartCommand,
    pauseCommand,
    resumeCommand,
    delayCommand,
    lossCommand,
    slowCommand,
    clockSkewCommand,
    clockDriftCommand,
    waitCommand,
    cancelCommand,
    settleCommand,
    analysis?.stepCommand,
    undoCommand,
    redoCommand,
    rewindCommand,
    resetCommand,
    forkCommand,
    switchCommand,
    branchesCommand,
    showCommand,
    legendCommand,
    stateCommand,
    logCommand,
    analysis?.diagramCommand,
    analysis?.historyCommand,
    statsCommand,
    analysis?.playCommand,
    analysis?.whyCommand,
    analysis?.checkCommand,
    analysis?.compareCommand,
    analysis?.pacelcCommand,
    createExpectCommand(source),
    analysis?.huntCommand,
    useCommand,
    switchClientCommand,
    configCommand,
    memberCommand,
    saveCommand,
    analysis?.loadCommand,
    analysis?.helpCommand,
    analysis?.glossaryCommand,
    analysis?.systemsCommand,
    analysis?.optionsCommand,
    quitCommand,
  ].filter((command) => command !== undefined) as readonly Command[];
}

/** Creates a session with the given commands. Throws if the system or nodes are invalid. */
export function openSessionWith(commands: readonly Command[], options: SessionOptions): Session {
  const problem = validateSessionOptions(commands, options);
  if (problem !== undefined) throw new Error(problem.toString());
  const system = assertDefined(findSystem(systemNameFor(options.system ?? 'etcd')), 'the system was checked');
  const nodes = options.nodes ?? system.nodes ?? defaultNodeNames(3);
  const settings = findConcept(options.system ?? '')?.settings?.(nodes.length) ?? {};
  return new Session(
    commands,
    {
      system,
      nodes,
      seed: options.seed ?? 1,
      net: 'lan',
      sites: [],
      far: [],
      options: settings,
      leader: system.hasLeader ? 0 : NO_MACHINE,
      cold: false,
    },
    options,
  );
}

/** Validates a front end's `--system` and `--nodes` options by the same rules as `use`. */
function validateSessionOptions(commands: readonly Command[], options: SessionOptions): Problem | undefined {
  if (options.system !== undefined && findSystem(systemNameFor(options.system)) === undefined)
    return unknownSystemProblem(options.system);
  if (options.nodes === undefined) return undefined;
  const parsed = openSessionWith(commands, {}).parse(
    `use ${systemNameFor(options.system ?? 'etcd')} ${options.nodes.join(' ')}`,
  );
  return isProblem(parsed) ? parsed : undefined;
}
