import { describe, expect, it } from 'vitest';
import { why } from './why-text.ts';

describe('why', () => {
  it.each([
    ['a fault that the request never met', 'hbase; set x 1; crash master; crash a; read x@b', [3, 4]],
    ['only the link that mattered', 'cassandra; set x 1; partition a; cut c b; wait 20s; set x 2 @a; read x@b', [3]],
    ['both of two sufficient faults', 'cassandra; pause b; pause c; set x 1 @a cl=all', [2, 3]],
    ['no fault for a request that fails anyway', 'mongodb; cut b a; wait 20s; heal; read x@b', []],
    ['no fault if nothing replicates', 'couchdb; set x 1; pause a; crash b; wait 20s; restart; read x@b', []],
    ['a promotion', 'postgresql; set x 1; wait 1s; promote b; set x 2 @a; settle; read x@b', [4]],
    ['delays that a partial heal left', 'etcd; delay a b 300ms; delay a c 300ms; heal b c; set x 1 @a', [2, 3]],
  ])('blames %s', (_, script, expected) => {
    const commands = `use ${script}`.split('; ');
    const isFault = (n) => !/^(set|read) /.test(commands[n - 1]);
    const cited = [...why(script).matchAll(/[Cc]ommand (\d+)/g)].map(([, n]) => Number(n));
    expect([...new Set(cited)].filter(isFault).sort()).toEqual(expected);
  });

  it.each([
    [
      'an unflushed write',
      'hbase; set x 1; powerloss a dn1 dn2 dn3; restart; read x',
      /is lost.*b became primary without the write.*had not flushed the write to disk before `powerloss/,
    ],
    [
      'an unflushed write that had reached the secondaries',
      'hbase; set x 1; wait 2s; powerloss a dn1 dn2 dn3; restart; read x',
      /^(?!.*is lost).*had not flushed the write to disk before `powerloss.* missing from the write-ahead log.* 1 on c/,
    ],
    [
      'an unflushed write that the secondaries have dropped too',
      'hbase; set x 1; wait 2s; powerloss a dn1 dn2 dn3; restart; wait 1m; read x',
      /is lost.*had not flushed the write to disk before `powerloss.* missing from the write-ahead log/,
    ],
    [
      'a write that one replica lost',
      'cassandra; set x 1 cl=all; powerloss c; restart; read x@c',
      /c had not flushed .* x is now 1 on a and b, and absent on c/,
    ],
    [
      'a write that lost to a fast clock',
      'riak allow_mult=false; skew b +60s; ana@b: set x apple; ben@a: set x pear; read x',
      /last-write-wins chose.*higher timestamp wins.*clock on b/,
    ],
    [
      'a delete that lost to a fast clock',
      'cassandra; skew a +1m; set x@a 1; settle; delete x@b; read x@b',
      /kept `set x@a 1`.*last-write-wins.*clock on a/,
    ],
    ['a silent server', 'riak; pause a; read x@a', /^The client waited for a, which was paused by `pause a`/],
    [
      'a cancelled wait',
      'postgresql synchronous_standby_names=b; partition a; set x 1 & wait 1s; cancel 3',
      /a waited 1 s for b, which was cut off from a by `partition a`.*committed the write locally/,
    ],
    [
      'a pod that became ready',
      'kubernetes; apply web replicas=2 image=v1; wait 10s; apply web image=v2; wait 2s',
      /became ready with image v2/,
    ],
    [
      'the first of two partitions',
      'kafka; append x v1; settle; partition a; append x v2 acks=1 @a; partition a; wait 1m; heal; wait 1m',
      /cut off from b by `partition a` \(command 4\)/,
    ],
    [
      'only the fault that decided the result, and not one that it hid',
      'cassandra; crash c; cut a c; wait 1m; repair',
      /^(?!.*cut a c).*Cause: `crash c`/s,
    ],
    [
      'the statement that aborted a transaction',
      'rdbms isolation=repeatable-read; set x 1; ben: begin; ben: read x; set x 2; ben: delete x; ben: commit',
      /`ben: delete x` \(command 6\) had failed: another transaction changed x/,
    ],
    [
      'a lock holder that is itself waiting',
      'postgresql synchronous_standby_names=b; set x 1; crash b; ana: set x 2; ben: set x 3',
      /`ana: set x 2` \(command 4\) keeps the lock until .* from b/,
    ],
    [
      'the shared lock of a serializable read',
      'mysql isolation=serializable; set x 1; ben: begin; ben: read x; set x 2',
      /serializable read by ben had taken a shared lock on x/,
    ],
    [
      'a wait for a dead node that outlasted the election',
      'kubernetes; apply web replicas=2; wait 10s; powerloss cp1; apply web replicas=3',
      /^The client waited 30 s for cp1/,
    ],
    [
      'an expired key, which nothing overwrote',
      'etcd; set x 1 ttl=5s; wait 7s',
      /^(?!.*overwritten).*lease on x expired/,
    ],
    [
      'the row behind a serialization failure',
      'postgresql isolation=serializable; set x 1; set y 1; ana: begin; ben: begin; ana: read y; ben: read x; ana: set x 2; ben: set y 2; ana: commit; ben: commit',
      /read x, which a concurrent one changed and committed first/,
    ],
    ['a write that changed nothing', 'mysql; set x 1; set x 1', /already had that value/],
    [
      'the sloppy quorum behind a stale read',
      'dynamo nodes=5; set x 1; settle; partition d e; ben@e: set x 2; ana@a: read x',
      /sloppy quorum/,
    ],
    [
      'a slow read at another node',
      'cassandra net=wan; set x 1; settle; crash b; wait 1m; ben@b: read x',
      /b was down .* so the client used c/,
    ],
    [
      'the retries behind a late failure',
      'dynamodb max_attempts=10; crash a; read x @a',
      /`max_attempts=10`, the SDK retries/,
    ],
    [
      'a leader without a successor',
      'zookeeper seed=644; set x 1; settle; wipe a; ana: set x 2 @a; wait 100ms; ana: read x @c',
      /`wipe a` \(command 4\) had stopped the leader, a/,
    ],
  ])('describes %s', (_, script, expected) => {
    expect(why(script)).toMatch(expected);
  });

  it.each([
    ['mongodb; set x 1; partition a; ana@a: set x 2 w=1', 'b became primary without the write'],
    ['redis sentinel=true; set x 1; partition a; ana@a: set x 2', 'The Sentinels chose b'],
  ])('names the election behind a read that misses a lost write: %s', (script, expected) => {
    expect(why(`${script}; wait 1m; heal; settle; read x`)).toContain(expected);
  });

  const rollback = (use: string, option: string) =>
    `mongodb ${use}; set x 0; settle; partition a; set x 1 @a ${option}; wait 15s; heal; wait 10s; read x @b`;

  it.each([
    [
      'a discarded compare-and-set',
      'cassandra; skew a +400ms; set x first @a level=QUORUM; cas x first second @b',
      /now lost.*`skew a/,
    ],
    [
      'a second source',
      'mysql east west; set x old; settle; partition east; promote west; heal; set x new @west; wait 1m; read x @east',
      /Cause: `promote west`.*east and west both act as the source/,
    ],
    [
      'an expired tombstone',
      'cassandra gc_grace_seconds=60 hinted_handoff_enabled=false; set x alive level=ALL; crash c; wait 30s; delete x level=QUORUM; ' +
        'wait 2m; restart c; wait 10s; read x level=ALL',
      /older than gc_grace_seconds, so a and b left it out.*`crash c`.*Without .*`gc_grace_seconds=60`/,
    ],
    [
      'the write concern of the cluster',
      rollback('w=1', ''),
      /Without `w=1`, the write is not acknowledged.*w=majority/s,
    ],
    [
      'the write concern of an operation',
      rollback('', 'w=1'),
      /Without `w=1` \(command 5\).*w=majority .* instead of w=1/s,
    ],
    [
      'a setting from config',
      'postgresql; config synchronous_standby_names=b; delay a b 50ms; set x 1',
      /`synchronous_standby_names=b` \(command 2\)/,
    ],
    [
      'a default',
      'cassandra; set x 1; delay a c 1s; set x 2 @a; read x@c',
      /default `level=LOCAL_ONE` allowed this: with `level=QUORUM`/,
    ],
    [
      'redundant faults',
      'etcd; partition c; cut c a; cut c b; read x@c',
      /If `partition c` \(command 2\) and `cut c a` are both removed/,
    ],
    [
      'a write lost before it was overwritten',
      'redis; set x 1; powerloss a b c; restart; set x 2; why 2 #',
      /now lost.*`powerloss a b c`/,
    ],
    [
      'a lost commit',
      'postgresql a b; cut a b; wait 1s; begin; set x 1; commit; promote b; heal; follow a b; settle; why 6 #',
      /only a had it, but is now lost/,
    ],
    [
      'an overwriting transaction as no loss',
      'postgresql; set x 1; begin; set x 2; commit; settle; why 2 #',
      /^a committed the write/,
    ],
    [
      'the rule behind a successful read',
      'cassandra; set x 1; read x level=QUORUM',
      /read at QUORUM returns the newest value/,
    ],
    [
      'the replay limit',
      `cassandra; ${'skew a +1ms; read y; '.repeat(100)} crash b; crash c; set x 1 level=ALL`,
      /replay limit was reached/,
    ],
  ])('names %s', (_, script, expected) => {
    expect(why(script)).toMatch(expected);
  });

  const conflict = (system: string, verb = 'set') =>
    `${system}; partition a; wait 2m; ana@a: ${verb} x 1; ben@b: ${verb} x 2; heal; settle`;

  it.each(['cassandra', 'cops', 'dynamodb global=MREC', 'riak allow_mult=false', 'redis-active-active'])(
    'names last-write-wins on %s until the winner is overwritten',
    (system) => {
      expect(why(`${conflict(system)}; read x`)).toMatch(/last-write-wins (decided|chose)/i);
      expect(why(`${conflict(system)}; read x; set x 3; settle; read x`)).not.toMatch(/last-write-wins/i);
    },
  );

  it.each([
    ['merged set elements', conflict('cassandra', 'append')],
    ['merged counters', conflict('cassandra', 'add')],
    ['an overwrite from another region', 'dynamodb global=MREC; set x 1 @a; settle; set x 2 @b; settle'],
  ])('does not report a conflict for %s', (_, script) => {
    expect(why(`${script}; read x`)).not.toMatch(/last-write-wins/i);
  });
});
