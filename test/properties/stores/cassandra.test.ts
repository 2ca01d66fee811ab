import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { checkOperations } from '../../../src/checkers/index.ts';
import { linearizable } from '../../../src/checkers/linearizable.ts';
import { areLwwRowsEqual, mergeLwwRows, newestTimestamp } from '../../../src/protocols/last-write-wins.ts';
import type { Session } from '../../../src/session/session.ts';
import { propertyRuns } from '../../harness/run-counts.ts';
import {
  anyOperationLine,
  anyScript,
  anySeed,
  executeLine,
  sessionFingerprint,
} from '../../harness/session-scripts.ts';
import {
  anyFault,
  anyNode,
  anyWait,
  healAndSettle,
  NODES,
  runLines,
  startCassandra,
  storedRow,
} from './cassandra-helpers.ts';

// Cassandra's guarantees under random faults. Each property has been confirmed to fail on a
// deliberately broken implementation.

const KEYS = ['x', 'y'] as const;
const anyLevel = fc.constantFrom('any', 'one', 'local_one', 'two', 'quorum', 'all');
const anyReadLevel = fc.constantFrom('one', 'quorum', 'all', 'serial');

const anyOperation = fc.oneof(
  fc
    .tuple(fc.constantFrom(...KEYS), anyNode, fc.integer({ min: 0, max: 99 }), anyLevel)
    .map(([k, n, v, l]) => `set ${k}@${n} v${v} level=${l}`),
  fc.tuple(fc.constantFrom(...KEYS), anyNode, anyReadLevel).map(([k, n, l]) => `read ${k}@${n} level=${l}`),
  fc.tuple(fc.constantFrom(...KEYS), anyNode, anyLevel).map(([k, n, l]) => `delete ${k}@${n} level=${l}`),
  // Small ranges produce ties in value and in timestamp.
  fc
    .tuple(fc.constantFrom(...KEYS), anyNode, fc.integer({ min: 0, max: 2 }), fc.integer({ min: 0, max: 2 }))
    .map(([k, n, v, t]) => `set ${k}@${n} t${v} ts=${9e14 + t}`),
  fc.tuple(anyNode, fc.integer({ min: 0, max: 2 })).map(([n, t]) => `delete x@${n} ts=${9e14 + t}`),
);

const anyRun = fc.array(
  fc.oneof(
    { weight: 6, arbitrary: anyOperation },
    { weight: 3, arbitrary: anyFault },
    { weight: 2, arbitrary: anyWait },
  ),
  { minLength: 3, maxLength: 20 },
);

describe('anti-entropy', () => {
  it('makes all replicas converge after heal and repair, following any faults', () => {
    fc.assert(
      fc.property(anySeed, anyRun, fc.array(anyNode, { maxLength: 1 }), (seed, lines, powerLosses) => {
        const session = startCassandra(seed, '');
        runLines(session, [...lines, ...powerLosses.map((n) => `powerloss ${n}`)]);
        healAndSettle(session);
        expect(runLines(session, ['repair'])).toMatchObject([{ outcome: 'ok' }]);
        for (const key of KEYS)
          for (const node of [1, 2])
            expect(areLwwRowsEqual(storedRow(session, 0, key), storedRow(session, node, key))).toBe(true);
        expect(runLines(session, ['expect converged'])).toMatchObject([{ held: true }]);
      }),
      propertyRuns(120),
    );
  });
});

describe('hinted handoff', () => {
  it('converges without repair if no coordinator loses its hints', () => {
    const partitionsOnly = fc.array(
      fc.oneof(
        anyOperation,
        anyNode.map((n) => `partition ${n}`),
        fc.constant('heal'),
        fc.constantFrom('wait 1s', 'wait 30s'),
      ),
      { minLength: 3, maxLength: 15 },
    );
    fc.assert(
      fc.property(anySeed, partitionsOnly, (seed, lines) => {
        const session = startCassandra(seed, '');
        runLines(session, lines);
        healAndSettle(session);
        expect(runLines(session, ['expect converged'])).toMatchObject([{ held: true }]);
      }),
      propertyRuns(120),
    );
  });
});

describe('cells', () => {
  it('never go backwards on any replica', () => {
    let changes = 0;
    fc.assert(
      fc.property(anySeed, anyRun, (seed, lines) => {
        const session = startCassandra(seed, '');
        for (const line of lines) {
          const before = NODES.map((_, node) => KEYS.map((key) => storedRow(session, node, key)));
          executeLine(session, line);
          NODES.forEach((_, node) => {
            KEYS.forEach((key, i) => {
              const old = before[node]?.[i];
              const now = storedRow(session, node, key);
              if (old === undefined) throw new Error('every node has every key');
              if (!areLwwRowsEqual(old, now)) changes++;
              // A replica's row subsumes its earlier state.
              expect(areLwwRowsEqual(mergeLwwRows(old, now), now) || newestTimestamp(now) > newestTimestamp(old)).toBe(
                true,
              );
              expect(newestTimestamp(now)).toBeGreaterThanOrEqual(newestTimestamp(old));
            });
          });
        }
      }),
      propertyRuns(120),
    );
    expect(changes).toBeGreaterThan(40);
  });
});

