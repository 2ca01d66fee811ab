import type { SeededRandom } from '../../../src/core/random.ts';
import {
  BEGINS,
  CLOCK_FAULTS,
  COMMON_FEATURES,
  COMPARE_AND_SET,
  FAULTS,
  FEATURE_WEIGHTS,
  type Feature,
  PROFILES,
  type SystemProfile,
  WAITS,
  WIPES,
  type Workload,
} from './workloads.ts';

/** A fault, reads and writes on both sides of it, and usually a recovery. No value is written twice. */
export interface Incident {
  /** The arguments of `use`. */
  readonly setup: string;
  /** The system may refuse some of them, such as the promotion of a crashed node. */
  readonly commands: readonly string[];
}

export const SYSTEM_NAMES: readonly string[] = Object.keys(PROFILES);

export function profileOf(system: string): SystemProfile {
  const profile = PROFILES[system];
  if (profile === undefined) throw new Error(`add ${system} to PROFILES in test/why/scenes/workloads.ts`);
  return profile;
}

export function drawFeature(system: string, random: SeededRandom): Feature {
  const features = [...COMMON_FEATURES, ...(profileOf(system).features ?? [])];
  return features[random.weightedIndex(features.map((feature) => FEATURE_WEIGHTS[feature]))] as Feature;
}

/** `rewriteChance` is the probability that a second client writes after the fault. */
export function drawIncident(
  system: string,
  feature: Feature,
  random: SeededRandom,
  rewriteChance: number = 0.7,
): Incident {
  const profile = profileOf(system);
  const options = random.pick(profile.setups ?? ['']);
  const nodes = profile.nodes ?? [...(options === 'nodes=5' ? 'abcde' : 'abc')];
  const setup = [system, options, `seed=${random.int(1, 999)}`].filter((word) => word !== '').join(' ');
  return { setup, commands: fillPlaceholders(drawTemplates(profile, feature, rewriteChance, random), nodes, random) };
}

function drawTemplates(
  profile: SystemProfile,
  feature: Feature,
  rewriteChance: number,
  random: SeededRandom,
): readonly string[] {
  const workload = feature === 'cas' ? COMPARE_AND_SET : random.pick(profile.workloads);
  const { writes, reads } = workload;
  const { interventions = [], warmUp = 'settle' } = profile;
  const maybe = (chance: number, choices: readonly string[]): readonly string[] =>
    choices.length > 0 && random.chance(chance) ? [random.pick(choices)] : [];
  const by = (client: string, choices: readonly string[], node: string): string =>
    `${client}: ${random.pick(choices)}${random.chance(0.7) ? ` @${node}` : ''}`;

  const fault = [random.pick(FAULTS), ...maybe(0.3, WAITS)];
  const opening = (): readonly string[] => {
    if (feature === 'transaction') return drawTransactions(workload, fault, random);
    const write = by('ana', feature === 'cas' ? writes.slice(1) : writes, '$f');
    if (feature === 'background') return random.chance(0.5) ? [...fault, `${write} &`] : [`${write} &`, ...fault];
    if (feature === 'clock') return [random.pick(CLOCK_FAULTS), ...(random.chance(0.6) ? fault : []), write];
    if (feature === 'wipe')
      return random.chance(0.5) ? [random.pick(WIPES), write] : [...fault, write, random.pick(WIPES)];
    return [...fault, write];
  };
  return [
    writes[0],
    warmUp,
    ...opening(),
    ...maybe(0.4, [by('ben', reads, '$n')]),
    ...maybe(0.4, FAULTS),
    ...maybe(0.7, WAITS),
    ...maybe(0.7, interventions),
    ...maybe(rewriteChance, [by('ben', writes, '$m')]),
    ...maybe(0.4, [by('ana', reads, '$n')]),
    ...(random.chance(0.8) ? ['heal', 'restart'] : []),
    ...maybe(0.3, interventions),
    random.pick(WAITS),
    by('ben', reads, '$n'),
  ];
}

/** One transaction, or two that conflict, with the fault somewhere before the first commit. */
function drawTransactions(
  { writes, reads }: Workload,
  fault: readonly string[],
  random: SeededRandom,
): readonly string[] {
  const begin = random.pick(BEGINS);
  const clients = random.chance(0.5) ? ['ana'] : ['ana', 'ben'];
  const statements = [[begin], ...(random.chance(0.5) ? [reads] : []), writes].flatMap((choices) =>
    clients.map((client) => `${client}: ${random.pick(choices)}`),
  );
  const faultAt = random.chance(0.6) ? statements.length : random.int(0, statements.length);
  return [
    ...statements.slice(0, faultAt),
    ...fault,
    ...statements.slice(faultAt),
    ...clients.map((client) => `${client}: commit`),
  ];
}

export function fillPlaceholders(
  templates: readonly string[],
  nodes: readonly string[],
  random: SeededRandom,
): readonly string[] {
  // The first node is usually the leader.
  const hit = random.chance(0.7) ? (nodes[0] as string) : random.pick(nodes);
  let value = 0;
  return templates.map((template) => {
    const some = random.pick(nodes);
    const others = nodes.filter((node) => node !== hit && node !== some);
    return template
      .replace('$old', String(value))
      .replace('$v', () => String(++value))
      .replace('$f', hit)
      .replace('$n', some)
      .replace('$m', others.length > 0 ? random.pick(others) : some);
  });
}
