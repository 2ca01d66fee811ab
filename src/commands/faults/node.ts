import type { MachineId } from '../../core/ids.ts';
import { isProblem, Problem, RedundantCommand } from '../../core/problem.ts';
import { clipInput, joinWithAnd } from '../../core/text.ts';
import { formatDuration } from '../../core/units.ts';
import { ArgumentReader, sourceSpanOf } from '../../lang/argument-reader.ts';
import type { Statement, WordToken } from '../../lang/statement.ts';
import { nodeConditionOf } from '../../session/cluster-overview.ts';
import { type Command, type CommandContext, type CommandResult, synchronousCommand } from '../../session/command.ts';
import { parseSystemOptions, visibleOptionsOf } from '../../session/options.ts';
import type { Machine, ProcessInstance } from '../../sim/entities.ts';
import {
  crashMachine,
  pauseMachine,
  powerOffMachine,
  restartMachine,
  resumeMachine,
  setClockDrift,
  setClockSkew,
  setDiskLatency,
  setProcessingDelay,
  wipeMachine,
} from '../../sim/faults.ts';
import type { RestartFlags } from '../../sim/process.ts';
import type { World } from '../../sim/world.ts';
import type { DiskLoss, StartFailure } from '../../systems/system.ts';
import { styled, textBlock } from '../../view/block.ts';
import type { CommandWording } from '../../view/operation-result.ts';
import { readNameList, rejectExtraArguments, resolveNodes, resolveNodesOrClients } from '../arguments.ts';
import { refuseStart, reportRefusals } from './disk-loss.ts';
import { stoppedWording } from './wording.ts';

// Fault commands for machines and processes. Each parses and validates its targets, calls src/sim/faults.ts, and
// reports what it did. They are of three kinds:
//
//   crash a b, powerloss, restart, resume   One action on each target. See `defineNodeFault`.
//   slow c 500ms, skew, drift               One number for one node. See `defineNumericFault`.
//   wipe a, pause a 8s                      Written out, because their arguments fit neither form.
//
// A target is a whole machine or, as in `crash etcd@a`, one process on it.

function nodeListParser(
  example: string,
  emptyList: 'refused' | 'allowed',
): (statement: Statement) => readonly WordToken[] | Problem {
  return (statement) => {
    const reader = new ArgumentReader(statement, example);
    const words = readNameList(reader);
    // No name is left, so `reader.word` gives the error for a missing argument.
    if (words.length === 0 && emptyList === 'refused') return reader.word('a node') as Problem;
    return rejectExtraArguments(reader) ?? words;
  };
}

function machineOf(context: CommandContext, machineId: MachineId): Machine {
  return context.state.world.at(machineId) as Machine;
}

/**
 * Returns a Problem for the first target whose condition does not allow the command. `subject`
 * precedes the node's name.
 */
function validateTargets(
  context: CommandContext,
  words: readonly WordToken[],
  machineIds: readonly MachineId[],
  rejectionReason: (node: Machine) => string | undefined,
  subject = '',
): Problem | undefined {
  const machines = machineIds.map((machineId) => machineOf(context, machineId));
  const reasons = machines.map(rejectionReason);
  const first = reasons.findIndex((reason) => reason !== undefined);
  const machineId = machineIds[first];
  if (machineId === undefined) return undefined;

  const what = `${subject}${context.state.name(machineId)} ${reasons[first]}`;
  const at = words[first] && sourceSpanOf(words[first]);
  // If every target is refused, the command has nothing left to do. Naming a removed node is always a mistake.
  const isRedundant = reasons.every((reason) => reason !== undefined) && !machines.some(({ removed }) => removed);
  return isRedundant ? new RedundantCommand(what, undefined, at) : new Problem(what, undefined, at);
}

function reportNodes(context: CommandContext, machineIds: readonly MachineId[], description: string): CommandResult {
  const names = machineIds.map((machineId) => context.state.name(machineId));
  return { blocks: [textBlock([styled(`${names.join(' ')} ${description}`, 'fault')])] };
}

