import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { SeededRandom } from '../../../src/core/random.ts';
import { anySeed, executeVerbatim } from '../../harness/session-scripts.ts';
import { systems } from '../../harness/systems.ts';
import { runIncident } from '../../why/claims/random-sessions.ts';
import { fillPlaceholders, profileOf } from '../../why/scenes/incidents.ts';

/** More than the session follows without a replay. */
const WRITES = 36;

describe("one client's settled writes on a healthy cluster", () => {
  it.each(systems.map(({ name }) => name))('lose nothing on %s', (system) => {
    const { workloads, setups = [''], nodes = [...'abc'] } = profileOf(system);
    const random = new SeededRandom(fc.sample(fc.noBias(anySeed), 1)[0], 'hunt');
    for (const { writes } of workloads) {
      const templates = Array.from({ length: WRITES }, () => [random.pick(writes), 'settle']).flat();
      const commands = fillPlaceholders(templates, nodes, random);
      for (const { session, script, isLast } of runIncident({ setup: `${system} ${random.pick(setups)}`, commands })) {
        expect(
          session.overview().nodes.flatMap(({ lostValues = [] }) => lostValues),
          script,
        ).toEqual([]);
        if (isLast)
          expect(executeVerbatim(session, 'expect not some write lost')[0].rows.at(-1), script).toMatchObject({
            held: true,
          });
      }
    }
  });
});
