import { describe, expect, it } from 'vitest';
import { openSession } from '../../src/commands/index.ts';
import { executeVerbatim } from '../harness/session-scripts.ts';
import '../harness/systems.ts';
import { expectFact, outputOf, why } from './why-text.ts';

// Where a run can show the fact, a test first does so, and then checks that the explanation agrees.

describe('a fault is blamed only if it mattered', () => {
  it.each([
    ['postgresql', 'promote b'],
    ['mysql', 'promote b'],
    ['redis', 'replicaof b no one'],
  ])('%s: a promoted node misses later writes by its promotion, and earlier ones by the fault', (system, promotion) => {
    expectFact(`${system}; ${promotion}; set y 3@a; settle; expect y@b = none`);
    const later = why(`${system}; partition a; ${promotion}; set y 3@a; read y@b`);
    expect(later).toContain('stopped replicating when it was promoted');
    expect(later).not.toContain('partition');

    const earlier = why(`${system}; partition a; set y 3@a; ${promotion}; read y@b`);
    expect(earlier).toContain('cut off from a by `partition a`');
    expect(earlier).not.toContain('stopped replicating');
  });

  it('a cascading standby does not use its link to the primary', () => {
    const scene = 'postgresql; follow c b; settle; cut a c';
    expectFact(`${scene}; set x 1@a; settle; expect x@c = 1`);
    const text = why(`${scene}; cut b c; set x 1@a; read x@c`);
    expect(text).toContain('Without `cut b c` (command 5), the read is not stale');
    expect(text).not.toContain('cut off from a');
  });

  it('a fault before the relay still explains what a cascading standby lacks', () => {
    const explain = (faults: string) => why(`postgresql; follow c b; settle; ${faults}; set x 1@a; wait 5s`);
    expect(explain('partition a')).toMatch(/b and c still lacked .* by `partition a`/);
    expect(explain('partition c; crash b')).toContain('by `partition c`');
    const text = explain('cut a b; cut a c');
    expect(text).toContain('by `cut a b`');
    expect(text).not.toContain('cut a c');
  });

  it.each(['partition b', 'cut a b; delay b c 4s', 'delay a b 20s; delay b c 4s'])(
    'a relay that lacks the write is alone affected by %s',
    (faults) => {
      const scene = `postgresql; follow c b; settle; ${faults}; set x 1@a; wait 5s`;
      expectFact(`${scene}; expect x@b = none`);
      const text = why(scene);
      expect(text).toMatch(/^b still lacked .*: it (was cut off from|had a slow link to) a/);
      expect(text).not.toContain('delay b c');
    },
  );

  it.each(['partition a; cut a b', 'cut a b; partition a'])('a cascading standby keeps its cause in %s', (faults) => {
    const text = why(`postgresql; follow c b; settle; ${faults}; set x 1@a; read x@c`);
    expect(text).toContain('cut off from a by `partition a`');
  });

  it('a standby of the old primary is not cut off from the new one, even after that has crashed', () => {
    expectFact('postgresql; promote b; set x 1@b; settle; expect x@c = none');
    const text = why('postgresql; promote b; settle; partition c; set x 1@b; crash b; wait 5s');
    expect(text).not.toContain('partition');
    expect(text).toContain('c followed a rather than the primary, b');
  });

  it('a leader waits only for the nodes that follow it', () => {
    const scene = 'mysql rpl_semi_sync_source_enabled=true; crash a; promote b; follow c b; crash c';
    expectFact(`${scene}; restart a; set x 2@b; expect took > 9s`);
    const text = why(`${scene}; set x 2@b`);
    expect(text).toContain('b waited 10 s for c,');
    expect(text).not.toContain('crash a');
  });

  it("a shard's master is cut off only without a majority of the masters", () => {
    const scene = 'redis cluster-enabled=yes nodes=6; partition c';
    expectFact(`${scene}; wait 30s; set x 1@f; heal; settle; expect x@c = 1`);
    expect(why(`${scene}; wait 30s; set x 1@c`)).toMatch(/set x 1@f$/);
    expect(why(`${scene}; set x 1@f`)).toContain('may be lost: c is cut off');
  });

  it('a crash does not explain a divergence that outlasts the restart', () => {
    const scene =
      'etcd bug=commit-old-term; partition c; set seat free; partition a; ana@a: set seat ana &; wait 100ms; wait 10s; ' +
      'partition b; ben@b: set seat ben &; wait 100ms; wait 10s; crash a; heal; wait 10s';
    expectFact(`${scene}; restart a; wait 1m; expect seat@a = ana`);
    const text = why(scene);
    expect(text).toContain('With `bug=commit-old-term`');
    expect(text).not.toContain('still lacked');
  });

  it('a partition of 3.5 s is not given all of a longer wait', () => {
    const scene =
      'etcd; partition c; set seat free; delay b c 800ms; partition a; ana@a: set seat ana &; wait 3.5s; partition b; wait 10s';
    expect(why(scene)).toMatch(/^The operation took 5\.7 s: a waited for b and c/);
  });

  it('a prompt refusal does not explain the time of a long journey', () => {
    const text = why('etcd net=wan; delay a b 1ms; set x 1; crash a b; set x 2');
    expect(text).toContain('c got the request after');
    expect(text).not.toContain('tried a first');
  });

  it('two cuts that a worker needed to miss its heartbeats are both named', () => {
    const text = why('kubernetes cp1 cp2 cp3 n1 n2; cut cp2 n2; cut cp3 n2; wait 70s; get nodes');
    expect(text).toMatch(/Causes: `cut cp2 n2`.* and `cut cp3 n2`/);
  });

  it('one of two necessary cuts is not the cause', () => {
    const text = why(
      'kubernetes cp1 cp2 cp3 n1 n2; cut cp1 cp2; cut cp1 cp3; restart kubelet @n1; wait 70s; get nodes @cp2',
    );
    expect(text).toContain('NotReady');
    expect(text).toMatch(/Causes: `cut cp1 cp2`.* and `cut cp1 cp3`/);
  });
});

