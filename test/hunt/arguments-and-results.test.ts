import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseHuntBounds } from '../../src/commands/hunt/hunt.ts';
import { isProblem } from '../../src/core/problem.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { parseFaultKinds } from '../../src/hunt/fault-kinds.ts';
import { describeHunt, describeSearchEffort, wrapAsComment } from '../../src/hunt/report.ts';
import { type RunOrError, RunResultCollector } from '../../src/hunt/result-collector.ts';
import { runHunt } from '../../src/hunt/search.ts';
import { DEFAULT_HUNT_LIMITS } from '../../src/hunt/search-limits.ts';
import { createHunt, tryCreateHunt } from './helpers.ts';

describe('hunt arguments', () => {
  it.each([
    ['stale read', 'etcd', 'stale read'],
    ['  Stale   Reads ', 'etcd', 'stale read'],
    ['two leaders', 'etcd pre-vote=false', 'two leaders'],
    ['not atomic', 'cassandra', 'not atomic'],
    ['expect not  stale', 'cassandra level=one', 'expect not stale'],
    ['diverged', 'etcd a b', 'diverged'],
  ])('accepts %s on %s', (input, cluster, canonical) => {
    const hunt = tryCreateHunt(input, cluster);
    expect(isProblem(hunt) ? hunt.toString() : hunt.goal.label).toBe(canonical);
  });

  it.each([
    ['stale raed', 'etcd', /did you mean stale read/],
    ['linearizable', 'etcd', /did you mean not linearizable/],
    ['not linearizabel', 'etcd', /did you mean not linearizable/],
    ['not serializable', 'etcd', /hunt uses registers/],
    ['two leaders', 'cassandra', /has no leader/],
    ['two leaders', 'etcd a', /at least two nodes/],
    ['diverged', 'etcd nodes=1', /at least two nodes/],
    ['expect leader a', 'cassandra', /has no leader/],
    ['expect x@z = 1', 'etcd', /no node "z"/],
    ['expect', 'etcd', /there is no property/],
    ['expect took', 'etcd', /./],
    ['', 'etcd', /needs a property/],
    ['stale read', 'etcd seed=7', /chooses the seed/],
    ['stale read', 'etdc', /did you mean etcd/],
    ['stale read', 'etcd; crash a', /exactly one system/],
    ['stale read', 'etcd read=fast', /read cannot be/],
  ])('rejects %s on %s', (input, cluster, message) => {
    expect(String(tryCreateHunt(input, cluster))).toMatch(message);
  });

  it('varies the cluster size only if the user did not fix it', () => {
    const sizes = (cluster: string): readonly number[] => {
      const hunt = tryCreateHunt('stale read', cluster);
      return isProblem(hunt) ? [] : hunt.clusters.setups.map(({ nodes }) => nodes.length);
    };
    expect(sizes('etcd')).toEqual([3, 4, 5]);
    expect(sizes('etcd read=lease')).toEqual([3, 4, 5]);
    expect(sizes('etcd a b c')).toEqual([3]);
    expect(sizes('etcd nodes=4')).toEqual([4]);
    expect(sizes('etcd leader=b')).toEqual([3]);
  });

  it('omits default nodes from the description', () => {
    const request = (cluster: string): string => {
      const hunt = tryCreateHunt('stale read', cluster);
      return isProblem(hunt) ? '' : describeHunt(hunt);
    };
    expect(request('etcd read=lease')).toBe('stale read on etcd read=lease');
    expect(request('etcd b c d')).toBe('stale read on etcd b c d');
    expect(request('etcd nodes=40 read=lease')).toBe('stale read on etcd nodes=40 read=lease');
  });
});

describe('fault lists', () => {
  it.each([
    ['crash,partition', 'partition crash'],
    ['ALL', 'partition cut delay loss crash powerloss pause slow skew drift failover'],
    ['clocks, loss', 'loss skew drift'],
    ['none', ''],
  ])('parses %s', (input, kinds) => {
    const faults = parseFaultKinds(input);
    expect(isProblem(faults) ? faults.toString() : faults.join(' ')).toBe(kinds);
  });

  it.each([
    ['crsh', /did you mean crash/],
    ['none,crash', /cannot be combined/],
    [',', /no fault is named/],
    ['constructor', /there is no fault "constructor"/],
    ['crash,__proto__', /there is no fault "__proto__"/],
  ])('rejects %s', (input, message) => {
    expect(String(parseFaultKinds(input))).toMatch(message);
  });
});

