import '../harness/systems.ts';
import { describe, expect, it } from 'vitest';
import { openSession } from '../../src/commands/index.ts';
import { alternatives } from '../../src/systems/kafka/client.ts';
import type { OperationCall } from '../../src/systems/system.ts';
import { executeVerbatim } from '../harness/session-scripts.ts';
import { why } from './why-text.ts';

describe('a lost update', () => {
  it.each([
    'mysql; set x 1; ana: begin; ana: read x; ben: add x 1; ana: read x; ana: set x 2; ana: commit',
    'postgresql; set x 1; ana: begin; ana: read x; ben: set x 1; ana: set x 7; ana: commit',
    'postgresql; set x 1; ana: begin; ana: read y; ana: read x; ana: set y 1; ben: set x 2; ana: set x 7; ana: commit',
  ])('is named after %s', (script) => {
    expect(why(script)).toMatch(/^This is a lost update: .* overwrote `ben: /);
  });

  it.each([
    'postgresql; set x 1; ana: begin; ben: set x 5; ana: read x; ana: set x 6; ana: read x; ana: set x 7; ana: commit',
    'postgresql; set x 1; ana: begin; ana: read x; ben: add x 1; ana: read x; ana: set x 3; ana: commit',
    'mysql; set x 1; ana: begin; ana: read x; ben: add x 1; ana: add x 1; ana: commit',
  ])('is not named after %s', (script) => {
    expect(why(script)).toMatch(/^a committed the write/);
  });

  it('outside a transaction is told as an overwrite of an unseen write', () => {
    expect(why('etcd; set x 1; ben: read x; ana: set x 2; ben: set x 3')).toContain(
      'overwrote `ana: set x 2` (command 4), which its client had not seen',
    );
    expect(why('etcd; set x 1; ana: set x 2; ben: read x; ben: set x 3')).not.toContain('overwrote');
    expect(why('cassandra; set x 1; settle; partition c; ben@c: read x; ana@a: set x 2; ben@c: set x 3')).not.toContain(
      'overwrote',
    );
  });
});

describe('write skew', () => {
  const start = 'postgresql isolation=repeatable-read; set x 1; set y 1; ana: begin; ben: begin; ben: read x';

  it('needs each transaction to have read what the other changed', () => {
    expect(why(`${start}; ana: read y; ana: set x 0; ana: commit; ben: set y 0; ben: commit`)).toMatch(
      /^This is write skew/,
    );
    expect(why(`${start}; ana: set x 0; ana: commit; ben: set y 0; ben: commit`)).not.toContain('write skew');
  });

  it.each([
    ['read its own write', 'postgresql', 'ben: set y 5; ben: read y; ben: set x 0; ben: commit; ana: set y 7'],
    ['wrote the same key', 'postgresql', 'ben: read y; ben: set y 5; ben: set x 0; ben: commit; ana: set y 7'],
    [
      'saw the change in a dirty read',
      'mysql isolation=read-uncommitted',
      'ana: set y 7; ben: read y; ben: set x 0; ben: commit',
    ],
  ])('is not reported if the other transaction %s', (_, system, steps) => {
    const answer = why(`${system}; ana: begin; ana: read x; ben: begin; ${steps}; ana: commit`);
    expect(answer).not.toMatch(/write skew|invalid/);
  });
});

describe('a read from an older snapshot', () => {
  const postgresql = 'postgresql isolation=repeatable-read; set n 1; settle';

  it.each([
    'mysql; set n 1; ana: begin; ana: read n; ben: set n 2; ana: read n',
    `${postgresql}; ana: begin; ana: read n; ben: set n 2; ana: read n`,
    `${postgresql}; ana@b: begin; ana: read n; ben: set n 2; wait 1s; ana: read n`,
  ])('is not put down to replication after %s', (script) => {
    expect(why(script)).toContain('answered from an older snapshot');
    expect(why(script)).not.toContain('asynchronous replication');
  });

  it('is put down to replication if the snapshot was taken while the write was on its way', () => {
    expect(why(`${postgresql}; delay a b 1s; ben: set n 2; ana@b: begin; ana: read n; wait 3s; ana: read n`)).toContain(
      'asynchronous replication',
    );
  });
});

describe('two compare-and-sets that both succeed', () => {
  const race = 'ana@a: cas seat none ana; ben@b: cas seat none ben';

  it.each([
    `dynamodb global=MREC; ${race}`,
    `dynamodb global=MREC; ${race}; wait 5s; ana: read seat`,
    `dynamodb global=MREC; skew a +5s; ${race}; wait 5s; why 4 #`,
    `dynamodb global=MREC; skew a +5s; ${race}; wait 5s; read seat`,
    `postgresql; partition a; promote b; ${race}`,
  ])('are explained after %s', (script) => {
    expect(why(script)).toContain(
      'Both `ana@a: cas seat none ana` and `ben@b: cas seat none ben` were acknowledged, because b did not have the first write when it checked the condition.',
    );
  });

  it.each([
    'dynamodb global=MREC; cas x none 1 @a',
    'dynamodb global=MREC; cas x none 1 @a; settle; cas x 1 2 @b',
    'cassandra; crash c; cas x none 1 @a; restart c; crash a; cas x 1 2 @c',
    'dynamodb global=MREC; set l free; settle; partition c; cas l@a free ana; cas l@a ana free; cas l@c free bo',
    'dynamodb global=MREC; partition c; cas l@a none ana; delete l@a; cas l@c none bo',
    'postgresql; set x 1; partition b; cas x 1 2; set x 1; crash a; promote b; cas x@b 1 4',
  ])('are not rivals after %s', (script) => {
    expect(why(script)).not.toContain('checked the condition');
  });
});

describe('the lack of automatic failover', () => {
  it.each(['postgresql', 'mysql super_read_only=ON'])('is cited on %s only while the primary is missing', (system) => {
    expect(why(`${system}; set x 1; crash a; wait 1s; set x 2 @b`)).toContain('no automatic failover');
    expect(why(`${system}; set x 1; crash a; restart a; set x 2 @b`)).not.toContain('failover');
  });
});

describe("the caveat of Kafka's acks=1", () => {
  it.each([
    ['min.insync.replicas=3; crash c; wait 30s', 'may be lost, and cannot be read until 3 replicas are in sync'],
    ['min.insync.replicas=2; crash b c; wait 30s', 'may be lost, and cannot be read until 2 replicas are in sync'],
    ['min.insync.replicas=2; crash c; wait 30s', 'may be lost'],
    ['min.insync.replicas=3; crash c; wait 30s; restart c; settle', 'may be lost'],
    ['min.insync.replicas=3; crash c; wait 30s; config min.insync.replicas=2; settle', 'may be lost'],
  ])('after %s is "%s"', (script, caveat) => {
    const session = openSession();
    executeVerbatim(session, `use kafka ${script}`);
    const call = { kind: 'append' } as OperationCall;
    expect(alternatives(call, { status: 'fail' }, [], session.state.world)).toEqual([
      { options: { acks: '1' }, caveat },
    ]);
  });
});

describe('`why`', () => {
  it.each([
    ['postgresql; begin; set x 1; set x 2; commit; read x', 'The value 2 comes from `set x 2` (command 4).'],
    [
      'mysql; set x 0.1; add x 1; add x -1; read x',
      'The result includes `add x 1` (command 3) and `add x -1` (command 4).',
    ],
    [
      'etcd a b c d; partition a b | c d; wait 5s; set x 1 @c',
      'An election needs a majority, 3 of 4 votes, and c had only 2.',
    ],
    ['etcd; set x 1; cut a c; wait 5s; read x@c', 'b ignored the pre-vote request from c'],
    ['etcd read=lease; set x 1; partition a; wait 3s; read x@a', 'With `read=lease`, stepping down ends the lease.'],
    ['zookeeper; crash a b; wait 10m; set x 1 @c', 'An election needs a majority, 2 of 3 votes, and c had only 1.'],
    ['dynamodb; crash a b; wait 1m; set x 1', 'An election needs a majority, 2 of 3 votes, and c had only 1.'],
    ['kubernetes; apply shop replicas=2; wait 10s; crash n1; kubectl drain n1', 'waiting for the kubelet on n1'],
    [
      'postgresql synchronous_commit=remote_apply; delay a b 1s; set x 1; read x@b',
      '`synchronous_standby_names=""`, no value of',
    ],
    [
      'postgresql synchronous_commit=remote_apply; delay a b 1s; set x 1; read x@b',
      'prevented it: synchronous_standby_names=*',
    ],
    [
      'postgresql synchronous_standby_names=b synchronous_commit=local; set x 1',
      'a commit ignores synchronous_standby_names',
    ],
    ['mysql rpl_semi_sync_source_timeout=1s; set x 1', 'the other semi-synchronous settings have no effect'],
    ['kafka min.insync.replicas=2 acks=1; append x 1', 'min.insync.replicas does not apply'],
    [
      'etcd; crash b c; cas x none 1',
      'What would change it: restart; settle; read x (shows whether command 3 took effect)',
    ],
    ['dynamo a b c d e; set x 1; settle; partition d e; ben@e: set x 2; ana@d: read x', '(sloppy quorum)'],
    ['postgresql; ana: add n 5 timeout=200us; ana: add n 5; read n', 'as a separate operation'],
    ['kubernetes; apply shop replicas=2; wait 10s; crash n1; wait 10s; get pods', 'n1 is not running shop-1'],
    [
      'mysql; set x 1; ana: begin; ben: begin; ben: read x; ana: add x 5; ana: commit; ben: delete x; ben: commit',
      'overwrote `ana: add x 5`',
    ],
    ['dynamodb global=MREC; ana@a: set x 1; ben@b: set x 2; wait 5s; read x', 'over `ana@a: set x 1` (command 2)'],
    ['dynamodb global=MREC; skew a +60s; ana@a: set x 1; settle; ben@b: set x 2', 'in this model a region stamps'],
    ['postgresql synchronous_standby_names=b; crash b; add n 1', 'but a hides it while it waits for b'],
    [
      'mysql rpl_semi_sync_source_enabled=ON rpl_semi_sync_source_wait_for_replica_count=2; crash b; add n 1 timeout=2s',
      'but a hides it while it waits for b',
    ],
    [
      'redis min-replicas-to-write=1; set x 1; partition a; replicaof b no one; replicaof c b; wait 20s; set x 2 @a',
      'b had become master itself, and no longer followed a. c followed b rather than the old master, a',
    ],
    [
      'mysql super_read_only=ON; set x 1; crash a; promote b; restart a; follow a b; set x 2 @a',
      'the operation succeeds (a is a replica: write not sent to its source)',
    ],
    ['cops; set y 0 @b; partition c; set x 1 @a; read x@c', 'The client had also used a,'],
    ['cops; set y 0 @b; partition c; set x 1 @a; set z 1 @a; read x@c', 'The client had also used a,'],
    [
      'redis cluster-enabled=yes nodes=6; set x 1; settle; crash a b c; wait 1m; set y 2',
      'd could not reach a majority of the masters, which a node needs to serve keys, and a replica to be elected',
    ],
    ['mysql; set x apple; crash a; restart a; set x banana; read x@c', 'it waits 1 min between attempts'],
    ['postgresql; set x apple; crash a; restart a; set x banana; read x@c', 'it waits 5 s between attempts'],
    [
      'mysql rpl_semi_sync_source_enabled=ON; set x 1; settle; cut a c; set x 2 @a; wait 2s; promote c; why 5 #',
      'without the write: c was cut off from a by `cut a c`',
    ],
    ['postgresql; cut a c; set x 2; wait 2s; promote c', 'had been acknowledged: c was cut off from a by `cut a c`'],
    ['redis; add x 1; settle; powerloss a; restart; wait 15s', 'before `powerloss a`'],
  ])('after %s says: %s', (script, expected) => {
    expect(why(script)).toContain(expected);
  });

  it.each([
    ['etcd; set x 1; powerloss a b c; wait 1h; restart a b; wait 5s; read x', 'Despite'],
    ['etcd; set x 1; partition a | b | c; wait 1m; heal a b; wait 5s; read x@a', 'Despite'],
    ['etcd; partition c; read x@c', 'twice that'],
    ['etcd; ben: read x; ana: delete x; ben: set x 1', 'overwrote'],
    ['postgresql; cut b c; follow c b; set x 1', 'Despite'],
    ['mysql; cut b c; stop_replica c; set x 1', 'Despite'],
    ['mysql a b; cut a b; set x 1; wait 5m; crash a; promote b; read x@b', 'Another cause'],
    ['postgresql; ben: begin; ben: set x 8; ana: set x 9 & ben: commit; wait 1s; why 5 #', 'applied the earlier'],
    [
      'postgresql isolation=repeatable-read; set x 1; ana: begin; ben: begin; ana: read y; ben: read x; ana: set x 0; ben: delete y; ana: commit; ben: commit',
      'skew',
    ],
    ['etcd a; member add b; set x 1; why more #', 'confirm the read'],
    ['redis cluster-enabled=yes nodes=6; set foo 1; crash a d; wait 30s; set foo 2', 'also takes writes'],
    [
      'dynamodb max_attempts=10; set y 0; slow disk b 100ms; slow disk c 100ms; cas x none mine & wait 50ms; crash a; wait; why 5 #',
      'gave up',
    ],
    [
      'kubernetes; apply shop; wait 10s; day: get deployment shop; apply shop replicas=3; day: apply shop image=v2',
      'overwrote',
    ],
  ])('after %s does not say "%s"', (script, falsehood) => {
    const answer = why(script);
    expect(answer.length).toBeGreaterThan(40);
    expect(answer).not.toContain(falsehood);
  });
});

describe('a Service without pods', () => {
  const start = 'kubernetes; apply web replicas=1; settle';

  it('is blamed on a NotReady node only while the workload wants a pod', () => {
    const notReady = `${start}; crash kubelet@n1; wait 1m`;
    expect(why(`${notReady}; curl web@n2`)).toContain('n1 became NotReady');
    expect(why(`${notReady}; scale web replicas=0; wait 5s; curl web@n2`)).not.toContain('NotReady');
  });

  it('is blamed on a stopped container runtime', () => {
    expect(why(`${start}; crash containers@n1; wait 1m; curl web@n2`)).toContain(
      'n1 reported that its container runtime was down',
    );
  });

  it('is blamed on a kube-proxy that has not learned of a new pod', () => {
    const empty = 'kubernetes; apply web replicas=0; settle; partition n2';
    expect(why(`${empty}; scale web replicas=1; wait 2m; curl web@n2`)).toContain(
      'but kube-proxy on n2 had not received the update',
    );
  });
});

it.each([
  [
    'cassandra nodes=5; set x 1 level=quorum; crash d; crash e; read x level=all',
    'The replication factor is 3, and the replicas of x are a, b and c',
    'stale',
  ],
  ['cassandra nodes=5; set x 1 level=quorum; partition d; read x level=all', 'The replication factor is 3', 'stale'],
  [
    'cassandra nodes=5; partition c d; set x 1 level=quorum',
    '(a, b and c). The replication factor is 3.',
    'replicas of x',
  ],
  [
    'zookeeper readonlymode.enabled=true localSessionsEnabled=false; crash a b; wait 500ms; ben: read x@c',
    'c had no leader',
    'not yet entered',
  ],
  ['cassandra nodes=5; set x 1 level=all; crash c; read x level=all', 'c was down', 'replication factor'],
  [
    'cassandra net=wan; set price 40; settle; mara@a: set price 45; read price@b',
    'level=quorum (may still be stale after a write at LOCAL_ONE)',
    'level=all (',
  ],
  ['cassandra; delay a c 1s; set x 1 level=quorum; read x@c', 'read x@c level=quorum', 'may still be stale'],
  ['dynamo R=1 W=1 net=wan; set x 1; settle; set x 2 @a; read x@b', 'not stale in this run', 'guarantee'],
  [
    'zookeeper readonlymode.enabled=true localSessionsEnabled=false; set x 1; settle; crash a b; wait 1m; ben: read x@c',
    'a global session needs even in read-only mode',
    'serves no clients',
  ],
  [
    'etcd; set x 1; settle; crash a; wipe b c; restart b c; wait 30s; restart a; wait 30s; read x@b; read x@a',
    'erased the write from b and c. a differed from the leader',
    'up to date',
  ],
  [
    'kubernetes; apply web replicas=3; settle; crash n1; wait 1m; kubectl drain n1 --ignore-daemonsets',
    'n1 was down',
    'Without',
  ],
  [
    'kubernetes; apply web replicas=3; settle; crash n1; wait 1m; drain n1 wait=true',
    'Without `wait=true`',
    'kubectl drain',
  ],
])('after %s, says "%s" and not "%s"', (script, wanted, misleading) => {
  const answer = why(script);
  expect(answer).toContain(wanted);
  expect(answer).not.toContain(misleading);
});
