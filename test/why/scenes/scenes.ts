import { SeededRandom } from '../../../src/core/random.ts';
import type * as library from '../../../src/library/index.ts';
import { drawFeature, drawIncident, type Incident } from './incidents.ts';
import { findSurprises, type Step, type Symptom } from './surprises.ts';
import type { Feature } from './workloads.ts';

/** The library of this checkout or of another one. */
export type Library = Pick<typeof library, 'cluster' | 'CommandError'>;

/** An incident without its refused commands, and the command to be explained. */
export interface Scene extends Incident {
  readonly system: string;
  readonly feature: Feature;
  readonly symptom: Symptom;
  readonly commandIndex: number;
}

/** Each scene asks for one symptom, so that the common ones do not fill the sample. */
const WANTED_SYMPTOMS: readonly Symptom[] = [
  'odd read',
  'odd read',
  'lost write',
  'lost write',
  'unknown',
  'refused',
  'slow',
  'recovery',
  'recovery',
];
/** After this many incidents without the wanted symptom, a scene takes any other. */
const ATTEMPTS = 6;

/** The scene depends only on the seed, the index and the list of systems, which take turns. */
export async function drawScene(lib: Library, systems: readonly string[], seed: number, index: number): Promise<Scene> {
  const random = new SeededRandom(seed, 'hunt', index);
  const system = systems[(seed + index) % systems.length] as string;
  const feature = drawFeature(system, random);
  const wanted = feature === 'background' && random.chance(0.5) ? 'pending' : random.pick(WANTED_SYMPTOMS);
  const found: Scene[] = [];
  for (let attempt = 0; attempt < ATTEMPTS || found.length === 0; attempt++) {
    // A later write would hide a lost one.
    const { setup, commands } = drawIncident(system, feature, random, wanted === 'lost write' ? 0.1 : undefined);
    const steps = await runIncident(lib, { setup, commands });
    for (const { symptom, stepIndex } of findSurprises(steps)) {
      // Half of the unanswered operations are explained only after the recovery.
      const isAskedAtEnd =
        symptom === 'lost write' || symptom === 'pending' || (symptom === 'unknown' && random.chance(0.5));
      const kept = steps.slice(0, isAskedAtEnd ? undefined : stepIndex + 1);
      found.push({
        system,
        feature,
        symptom,
        setup,
        commands: kept.map(({ command }) => command),
        commandIndex: stepIndex,
      });
    }
    const matching = found.filter(({ symptom }) => symptom === wanted);
    if (matching.length > 0) return random.pick(matching);
  }
  // Lost writes are the rarest.
  return found.find(({ symptom }) => symptom === 'lost write') ?? random.pick(found);
}

async function runIncident(
  lib: Library,
  { setup, commands }: Incident,
): Promise<readonly (Step & { readonly command: string })[]> {
  const cluster = await lib.cluster(setup);
  return commands.flatMap((command) => {
    try {
      return [{ command, result: cluster.run(command), state: cluster.state() }];
    } catch (error) {
      if (error instanceof lib.CommandError) return [];
      throw error;
    }
  });
}
