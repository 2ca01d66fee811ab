import type { MachineId } from '../core/ids.ts';
import type { SeededRandom } from '../core/random.ts';
import { unreachable } from '../core/unreachable.ts';
import { failoverCommandsOf, type SwarmProfile } from './swarm-testing-profile.ts';
import { formatExactDuration, type Trial } from './trial.ts';

// Turns random choices into fault commands, such as `partition a b` or `slow disk c 150ms`, and executes them. The
// order of the random draws decides which run a seed gives, so changing it changes the results of hunts.

/** The parts of `RandomSchedule` that faults need. */
export interface FaultInjectionContext {
  readonly trial: Trial;
  readonly random: SeededRandom;
  readonly profile: SwarmProfile;
  /** The number of nodes that can be targeted. */
  readonly size: number;
  /** The most recently targeted node. */
  victim: MachineId;
  name(nodeId: MachineId): string;
  pickTarget(): MachineId;
  pickDuration(): number;
  execute(line: string): void;
}

const DRIFT_RATES = [0.1, 0.25, 0.5, 0.8, 0.9, 1.1, 1.25, 2, 4, 10];
const LOSS_PERCENTAGES = [10, 30, 50, 80, 100];
/** The chance that a crash or power loss also hits each other node. A repeated entry is picked more often. */
const SPREAD_PROBABILITIES = [0, 0, 0, 0.5, 1];
const MAX_SLOWDOWN_US = 1_000_000;
const MAX_LINK_DELAY_US = 2_000_000;
const MAX_RANDOM_SKEW_MS = 100_000;

const PARTITION_SHAPES = ['victim alone', 'victim and one more', 'random split', 'three ways', 'move one'] as const;
const PARTITION_SHAPE_WEIGHTS = [4, 3, 2, 1, 4];

/**
 * Injects a random fault from the run's profile. Does nothing if it does not apply to the chosen
 * node.
 */
export function injectRandomFault(context: FaultInjectionContext): void {
  const kind = context.random.pick(context.profile.faults);
  const victim = context.pickTarget();
  context.victim = victim;
  const node = context.trial.node(victim);
  const name = context.name(victim);
  switch (kind) {
    case 'partition':
      injectPartition(context, victim);
      return;
    case 'cut':
    case 'delay':
    case 'loss':
      injectLinkFault(context, kind, victim);
      return;
    case 'crash':
      if (node.up) context.execute(`crash ${pickVictims(context, victim, (nodeId) => context.trial.node(nodeId).up)}`);
      return;
    case 'powerloss':
      if (node.power)
        context.execute(`powerloss ${pickVictims(context, victim, (nodeId) => context.trial.node(nodeId).power)}`);
      return;
    case 'pause':
      if (node.up) injectPause(context, name);
      return;
    case 'slow':
      injectSlowdown(context, name);
      return;
    case 'skew':
      injectSkew(context, name);
      return;
    case 'drift':
      context.execute(`drift ${name} ${context.random.pick(DRIFT_RATES)}x`);
      return;
    case 'failover':
      injectFailover(context);
      return;
    default:
      unreachable(kind);
  }
}

function injectPause(context: FaultInjectionContext, name: string): void {
  const lastsUntilResumed = context.random.chance(0.5);
  if (lastsUntilResumed) context.execute(`pause ${name}`);
  else context.execute(`pause ${name} ${formatExactDuration(context.pickDuration())}`);
}

function injectSlowdown(context: FaultInjectionContext, name: string): void {
  const verb = context.random.chance(0.4) ? 'slow disk' : 'slow';
  const us = Math.min(context.pickDuration(), MAX_SLOWDOWN_US);
  context.execute(`${verb} ${name} ${formatExactDuration(us)}`);
}

function injectSkew(context: FaultInjectionContext, name: string): void {
  const { random } = context;
  const sign = random.chance(0.5) ? '+' : '-';
  const us = random.chance(0.5) ? context.pickDuration() : 1000 * random.logUniform(1, MAX_RANDOM_SKEW_MS);
  context.execute(`skew ${name} ${sign}${formatExactDuration(us)}`);
}

/** Models an uninformed operator, who runs a random failover command on random responsive nodes. */
function injectFailover(context: FaultInjectionContext): void {
  const { system, options } = context.trial.setup;
  const spec = context.random.pick(failoverCommandsOf(system));
  const available = allNodes(context).filter(
    (nodeId) => context.trial.node(nodeId).up && !context.trial.node(nodeId).paused,
  );
  const nodeParameters = spec.params.filter((word) => word.startsWith('node')).map(() => '{node}');
  const words = [spec.verb, ...nodeParameters, ...(spec.huntArguments?.(options) ?? [])];
  if (available.length < words.filter((word) => word.includes('{node}')).length) return;
  // Each node is removed from `available` as it is drawn, so the parameters get different nodes.
  const drawNode = (): string => formatNodes(context, available.splice(context.random.int(0, available.length - 1), 1));
  context.execute(words.join(' ').replaceAll('{node}', drawNode));
}