describe('after a manual failover', () => {
  it('an erased replica is not merely behind', () => {
    const scene = 'redis; set x 1; settle; crash a; replicaof b no one; set x 2@b';
    expectFact(`${scene}; expect x@c = 1`);
    expect(why(`${scene}; restart a; settle; read x@c`)).toMatch(
      /c had also lost the earlier `set x 1`.*a h\w+ the write only in memory.*c discarded/,
    );
  });

  it('a read at the replaced primary names its successor, which lacks the value', () => {
    const scene = 'postgresql nodes=2; partition a; set x 2; crash a; promote b; heal; restart a';
    expect(why(`${scene}; read x@a`)).toMatch(/b had become primary through `promote b`.*absent on b/);
  });

  it('advice to restart a promoted Redis node warns that it forgets its promotion', () => {
    const scene = 'redis appendonly=yes; partition a; replicaof b no one; set x 1@b; crash b';
    expectFact(`${scene}; restart b; set y 1@b; expect error READONLY`);
    expect(why(`${scene}; read x@b`)).toContain('b returns as a replica, which undoes its promotion');
  });
});

it.each([
  'etcd a b c d e; partition d e; ben@e: set seat ben',
  'zookeeper; partition c; set seat ben @c timeout=300ms',
  'zookeeper; pause a; set seat ben @c timeout=300ms',
  'zookeeper; delay a c 4s; set seat ben @c timeout=300ms',
])('a write that may still arrive is not described as gone: %s', (scene) => {
  const recovery = scene.includes('pause') ? 'resume' : 'heal';
  expectFact(`${scene}; ${recovery}; wait 30s; expect seat@a = ben`);
  expect(why(scene)).toContain('No node has the write yet');
});

it.each([
  ['an unrelated fault', 'etcd; crash a b; cut a b; set x 1'],
  ['a connection that a crash has broken', 'etcd; pause a; wait 1ms; set x 1@a timeout=1s; crash a; crash b'],
  ['a partition that has healed', 'etcd; partition c; wait 20s; set x 1@c; heal; wait 1m; crash b'],
])('a dropped write is not awaited because of %s', (_, scene) => {
  expectFact(`${scene}; heal; restart; wait 5m; read x; expect none`);
  expect(why(`${scene}; why 4 #`)).toContain('No node has the write.');
});