/** The targets of a fault: whole machines, or one process on a machine (`crash coredns@n1`). */
interface FaultTargets {
  /** The names of the machines. */
  readonly words: readonly WordToken[];
  readonly process?: WordToken;
  /** Options that the system declares for the verb, such as a server's start-up flags for `restart`. */
  readonly options?: RestartFlags['options'];
}

/** Describes a command that applies one action to each named node. */
interface NodeFaultSpec extends Pick<Command, 'repairs'> {
  readonly wording: CommandWording;
  readonly verb: 'crash' | 'powerloss' | 'restart' | 'resume';
  readonly aliases?: readonly string[];
  readonly usage: readonly [string, ...string[]];
  readonly help: string;
  /** Looks up the names, among the nodes or also among the clients. */
  readonly resolveNames: (context: CommandContext, words: readonly WordToken[]) => readonly MachineId[] | Problem;
  /**
   * Selects the targets if no node is named, with the error to report if none match. If absent,
   * names are required.
   */
  readonly defaultTargets?: { readonly where: (node: Machine) => boolean; readonly none: Problem };
  /** Explains why the command cannot be applied to this target, or returns undefined if it can. */
  readonly rejectionReason: (target: Machine | ProcessInstance) => string | undefined;
  readonly apply: (world: World, machineId: MachineId, command: number, process?: string, flags?: RestartFlags) => void;
  /** Set if the command can also target a single process. */
  readonly acceptsProcess?: true;
  /** Runs once, after the action has been applied to the targets. */
  readonly after?: (context: CommandContext) => Generator<void, void>;
  /** Follows the names in the output, as in `a down (crashed)`. */
  readonly resultText: string;
}

function isMachine(target: Machine | ProcessInstance): target is Machine {
  return 'power' in target;
}

/** Parses a list of nodes, or `process@node` if the command accepts it. */
function targetParser({
  usage,
  defaultTargets,
  acceptsProcess,
}: NodeFaultSpec): (statement: Statement) => FaultTargets | Problem {
  const parseNodeList = nodeListParser(usage[0], defaultTargets === undefined ? 'refused' : 'allowed');
  return (statement) => {
    const { at, words } = statement;
    const [process] = words;
    if (acceptsProcess === true && at !== undefined && process !== undefined && words.length === 1) {
      const reader = new ArgumentReader(statement, usage[0]);
      return reader.rejectOptions() ?? reader.rejectBackground() ?? { words: [at], process };
    }
    const named = parseNodeList(statement);
    return isProblem(named) ? named : { words: named };
  };
}

/** Parses the targets and any options that the system declares for this command. */
function argumentParser(spec: NodeFaultSpec): Command<FaultTargets>['parse'] {
  const parseTargets = targetParser(spec);
  return (statement, { system }) => {
    const [first] = statement.options;
    if (first === undefined || visibleOptionsOf(system, spec.verb).length === 0) return parseTargets(statement);

    const options = parseSystemOptions(system, spec.verb, statement.options);
    if (isProblem(options)) return options;
    const targets = parseTargets({ ...statement, options: [] });
    if (isProblem(targets)) return targets;
    if (targets.words.length === 1) return { ...targets, options };

    const { name, value } = first;
    return new Problem(
      `${name.text} applies to exactly one node`,
      `for example: ${spec.usage[0]} ${name.text}=${value.text}`,
      sourceSpanOf(name),
    );
  };
}

/** Validates that the named process runs on the machine. */
function findProcess(context: CommandContext, machineId: MachineId, word: WordToken): string | Problem {
  const { world } = context.state;
  const names = machineOf(context, machineId).processes.flatMap((process) =>
    world.runsHere(process) ? [process.kind.spec.name] : [],
  );
  if (names.includes(word.text)) return word.text;
  const name = context.state.name(machineId);
  return new Problem(
    `no process "${clipInput(word.text)}" runs on ${name}`,
    `its processes: ${names.join(', ')}`,
    sourceSpanOf(word),
  );
}

