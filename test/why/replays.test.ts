import { describe, expect, it, vi } from 'vitest';
import { openSession } from '../../src/commands/index.ts';
import { World } from '../../src/sim/world.ts';
import { executeVerbatim } from '../harness/session-scripts.ts';

function explain(script: string, n?: number) {
  return executeVerbatim(openSession(), `use ${script}; why ${n ?? ''}`)
    .at(-1)
    .rows.at(-1).explanation;
}

/** Returns the summary of `why`, and the events that it simulated on all copies of the cluster. */
function countEvents(script: string): { summary: string; events: number; runEvents: number } {
  const session = openSession();
  let events = 0;
  const { run } = World.prototype;
  const spy = vi.spyOn(World.prototype, 'run').mockImplementation(function (this: World, ...args) {
    const before = this.events;
    const stop = run.apply(this, args);
    events += this.events - before;
    spy.mockClear();
    return stop;
  });
  try {
    executeVerbatim(session, `use ${script}`);
    const runEvents = events;
    const { summary } = executeVerbatim(session, 'why')[0].rows.at(-1).explanation;
    return { summary, events: events - runEvents, runEvents };
  } finally {
    spy.mockRestore();
  }
}

describe('the replays of why', () => {
  it.each([
    [
      'a fault that the request never met',
      'hbase; set x 1; crash master; crash a; read x@b & wait 1m',
      5,
      /`crash a`.*`crash master`/,
    ],
    [
      'a setting',
      'postgresql synchronous_standby_names=b; crash b; set x 1',
      3,
      /`crash b`.* Without `synchronous_standby_names=b`/,
    ],
    [
      'both of two sufficient faults',
      'cassandra; pause b; pause c; set x 1 @a cl=all & wait 1s',
      4,
      /`pause b`.*`pause c`/,
    ],
  ])('name %s for a pending operation', (_, script, n, expected) => {
    expect(explain(script, n).summary).toMatch(expected);
  });

  it('blame no fault for an operation that has only just begun', () => {
    expect(explain('etcd; crash c; set x 1 & wait 100us', 3).summary).not.toContain('command 2');
  });

  it('name each of two promotions that together break replication', () => {
    const { summary } = explain(
      'postgresql timeout=3s; set x@a v1; crash a; promote b; promote c; set x@b v2; set x@c v3; follow c b; wait 8s; set x@b v4; wait 3s; read x@c',
    );
    expect(summary).toContain(
      'Without `promote c` (command 5), the read is not stale. Another cause: `promote b` (command 4).',
    );
    expect(summary).not.toContain('not acknowledged');
  });

  it.each([
    ['couchdb cluster=true; partition a; set x 1 @a w=3', 'cluster='],
    ['redis sentinel=true; set x 1; partition a; ana@a: set x 2; wait 1m; heal; settle; read x', 'sentinel='],
    ['cassandra nodes=6 dc="a b c | d e f" rf=3; crash d e f; wait 1m; read x@a level=quorum', 'dc='],
  ])('do not blame the topology: %s', (script, setting) => {
    const { summary } = explain(script);
    expect(summary).toMatch(/`(partition|crash) [a-f ]+` \(command/);
    expect(summary).not.toContain(setting);
  });

  it("name the cluster's client timeout only if the operation needed more time", () => {
    expect(explain('etcd timeout=100ms; slow a 200ms; set x 1').summary).toContain('`timeout=100ms`');
    expect(explain('etcd timeout=100ms; partition a; set x 1').summary).not.toContain('`timeout=100ms`');
  });

  it.each([
    ['a wait', 'hbase; set x 1; powerloss a; read x consistency=timeline; read x', 'timeline'],
    ['an outage', 'hbase; set x 1; powerloss a; set y 1 timeout=1s; set x 2 timeout=30s', '`timeout=1s`'],
    [
      'a lag',
      'etcd; set x 1; delay a -> c 2s; set x 2; set y 1 @c timeout=1ms; read x @c level=serializable',
      '`timeout=1ms`',
    ],
  ])('do not blame an option without which another command would sit out %s', (_, script, setting) => {
    const { summary } = explain(script);
    expect(summary).toContain('(command 3)');
    expect(summary).not.toContain(setting);
  });

  it.each([
    [
      'the value written',
      'kubernetes; apply web; wait 10s; slow disk cp1 10s; apply web image=v2 @cp1',
      5,
      'Without `image',
    ],
    [
      'a command that only let time pass',
      'mysql rpl_semi_sync_source_enabled=ON rpl_semi_sync_source_timeout=86400000; partition a; set x 1; cancel 3; config rpl_semi_sync_source_enabled=OFF; wait',
      3,
      'command 4',
    ],
  ])('do not blame %s', (_, script, n, blamed) => {
    expect(explain(script, n).summary).not.toContain(blamed);
  });

  it('count an unacknowledged write as better only for a setting that decides its acknowledgement', () => {
    expect(explain('mongodb; set x 1; partition a; set x 2 w=1; wait 1m; heal; settle', 4).summary).toContain('`w=1`');
    expect(explain('postgresql; set x 1; promote c; set x 2 @c; read x @a').summary).not.toContain('not acknowledged');
  });

  it('do not repeat the timeouts of other operations', () => {
    const { events, runEvents } = countEvents(
      `kubernetes timeout=2s; partition cp1; ${'get pods @cp1; '.repeat(20)} get pods @cp1`,
    );
    expect(events).toBeLessThan(4 * runEvents);
  });

  it('do not wait out longer timeouts in a cluster that has settled', () => {
    const { events, runEvents } = countEvents(
      'kubernetes; apply db kind=StatefulSet; wait 10s; powerloss n1; wait 1h; delete pod db-0 wait=true wait-timeout=1m',
    );
    expect(events).toBeLessThan(2 * runEvents);
  });

  it('stop trying remedies at the limit, and say so', () => {
    // With drift, no time can be skipped, so every retry that blocks is simulated for an hour.
    const { summary, events, runEvents } = countEvents(
      'mongodb nodes=7; drift g 1.01x; crash b; slow disk b 2h; set x 1 w=7',
    );
    expect(summary).toContain('The replay limit was reached, so remedies may be missing.');
    // The trace repeats the run, and the causes and the remedies each have their own limit.
    expect(events).toBeLessThanOrEqual(runEvents + 100_000 + 200_000);
  });

  it('do not mention the limit if every trial ended', () => {
    expect(explain('etcd; partition a; set x 1').summary).not.toContain('limit');
  });
});