it.each([
  ['redis; pause b c; wait 1ms; failover', 'crash b c'],
  ['redis sentinel=true appendfsync=always; slow disk a 5s; ana: set y 1 &; wait 10ms', 'wait 1s'],
])('Redis keeps a deferred write until it crashes: %s', (start, release) => {
  const scene = `${start}; add n 1 timeout=1s; wait 1s`;
  expectFact(`${scene}; ${release}; wait 2m; read n; expect 1`);
  const text = why(`${scene}; why 5 #`);
  expect(text).toContain('No node has the write yet.');
  expect(text).not.toMatch(/What would change it.*add n 1/);

  expectFact(`${scene}; crash redis@a; restart a; ${release}; wait 2m; read n; expect none`);
  expect(why(`${scene}; crash redis@a; why 5 #`)).toContain('No node has the write.');
});

it('a statement waits for its lock until the server crashes', () => {
  const scene = 'postgresql a; ana: begin; ana: set n 5; add n 1 timeout=1s';
  expectFact(`${scene}; ana: commit; settle; read n; expect 6`);
  expect(why(scene)).toContain('No node has the write yet, but the statement is still waiting at a');

  expectFact(`${scene}; crash a; restart a; settle; read n; expect none`);
  expect(why(`${scene}; crash a; why 4 #`)).toContain('No node has the write.');
});

