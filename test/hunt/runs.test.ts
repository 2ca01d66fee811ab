import { describe, expect, it } from 'vitest';
import { expectationEvaluator } from '../../src/commands/hunt/expectations.ts';
import { SeededRandom } from '../../src/core/random.ts';
import { RandomSchedule } from '../../src/hunt/random-fault-schedule.ts';
import { counterexampleScript, replayTrial, runRandomTrial } from '../../src/hunt/run-trials.ts';
import { shrink } from '../../src/hunt/shrink.ts';
import { simplerCommands, withoutNode, withReadableValues } from '../../src/hunt/simplify-script.ts';
import { sampleProfile } from '../../src/hunt/swarm-testing-profile.ts';
import { formatExactDuration, Trial } from '../../src/hunt/trial.ts';
import { RunMonitor } from '../../src/hunt/violation-monitor.ts';
import { formatUseCommand } from '../../src/session/script.ts';
import { createHunt, findFirstViolation, replayCounterexample, runInSession } from './helpers.ts';

/** Executes one random schedule and returns its trial, regardless of the outcome. */
function playRandomTrial(cluster: string, property: string, run: number): Trial {
  const hunt = createHunt(property, cluster);
  const random = new SeededRandom(1, 'hunt', run);
  const setup = { ...(hunt.clusters.setups[0] as (typeof hunt.clusters.setups)[number]), seed: random.uint32() };
  const trial = new Trial(hunt.statementCache, setup, 40_000);
  for (const _ of new RandomSchedule(
    trial,
    random,
    sampleProfile(random, setup, hunt.bounds, 'mostly'),
    new RunMonitor(hunt.goal, expectationEvaluator),
    20_000_000,
  ).run());
  return trial;
}

describe('a hunt run', () => {
  // Omitting replies, the timeline and undo, and waiting event by event, must not change behaviour.
  for (const [cluster, property] of [
    ['etcd', 'not linearizable'],
    ['etcd', 'two leaders'],
    ['cassandra level=quorum', 'stale read'],
  ] as const) {
    it(`${property} on ${cluster}: matches a real session to the microsecond`, () => {
      let operations = 0;
      for (let run = 0; run < 8; run++) {
        const trial = playRandomTrial(cluster, property, run);
        const { session } = runInSession([formatUseCommand(trial.setup), ...trial.lines]);
        // A trial does not look for agreed values.
        expect(session.state.history.items.map(({ agreed, ...operation }) => operation)).toEqual(
          trial.state.history.items,
        );
        expect([...session.state.results.map.values()].map((row) => row.stale)).toEqual(
          [...trial.state.results.map.values()].map((row) => row.stale),
        );
        expect([session.nowUs, session.state.world.events]).toEqual([
          trial.state.world.nowUs,
          trial.state.world.events,
        ]);
        operations += trial.state.history.items.length;
      }
      expect(operations).toBeGreaterThan(25);
    });
  }

  it.each([
    ['cassandra level=ANY', /read [xy] level=ONE/],
    ['cassandra cl=any', /read [xy] level=ONE/],
    ['redis cluster-enabled=true', /^failover @[a-c] takeover=true$/],
    ['redis cluster=yes nodes=6', /^failover @[a-f] takeover=true$/],
  ])('on %s has only commands that the cluster accepts', (cluster, adapted) => {
    const hunt = createHunt('lost write', cluster);
    const runs = Array.from({ length: 15 }, (_, run) => run);
    expect(runs.filter((run) => runRandomTrial(hunt, run).inconclusive)).toEqual([]);
    const lines = runs.flatMap((run) => playRandomTrial(cluster, 'lost write', run).lines);
    expect(lines).toContainEqual(expect.stringMatching(adapted));
  });

  it('depends only on the seed and the run number', () => {
    const script = (seed: number, run: number, before: readonly number[]): unknown => {
      const hunt = createHunt('not linearizable', 'etcd bug=local-read', { seed });
      for (const other of before) runRandomTrial(hunt, other);
      const { found, ...totals } = runRandomTrial(hunt, run);
      return [totals, found === undefined ? undefined : counterexampleScript(found)];
    };
    for (const run of [0, 3, 23]) {
      expect(script(1, run, [5, 9, 2])).toEqual(script(1, run, []));
      expect(script(2, run, [])).not.toEqual(script(1, run, []));
      expect(script(1, run + 1, [])).not.toEqual(script(1, run, []));
    }
  });
});