describe('an acknowledged write', () => {
  it('is stored on as many replicas as its consistency level requires', () => {
    // A restarted coordinator must not count late acknowledgements of an old write towards a new
    // one.
    const coordinatorRestart = fc
      .tuple(anyNode, anyNode, anyNode)
      .map(([slow, p, q]) => [
        `slow ${slow} 700ms`,
        `set x@${p} old &`,
        'wait 1ms',
        `crash ${p}`,
        `restart ${p}`,
        `partition ${q}`,
        `set x@${p} new level=quorum`,
      ]);
    const runs = fc
      .array(fc.oneof({ weight: 4, arbitrary: anyRun }, { weight: 1, arbitrary: coordinatorRestart }), {
        minLength: 1,
        maxLength: 3,
      })
      .map((parts) => parts.flat());
    const needed: Readonly<Record<string, number>> = { one: 1, local_one: 1, two: 2, quorum: 2, all: 3 };
    let writes = 0;
    fc.assert(
      fc.property(anySeed, runs, (seed, lines) => {
        const session = startCassandra(seed, '');
        for (const line of lines) {
          for (const row of runLines(session, [line])) {
            const ts = Number(/^ts (-?\d+)$/.exec(row.note ?? '')?.[1]);
            const need = needed[/level=(\w+)/.exec(row.command)?.[1] ?? ''];
            if (row.outcome !== 'ok' || row.key === undefined || Number.isNaN(ts) || need === undefined) continue;
            writes++;
            const { key } = row;
            expect(
              NODES.filter((_, node) => newestTimestamp(storedRow(session, node, key)) >= ts).length,
            ).toBeGreaterThanOrEqual(need);
          }
        }
      }),
      propertyRuns(150),
    );
    expect(writes).toBeGreaterThan(40);
  });
});

/** Values are unique, so a read's timestamp can be looked up on the replicas. */
function timestampOf(session: Session, value: string, seen: Map<string, number>): number {
  NODES.forEach((_, node) => {
    const row = storedRow(session, node, 'x');
    if (row.value !== null) seen.set(row.value, row.ts);
  });
  return seen.get(value) ?? Number.NaN;
}

describe('quorum reads with blocking read repair', () => {
  it('are monotonic, although writes at quorum may time out', () => {
    const read = anyNode.map((n) => `read x@${n} level=quorum`);
    // Write to one replica only, then read from random nodes over slow or lossy links, which would
    // expose non-monotonic reads.
    const partialWrite = fc
      .tuple(
        anyNode,
        anyNode,
        fc.constantFrom('one', 'quorum'),
        fc.array(fc.oneof(read, anyFault), { minLength: 2, maxLength: 4 }),
      )
      .map(([n, p, level, lines]) => [
        `partition ${n}`,
        `set x@${n} VALUE level=${level} timeout=1ms`,
        'heal',
        `delay ${n} ${p === n ? 'a' : p} 100ms`,
        'wait 250ms',
        ...lines,
      ]);
    const single = fc.oneof(
      {
        weight: 2,
        arbitrary: fc
          .tuple(anyNode, fc.constantFrom('one', 'quorum'))
          .map(([n, level]) => `set x@${n} VALUE level=${level}`),
      },
      { weight: 4, arbitrary: read },
      { weight: 2, arbitrary: anyFault },
      { weight: 1, arbitrary: anyWait },
    );
    const quorumRun = fc
      .array(
        fc.oneof(
          partialWrite,
          single.map((line) => [line]),
        ),
        { minLength: 3, maxLength: 12 },
      )
      .map((parts) => parts.flat());
    let reads = 0;
    fc.assert(
      fc.property(anySeed, quorumRun, (seed, lines) => {
        const session = startCassandra(seed, '');
        const seen = new Map<string, number>();
        let newest = Number.NEGATIVE_INFINITY;
        lines
          .filter((line) => !/^delay (.) \1 /.test(line))
          .forEach((line, i) => {
            for (const row of runLines(session, [line.replace('VALUE', `v${i}`)])) {
              if (row.kind !== 'read' || row.outcome !== 'ok') {
                timestampOf(session, '', seen);
                continue;
              }
              reads++;
              const ts = row.value === null ? Number.NEGATIVE_INFINITY : timestampOf(session, String(row.value), seen);
              expect(ts).toBeGreaterThanOrEqual(newest);
              newest = ts;
            }
          });
      }),
      propertyRuns(120),
    );
    expect(reads).toBeGreaterThan(60);
  });
});