/** Processes that are down although their machine is up. */
function individuallyCrashedProcesses(world: World): readonly ProcessInstance[] {
  return world.machines.flatMap(({ up, processes }) =>
    up ? processes.filter((process) => !process.up && world.runsHere(process)) : [],
  );
}

function defineNodeFault(spec: NodeFaultSpec): Command<FaultTargets> {
  const { verb, aliases = [], usage, help } = spec;
  return {
    verb,
    aliases,
    pattern: `${verb} NODE`,
    usage,
    help,
    example: usage[0],
    wording: spec.wording,
    group: 'faults',
    ...(spec.repairs && { repairs: true }),
    changes: 'world',
    parse: argumentParser(spec),
    *run(context, args) {
      const targets = resolveTargets(context, spec, args);
      if (isProblem(targets)) return targets;
      return yield* applyFault(context, spec, targets, args.options);
    },
  };
}

interface ResolvedTargets {
  readonly machineIds: readonly MachineId[];
  /** Set if the command targets only this process on those machines. */
  readonly processName?: string | undefined;
  /** The processes that crashed on a running machine, which a bare `restart` also starts. */
  readonly crashedProcesses?: readonly ProcessInstance[];
}

/** Finds and validates the targets: the default ones, the named machines, or the named process. */
function resolveTargets(
  context: CommandContext,
  spec: NodeFaultSpec,
  { words, process }: FaultTargets,
): ResolvedTargets | Problem {
  const named = spec.resolveNames(context, words);
  if (isProblem(named)) return named;

  if (words.length === 0 && spec.defaultTargets !== undefined) {
    const { world } = context.state;
    const machineIds = [...world.machines, ...world.clients].filter(spec.defaultTargets.where).map(({ self }) => self);
    const crashedProcesses = spec.verb === 'restart' ? individuallyCrashedProcesses(world) : [];
    if (machineIds.length + crashedProcesses.length === 0) return spec.defaultTargets.none;
    return validateTargets(context, words, machineIds, spec.rejectionReason) ?? { machineIds, crashedProcesses };
  }

  if (process === undefined)
    return validateTargets(context, words, named, spec.rejectionReason) ?? { machineIds: named };

  const processName = findProcess(context, named[0] as MachineId, process);
  if (isProblem(processName)) return processName;
  const rejectionReason = (node: Machine): string | undefined => spec.rejectionReason(node.process(processName));
  return (
    validateTargets(context, words, named, rejectionReason, `${processName} on `) ?? { machineIds: named, processName }
  );
}

/** Applies the action to each target, except to a wiped node whose server refuses to restart on its empty disk. */
function* applyFault(
  context: CommandContext,
  spec: NodeFaultSpec,
  { machineIds, processName, crashedProcesses = [] }: ResolvedTargets,
  options: FaultTargets['options'],
): Generator<void, CommandResult | Problem> {
  const { state, n } = context;
  const refusals: StartFailure[] = [];
  const applied: MachineId[] = [];
  for (const machineId of machineIds) {
    const refusal =
      spec.verb === 'restart' ? refuseStart(context, machineOf(context, machineId), options ?? {}) : undefined;
    if (refusal !== undefined) {
      refusals.push(refusal);
      continue;
    }
    spec.apply(state.world, machineId, n, processName, options && { command: n, options });
    applied.push(machineId);
  }
  if (applied.length + crashedProcesses.length === 0) return reportRefusals([], refusals);

  for (const { self, kind } of crashedProcesses) spec.apply(state.world, self, n, kind.spec.name);
  if (spec.after !== undefined) yield* spec.after(context);

  const text = `${listTargets(context, { machineIds: applied, processName, crashedProcesses })} ${spec.resultText}`;
  const report = textBlock([spec.repairs ? text : styled(text, 'fault')]);
  return refusals.length === 0 ? { blocks: [report] } : reportRefusals([report], refusals);
}