it('a dropped increment is advised again, despite an unrelated fault', () => {
  const scene = 'dynamodb; crash a b; cut a b; add n 1@c';
  const [, advice] = /What would change it: ([^(\n]*add n 1[^(\n]*)/.exec(why(scene));
  expectFact(`${scene}; ${advice}; heal; wait 5m; read n; expect 1`);
});

it('an increment that may still arrive is not advised again', () => {
  const scene = 'dynamodb; partition c; add n 1@c timeout=300ms';
  expectFact(`${scene}; heal; settle; read n; expect 1`);
  expect(why(scene)).toMatch(
    /What would change it: heal; settle; read n @c ConsistentRead=true \(returns the value, but cannot tell command 3 /,
  );
});

it("PostgreSQL's timeout ends the client's wait, not the commit's", () => {
  const scene = 'postgresql synchronous_standby_names=b; partition b; set x 1';
  expectFact(`${scene} timeout=5s; wait 1m; ana: read x; expect none`);
  expect(why(scene)).toContain('so the client waits indefinitely');
});

describe('an aborted transaction', () => {
  const SKEW = 'postgresql a isolation=serializable; ana: begin; ben: begin; ana: read x; ben: read y; ana: set y 1';

  it.each([
    `${SKEW}; ben: set x 1; ana: commit; ben: commit`,
    `${SKEW}; ana: commit; ben: set x 1`,
    `${SKEW}; ana: commit; ben: set x 1; ben: commit`,
  ])('is not advised again once its reads have changed: %s', (scene) => {
    const text = why(scene);
    expect(text).toContain('aborted');
    expect(text).not.toContain('What would change it');
  });

  it('is advised again if they are the same', () => {
    const scene = 'postgresql a isolation=repeatable-read; set x 1; ana: begin; ana: read y; set x 2; ana: set x 3';
    expect(why(scene)).toContain('ana: rollback; ana: begin; ana: read y; ana: set x 3');
  });
});

it.each([
  ['set n 10; settle', 13],
  ['set n -5; settle', -2],
])("a counter's parts add up after %s", (start, total) => {
  const scene = `redis-active-active; ${start}; add n 1@a; add n 2@b; settle; read n`;
  expectFact(`${scene}; expect ${total}`);
  const parts = /their sum: ([^.]*)/.exec(why(scene))[1].match(/-?\d+/g);
  expect(parts.map(Number).reduce((sum, part) => sum + part)).toBe(total);
});

it("Redis's play agrees with why on the flush", () => {
  for (const request of ['why', 'play'])
    expect(outputOf(`redis appendfsync=always; set x 1; ${request}`)).toContain('after flushing to disk');
});

describe('help', () => {
  const DEPOSED = 'drift a 0.25x; partition a; wait 13s; ana: set y 2 @b; ana: delete y @a; ana: read y@b';
  const CLONED = 'set x 1; settle; stop_replica c; set x 2; settle; ana@b: read x; clone b c; ana@b: read x';

  it.each([
    ['etcd; set x 1; partition c; set x 2; read x@c level=serializable', 'linearizable', 'with the default options'],
    [
      'etcd; partition c; set x 2; restart c force-new-cluster=true; wait 5s; read x@c',
      'linearizable',
      'force-new-cluster',
    ],
    [`mysql super_read_only=ON; ${CLONED}`, 'sequential', 'clone'],
    [`mongodb causalConsistency=true readConcern=majority readPreference=nearest; ${DEPOSED}`, 'causal', 'drift'],
    [`mongodb readConcern=linearizable; ${DEPOSED}`, 'linearizable', 'drift'],
  ])('qualifies the guarantee that this run violates: %s', (scene, model, qualification) => {
    expectFact(`${scene}; expect check ${model} violated`);
    const [system] = scene.split(/\W/);
    expect(outputOf(`${system}; help ${system}`)).toMatch(new RegExp(`^ +${model} .*${qualification}`, 'm'));
  });

  it("does not say that Cassandra's cas ignores its level", () => {
    const scene = 'cassandra nodes=6 dc="a b c | d e f" rf=3; crash d e f';
    expectFact(`${scene}; cas y none 1; expect not ok`);
    expectFact(`${scene}; cas y none 1 level=local_serial; expect ok`);
    expect(outputOf('cassandra; help read')).toContain('help cas');
    expect(outputOf('cassandra; help cas')).toContain('a local one at LOCAL_SERIAL');
  });
});

it('pacelc reports the model of one run, which is no guarantee', () => {
  expectFact('dynamodb; set x 1; settle; partition c; set x 2; read x@c; expect check sequential violated');
  expect(outputOf('etcd; pacelc dynamodb')).toMatch(/maj\. +this run +class\n.*sequential/);
});

it("calls the refusal of a former etcd member's name the simulator's limit", () => {
  const recovered = 'etcd; set x 1; crash b c; restart a force-new-cluster=true; wait 3s';
  for (const text of [
    why(`${recovered}; member add b`),
    why(`${recovered}; wipe b; member add b`),
    executeVerbatim(openSession(), 'use etcd; wipe c; member remove c; wait 6s; member add c').at(-1).problem.remedy,
  ]) {
    expect(text).toMatch(/the simulator cannot reuse.*Real etcd.*empty data directory/);
    expect(text).not.toContain('holds data');
  }
});

describe('a vote for an equal log', () => {
  it('is granted because the voter has not voted in that term', () => {
    const text = why('etcd; crash a; wait 5s');
    expect(text).toMatch(/[bc] had not yet voted in that term, and voted for [bc], which had an equal log\./);
    expect(text).not.toContain('asked first');
  });

  it.each(['vote-twice', 'forget-vote'])('may be a second one with bug=%s', (bug) => {
    const text = why(`etcd bug=${bug}; crash a; wait 5s`);
    expect(text).toContain('which had an equal log');
    expect(text).not.toContain('not yet voted');
  });
});

describe('a replaced primary that restarts', () => {
  it.each(['postgresql', 'mysql'])('is no remedy for a read on %s', (system) => {
    const text = why(`${system}; set x 1; partition a; set x 2; crash a; promote b; read x@b`);
    expect(text).toContain('x is now 2 on a (down)');
    expect(text).not.toContain('read x@a');
  });

  it.each(['begin @a', 'crash b; begin @a'])('comes with a warning beside %s', (commands) => {
    const text = why(`postgresql; set x 1; crash a; promote b; ${commands}`);
    expect(text).toContain('restart; begin @a (a returns as a second primary');
  });
});

it.each([
  ['cassandra; partition c; cas x none me @c', 'read x level=serial; expect none'],
  ['riak; set x 1; settle; partition c; delete x @c', 'read x r=3; expect 1'],
])('does not say "yet" of a write that was never sent: %s', (scene, check) => {
  expectFact(`${scene}; heal; settle; wait 1m; ${check}`);
  expect(why(scene)).toContain('No node has the write.');
});

it("ZooKeeper's sync reaches only the leader that the node knows", () => {
  const scene = 'zookeeper; set x 1; partition a; restart b c; wait 2s; set x 2 @b; sync @a';
  expectFact(`${scene}; read x@a; expect stale`);
  expect(why(scene)).toContain('every write committed by a, the leader that it knew');
  expect(why(`${scene}; read x@a`)).not.toContain('makes a follower catch up');
  expect(why('zookeeper; set x 1; partition c; ana: set x 2; bo: read x@c')).toContain('makes a follower catch up');
});

it('suggests no other isolation level than the one in an SQL statement', () => {
  const session = openSession();
  executeVerbatim(session, 'use postgresql');
  expect(session.parse('SET TRANSACTION ISOLATION LEVEL REPEATABLE READ').remedy).toContain('begin isolation=LEVEL');
});

describe('a Cassandra cas that waited for a silent replica', () => {
  const scene = 'cassandra; set seat free; settle; partition b';

  it('is told that the others are enough', () => {
    expectFact(`${scene}; wait 30s; cas seat free ana; expect ok`);
    expect(why(`${scene}; cas seat free ana`)).toContain('(2 replicas are enough, but b had not been marked down)');
  });

  it('is not told so if that replica answered late', () => {
    const text = why('cassandra; set seat free; settle; crash c; wait 30s; delay a b 1100ms; cas seat free ana @a');
    expect(text).toContain('waited for b to answer its read of the current value;');
  });
});

describe('a read of a write that only a replaced leader has', () => {
  const scene = 'mongodb; set x 1; settle; partition a; set x 2 @a timeout=1s; wait 30s';
  const read = 'read x @a readPreference=secondaryPreferred';

  it('is told of the rollback to come', () => {
    expectFact(`${scene}; heal; settle; ${read}; expect 1`);
    expect(why(`${scene}; ${read}`)).toContain(
      'b had become primary without it, so it is rolled back once a follows b',
    );
  });

  it('is told of the risk while there is no new leader', () => {
    const text = why(`mongodb; set x 1; settle; crash b c; set x 2 @a timeout=1s; wait 30s; ${read}`);
    expect(text).toContain('Only a had that write, so a failover could still lose it.');
  });

  it('is promised no rollback after a manual failover', () => {
    const semiSync = 'mysql rpl_semi_sync_source_enabled=true rpl_semi_sync_source_timeout=2s';
    const text = why(`${semiSync}; set x 1; settle; partition a; set x 2 timeout=1s; promote b; wait 5s; read x @a`);
    expect(text).toContain('took effect although its outcome was unknown');
    expect(text).not.toContain('rolled back');
  });
});

it('tells a CouchDB document that was deleted from one that was never replicated', () => {
  expect(why('couchdb; set x 1; delete x; delete x')).toBe(
    'The document x was already deleted on a, so nothing was changed.',
  );
  expect(why('couchdb; set x 1; delete x @b')).toContain('replicate');
});

it('tells a deleted document from a missing one in a CouchDB cluster', () => {
  expect(why('couchdb cluster=true; set x 1; delete x; delete x')).toContain('The document x was already deleted on a');
  expect(why('couchdb cluster=true; delete x')).toContain('a has no x');
});

describe('a write is not said to have left out a node for its slowness', () => {
  const scene = (faults) => `etcd net=wan; ${faults}; wait 30s; set x 1 @b`;

  it.each([
    ['delay a b 200ms', 'partition a'],
    ['delay a b 200ms', 'crash a'],
    ['slow a 200ms', 'pause a'],
  ])('after `%s; %s`', (slowness, outage) => {
    const text = why(scene(`${slowness}; ${outage}`));
    expect(text).toContain(`Despite \`${outage}\``);
    expect(text).not.toContain(slowness);
  });

  it('unless the node was only slow', () => {
    expect(why('etcd; delay a c 200ms; set x 1')).toContain('The write did not wait for c: it had a slow link to a');
  });
});

it('does not credit a read repair to the read of a concurrent write', () => {
  const writes = 'set cart milk; settle; partition a; set cart eggs @a; set cart tea @b';
  const text = why(`dynamo; ${writes}; heal; settle; read cart`);
  expect(text).toContain('The writes were concurrent');
  expect(text).not.toContain('read repair');
});
