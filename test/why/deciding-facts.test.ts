import '../harness/systems.ts';
import { describe, expect, it } from 'vitest';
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
