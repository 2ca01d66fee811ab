import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { anySeed, executeLine, openSeededSession, runToTranscript } from '../../harness/session-scripts.ts';

// Hunts inject no faults into auxiliary machines. Kafka and HBase depend on theirs, so this test
// does.

const CASES = [
  {
    system: 'kafka',
    options: 'flush.messages=1 min.insync.replicas=2',
    beside: ['k1', 'k2', 'k3'],
    write: (n: number) => `append x m${n}`,
  },
  {
    system: 'hbase',
    options: 'hbase.wal.hsync=true',
    beside: ['master', 'zk', 'hdfs', 'dn1', 'dn2', 'dn3'],
    write: (n: number) => `add x ${2 ** n}`,
  },
];

describe.each(CASES)('$system', ({ system, options, beside, write }) => {
  const node = fc.constantFrom('a', 'b', 'c');
  const machine = fc.oneof(node, fc.constantFrom(...beside));
  const fault = fc.oneof(
    fc
      .tuple(fc.constantFrom('partition', 'crash', 'powerloss', 'pause', 'restart'), machine)
      .map((words) => words.join(' ')),
    fc.tuple(machine, machine).map(([one, other]) => (one === other ? 'heal' : `cut ${one} ${other}`)),
  );
  const followUp = fc.constantFrom('wait 700us', 'wait 4s', 'wait 10s', 'wait 45s', 'heal', 'restart', 'resume');

  it('recovers and applies each acknowledged write exactly once despite client retries', () => {
    fc.assert(
      fc.property(
        anySeed,
        fc.array(fc.tuple(node, followUp, fault, followUp), { minLength: 3, maxLength: 8 }),
        (seed, rounds) => {
          const session = openSeededSession(system, seed);
          executeLine(session, `use ${system} ${options} seed=${seed}`);
          for (const [n, [at, ...rest]] of rounds.entries())
            for (const line of [`${write(n)} @${at} &`, ...rest]) executeLine(session, line);
          for (const line of ['heal', 'restart', 'resume', 'wait']) executeLine(session, line);
          const end = ['settle', write(rounds.length), 'expect ok', 'read x', 'expect ok', 'expect check linearizable'];
          // HBase's secondaries lag by a second.
          if (system === 'hbase') end.push('wait 1100ms');
          expect(runToTranscript(session, [...end, 'expect converged'])).not.toMatch(/✗|not settled/);
        },
      ),
      { numRuns: 40 },
    );
  });
});
