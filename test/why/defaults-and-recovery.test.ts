import { describe, expect, it } from 'vitest';
import { openSession } from '../../src/commands/index.ts';
import { faultIntervalsOf } from '../../src/session/fault-intervals.ts';
import { executeVerbatim } from '../harness/session-scripts.ts';
import { systems } from '../harness/systems.ts';
import { why } from './why-text.ts';

describe('the defaults that why names', () => {
  it.each(systems)('refer to options, rules and verbs of $name', ({ notableDefaults = [], options, rules, verbs }) => {
    const unknown = notableDefaults.flatMap((notable) => [
      ...[notable.option, ...(notable.unless ?? [])].filter((name) => !options.some((spec) => spec.name === name)),
      ...notable.rules.filter((id) => !rules.some((rule) => rule.id === id)),
      ...(notable.verbs ?? []).filter((verb) => !verbs.includes(verb)),
    ]);
    expect(unknown).toEqual([]);
    const unset = notableDefaults.filter(
      ({ option }) => options.find(({ name }) => name === option)?.default === undefined,
    );
    expect(unset.filter(({ consequence }) => consequence === undefined)).toEqual([]);
  });

  it.each([
    ['etcd; set x 1; partition a; read x@b', '`election-timeout=1s`'],
    ['cassandra; partition a; set x 1 @a level=QUORUM', '`write_request_timeout=2s`'],
    ['cassandra; partition a; add n 1 @a level=QUORUM', '`counter_write_request_timeout=5s`'],
    ['zookeeper; partition c; wait 30s; read x@c', '`readonlymode.enabled=false`'],
    ['zookeeper; ana@a: lock l; partition ana; wait 50s; ben@b: lock l', '`session=30s`'],
    ['postgresql synchronous_standby_names=b; crash b; set x 1', 'the client waits indefinitely'],
    ['postgresql; begin; read x', '`isolation=read-committed`'],
    ['mysql rpl_semi_sync_source_enabled=ON; crash b c; set x 1', '`rpl_semi_sync_source_timeout=10000`'],
    ['mongodb arbiter=c; crash b; set x 1 w=majority', '`wtimeout` is not set by default'],
    ['redis; crash a; set x 1', '`sentinel=false`'],
    ['redis; set x 1; crash a; restart a; settle; read x', '`appendonly` is not set by default'],
    ['riak; partition a; ana@a: set x 1; ben@b: set x 2; heal; settle; read x', '`allow_mult=true`'],
    ['kafka; crash b c; wait 30s; append log x', '`min.insync.replicas=1`'],
    ['hbase; set x 1; powerloss a; read x', '`zookeeper.session.timeout=90000`'],
    ['kubernetes; apply web replicas=3; settle; partition n1; wait 7m', '`default-unreachable-toleration-seconds=300`'],
  ])('after %s include %s', (script, expected) => {
    expect(why(script)).toContain(expected);
  });

  it.each([
    'cassandra write_request_timeout=1s; partition a; set x 1 @a level=QUORUM',
    'kafka; config min.insync.replicas=2; crash b c; wait 30s; append log x',
    'mongodb arbiter=c; crash b; set x 1 w=majority wtimeout=1000',
    'postgresql; begin isolation=serializable; read x',
    'postgresql; set x 1; read x',
  ])('are absent after %s', (script) => {
    expect(why(script)).not.toContain('default');
  });
});

describe('a commit that overwrites a concurrent write', () => {
  const race = (system: string, between = '') =>
    why(`${system}; set x 10; ben: begin; ben: read x; ana: set x 11; ${between} ben: set x 12; ben: commit`);

  it.each([
    ['postgresql', 'The default `isolation=read-committed` allows this'],
    ['mysql', 'The default `isolation=repeatable-read` allows this'],
    ['mysql isolation=read-committed', 'The isolation level allows this'],
  ])('is a lost update on %s', (system, level) => {
    expect(race(system)).toContain('and overwrote `ana: set x 11` (command 5)');
    expect(race(system)).toContain(level);
  });

  it('is none if the transaction has read the write, or has not read the key', () => {
    expect(race('postgresql', 'ben: read x;')).not.toContain('lost update');
    expect(why('postgresql; ben: begin; ana: set x 11; ben: set x 12; ben: commit')).not.toContain('lost update');
  });
});

describe('after a wipe', () => {
  it.each([
    ['etcd; set x 1; wipe c', '`member remove c`'],
    ['etcd; set x 1; wipe c; restart c', '`member remove c`'],
    ['etcd; set x 1; wipe c; read x@c', '`member remove c`'],
    ['postgresql; set x 1; wipe a; set x 2', '`follow a PRIMARY`'],
    ['redis; set x 1; wipe a; set x 2', 'first promote a replica'],
    ['zookeeper; set x 1; wipe a', 'while the other servers have a leader'],
  ])('why gives the recovery for %s', (script, expected) => {
    expect(why(script)).toContain(expected);
  });

  it.each([
    'etcd; set x 1; wipe c; member remove c; member add d; settle; read x@d',
    'postgresql; set x 1; settle; wipe a; promote b; follow a b; settle; read x@a',
    'redis; set x 1; settle; wipe a; replicaof b none; replicaof c b; restart a; replicaof a b; settle; read x@a',
    'zookeeper; set x 1; settle; wipe a; settle; restart a; settle; read x@a',
  ])('that recovery works: %s', (script) => {
    expect(executeVerbatim(openSession(), `use ${script}`).at(-1)?.rows.at(-1)?.value).toBe('1');
  });

  it('why gives no recovery once the node is back or removed', () => {
    expect(why('etcd; wipe c; member remove c; why 2 #')).not.toContain('To recover');
    expect(why('postgresql; set x 1; wipe b; follow b a; why 3 #')).not.toContain('To recover');
  });

  it("why does not attribute the wipe's events to a refused restart", () => {
    const text = why('postgresql; set x 1; settle; wipe a; restart a; why more #');
    expect(text).toContain('refused to start');
    expect(text).not.toMatch(/erased|connection/);
  });

  it('why does not call a read up to date that misses a write', () => {
    const text = why(
      'etcd; set x 1; partition c; set x 2 @a; crash a b; heal; restart c force-new-cluster=true; wait 5s; read x@c',
    );
    expect(text).toContain('whose log lacks that write');
    expect(text).not.toContain('up to date');
  });

  it.each(['restart c', 'restart'])('the fault outlasts a refused `%s`', (restart) => {
    const session = openSession();
    executeVerbatim(
      session,
      `use etcd; set x 1; wipe c; ${restart}; wait 5s; restart c initial-cluster-state=existing`,
    );
    expect(faultIntervalsOf(session).map(({ toUs }) => toUs >= 5_000_000 && Number.isFinite(toUs))).toEqual([true]);
  });
});

describe('a successful command', () => {
  it.each([
    ['postgresql; begin', 'start a transaction'],
    ['cassandra; set x 1; compact', 'rewrites SSTables'],
    ['etcd; member add d', 'a quorum is 3'],
  ])('is explained for %s', (script, expected) => {
    expect(why(script)).toContain(expected);
  });
});
