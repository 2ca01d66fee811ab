import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { openSession } from '../../../src/commands/index.ts';
import { copyOn } from '../../../src/session/write-fate.ts';
import { propertyRuns } from '../../harness/run-counts.ts';
import { anySeed, executeVerbatim } from '../../harness/session-scripts.ts';
import { systems } from '../../harness/systems.ts';
import { isContradiction } from './check-claim.ts';
import { compareProbes } from './probe-disagreements.ts';
import { runRandomIncident } from './random-sessions.ts';

describe('probeCopy', () => {
  // The scenes on Kubernetes write no register. Its probe is etcd's.
  it.each(
    systems.filter(({ probeCopy, name }) => probeCopy !== undefined && name !== 'kubernetes').map(({ name }) => name),
  )('agrees with inspect on %s', (system) => {
    let confirmed = 0;
    fc.assert(
      fc.property(fc.noShrink(fc.noBias(anySeed)), (seed) => {
        for (const { session, script, isLast } of runRandomIncident(system, seed)) {
          const verdicts = isLast ? compareProbes(session, 'x') : [];
          expect(verdicts.filter(isContradiction), script).toEqual([]);
          confirmed += verdicts.filter((verdict) => verdict === undefined).length;
        }
      }),
      propertyRuns(20),
    );
    expect(confirmed).toBeGreaterThan(20);
  });

  it('on ZooKeeper does not learn from a fork that a write was committed', () => {
    const session = openSession();
    executeVerbatim(session, 'use zookeeper; slow disk b 1s; slow disk c 1s; set x@a 1 &');
    executeVerbatim(session, 'wait 100ms');
    const copyOnLeader = ({ state }) => copyOn(state, state.followedWrites[0], 0);

    const fork = session.fork();
    executeVerbatim(fork, 'wait 5s');
    expect(copyOnLeader(fork)).toBe('visible');

    executeVerbatim(session, 'crash a');
    expect(copyOnLeader(session)).toBe('stored');
  });
});
