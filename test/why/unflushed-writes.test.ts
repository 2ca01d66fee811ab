import { describe, expect, it } from 'vitest';
import { expectFact, outputOf, why } from './why-text.ts';

const STORED = 'a has stored the write, but no read sees it';

describe.each(['dynamo', 'riak allow_mult=false', 'couchdb', 'redis appendfsync=always'])(
  'a write that awaits its flush on %s',
  (system) => {
    const start = `${system}; set x 0; settle; slow disk a 5s; set x 1 timeout=1s`;
    const explainAfter = (steps) => why(`${start}; ${steps}; why 5 #`);

    it.each(['wait 1s', 'slow disk a 0ms'])('is stored and not visible after `%s`', (step) => {
      expect(explainAfter(step)).toContain(STORED);
      expect(outputOf(`${start}; ${step}; show`)).toContain('x=0 · 1 (pending)');
      expectFact(`${start}; ${step}; expect x@a = 0`);
    });

    it('is described alike by `play`', () => {
      expect(outputOf(`${start}; play`)).toContain(STORED);
    });

    it('takes effect when the flush ends', () => {
      expect(explainAfter('wait 10s')).toContain('The write took effect anyway');
      expectFact(`${start}; wait 10s; expect x@a = 1`);
    });

    it('takes effect after a crash only at the restart', () => {
      expect(explainAfter('crash a')).toContain(STORED);
      expect(explainAfter('crash a; restart a; settle')).toContain('The write took effect anyway');
    });

    it('was never visible if the power fails', () => {
      expect(explainAfter('powerloss a')).toContain('The write has not taken effect');
    });

    it('adds no step to `play` on a healthy disk', () => {
      expect(outputOf(`${system}; set x 1; play`)).not.toContain('visible');
    });
  },
);

it("a CouchDB read that arrived during a write's flush did not see it", () => {
  const answer = why('couchdb; slow disk a 1s; ana: set x 1 & wait 100ms; bo: read x');
  expect(answer).toContain('a had `ana: set x 1` (command 3), but it was not visible to this operation');
});

it.each(['dynamo', 'riak', 'couchdb', 'postgresql', 'mysql', 'redis appendfsync=always'])(
  'a wait names the slow disk that keeps a write pending on %s',
  (system) => {
    const answer = why(`${system}; slow disk a 1s; set x@a 1 &; wait 100ms`);
    expect(answer).toMatch(/was still pending.* `slow disk a 1s`/);
  },
);

it('a wait names a pause, and not a slow disk that the write has not reached', () => {
  const answer = why('dynamo; slow disk a 1s; pause a; set x@a 1 &; wait 100ms');
  expect(answer).toContain('was still pending: a was paused by `pause a`');
});

it('a wait blames none of the servers that a client asks at once', () => {
  expect(why('mongodb; pause a 2s; powerloss c; set x 1 &; wait 100ms')).not.toContain('powerloss');
});

it('a later write does not keep an unflushed one from being named', () => {
  const answer = why('couchdb; ana: set x 1 @a & bo: read x @b; bo: read x @a; bo: set x 2 @a; why 3 #');
  expect(answer).toContain('was stored on a');
});

it('the rule that superseded a write is found, although a flush came between', () => {
  const answer = why('couchdb; ana: set x 1 @a; ana: set x 2 @b; replicate b a; ana: delete x @a; why 2 #');
  expect(answer).toContain('a deleted only one revision');
});

it('MongoDB returns a write before it is flushed', () => {
  const script = 'mongodb a; slow disk a 5s; set x 1 timeout=1s';
  expect(why(script)).toContain('The write took effect anyway');
  expectFact(`${script}; read x; expect 1`);
});

it.each([
  ['dynamo', 'R=3'],
  ['riak allow_mult=false', 'r=3'],
])('a replica that answered before it got the write is not said to have had it: %s', (system, quorum) => {
  const answer = why(`${system}; set x 0; slow disk a 1s; set x 1 @a & wait 100ms; bo: read x@b ${quorum}`);
  expect(answer).toContain('The value 1 comes from');
  expect(answer).not.toMatch(/b, which had it/);
});

it('siblings that await a flush are shown as siblings', () => {
  const start = 'riak; set x 1; slow disk a 2s; ana: set x 2 & wait 100ms';
  expect(outputOf(`${start}; show`)).toContain('1 | 2 (pending)');
  expect(outputOf(`${start}; play`)).not.toContain('x = 1, 2');
});
