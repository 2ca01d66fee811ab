import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { FAULT_KINDS } from '../../src/hunt/fault-kinds.ts';
import { runRandomTrial } from '../../src/hunt/run-trials.ts';
import { failoverCommandsOf } from '../../src/hunt/swarm-testing-profile.ts';
import type { Guarantee, System } from '../../src/systems/index.ts';
import { isThoroughMode } from '../harness/run-counts.ts';
import { systems } from '../harness/systems.ts';
import { counterexampleScript, createHunt } from '../hunt/helpers.ts';

// Hunts for violations of each system's declared guarantees, using every fault that the guarantee
// does not exclude. New systems are covered automatically.

/** Run `HUNT_RUNS=10000 npm test -- guarantees` after adding a system. */
const RUNS = Number(process.env['HUNT_RUNS'] ?? (isThoroughMode ? 1000 : 40));

const MIN_SHARE_CHECKED = 0.8;

const [SEED] = fc.sample(fc.noBias(fc.nat(1_000_000)), 1);

/** Hunt goals for the guarantees that apply only to the final, healed and quiescent state. */
const FINAL_STATE_GOALS: Readonly<Record<string, string>> = { convergence: 'diverged', 'no-lost-write': 'lost write' };

/** The script of the first run that violates the guarantee, if any. */
function findViolation(
  system: System,
  { model, with: options, unless = '', requiresStickyClients }: Guarantee,
  runs: number,
): string | undefined {
  const excepted = unless.split(' ');
  if (failoverCommandsOf(system).some(({ verb }) => excepted.includes(verb))) excepted.push('failover');
  const faults = FAULT_KINDS.filter((kind) => !excepted.includes(kind));
  const hunt = createHunt(FINAL_STATE_GOALS[model] ?? `not ${model}`, `${system.name} ${options}`, {
    faults,
    seed: SEED,
    stickyClients: requiresStickyClients === true,
  });
  let checked = 0;
  let run = 0;
  // Runs that were cut short or did nothing prove nothing. A small sample can have too many by chance, so it is extended.
  for (; run < runs || (checked <= MIN_SHARE_CHECKED * run && run < 5 * runs); run++) {
    const { found, inconclusive, operations } = runRandomTrial(hunt, run);
    if (found !== undefined) return counterexampleScript(found).join('\n');
    if (!inconclusive && operations > 1) checked++;
  }
  expect(checked).toBeGreaterThan(MIN_SHARE_CHECKED * run);
  return undefined;
}

/** Systems whose replicas can diverge permanently with default settings. */
const DIVERGENCE_REASONS: Readonly<Record<string, string>> = {
  cassandra: 'hints can be lost with their coordinator, which only repair fixes',
  couchdb: 'replication runs only on request',
  mysql: 'replicas accept local writes',
};

const CONVERGES: Guarantee = { model: 'convergence', with: '', unless: 'failover' };

describe.each(systems)('$title', (system) => {
  for (const guarantee of system.guarantees) {
    it(`guarantees ${guarantee.model} with ${guarantee.with || 'its defaults'}`, () => {
      expect(findViolation(system, guarantee, RUNS)).toBeUndefined();
    });
  }

  const reason = DIVERGENCE_REASONS[system.name];
  if (reason !== undefined)
    it(`can diverge: ${reason}`, () => expect(findViolation(system, CONVERGES, 1000)).toBeDefined());
  else if (system.nodes?.length !== 1 && !system.guarantees.some(({ model }) => model === CONVERGES.model))
    it('converges once it has settled', () => expect(findViolation(system, CONVERGES, RUNS)).toBeUndefined());
});
