import { describe, expect, it } from 'vitest';
import '../harness/systems.ts';
import { why } from './why-text.ts';

describe('a default is blamed', () => {
  const SEMI_SYNC = 'config rpl_semi_sync_source_enabled=true';

  it('only if it was in effect', () => {
    expect(why(`mysql; ${SEMI_SYNC}; partition a; set x 2; powerloss a; promote c; read x@c`)).toContain(
      'The default `rpl_semi_sync_source_timeout=10000` allowed this',
    );
  });

  it('if the write had it, although the read did not', () => {
    expect(why('cassandra; partition c; set x 1 @c; read x@a level=QUORUM')).toContain(
      'default `level=LOCAL_ONE` allowed',
    );
  });

  it('if it was changed only after the write', () => {
    expect(why(`mysql; partition a; set x 2; ${SEMI_SYNC}; powerloss a; promote c; read x@c`)).toContain(
      'The default `rpl_semi_sync_source_enabled=false',
    );
  });
});

it('does not say that a broker lacks a majority of the controllers if it only lacks the active one', () => {
  expect(why('kafka nodes=4; append log m1; cut a c; cut b c; cut k1 c; wait 30s; append log m2 @c')).toContain(
    'c could reach no controller that was backed by a majority, and so could not learn of any change of leader',
  );
});

it.each([
  ['kafka; append log m1; powerloss a k1; append log m2 @c', /k\d was elected active controller by/],
  ['kafka; partition k1; wait 1m', /k1 lost contact with the majority and stepped down as active controller/],
  ['kubernetes; crash cp1; wait 10s', /cp\d was elected etcd leader by/],
  ['etcd; crash a; wait 10s', /[bc] was elected leader by/],
])('says which kind of leader changed after %s', (script, sentence) => expect(why(script)).toMatch(sentence));

describe('the timeout before a failover', () => {
  const CLUSTER = 'redis cluster=true nodes=6; set stock 1; settle';

  it.each([
    [`${CLUSTER}; crash a b`, '30s'],
    ['redis sentinel=true; set x 1; settle; crash a b', '1m'],
    ['mongodb; set x 1; crash a b', '30s'],
    ['kafka; append log m1; crash a k1 k2', '30s'],
  ])('is named only until it has passed, after %s', (script, time) => {
    expect(why(`${script}; wait 1s`)).toContain('only after');
    expect(why(`${script}; wait ${time}`)).not.toContain('only after');
  });

  it('is not named for a connection that broke when its master returned', () => {
    expect(why(`${CLUSTER}; powerloss a b; wait 30s; ana@c: read stock; restart; settle`)).not.toContain('only after');
  });

  it('gives way to the lack of a majority', () => {
    expect(why(`${CLUSTER}; crash a b; wait 30s`)).toContain('had no contact with a majority of the masters');
  });
});

it.each(['pause d 20s; cut d b', 'pause e 20s', 'partition d'])('blames no lack of a majority after %s', (fault) => {
  expect(why(`redis cluster=true nodes=6; ${fault}; wait 1m`)).not.toContain('majority of the masters');
});

describe('a leader that is cut off from the client', () => {
  it.each([
    ['kafka net="a | b | c"; partition a; append x 1 @b', 'leader, because it still reached k1, k2 and k3'],
    ['hbase net="a | b | c"; partition a; set x 1 @c', 'primary, because it still reached zk'],
  ])('is said to have kept its role, after %s', (script, sentence) => {
    expect(why(script)).toContain(`a remained the ${sentence}`);
  });

  it.each([
    'kafka; cut you; append x 1',
    'kafka net="a | b | c"; partition a; cut k1 k2; cut k2 k3; cut k1 k3; append x 1 @b',
    'kafka; partition c; append x 1 @c',
    'hbase; partition a; delete x @a',
    'kafka net="a | b | c"; crash k1 k2; partition a; append x 1 @b',
    'hbase net="a | b | c"; partition a; pause a; set x 1 @c timeout=5s',
  ])('is not, after %s', (script) => {
    expect(why(script)).not.toContain('remained the');
  });
});

it('does not warn of a takeover if waiting is enough', () => {
  const answer = why('redis cluster=true nodes=6; set x 1; settle; crash c; set x 3 @a');
  expect(answer).toMatch(/What would change it: wait 30s; set x 3$/);
});

