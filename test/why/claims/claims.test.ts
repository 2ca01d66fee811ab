import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Claim } from '../../../src/why/text/claim.ts';
import { memoize } from '../../harness/memoize.ts';
import { halveUnlessRelease, isThoroughMode } from '../../harness/run-counts.ts';
import { anySeed } from '../../harness/session-scripts.ts';
import { systems } from '../../harness/systems.ts';
import { why } from '../why-text.ts';
import { isContradiction, NO_EVIDENCE } from './check-claim.ts';
import { checkRandomIncident, checkScript } from './explained-claims.ts';

const SCENES_PER_SYSTEM = isThoroughMode ? 40 : 3;

/** Keeps the property from passing only because claims are no longer made, or cannot be checked. */
const MIN_CONFIRMED: Readonly<Record<Claim['kind'], number>> = {
  source: 30,
  copies: 50,
  value: 40,
  commit: 3,
  obstacle: 80,
  time: 25,
  leaders: 3,
  delivery: 2,
};

const NAMES = systems.map(({ name }) => name);
const claimsOn = memoize((system: string) =>
  fc
    .sample(fc.noBias(anySeed), SCENES_PER_SYSTEM)
    .flatMap((seed) => checkRandomIncident(system, seed + NAMES.indexOf(system))),
);

describe('the claims of `why` and of the end of `play` in random scenes', () => {
  it.each(NAMES)('are not contradicted on %s', (system) => {
    expect(claimsOn(system).filter(({ verdict }) => isContradiction(verdict))).toEqual([]);
  });

  it.each(Object.entries(MIN_CONFIRMED))('of the kind %s are confirmed at least %i times', (kind, min) => {
    const claims = NAMES.flatMap(claimsOn).filter(({ claim }) => claim.kind === kind);
    const confirmed = claims.filter(({ verdict }) => verdict === undefined).length;
    const unchecked = claims.filter(({ verdict }) => verdict === NO_EVIDENCE).length;
    expect(confirmed, `${confirmed} confirmed, ${unchecked} without evidence`).toBeGreaterThanOrEqual(min);
  });
});

describe('the claims about writes of equal values', () => {
  it('are not contradicted in random scenes, where many sources are confirmed', () => {
    const seeds = fc.sample(fc.noBias(anySeed), halveUnlessRelease(SCENES_PER_SYSTEM));
    const claims = NAMES.filter((system) => system !== 'kubernetes').flatMap((system, i) =>
      seeds.flatMap((seed) => checkRandomIncident(system, seed + i, true)),
    );
    const repeating = claims.filter(({ script }) => script.split('set x 1').length > 2);
    expect(claims.filter(({ verdict }) => isContradiction(verdict))).toEqual([]);
    expect(
      repeating.filter(({ claim, verdict }) => claim.kind === 'source' && verdict === undefined).length,
    ).toBeGreaterThanOrEqual(10);
  });

  it.each([
    'use etcd; set x 1; slow disk a 60s; set x 2; slow disk a 0ms; wait 2m; partition c; set x 2 @c; read x @b',
    'use cassandra; set x 1; settle; partition c; set x 2 level=all; set x 2 @c level=quorum; read x @b',
  ])('are confirmed after %s', (script) => {
    const claims = checkScript(script).filter(({ sentence }) => sentence.includes('comes from'));
    expect(claims).not.toEqual([]);
    expect(claims.filter(({ verdict }) => verdict !== undefined)).toEqual([]);
  });
});

describe('the claims about a write that was late to take effect, or never did', () => {
  it.each([
    [
      'use cassandra seed=709; set x 1; settle; partition a; wait 100ms; ana: cas x 1 2 @a; wait 15s; repair; ben: cas x 2 3 @b',
      'had not taken effect',
    ],
    [
      'use zookeeper seed=721; set x 1; settle; crash a; ana: cas x 1 2; wait 1m; ben: cas x 2 3 @b',
      'had not taken effect',
    ],
    ['use hbase seed=321; set x 1; settle; ana: delete x @a &; partition a; wait 2m', 'no read sees it'],
    ['use hbase seed=195; set x 1; settle; ana: set x 2 &; partition a; wait 2m', 'no read sees it'],
    ['use hbase; set x 1; settle; set x 2; partition a; wait 2m; read x @b', 'had caught up since'],
    ['use rdbms seed=110; set x 1; settle; ana: set x 2 &; ben: read x; crash a; wait 2s', 'no read sees it'],
    [
      'use rdbms seed=110; set x 1; settle; ana: set x 2 &; ben: read x; crash a; wait 2s; restart; wait 15s',
      'took effect anyway, after 2 s',
    ],
    [
      'use rdbms seed=110; set x 1; settle; ana: set x 2 &; ben: read x; crash a; wait 1s; powerloss a; restart',
      'has not taken effect',
    ],
    ['use mysql; set x 1; settle; cut a b; delete x; ben: set x 2 @b; heal; wait 1m; read x', 'is now lost'],
    ['use redis-active-active; partition a; ana: add x 1 @a; ben: add x 1 @c; ana: read x @c', 'had not received'],
  ])('are not contradicted after %s', (script, phrase) => {
    const claims = checkScript(script).filter(({ sentence }) => sentence.includes(phrase));
    expect(claims).not.toEqual([]);
    expect(claims.filter(({ verdict }) => isContradiction(verdict))).toEqual([]);
  });
});

it.each([
  [
    'hbase; set x 1; settle; set x 1; crash a; read x consistency=timeline @c',
    '(command 4) remained only on dn1, dn2 and dn3',
  ],
  ['postgresql; set x 1; settle; partition a; set x 1; crash a; read x @b', '(command 5) had reached only a'],
  [
    'cassandra; set x 1; settle; partition c; set x 1 @b level=quorum; powerloss a; read x @c',
    '(command 5) remained only on b',
  ],
])('says where a write was after a node that applied it had failed: %s', (script, phrase) => {
  expect(why(`${script}; why #`)).toContain(phrase);
  expect(checkScript(`use ${script}`).filter(({ verdict }) => isContradiction(verdict))).toEqual([]);
});

it('does not say that a lost write had been acknowledged if only a later retry was', () => {
  const script =
    'kafka seed=428; append x v1; settle; ana: append x v2 @a &; crash b; ben: read x @a; powerloss a; wait 1m';
  expect(why(`${script}; why 7 #`)).toContain('(command 4), whose outcome was unknown, was discarded');
  expect(why(`${script}; why 7 #`)).not.toContain('had been acknowledged');
  expect(why(`${script}; why 8 #`)).toContain('(command 4) was acknowledged after');
});

describe.each([
  ['postgresql synchronous_standby_names=b', 'set x 2'],
  ['mongodb', 'set x 2 w=3'],
  ['redis', 'set x 2 wait=2'],
])('a blocked write on %s', (setup, write) => {
  const scriptWith = (fault) => `${setup}; set x 1; settle; ${fault}; partition b; ${write}`;

  it.each(['delay a c 15ms', 'slow c 2s', 'slow a 8ms', 'slow disk a 10ms'])(
    'has a cause, but no future copies, after %s',
    (fault) => {
      expect(why(`${scriptWith(fault)}; why #`)).toContain('`partition b`');
      expect(checkScript(`use ${scriptWith(fault)}`).filter(({ verdict }) => isContradiction(verdict))).toEqual([]);
    },
  );

  it('has its copies listed once the messages have arrived', () => {
    expect(why(`${scriptWith('delay a c 15ms')}; wait 100ms; why 6 #`)).toMatch(/c has applied the write|on a and c/);
  });
});