describe('lightweight transactions', () => {
  const value = fc.integer({ min: 0, max: 3 }).map((n) => `v${n}`);
  const background = fc.constantFrom('', '', ' &');
  const transactions = fc.oneof(
    fc
      .tuple(anyNode, fc.oneof(value, fc.constant('none')), value, background)
      .map(([n, v, w, b]) => `cas x@${n} ${v} ${w}${b}`),
    fc.tuple(anyNode, background).map(([n, b]) => `read x@${n} level=serial${b}`),
  );
  // Interrupt a coordinator in the middle of Paxos. A round trip takes about 1 ms, and the proposal
  // is sent in the third.
  const interrupted = fc
    .tuple(
      transactions,
      fc.constantFrom('1ms', '2200us', '2500us', '2800us', '3200us'),
      anyNode,
      anyNode,
      transactions,
      transactions,
    )
    .map(([first, after, n, p, second, third]) => [
      first.endsWith('&') ? first : `${first} &`,
      `wait ${after}`,
      n === p ? `crash ${n}` : after === '2500us' ? `crash ${n}; restart; partition ${p}` : `cut ${n} -> ${p}`,
      second,
      'heal',
      'wait 300ms',
      third,
    ]);
  // A second `cas` starts while the first is being decided. The first coordinator may pause, and
  // the other nodes may restart.
  const competingCas = fc
    .tuple(
      anyNode,
      anyNode,
      fc.integer({ min: 18, max: 36 }),
      fc.constantFrom('', 'freeze', 'forget'),
      value,
      value,
      value,
    )
    .map(([n, p, tenths, fault, v, w, u]) => [
      `cas x@${n} none ${v}`,
      'read x level=serial',
      `cas x@${n} ${v} ${w} &`,
      `wait ${tenths * 100}us`,
      ...(fault === '' ? [] : [`pause ${n} 50ms`]),
      ...(fault === 'forget'
        ? NODES.filter((other) => other !== n).flatMap((other) => [`crash ${other}`, `restart ${other}`])
        : []),
      `cas x@${p} ${v} ${u}`,
      'wait',
      'wait 1s',
      'read x level=serial',
    ]);
  it('make a key linearizable, if all access to it goes through them', () => {
    let operations = 0;
    const single = fc.oneof(
      { weight: 6, arbitrary: transactions },
      { weight: 3, arbitrary: anyFault },
      { weight: 1, arbitrary: anyWait },
    );
    const runs = fc.array(
      fc.oneof(
        { weight: 3, arbitrary: single.map((line) => [line]) },
        { weight: 1, arbitrary: interrupted },
        { weight: 1, arbitrary: competingCas },
      ),
      { minLength: 3, maxLength: 12 },
    );
    fc.assert(
      fc.property(anySeed, runs, (seed, lines) => {
        const session = startCassandra(seed, '');
        runLines(session, lines.flat());
        healAndSettle(session);
        runLines(
          session,
          NODES.map((n) => `read x@${n} level=serial`),
        );
        const history = session.operations();
        operations += history.length;
        expect(checkOperations(linearizable, history, { steps: 5_000_000 })).toMatchObject({ valid: true });
      }),
      propertyRuns(120),
    );
    expect(operations).toBeGreaterThan(160);
  });

  it('survive power loss with commitlog_sync=batch', () => {
    const powerLosses = fc.oneof(
      anyFault,
      anyNode.map((n) => `powerloss ${n}`),
      fc.constant('powerloss a; powerloss b; powerloss c; restart'),
    );
    const runs = fc.array(fc.oneof({ weight: 5, arbitrary: transactions }, { weight: 3, arbitrary: powerLosses }), {
      minLength: 3,
      maxLength: 14,
    });
    fc.assert(
      fc.property(anySeed, runs, (seed, lines) => {
        const session = startCassandra(seed, 'commitlog_sync=batch');
        runLines(session, lines);
        healAndSettle(session);
        runLines(
          session,
          NODES.map((n) => `read x@${n} level=serial`),
        );
        expect(checkOperations(linearizable, session.operations(), { steps: 5_000_000 })).toMatchObject({
          valid: true,
        });
      }),
      propertyRuns(80),
    );
  });
});

describe('an idle cluster', () => {
  it('is the same after one long wait and after many short ones', () => {
    fc.assert(
      fc.property(anySeed, fc.array(fc.oneof(anyOperationLine, anyFault), { maxLength: 6 }), (seed, lines) => {
        const skipped = startCassandra(seed, '');
        const stepped = startCassandra(seed, '');
        for (const session of [skipped, stepped]) runLines(session, [...lines, 'wait']);
        runLines(skipped, ['wait 600s']);
        // Idle time is never skipped in a wait this short.
        for (let i = 0; i < 20; i++) runLines(stepped, ['wait 30s']);
        expect(sessionFingerprint(skipped)).toBe(sessionFingerprint(stepped));
      }),
      propertyRuns(40),
    );
  });
});

describe('any script', () => {
  it('ends every operation as ok, fail or unknown, without an internal error', () => {
    fc.assert(
      fc.property(anySeed, anyScript, (seed, lines) => {
        const session = startCassandra(seed, 'level=quorum');
        runLines(session, [...lines, 'wait']);
        for (const row of session.state.results.map.values()) expect(['ok', 'fail', 'unknown']).toContain(row.outcome);
      }),
      propertyRuns(60),
    );
  });
});
