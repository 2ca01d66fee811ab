import type { MachineId } from '../core/ids.ts';
import type { SeededRandom } from '../core/random.ts';
import { unreachable } from '../core/unreachable.ts';
import { failoverCommandsOf, type SwarmProfile } from './swarm-testing-profile.ts';
import { formatExactDuration, type Trial } from './trial.ts';

export interface FaultInjectionContext {
  readonly trial: Trial;
  readonly random: SeededRandom;
  readonly profile: SwarmProfile;
  readonly size: number;
  victim: MachineId;
  name(nodeId: MachineId): string;
  pickTarget(): MachineId;
  pickDuration(): number;
  execute(line: string): void;
}

const DRIFT_RATES = [0.1, 0.25, 0.5, 0.8, 0.9, 1.1, 1.25, 2, 4, 10];
const LOSS_PERCENTAGES = [10, 30, 50, 80, 100];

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
      if (node.up)
        context.execute(
          context.random.chance(0.5) ? `pause ${name}` : `pause ${name} ${formatExactDuration(context.pickDuration())}`,
        );
      return;
    case 'slow':
      context.execute(
        `slow ${context.random.chance(0.4) ? 'disk ' : ''}${name} ${formatExactDuration(Math.min(context.pickDuration(), 1_000_000))}`,
      );
      return;
    case 'skew':
      context.execute(
        `skew ${name} ${context.random.chance(0.5) ? '+' : '-'}${formatExactDuration(context.random.chance(0.5) ? context.pickDuration() : 1000 * context.random.logUniform(1, 100_000))}`,
      );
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

/** Models an uninformed operator, who runs a random failover command on random responsive nodes. */
function injectFailover(context: FaultInjectionContext): void {
  const { verb, params } = context.random.pick(failoverCommandsOf(context.trial.state.system));
  const available = allNodes(context).filter(
    (nodeId) => context.trial.node(nodeId).up && !context.trial.node(nodeId).paused,
  );
  const nodeParameters = params.filter((word) => word.startsWith('node'));
  if (available.length < nodeParameters.length) return;
  const nodes = nodeParameters.flatMap(() => available.splice(context.random.int(0, available.length - 1), 1));
  context.execute([verb, ...nodes.map((nodeId) => context.name(nodeId))].join(' '));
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
  const probability = context.random.pick([0, 0, 0, 0.5, 1]);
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
  const others = allNodes(context).filter((nodeId) => nodeId !== victim);
  const strategy = random.weightedIndex([4, 3, 2, 1, 4]);
  let side = [victim];
  if (strategy === 1) side.push(random.pick(others));
  else if (strategy === 2) side = random.subset(allNodes(context), 0.5);
  else if (strategy === 3) {
    injectThreeWayPartition(context);
    return;
  } else if (strategy === 4) {
    const { network } = context.trial.state.world;
    const rule = network.rules.find((candidate) => candidate.kind === 'partition');
    if (rule?.kind === 'partition') {
      const mover = random.pick(allNodes(context));
      const first = rule.group.get(victim);
      side = allNodes(context).filter((nodeId) => (rule.group.get(nodeId) === first) !== (nodeId === mover));
    }
  }
  if (side.length === 0 || side.length === size) side = [victim];
  context.execute(`partition ${formatNodes(context, side)}`);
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
  const link = `${context.name(from)} ${random.chance(0.5) ? '-> ' : ''}${context.name(to)}`;
  if (kind === 'cut') context.execute(`cut ${link}`);
  else if (kind === 'loss') context.execute(`loss ${link} ${random.pick(LOSS_PERCENTAGES)}%`);
  else context.execute(`delay ${link} ${formatExactDuration(Math.min(context.pickDuration(), 2_000_000))}`);
}

/** Repairs one active fault, if there is any. */
export function repairRandomFault(context: FaultInjectionContext): void {
  const { machines, network } = context.trial.state.world;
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