it.each([
  ['stock', 'a'],
  ['user', 'b'],
  ['cart', 'c'],
])('names the master of %s among several that were stopped', (key, master) => {
  const answer = why(`redis cluster=true nodes=6 net="a b c | d e f"; powerloss a b c; wait 30s; ana@d: set ${key} 2`);
  expect(answer).toContain(`had stopped the key's master, ${master},`);
});

it.each([
  ['level=LOCAL_QUORUM; set x 1; read x@d', 'the two sets were in different data centres, dc1 and dc2'],
  ['level=LOCAL_QUORUM; set x 0; settle; set x 1 @d; read x@a', 'different data centres, dc2 and dc1'],
  ['level=LOCAL_ONE; partition b; set x 1; read x@b', 'the two sets need not overlap'],
])('compares the data centres of a write and a read: %s', (script, sentence) => {
  expect(why(`cassandra nodes=6 dc="a b c | d e f" net=wan ${script}`)).toContain(sentence);
});

describe('a slow write', () => {
  it.each(['etcd', 'zookeeper'])('is said to have been forwarded to another site on %s', (system) => {
    expect(why(`${system} nodes=5 net="a b c | d e" leader=d; set x 1`)).toContain(
      'a forwarded the write to the leader, d, in another site.',
    );
  });

  it.each(['d', 'e'])('is not said to have been forwarded if it began on %s, in the site of the leader', (node) => {
    expect(why(`etcd nodes=5 net="a b c | d e" leader=d; set x 1 @${node}`)).not.toContain('forwarded');
  });
});

describe('a split vote of the Sentinels', () => {
  const SPLIT = 'redis sentinel=true nodes=5 net="a b | c | d e" seed=2; set x 1; wait 1s; powerloss a b; wait 50s';

  it.each(['', '; set x 2', '; set x 2 @c'])('is named after the wait%s', (operation) => {
    expect(why(SPLIT + operation)).toMatch(/The Sentinels had split their vote, so none got the 3 votes/);
  });

  it('is named if a later attempt succeeded', () => {
    expect(why(SPLIT.replace('50s', '10m'))).toMatch(/had split their vote.* had to wait 6 min.* became the master/);
  });

  it.each([
    `${SPLIT}; restart; wait 1m`,
    'redis sentinel=true nodes=5 quorum=2; partition a | b c | d e; wait 1m',
    'redis sentinel=true; crash a; wait 1m',
  ])('is not named after %s', (script) => expect(why(script)).not.toContain('split'));
});

it('blames no earlier fault for what a new member lacks', () => {
  const answer = why('etcd nodes=5; set x 1; crash a; wait 10s; member add f @b; wait 10s');
  expect(answer).toContain('f caught up on `set x 1` (command 2).');
});

it('gives the values of the key whose write was lost', () => {
  const script = 'mongodb; set x 1; partition a; set x 2 w=1; wait 30s; bo@b: set y 1; heal; settle';
  expect(why(script)).toContain('x is now 1 on every replica');
});

it('does not put a slow repair down to a connection that had long recovered', () => {
  const script =
    'cassandra nodes=9 dc="a b c | d e f | g h i" net=wan; set x 1; settle; partition a b c; wait 4h; bo@d: set x 3; heal; wait 1m; repair';
  expect(why(script)).not.toContain('still recovering');
});

it.each(['mongodb', 'kafka', 'redis sentinel=true'])(
  'blames distance, and not a partition that ended long ago, on %s',
  (system) => {
    const answer = why(`${system} net="a | b c"; partition a; wait 1m; heal; wait 10m; read x`);
    expect(answer).toMatch(
      /^Most of the .* was spent on messages between .* had taken over as the .* after `partition a`/,
    );
  },
);

it('names the settings that hold up a commit, and not one that refused an earlier attempt', () => {
  const settings =
    'super_read_only=ON rpl_semi_sync_source_enabled=ON rpl_semi_sync_source_wait_for_replica_count=2 rpl_semi_sync_source_timeout=1d';
  const steps = 'powerloss a b; bo@c: set y 1; promote c; follow d c; bo@c: set y 1';
  const [sentences] = why(`mysql nodes=4 net="a b | c d" ${settings}; ${steps}`).split('\n');
  expect(sentences).toContain('`rpl_semi_sync_source_wait_for_replica_count=2`');
  expect(sentences).not.toContain('super_read_only');
});