describe('waiting for a leader change', () => {
  it('ends at the exact microsecond of the change', () => {
    const hunt = createHunt('two leaders');
    const setup = { ...(hunt.clusters.setups[0] as (typeof hunt.clusters.setups)[number]), seed: 7 };
    const trial = new Trial(hunt.statementCache, setup, 40_000);
    trial.execute('partition a');
    const change = trial.waitForChange('leader', () => false);
    const newLeader = change === 'budget-exhausted' ? undefined : change.nodeId;
    expect([1, 2]).toContain(newLeader);
    const [us] = trial.durationsUs.slice(-1) as [number];
    const leads = (waited: number): boolean => {
      const other = new Trial(hunt.statementCache, setup, 40_000);
      other.execute('partition a');
      other.execute(`wait ${formatExactDuration(waited)}`);
      return other.leaderTerm(newLeader as number) > 0;
    };
    expect([leads(us - 1), leads(us)]).toEqual([false, true]);
  });

  it('records no line if no time passes', () => {
    const hunt = createHunt('two leaders');
    const setup = { ...(hunt.clusters.setups[0] as (typeof hunt.clusters.setups)[number]), seed: 7 };
    const trial = new Trial(hunt.statementCache, setup, 40_000);
    trial.waitForChange('leader', () => true);
    expect([trial.lines, trial.n]).toEqual([[], 1]);
  });
});

describe('a counterexample', () => {
  const cases = [
    ['stale read', 'etcd bug=local-read', 400],
    ['not linearizable', 'etcd bug=skip-log-check', 400],
    ['two leaders', 'etcd bug=vote-twice', 400],
    ['lost write', 'cassandra', 400],
    ['expect not stale', 'cassandra', 100],
    ['diverged', 'cassandra', 100],
  ] as const;
  for (const [property, cluster, runs] of cases) {
    it(`${property} on ${cluster}: reproduces before and after shrinking`, () => {
      const hunt = createHunt(property, cluster);
      const { found } = findFirstViolation(hunt, runs);
      expect(replayCounterexample(hunt, found)?.lines).toEqual(found.lines);
      const steps = shrink(hunt, found);
      let step = steps.next();
      while (step.done !== true) step = steps.next();
      const small = step.value.found;
      expect(small.lines.length).toBeLessThanOrEqual(found.lines.length);
      expect(small.lines.length).toBeLessThan(20);
      // No single line can be left out.
      for (const i of small.lines.keys())
        expect(replayCounterexample(hunt, { ...small, lines: small.lines.toSpliced(i, 1) })).toBeUndefined();
      expect(replayCounterexample(hunt, small)?.reason).toBe(small.reason);
      const { session, replies } = runInSession(counterexampleScript(small));
      const last = replies.at(-1)?.rows.at(-1);
      if (property === 'expect not stale') expect(last).toMatchObject({ held: false });
      else if (property !== 'two leaders') expect(last).toMatchObject({ held: true });
      else
        expect(hasTwoLeadersInOneTerm(replies.flatMap(({ rows }) => rows.flatMap(({ nodes }) => nodes ?? [])))).toBe(
          true,
        );
      expect(session.system).toBe(cluster.split(' ')[0]);
    });
  }

  it.each([
    ['cassandra level=ANY', 'powerloss'],
    ['redis cluster-enabled=true nodes=6', 'failover'],
  ] as const)('shows a lost write on %s after a %s', (cluster, fault) => {
    const { found } = findFirstViolation(createHunt('lost write', cluster, { faults: [fault] }), 100);
    expect(runInSession(counterexampleScript(found)).replies.at(-1)?.rows.at(-1)?.held).toBe(true);
  });

  it('is not found in a correct system', () => {
    for (const property of ['not linearizable', 'two leaders', 'diverged', 'lost write']) {
      const hunt = createHunt(property, 'etcd', { faults: ['partition', 'crash', 'powerloss', 'pause'] });
      for (let run = 0; run < 20; run++) expect(runRandomTrial(hunt, run).found).toBeUndefined();
    }
  });
});