describe('hunt results', () => {
  const makeResult = (overrides: Partial<Extract<RunOrError, { events: number }>> = {}): RunOrError => ({
    events: 10,
    us: 5,
    operations: 2,
    faults: 1,
    inconclusive: undefined,
    found: undefined,
    ...overrides,
  });
  const found = { setup: {} as never, lines: [], durationsUs: [], ending: [], reason: '' };

  it('do not depend on the order in which batches arrive', () => {
    const result = fc.constantFrom<RunOrError>(
      makeResult(),
      makeResult(),
      makeResult({ inconclusive: 'budget-exhausted' }),
      makeResult({ inconclusive: 'refused' }),
      makeResult(),
      makeResult({ found }),
      { error: 'a bug' },
    );
    fc.assert(
      fc.property(
        fc.array(fc.array(result, { minLength: 1, maxLength: 4 }), { maxLength: 8 }),
        fc.nat(200),
        fc.nat(40320),
        (blocks, events, order) => {
          const bounds = { ...DEFAULT_HUNT_LIMITS, runs: 12, events: events + 1 };
          const starts = blocks.map((_, i) => blocks.slice(0, i).flat().length);
          const inOrder = new RunResultCollector(bounds);
          for (const [i, block] of blocks.entries()) inOrder.add(starts[i] as number, block);
          const shuffled = new RunResultCollector(bounds);
          const left = blocks.map((_, i) => i);
          for (let k = order; left.length > 0; k = Math.floor(k / 2) + 1) {
            const [i] = left.splice(k % left.length, 1) as [number];
            shuffled.add(starts[i] as number, blocks[i] as RunOrError[]);
          }
          expect(shuffled.end).toEqual(inOrder.end);
          expect(shuffled.tally).toEqual(inOrder.tally);
        },
      ),
      { numRuns: 300, seed: 1 },
    );
  });

  it('end at the lowest-numbered run that stops the hunt', () => {
    const results = new RunResultCollector({ ...DEFAULT_HUNT_LIMITS, runs: 5 });
    results.add(2, [makeResult({ found })]);
    expect(results.end).toBeUndefined();
    results.add(0, [makeResult(), { error: 'a bug' }]);
    expect(results.end).toEqual({ kind: 'broken', at: 2, error: 'a bug' });
    const exhausted = new RunResultCollector({ ...DEFAULT_HUNT_LIMITS, runs: 5, events: 15 });
    exhausted.add(0, [makeResult(), makeResult(), makeResult({ found })]);
    expect([exhausted.end, exhausted.tally.runs]).toEqual([{ kind: 'none', because: 'events' }, 2]);
  });

  it('wrap long explanations into comment lines', () => {
    const sentence =
      '#11, the last read, found no value although #5 had written apple earlier; no final read reflects that write or a later one';
    const lines = wrapAsComment(sentence);
    expect(lines.length).toBe(2);
    expect(lines.every((line) => line.startsWith('# ') && line.length <= 78)).toBe(true);
    expect(lines.map((line) => line.slice(2)).join(' ')).toBe(sentence);
    expect(wrapAsComment('x'.repeat(100))).toEqual([`# ${'x'.repeat(100)}`]);
  });

  it('summarize the search effort', () => {
    const hunt = tryCreateHunt('stale read', 'etcd', { faults: [] });
    const tally = {
      runs: 40_000,
      events: 12_345_678,
      us: 3_600_000_000,
      operations: 1,
      faults: 0,
      inconclusive: { 'budget-exhausted': 2, refused: 0, unchecked: 0 },
    };
    expect(isProblem(hunt) ? '' : describeSearchEffort(hunt, tally)).toBe(
      'tried with seed 1: 1 operation, no faults, 12,345,678 events, 1 h of virtual time; 2 runs exceeded 40,000 events and were inconclusive',
    );
  });

  it('blame the event limit only for the runs that reached it', () => {
    // This cluster rejects every `cas`.
    const hunt = createHunt('diverged', 'cassandra commit-level=SERIAL', { runs: 10, faults: [] });
    const { tally } = runToCompletion(runHunt(hunt));
    expect(tally.inconclusive.refused).toBeGreaterThan(1);
    const rejections = `${tally.inconclusive.refused} runs ended at a command that the cluster rejects and were inconclusive`;
    expect(describeSearchEffort(hunt, tally).split('; ').slice(1)).toEqual([rejections]);

    const withLongRun = { ...tally, inconclusive: { ...tally.inconclusive, 'budget-exhausted': 1 } };
    expect(describeSearchEffort(hunt, withLongRun).split('; ').slice(1)).toEqual([
      '1 run exceeded 40,000 events and was inconclusive',
      rejections,
    ]);
  });
});

describe('hunt limits', () => {
  it('are parsed from options', () => {
    expect(parseHuntBounds({ runs: '7', seed: '0', ops: '3', faults: 'none', time: '2s', events: '99' })).toEqual({
      runs: 7,
      seed: 0,
      operations: 3,
      faults: [],
      timeUs: 2_000_000,
      events: 99,
    });
  });

  it.each([
    ['runs', '0', /from 1 to/],
    ['runs', '1e3', /whole number/],
    ['ops', 'many', /--ops: "many"/],
    ['ops', '201', /from 1 to 200/],
    ['time', '5', /--time: "5" is not a duration/],
    ['time', '0s', /at least 1ms/],
    ['seed', '-1', /--seed/],
    ['seed', '4294967296', /--seed/],
    ['events', '', /--events/],
    ['faults', 'crsh', /--faults: .* did you mean crash/],
  ] as const)('rejects --%s %s', (option, value, message) => {
    expect(String(parseHuntBounds({ [option]: value }, '--'))).toMatch(message);
  });
});
