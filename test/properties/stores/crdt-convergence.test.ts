import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { propertyRuns } from '../../harness/run-counts.ts';
import { anySeed, executeLine, openSeededSession } from '../../harness/session-scripts.ts';

// Hunts write only plain values, so carts, sets and counters are tested here.

const node = fc.constantFrom('a', 'b', 'c', 'd', 'e');
const fault = fc.oneof(
  fc.tuple(fc.constantFrom('partition', 'crash', 'restart'), node).map((words) => words.join(' ')),
  fc.constantFrom('partition a b', 'cut a c', 'heal', 'wait 2s', 'wait 2m'),
);
const steps = fc.array(fc.tuple(fault, node), { minLength: 3, maxLength: 10 });

describe.each([
  ['dynamo', '', 'append'],
  ['riak', '', 'append'],
  ['riak', 'datatype=set', 'append'],
  ['riak', '', 'add'],
  ['redis-active-active', '', 'append'],
  ['redis-active-active', '', 'add'],
])('%s %s', (system, options, verb) => {
  it(`loses no acknowledged ${verb}, and all replicas converge`, () => {
    fc.assert(
      fc.property(anySeed, steps, (seed, all) => {
        const session = openSeededSession(system, seed);
        executeLine(session, `use ${system} a b c d e ${options} seed=${seed}; ${verb} x 1`);
        // With powers of two, the sum identifies the writes that it includes.
        for (const [i, [line, at]] of all.entries()) executeLine(session, `${line}; ${verb} x ${2 << i} @${at}`);
        const acknowledged = session
          .runHistory()
          .rows.flatMap(({ outcome, value }) => (outcome === 'ok' ? [Number(value)] : []));
        executeLine(session, 'heal; restart; settle; expect converged; read x');
        const sum = [session.runHistory().rows.at(-1)?.value]
          .flat()
          .reduce<number>((total, amount) => total + Number(amount), 0);
        expect(acknowledged.filter((amount) => (sum & amount) === 0)).toEqual([]);
        expect(session.expectations).toEqual({ held: 1, failed: 0 });
      }),
      propertyRuns(100),
    );
  });
});