/** For example `a b`, `etcd on a` or `a, etcd on b`. */
function listTargets(
  { state }: CommandContext,
  { machineIds, processName, crashedProcesses = [] }: ResolvedTargets,
): string {
  const machines = machineIds.map((machineId) => state.name(machineId)).join(' ');
  const names = [
    processName === undefined ? machines : `${processName} on ${machines}`,
    ...crashedProcesses.map(({ self, kind }) => `${kind.spec.name} on ${state.name(self)}`),
  ];
  return names.filter((name) => name !== '').join(', ');
}

export const crashCommand = defineNodeFault({
  verb: 'crash',
  wording: stoppedWording('down'),
  aliases: ['kill', 'stop'],
  usage: ['crash a', 'crash a b', 'crash etcd@a'],
  help: 'kill a node as with kill -9: memory is lost, all disk writes survive and connections are reset. It stays down until `restart`; process@node kills only that process',
  acceptsProcess: true,
  resolveNames: resolveNodes,
  rejectionReason: (target) => (target.up ? undefined : 'is already down; restart it first'),
  apply: crashMachine,
  resultText: 'down (crashed)',
});

export const powerlossCommand = defineNodeFault({
  verb: 'powerloss',
  wording: stoppedWording('powered off'),
  usage: ['powerloss a b'],
  help: 'cut the power to a node: only data flushed to disk survives. It stays down until `restart`',
  resolveNames: resolveNodes,
  rejectionReason: (target) =>
    isMachine(target) && !target.power ? 'is already powered off; restart it first' : undefined,
  apply: powerOffMachine,
  resultText: 'down (power lost)',
});

interface WipeArgs {
  readonly words: readonly WordToken[];
  readonly diskLoss: DiskLoss;
}

export const wipeCommand: Command<WipeArgs> = {
  verb: 'wipe',
  pattern: 'wipe NODE',
  wording: stoppedWording('wiped'),
  usage: ['wipe a', 'wipe a b'],
  help: 'kill a node and lose its disk: its data directory is empty, but its configuration survives. `restart` shows what the server does then. For etcd, ZooKeeper, PostgreSQL and Redis',
  example: 'wipe a',
  group: 'faults',
  changes: 'world',
  parse(statement, { system: { diskLoss, title } }) {
    if (diskLoss === undefined)
      return new Problem(
        `the loss of a disk is not modelled for ${title}`,
        'wipe works on etcd, zookeeper, postgresql and redis; powerloss loses only unflushed writes',
        statement.verbAt,
      );
    const words = nodeListParser('wipe a', 'refused')(statement);
    return isProblem(words) ? words : { words, diskLoss };
  },
  run: synchronousCommand((context: CommandContext, { words, diskLoss }) => {
    const { world } = context.state;
    const machineIds = diskLoss.validate?.(world.config as object) ?? resolveNodes(context, words);
    if (isProblem(machineIds)) return machineIds;
    const problem = validateTargets(context, words, machineIds, (node) => {
      if (node.removed) return 'has been permanently removed from the cluster';
      if (!world.runsHere(node.process(diskLoss.process)))
        return `does not run ${diskLoss.process}, so the loss of its disk is not modelled`;
      return node.isWiped && !node.up ? 'has already lost its disk' : undefined;
    });
    if (problem !== undefined) return problem;

    for (const machineId of machineIds)
      wipeMachine(world, machineId, context.n, diskLoss.process, diskLoss.keptFiles ?? []);
    return reportNodes(context, machineIds, 'down (disk lost)');
  }),
};

export const restartCommand = defineNodeFault({
  verb: 'restart',
  repairs: true,
  wording: { text: ({ args }) => `${joinWithAnd(args)} restarted`.trim() },
  usage: ['restart a', 'restart', 'restart etcd@a'],
  help: 'restart nodes from their data on disk, killing them first if they are running; by default, all nodes that are down',
  acceptsProcess: true,
  resolveNames: resolveNodes,
  defaultTargets: {
    where: (node) => !node.up && !node.removed,
    none: new RedundantCommand('no node is down', 'to restart a running node, give its name'),
  },
  rejectionReason: (target) =>
    isMachine(target) && target.removed
      ? 'has been permanently removed from the cluster; use member add to add a new node'
      : undefined,
  apply: restartMachine,
  *after(context) {
    const { world, system } = context.state;
    // Let the node reconnect, unless an operation is pending: then the user wants it to race with
    // the restart.
    if (world.open.size === 0) yield* context.advanceTo(world.nowUs + (system.rejoinDelayUs ?? 0));
  },
  resultText: 'started',
});