/**
 * Picks the nodes that a fault affects: usually just `victim`, and sometimes several or all
 * eligible nodes.
 */
function pickVictims(
  context: FaultInjectionContext,
  victim: MachineId,
  isEligible: (nodeId: MachineId) => boolean,
): string {
  const others = allNodes(context).filter((nodeId) => nodeId !== victim && isEligible(nodeId));
  const probability = context.random.pick(SPREAD_PROBABILITIES);
  return [victim, ...context.random.subset(others, probability)].map((nodeId) => context.name(nodeId)).join(' ');
}

function allNodes({ trial }: FaultInjectionContext): MachineId[] {
  return trial.setup.nodes.map((_, nodeId) => nodeId);
}

/**
 * Splits the cluster in two or three. Favours the most revealing cases: isolating the victim,
 * pairing it with another node, or moving one node across the current partition.
 */
function injectPartition(context: FaultInjectionContext, victim: MachineId): void {
  const { random, size } = context;
  if (size < 2) return;
  const shape = PARTITION_SHAPES[random.weightedIndex(PARTITION_SHAPE_WEIGHTS)];
  if (shape === 'three ways') {
    injectThreeWayPartition(context);
    return;
  }

  const nodes = allNodes(context);
  let side = [victim];
  if (shape === 'victim and one more') side = [victim, random.pick(nodes.filter((nodeId) => nodeId !== victim))];
  else if (shape === 'random split') side = random.subset(nodes, 0.5);
  else if (shape === 'move one') side = moveOneNode(context, victim);

  const splitsCluster = side.length > 0 && side.length < size;
  context.execute(`partition ${formatNodes(context, splitsCluster ? side : [victim])}`);
}

/**
 * The victim's side of the current partition, after a random node has joined or left it. Without one, the victim alone.
 */
function moveOneNode(context: FaultInjectionContext, victim: MachineId): MachineId[] {
  const rule = context.trial.state.world.network.rules.find((candidate) => candidate.kind === 'partition');
  if (rule?.kind !== 'partition') return [victim];

  const mover = context.random.pick(allNodes(context));
  return allNodes(context).filter((nodeId) => {
    const isWithVictim = rule.group.get(nodeId) === rule.group.get(victim);
    return nodeId === mover ? !isWithVictim : isWithVictim;
  });
}

function injectThreeWayPartition(context: FaultInjectionContext): void {
  const groups: MachineId[][] = [[], [], []];
  for (const nodeId of allNodes(context)) groups[context.random.int(0, 2)]?.push(nodeId);
  const nonEmpty = groups.filter((group) => group.length > 0);
  if (nonEmpty.length > 1)
    context.execute(`partition ${nonEmpty.map((group) => formatNodes(context, group)).join(' | ')}`);
}

function formatNodes(context: FaultInjectionContext, nodeIds: readonly MachineId[]): string {
  return [...nodeIds]
    .sort((a, b) => a - b)
    .map((nodeId) => context.name(nodeId))
    .join(' ');
}

function injectLinkFault(context: FaultInjectionContext, kind: 'cut' | 'delay' | 'loss', victim: MachineId): void {
  const { random, size } = context;
  if (size < 2) return;
  const other = random.pick(allNodes(context).filter((nodeId) => nodeId !== victim));
  const [from, to] = random.chance(0.5) ? [victim, other] : [other, victim];
  const isOneWay = random.chance(0.5);
  const link = `${context.name(from)} ${isOneWay ? '-> ' : ''}${context.name(to)}`;
  if (kind === 'cut') context.execute(`cut ${link}`);
  else if (kind === 'loss') context.execute(`loss ${link} ${random.pick(LOSS_PERCENTAGES)}%`);
  else context.execute(`delay ${link} ${formatExactDuration(Math.min(context.pickDuration(), MAX_LINK_DELAY_US))}`);
}

/** Repairs one active fault, if there is any. */
export function repairRandomFault(context: FaultInjectionContext): void {
  const { machines, network } = context.trial.state.world;
  // One entry is picked uniformly, so repeating a command gives it more weight.
  const repairs: string[] = [];
  if (network.rules.length > 0) repairs.push('heal', 'heal');
  for (const rule of network.rules.slice(0, 3))
    if (rule.kind !== 'partition') repairs.push(`heal ${context.name(rule.from)} ${context.name(rule.to)}`);
  for (const node of machines) {
    const name = context.name(node.self);
    // Restarts get extra weight, because a cluster with all nodes down cannot show a violation.
    if (!node.up) repairs.push(`restart ${name}`, `restart ${name}`, `restart ${name}`);
    if (node.paused) repairs.push(`resume ${name}`);
    if (node.slowUs > 0) repairs.push(`slow ${name} 0ms`);
    if (node.slowDiskUs > 0) repairs.push(`slow disk ${name} 0ms`);
    if (node.rate !== 1) repairs.push(`drift ${name} 1x`);
    if (node.offsetUs !== 0) repairs.push(`skew ${name} 0s`);
  }
  if (repairs.length > 0) context.execute(context.random.pick(repairs));
}
