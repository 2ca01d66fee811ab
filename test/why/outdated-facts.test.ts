import { describe, expect, it } from 'vitest';
import { outputOf, why } from './why-text.ts';

describe('a failed delete', () => {
  it.each([
    'zookeeper; set x 1; delay a b 200ms; delete x @b & wait 150ms; crash b; wait; delete x @c',
    'zookeeper; lock x; delay a b 200ms; unlock x @b & wait 150ms; crash b; wait; unlock x @c',
    'kubernetes; apply web; slow disk cp1 2s; delete deployment web timeout=1s; slow disk cp1 0ms; wait 10s; delete deployment web',
  ])('names the first attempt that it met: %s', (script) => {
    expect(why(script)).toMatch(/had no value after .*, which took effect although its outcome was unknown/);
  });

  it('does not call the holder of a lock a value', () => {
    expect(why('zookeeper; lock l; ana: unlock l')).toBe(
      'Nothing was changed, because this session did not hold the lock.',
    );
  });
});

describe.each(['postgresql isolation=repeatable-read', 'rdbms', 'mysql'])('a row lock on %s', (system) => {
  const waiting = `${system}; set x 1; ana: begin; bo: begin; ana: set x 2; bo: set x 3 & wait 1s`;
  const HELD = /holds the lock|indefinitely/;

  it('is said to be held only until it is released', () => {
    expect(why(`${waiting}; why 6 #`)).toMatch(HELD);
    expect(why(`${waiting}; ana: commit; why 6 #`)).not.toMatch(HELD);
  });
});

it.each(['cas lk none ana', 'set lk ana'])("the option of another client's `%s` is not called unset", (write) => {
  const answer = why(`mongodb; crash b c; ana: ${write} wtimeout=1s; bo: cas lk none bo w=1`);
  expect(answer).toContain('wtimeout only ends the wait');
  expect(answer).not.toContain('is not set by default');
});

it('a document without conflicts is not printed as absent', () => {
  expect(outputOf('couchdb a b; set x 1; conflicts x')).not.toContain('x=none');
  expect(outputOf('couchdb a b; read x')).toContain('x=none');
});

it.each([
  'mysql rpl_semi_sync_source_enabled=ON; partition a; set y 1 & wait 1s; crash a; heal; promote b; follow c b; restart a; follow a b',
  'mysql nodes=4; partition a d; set y 1; promote b; follow c b; heal; follow a b; follow d b',
])('a write that no repair will copy is explained by the promotion: %s', (script) => {
  expect(why(`${script}; settle`)).toMatch(/b became source through `promote b` .* without the write/);
});

describe('the causes of failure detections', () => {
  const listCauses = (script) =>
    why(script)
      .match(/Causes?: [^.]*/)?.[0]
      .match(/(?<=`)\w[^`]*(?=`)/g) ?? [];

  it.each([
    ['cassandra; partition c; wait 5s; crash a; wait 30s', ['partition c', 'crash a']],
    ['cassandra; crash a; partition c; wait 30s', ['crash a', 'partition c']],
    ['cassandra; partition c; pause a 1m; wait 30s', ['partition c', 'pause a 1m']],
    ['cassandra; partition c; wait 5s; crash c; wait 30s', ['partition c']],
    // Gossip goes around a cut link.
    ['cassandra; cut a c; wait 1m; crash a; wait 30s', ['crash a']],
    ['riak; partition c; wait 5s; crash a; wait 90s', ['partition c', 'crash a']],
    ['redis sentinel=true; partition c; wait 5s; crash a; wait 40s', ['partition c', 'crash a']],
  ])('are complete after %s', (script, causes) => {
    expect(listCauses(script)).toEqual(causes);
  });

  it.each([
    'etcd; partition a b; set x 1; read x@c; crash a; settle',
    'zookeeper; partition a b; set x 1; crash a; wait 30s',
  ])('leave out a crash that the node could not notice: %s', (script) => {
    expect(why(script)).toContain('`partition a b`');
    expect(why(script)).not.toContain('`crash a`');
  });
});

it.each(['etcd; cut a c', 'etcd; cut a b', 'mongodb; cut a c; wait 1m', 'zookeeper; cut a c; wait 1m'])(
  'an election is blamed on the crash that a voter noticed: %s',
  (start) => {
    expect(why(`${start}; crash a; wait 30s`)).toContain('Cause: `crash a`');
  },
);

it.each(['counter; add x 5; delete x; add x 1', 'set; append x p; delete x; append x q'])(
  'a Riak CRDT that was deleted before its next update is not said to have survived: %s',
  (script) => {
    expect(outputOf(`riak datatype=${script}; play`)).not.toContain('whole value');
    expect(why(`riak datatype=${script}; why 3 #`)).toContain('(command 4) survived as a sibling of the tombstone');
  },
);