export const resumeCommand = defineNodeFault({
  verb: 'resume',
  repairs: true,
  wording: { text: ({ args }) => `${joinWithAnd(args)} resumed`.trim() },
  usage: ['resume a', 'resume'],
  help: 'resume paused processes; by default, all of them',
  resolveNames: resolveNodesOrClients,
  defaultTargets: {
    where: (node) => node.paused,
    none: new RedundantCommand('nothing is paused', 'pause a node first: pause a 8s'),
  },
  rejectionReason: (target) =>
    isMachine(target) && !target.paused ? `is not paused (${nodeConditionOf(target)})` : undefined,
  apply: resumeMachine,
  resultText: 'resumed',
});

interface PauseArgs {
  readonly words: readonly WordToken[];
  /** Undefined for a pause that lasts until `resume`. */
  readonly us: number | undefined;
}

const STARTS_LIKE_NUMBER = /^[\d.+-]/;

/** Parses `pause a b 8s`. The duration is optional, so the last word is a name unless it starts like a number. */
function parsePauseArgs(statement: Statement): PauseArgs | Problem {
  const reader = new ArgumentReader(statement, 'pause a 8s');
  const words = readNameList(reader);
  const last = words.at(-1);
  if (last === undefined) return reader.word('a node') as Problem;
  const problem = rejectExtraArguments(reader);
  if (problem !== undefined) return problem;

  const hasDuration = words.length > 1 && STARTS_LIKE_NUMBER.test(last.text);
  if (!hasDuration) return { words, us: undefined };
  const us = new ArgumentReader({ ...statement, words: [last] }, 'pause a 8s').duration();
  return isProblem(us) ? us : { words: words.slice(0, -1), us };
}

export const pauseCommand: Command<PauseArgs> = {
  verb: 'pause',
  pattern: 'pause NAME DURATION',
  wording: { text: ({ args }) => `${args[0] ?? 'it'} is paused`, style: 'fault' },
  usage: ['pause a 8s', 'pause a'],
  help: 'pause a process for a given time or until `resume`; its clock keeps running, as during garbage collection or a virtual machine stall',
  example: 'pause a 8s',
  group: 'faults',
  changes: 'world',
  parse: parsePauseArgs,
  run: synchronousCommand((context: CommandContext, args) => {
    const machineIds = resolveNodesOrClients(context, args.words);
    if (isProblem(machineIds)) return machineIds;
    const problem = validateTargets(context, args.words, machineIds, (node) =>
      node.up ? undefined : 'is down; restart it first',
    );
    if (problem !== undefined) return problem;
    for (const machineId of machineIds) pauseMachine(context.state.world, machineId, args.us, context.n);
    return reportNodes(context, machineIds, args.us === undefined ? 'paused' : `paused for ${formatDuration(args.us)}`);
  }),
};

interface NumericFaultArgs {
  readonly word: WordToken;
  readonly value: number;
}

/** Describes a command that sets one number on one node. */
interface NumericFaultSpec {
  readonly verb: 'slow' | 'skew' | 'drift';
  /** The short form of the result. */
  readonly summary: string;
  readonly usage: readonly string[];
  readonly help: string;
  readonly parseValue: (reader: ArgumentReader) => number | Problem;
  /** Sets the value, and returns the text that follows the node's name in the output. */
  readonly apply: (context: CommandContext, machineId: MachineId, value: number) => string;
}