describe('goals that require a healthy, quiescent cluster', () => {
  const violates = (property: string, cluster: string, lines: readonly string[]): boolean => {
    const hunt = createHunt(property, cluster);
    return (
      replayTrial(hunt, { ...(hunt.clusters.setups[0] as (typeof hunt.clusters.setups)[number]), seed: 1 }, lines)
        .found !== undefined
    );
  };

  it('a missing write counts as lost only after settling', () => {
    const early = ['set x v1 @b &', 'wait 400us', 'read x'];
    expect(violates('stale read', 'cassandra', early)).toBe(true);
    expect(violates('lost write', 'cassandra', early)).toBe(false);
    const lost = ['set x v1', 'powerloss a b c', 'restart', 'settle', 'read x'];
    expect(violates('lost write', 'cassandra', lost)).toBe(true);
    expect(violates('lost write', 'cassandra', lost.toSpliced(3, 1))).toBe(false);
  });

  it.each([
    ['a', { 'not convergence': true, 'not no-lost-write': false }],
    ['a b c', { 'not convergence': false, 'not no-lost-write': true }],
  ])('the nodes decide the eventual models after a power loss on %s', (nodes, expected) => {
    for (const [goal, isViolated] of Object.entries(expected)) {
      expect(violates(goal, 'cassandra', ['set x v1 @b &', 'wait 400us', 'read x @b', 'read x'])).toBe(false);
      const script = ['set x v1', `powerloss ${nodes}`, 'restart', 'settle', 'read x'];
      expect(violates(goal, 'cassandra', script), goal).toBe(isViolated);
    }
  });

  it('a stale read in a minority partition is no lost write', () => {
    const stale = ['partition a', 'wait 15s', 'partition a c', 'set x apple', 'read x @b'];
    expect(violates('not no-lost-write', 'mongodb', stale)).toBe(false);
  });

  it('differing replicas count as diverged only after settling', () => {
    expect(violates('diverged', 'cassandra', ['set x v1', 'powerloss c', 'restart', 'settle'])).toBe(true);
    expect(violates('diverged', 'cassandra', ['set x v1', 'powerloss c', 'restart'])).toBe(false);
    expect(violates('diverged', 'etcd', ['set x v1 &', 'wait 2ms'])).toBe(false);
    expect(violates('diverged', 'etcd', ['partition c', 'set x v1', 'wait 5s'])).toBe(false);
  });
});

/** True if the snapshots show two different leaders for the same term. */
function hasTwoLeadersInOneTerm(snapshots: readonly unknown[]): boolean {
  const leadersByTerm = new Map<number, Set<string>>();
  for (const nodes of snapshots) {
    for (const [name, state] of Object.entries(
      nodes as Record<string, { readonly role: string; readonly term: number }>,
    )) {
      if (state.role === 'leader')
        leadersByTerm.set(state.term, (leadersByTerm.get(state.term) ?? new Set()).add(name));
    }
  }
  return [...leadersByTerm.values()].some((names) => names.size > 1);
}

describe('shrinking', () => {
  it('removes unnecessary lines and gives values readable names', () => {
    const hunt = createHunt('stale read', 'etcd bug=local-read');
    const [setup] = hunt.clusters.setups;
    const lines = [
      'set y v9',
      'crash c',
      'restart c',
      'wait 200ms',
      'partition c',
      'ann: read y',
      'set x v1 @b',
      'delay a b 3ms',
      'wait 2ms',
      'read x @c',
      'heal',
    ];
    const found = replayCounterexample(hunt, {
      setup: { ...(setup as NonNullable<typeof setup>), seed: 77 },
      lines,
      durationsUs: [],
      ending: [],
      reason: '',
    });
    const steps = shrink(hunt, found as NonNullable<typeof found>);
    let step = steps.next();
    while (step.done !== true) step = steps.next();
    expect(counterexampleScript(step.value.found)).toEqual([
      'use etcd a b c bug=local-read seed=1',
      'partition c',
      'set x apple',
      'read x @c',
      'expect stale',
    ]);
  });

  it('proposes simpler variants of a line', () => {
    expect(simplerCommands('ann: cas x v1 v2 @b &')).toEqual([
      'cas x v1 v2 @b &',
      'ann: cas x v1 v2 @b',
      'ann: cas x v1 v2 &',
    ]);
    expect(simplerCommands('cas x v1 v2')).toEqual(['set x v2']);
    expect(simplerCommands('partition a b')).toEqual(['partition b', 'partition a']);
    expect(simplerCommands('wait 3ms')).toEqual(['wait 1ms', 'wait 2ms', 'wait 5ms']);
    expect(simplerCommands('loss a -> b 50%')).toEqual(['cut a -> b', 'loss a b 50%']);
    expect(simplerCommands('set x apple')).toEqual([]);
  });

  it('removes a node and renames the later ones', () => {
    const nodes = ['a', 'b', 'c', 'd'];
    expect(withoutNode(['set x v1 @b', 'partition a b | c d', 'read x @d', 'crash b'], nodes, 1)).toEqual([
      'set x v1',
      'partition a | b c',
      'read x @c',
      'crash',
    ]);
  });

  it('renames values only if there are enough readable names', () => {
    expect(withReadableValues(['set x v7', 'cas x v7 v2', 'read x'])).toEqual([
      'set x apple',
      'cas x apple banana',
      'read x',
    ]);
    expect(withReadableValues(['read x'])).toBeUndefined();
    expect(withReadableValues(Array.from({ length: 13 }, (_, i) => `set x v${i}`))).toBeUndefined();
  });
});
