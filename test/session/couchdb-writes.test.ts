import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Session } from '../../src/session/session.ts';
import { anySeed, executeVerbatim, openSeededSession } from '../harness/session-scripts.ts';

const APPLE = '2-78c9c428c331f0db78b8e33aeb7e547c';

/** Runs commands that must be valid, and returns the last one's result. */
function run(session: Session, line: string) {
  const replies = executeVerbatim(session, line);
  expect(replies.flatMap(({ problem }) => problem ?? [])).toEqual([]);
  return replies.at(-1)?.rows[0];
}

function openCluster(seed: number, options = ''): Session {
  const session = openSeededSession('couchdb', seed);
  run(session, `use couchdb cluster=true ${options}; set x 0; wait 1s`);
  return session;
}

const node = fc.constantFrom('a', 'b', 'c');
const anyStep = fc.record({
  fault: fc.constantFrom('partition a', 'partition b', 'partition c', 'heal', 'wait 1ms', 'wait 70s'),
  client: fc.constantFrom('you', 'you', 'ben'),
  at: node,
  readsFirst: fc.boolean(),
  verb: fc.constantFrom('set', 'resolve'),
  w: fc.constantFrom(1, 1, 2, 3),
});
const anySteps = fc.array(anyStep, { minLength: 3, maxLength: 8 });

describe('a write to a CouchDB cluster', () => {
  // The document is never deleted, because real CouchDB can give a recreation two parents.
  it('never conflicts with itself', () => {
    let conflicted = 0;
    fc.assert(
      fc.property(anySeed, fc.constantFrom('n=2', 'n=3'), anySteps, (seed, options, steps) => {
        const session = openCluster(seed, options);
        for (const [index, { fault, client, at, readsFirst, verb, w }] of steps.entries()) {
          run(session, fault);
          if (readsFirst) run(session, `${client}: read x@${at} r=1 timeout=1s`);
          run(session, `${client}: ${verb} x@${at} v${index} w=${w} timeout=1s`);
        }
        const winner = run(session, 'heal; wait 1m; read x r=3')?.value;
        const values = [winner, run(session, 'conflicts x r=3')?.value ?? []].flat();
        if (values.length > 1) conflicted++;
        expect(values).toEqual([...new Set(values)]);
      }),
      { numRuns: 60 },
    );
    expect(conflicted).toBeGreaterThan(10);
  });

  it('deletes only one revision', () => {
    const session = openCluster(1);
    run(session, 'partition c; set x@a apple; heal; delete x@c; settle');
    expect(run(session, 'read x r=3')).toMatchObject({ outcome: 'ok', value: null });
    const revisions = JSON.stringify(run(session, 'state')?.nodes).match(/\d-[0-9a-f]{32}/g);
    expect(new Set(revisions).size).toBe(3);
  });

  it('does not arrive after the partition that made it fail', () => {
    fc.assert(
      fc.property(anySeed, fc.integer({ min: 1, max: 90 }), (seed, seconds) => {
        const session = openCluster(seed);
        run(session, `partition c; set x@a apple; wait ${seconds}s`);
        expect(run(session, `set x@c cherry w=1 rev=${APPLE}`)?.outcome).toBe('fail');
        expect(run(session, 'heal; wait 30s; read x')?.value).toBe('apple');
      }),
      { numRuns: 30 },
    );
  });

  it('is replicated if the connection ends before the peer is marked down', () => {
    for (let seconds = 6; seconds < 21; seconds++) {
      const session = openCluster(1, 'nodes=2');
      run(session, `wait ${seconds}s; partition b; set x apple w=1; wait 30s; read y &`);
      expect(run(session, 'wait 31s; heal; wait 1m; ben@b: read x r=1')?.value, `after ${seconds} s`).toBe('apple');
    }
  });

  it.each([61, 65, 74, 600])('needs internal replication after a partition of %i s', (seconds) => {
    for (let seed = 1; seed <= 5; seed++) {
      const session = openCluster(seed);
      run(session, `wait 20s; partition c; set x apple; wait ${seconds}s; heal; wait 1s`);
      expect(run(session, 'ben@c: read x r=1')?.value, `seed ${seed}`).toBe('0');
      expect(run(session, 'wait 30s; ben@c: read x r=1')?.value, `seed ${seed}`).toBe('apple');
    }
  });
});
