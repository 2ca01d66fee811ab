import { describe, expect, it } from 'vitest';
import { followAdvice } from '../follow-advice.ts';
import { why } from '../why-text.ts';

describe('a remedy that loses data gives way to a failover that does not', () => {
  const CLUSTER = 'redis cluster=true nodes=6 net="a b c | d e f"; set x 1; set cart 1; set user 1; settle';

  it.each([
    ['redis sentinel=true nodes=5 net="a b c | d e"; set x 1; wait 1s; powerloss a b c; wait 2m; set y 2 @d'],
    [`${CLUSTER}; powerloss a b c; wait 30s; ana@d: set order 2`],
    [`${CLUSTER}; powerloss a b c; wait 30s; ana@d: read cart`],
    [`${CLUSTER}; powerloss a b c; wait 30s; set order 2 @a`],
    [`${CLUSTER}; crash a b c; set order 2`],
    [`${CLUSTER}; pause f; powerloss a b c; wait 30s; ana@d: set order 2`],
  ])('%s', (script) => {
    const { remedies, values } = followAdvice(script, 'wait 1m; read x');
    expect(remedies.map(({ command }) => command)).toEqual([expect.stringMatching(/^(resume; )?failover @d/)]);
    expect(values).toEqual(['1']);
  });
});

it.each([
  ['postgresql', 'follow'],
  ['mysql', 'clone'],
])('on %s, a remedy warns that its last command, %s, erases a write', (system, verb) => {
  expect(why(`${system} net="a | b c"; partition a; set x 2; powerloss a; heal; promote b; ${verb} a b`)).toContain(
    `restart; ${verb} a b (loses the acknowledged write of command 3)`,
  );
});

describe('a prevention says what else its replay showed', () => {
  const FAILOVER = 'net="a b | c"; set x 1; crash a; promote c';

  it.each([
    [`postgresql ${FAILOVER}; read x@c`, 'the read is not stale)'],
    [`postgresql ${FAILOVER}; set y 2 @c; read x@c`, 'the read is not stale, but command 5 hangs)'],
    [`postgresql ${FAILOVER}; read x@c; set y 2 @c; why 5 #`, 'the read is not stale, but command 6 hangs)'],
    [`mysql ${FAILOVER}; set y 2 @c; read x@c`, 'the read is not stale, but command 5 takes 10 s)'],
    [
      'redis sentinel=true; set x 1; wait 1s; partition a; set x 2 @a; wait 40s; set x 3 @a; heal; wait 30s; read x',
      'the write fails with an error, but the read is still stale)',
    ],
  ])('%s', (script, note) => {
    expect(why(script)).toContain(`(if set from the start, ${note}`);
  });
});

it('points to the conflict that hides a write, and does not repeat the write', () => {
  const edits = 'ana@a: read cart; ana: set cart milk; bo@b: read cart; bo: set cart eggs';
  const script = `couchdb cluster=true; set cart 1; settle; partition a; wait 2m; ${edits}; heal; settle; ana: read cart`;
  expect(followAdvice(script, 'ana: read cart').remedies).toEqual([
    { command: 'ana: conflicts cart@a', caveat: expect.stringContaining('resolve'), value: 'milk' },
  ]);
});

it('offers waiting for a write that is on its way to another data centre', () => {
  expect(why('cassandra nodes=6 dc="a b c | d e f" net=wan level=LOCAL_QUORUM; set x 1; read x@d')).toContain(
    'What would change it: settle; read x@d ·',
  );
});
