import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { checkOperations } from '../../../src/checkers/index.ts';
import { linearizable } from '../../../src/checkers/linearizable.ts';
import { anySeed, executeLine, openSeededSession } from '../../harness/session-scripts.ts';

// Reads may be stale, but writes must be linearizable across any number of leader changes.

const node = fc.constantFrom('a', 'b', 'c');
const fault = fc.oneof(
  fc.tuple(fc.constantFrom('partition', 'crash', 'powerloss'), node).map((words) => words.join(' ')),
  node.map((victim) => `pause ${victim} 2s`),
);
const writes = fc.array(
  fc
    .tuple(node, fc.constantFrom('set x', 'cas x none', 'cas x v1'), fc.integer({ min: 1, max: 3 }))
    .map(([at, command, n]) => `${command} v${n} @${at}`),
  { maxLength: 2 },
);
/**
 * One round: a fault, writes, a wait that may allow an election, more writes, and possibly a
 * repair.
 */
const round = fc.tuple(
  fault,
  writes,
  fc.constantFrom('wait 10ms', 'wait 3s'),
  writes,
  fc.constantFrom('heal', 'restart', 'wait 1s'),
);

const RECOVERY = ['heal', 'restart a b c', 'wait 1m', 'sync @a; sync @b; sync @c; read x@a; read x@b; read x@c'];

describe('ZooKeeper', () => {
  it('orders all writes, and loses none that it acknowledged', () => {
    fc.assert(
      fc.property(anySeed, fc.array(round, { minLength: 1, maxLength: 4 }), (seed, rounds) => {
        const session = openSeededSession('zookeeper', seed);
        // Short ticks let a failover finish within one round.
        executeLine(session, `use zookeeper tickTime=200 seed=${seed}`);
        for (const [injected, before, wait, after, repair] of rounds)
          for (const line of [injected, ...before, wait, ...after, repair]) executeLine(session, line);
        for (const line of RECOVERY) executeLine(session, line);
        expect(checkOperations(linearizable, session.operations(), { steps: 5_000_000 })).toMatchObject({
          valid: true,
        });
      }),
      { numRuns: 150 },
    );
  });
});
