import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { checkOperations } from '../../../src/checkers/index.ts';
import { linearizable } from '../../../src/checkers/linearizable.ts';
import { propertyRuns } from '../../harness/run-counts.ts';
import { anyScript, anySeed, executeLine, openSeededSession } from '../../harness/session-scripts.ts';

// With default reads, etcd guarantees linearizability under any faults (api_guarantees: "strict
// serializability").

describe('etcd with default reads', () => {
  it('is linearizable under random faults', () => {
    let operations = 0;
    fc.assert(
      fc.property(anySeed, anyScript, (seed, lines) => {
        const session = openSeededSession('etcd', seed);
        for (const line of lines) executeLine(session, line);
        executeLine(session, 'heal');
        for (const name of ['a', 'b', 'c'])
          if (session.overview().nodes.find((node) => node.name === name)?.condition !== 'up')
            executeLine(session, 'restart; resume');
        executeLine(session, 'wait 5s; read x@a; read x@b; read y@c');
        const history = session.operations();
        operations += history.length;
        expect(checkOperations(linearizable, history, { steps: 5_000_000 })).toMatchObject({ valid: true });
      }),
      propertyRuns(250),
    );
    // Guard against passing vacuously on empty histories.
    expect(operations).toBeGreaterThan(200);
  });

  it('loses no acknowledged write when every node loses power', () => {
    fc.assert(
      fc.property(anySeed, anyScript, (seed, lines) => {
        const session = openSeededSession('etcd', seed);
        for (const line of lines) executeLine(session, line);
        executeLine(session, 'powerloss a; powerloss b; powerloss c; heal; restart; wait 10s; read x; read y@b');
        expect(checkOperations(linearizable, session.operations(), { steps: 5_000_000 })).toMatchObject({
          valid: true,
        });
      }),
      propertyRuns(100),
    );
  });
});

it('does not stay stalled on a log position that compaction has removed', () => {
  const session = openSeededSession('etcd', 1);
  executeLine(session, 'use etcd snapshot-count=12; slow disk a 150ms');
  for (let i = 0; i < 30; i++) {
    executeLine(session, `set x ${i}`);
    const { memory, disk } = session.state.world.machines[0].processes[0];
    expect(memory.stalledSyncAt).toBeLessThanOrEqual(disk.length);
  }
});
