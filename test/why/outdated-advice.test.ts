import { describe, expect, it } from 'vitest';
import { followAdvice } from './follow-advice.ts';
import { why } from './why-text.ts';

describe.each([
  ['rdbms', 'add n 1 @a'],
  ['redis', 'add n 1 @a'],
  ['cassandra', 'add n 1 @a'],
  ['riak', 'add n 1 @a'],
  ['kafka', 'append n m timeout=5s'],
  ['etcd', 'set n 1 @a'],
])('a failed write on %s', (system, write) => {
  const recovered = `${system}; crash ${system === 'rdbms' ? 'a' : 'a b c'}; ${write}; restart; settle`;
  const listRetries = (script) => followAdvice(script, 'read n', 3).remedies;

  it('is repeated after the recovery', () => {
    expect(listRetries(recovered)).not.toEqual([]);
  });

  it.each([write, `${write} & wait 0ms`])('is not repeated once its client has run `%s`', (retry) => {
    expect(listRetries(`${recovered}; ${retry}`)).toEqual([]);
  });
});

it('a failed write is not repeated over a later one of its client', () => {
  const recovered = 'mongodb; crash a; set x 1 @a; restart; settle';
  expect(followAdvice(`${recovered}; set x 2`, 'read x', 3).remedies).toEqual([]);
  expect(followAdvice(`${recovered}; set y 2`, 'read x', 3).values).toEqual(['1']);
});

describe('a remedy that writes', () => {
  const afterOutage = (steps) => why(`zookeeper; ${steps}; crash a; ana: set x 1 @a`);

  it.each([
    'ana@c: lock l; partition c; wait 1m; bo@a: lock l; heal; settle',
    'ana@c: create l 1 ephemeral=true; ana@c: set l 2; partition c; wait 1m; heal; settle',
    'ana: create l 1 ephemeral=true; bo: delete l; bo: set l 2',
    'bo: lock l; ana: lock l & wait 1s; bo: unlock l; wait 1s; bo: delete l',
  ])('warns of a lost lock after %s', (steps) => {
    expect(afterOutage(steps)).toContain('the client no longer holds l');
  });

  it.each([
    'ana: lock l',
    'ana: create l 1 ephemeral=true; bo: set l 2',
    'ana: lock l; bo: cas l ana bo',
    'ana: create l 1; bo: delete l',
    'ana: lock l; ana: unlock l; bo: lock l',
    'ana: lock l; bo: delete l; ana: lock l',
    'bo: lock l; cy: delete l',
  ])('does not warn after %s', (steps) => {
    const answer = afterOutage(steps);
    expect(answer).toContain('ana: set x 1');
    expect(answer).not.toContain('no longer holds');
  });
});

it.each([
  ['rdbms', 'shows'],
  ['mysql', 'may show'],
  ['postgresql', 'may show'],
  ['redis', 'may show'],
])('a plain read on %s %s whether a write took effect', (system, wording) => {
  expect(why(`${system}; pause a; cas n none 1 @a timeout=1s`)).toContain(`(${wording} whether`);
});