function defineNumericFault({
  verb,
  summary,
  usage,
  help,
  parseValue,
  apply,
}: NumericFaultSpec): Command<NumericFaultArgs> {
  const example = usage[0] ?? verb;
  return {
    verb,
    usage,
    pattern: `${verb} NODE ${verb === 'drift' ? 'FACTOR' : 'DURATION'}`,
    help,
    example,
    wording: { text: summary, style: 'fault' },
    group: 'faults',
    changes: 'world',
    parse: (statement) => {
      const reader = new ArgumentReader(statement, example);
      const word = reader.word('a node');
      if (isProblem(word)) return word;
      const value = parseValue(reader);
      return isProblem(value) ? value : (rejectExtraArguments(reader) ?? { word, value });
    },
    run: synchronousCommand((context: CommandContext, args) => {
      const machineId = context.resolveNode(args.word);
      return isProblem(machineId)
        ? machineId
        : reportNodes(context, [machineId], apply(context, machineId, args.value));
    }),
  };
}

const slowNodeCommand = defineNumericFault({
  verb: 'slow',
  summary: 'slowed down',
  usage: ['slow c 500ms', 'slow c 0ms', 'slow disk c 1500ms'],
  help: 'delay every message that a node handles; `slow disk` sets how long each disk flush blocks instead. 0ms restores normal speed',
  parseValue: (reader) => reader.duration(),
  apply: (context, machineId, us) => {
    setProcessingDelay(context.state.world, machineId, us, context.n);
    return us === 0 ? 'runs at normal speed' : `delays each message by ${formatDuration(us)}`;
  },
});

const slowDiskCommand = defineNumericFault({
  verb: 'slow',
  summary: 'slowed down',
  usage: ['slow disk c 1500ms'],
  help: '',
  parseValue: (reader) => reader.duration(),
  apply: (context, machineId, us) => {
    setDiskLatency(context.state.world, machineId, us, context.n);
    return us === 0 ? 'flushes to disk at normal speed' : `takes ${formatDuration(us)} for each disk flush`;
  },
});

/** `slow disk c 1500ms` is a separate fault that shares the verb with `slow c 500ms`. */
export const slowCommand: Command<NumericFaultArgs & { readonly disk: boolean }> = {
  ...slowNodeCommand,
  parse: (statement, scope) => {
    const [first, ...rest] = statement.words;
    // In `slow disk 500ms`, the word is the name of a node.
    const disk = first?.text.toLowerCase() === 'disk' && rest.length >= 2;
    const args = disk
      ? slowDiskCommand.parse({ ...statement, words: rest }, scope)
      : slowNodeCommand.parse(statement, scope);
    return isProblem(args) ? args : { disk, ...args };
  },
  run: (context, args) => (args.disk ? slowDiskCommand : slowNodeCommand).run(context, args),
};

export const clockSkewCommand = defineNumericFault({
  verb: 'skew',
  summary: 'clock offset set',
  usage: ['skew b +60s', 'skew b -200ms', 'skew b 0s'],
  help: 'set the wall clock of a node ahead or behind; its timers are not affected',
  parseValue: (reader) => reader.duration('the clock offset', true),
  apply: (context, machineId, us) => {
    setClockSkew(context.state.world, machineId, us, context.n);
    return us === 0
      ? 'has an accurate clock'
      : `has a clock that is ${formatDuration(Math.abs(us))} ${us > 0 ? 'ahead' : 'behind'}`;
  },
});

export const clockDriftCommand = defineNumericFault({
  verb: 'drift',
  summary: 'clock rate set',
  usage: ['drift a 0.25x', 'drift a 1x'],
  help: "make a node's clock and timers run faster or slower; 1x restores the normal rate",
  parseValue: (reader) => {
    const word = reader.peek();
    const factor = reader.factor('the rate');
    if (isProblem(factor) || (factor >= 0.001 && factor <= 1000)) return factor;
    return new Problem(
      'the clock rate must be from 0.001x to 1000x',
      'for example: drift a 0.25x',
      word === undefined ? undefined : sourceSpanOf(word),
    );
  },
  apply: (context, machineId, rate) => {
    setClockDrift(context.state.world, machineId, rate, context.n);
    return rate === 1 ? 'has a clock that runs at normal speed' : `has a clock that runs at ${rate}x speed`;
  },
});
