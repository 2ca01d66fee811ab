import { describe, expect, it } from 'vitest';
import { attempt, typedExercise } from './attempts.ts';

// Routes that are further from an exercise's solutions than neighbours.test.ts looks. One that misses the lesson has the
// feedback that it must get. A fair one resembles it, and must still win (model-labelled).

const PAY_TWICE = 'ben: set paid ben @bank; ana: set paid ana @bank';
const LOSE_ORDER = 'partition b; ana: set order ana; crash a; promote b';
const CARL_READS = 'carl@c: read reply; carl@c: read ask';
const BEN_MISSES = 'ana@a: set ask hello; ben@b: read ask; ben@c: read ask';
const SEMI_SYNC = 'config rpl_semi_sync_source_enabled';
const NAME_C = 'config synchronous_standby_names=c';

const ROUTES = {
  'one-printer': {
    misses: {
      'crash scheduler@cp1; crash scheduler@cp2; crash scheduler@cp3': 'The hall needs n2 and its control plane',
      'crash controller-manager@cp2; crash controller-manager@cp3': 'The hall needs n2 and its control plane',
    },
    fair: ['drain n2', 'delete deployment print', 'crash scheduler@cp2; cordon n2'],
  },
  lease: {
    misses: {
      [`ben: lock jobs; ${PAY_TWICE}`]: 'locked another key',
      [`ana: delete job; ben: lock job; ${PAY_TWICE}`]: 'ana deleted the lock herself',
      [`ana: delete lock; ana: delete job; ben: lock job; ${PAY_TWICE}`]: 'ana deleted the lock herself',
    },
    fair: [
      `ben: lock jobs; pause ana 1m; ben: lock /job; ${PAY_TWICE}`,
      `delete job; ben: lock job; ${PAY_TWICE}`,
      `pause ana 1m; ben: lock job; ana: delete job; ${PAY_TWICE}`,
    ],
  },
  fencing: {
    misses: {
      'ben: lock jobs; ben: set paid ben @bank fence=2; ana: set paid ana @bank fence=1': 'locked another key',
    },
    fair: ['ben: lock jobs; ben: lock job; ben: set paid ben @bank fence=4; ana: set paid ana @bank fence=1'],
  },
  pacelc: {
    misses: {
      'set price 55; read price @c; wait 1s; slow c 200ms; read price @c': 'asked no other replica',
      'set price 55; read price @c; wait 1s; slow c 200ms; read price @c level=one': 'asked no other replica',
    },
    fair: [
      'set price 55; read price @c; config level=quorum; read price @c',
      'slow c 200ms; read price @c; slow c 0ms; set price 55; read price @c; read price @c level=two',
    ],
  },
  'lying-ok': {
    misses: {
      [`${SEMI_SYNC}=OFF; ${LOSE_ORDER}`]: 'keep the settings',
      [`${SEMI_SYNC}=OFF; partition b; ana: set order ana; ${SEMI_SYNC}=ON; crash a; promote b`]: 'keep the settings',
      [`config rpl_semi_sync_source_timeout=1ms; ${LOSE_ORDER}`]: 'keep the settings',
    },
    fair: [
      `config show; config rpl_semi_sync_source_timeout=10ms; ${LOSE_ORDER}`,
      `config rpl_semi_sync_source_timeout=1h; ${LOSE_ORDER}`,
      'cut a b; ana: set order ana; ana: set order ana; promote b',
      'config show; cut a b; ana: set order ana; ana: set order ana; promote b',
      `config rpl_semi_sync_source_timeout=1h; ana: set order ana @c; ${LOSE_ORDER}`,
      `config show; delay a c 0ms; ${LOSE_ORDER}`,
      `${SEMI_SYNC}=OFF; set order trial; ${SEMI_SYNC}=ON; ${LOSE_ORDER}`,
    ],
  },
  'answer-first': {
    misses: {
      [`cut a c; ben@b: set reply hi; ${BEN_MISSES}; ${CARL_READS}`]: 'For Carl to see a violation',
      [`cut a c; ben@b: read ask; ben@b: set reply hi; ${BEN_MISSES}; ${CARL_READS}`]: 'For Carl to see a violation',
    },
    fair: [`cut a c; set ask hello; set reply hi @b; ben@b: read ask; ${CARL_READS}`],
  },
  failover: {
    misses: {
      'promote c; mara: set order paid; read order @c': 'came after the promotion',
      'mara: promote c; set order paid; read order @c': 'came after the promotion',
    },
    fair: ['promote a; partition a; mara: set order paid; ops: promote b; ben: read order @b'],
  },
  'split-brain': {
    misses: {
      'promote b; cas seat free ana; set seat free; cas seat free ben; read seat @b': 'each primary sells',
      'promote b; cas seat free ana @b; set seat free @b; cas seat free ben @b; read seat @a': 'each primary sells',
    },
    fair: [
      'cas seat free ana; set seat free; promote b; cas seat free ana; cas seat free ben @b',
      'crash a; promote b; promote c; cas seat free ana @b; cas seat free ben @c',
    ],
  },
  synchronous: {
    misses: {
      [`${NAME_C}; crash c; set order paid synchronous_commit=off; set order sent`]: 'synchronous_commit=off',
      [`${NAME_C}; crash c; set order paid synchronous_commit=local; set order sent`]: 'synchronous_commit=local',
      [`partition a; config synchronous_commit=on; set order paid; ${NAME_C}; set order sent`]: 'repair any fault',
    },
    fair: [
      `${NAME_C}; set order paid synchronous_commit=remote_apply; crash c; set order sent`,
      `${NAME_C}; begin; set order paid; commit; crash c; set order sent`,
      `partition a; set order paid; ${NAME_C}; heal; set order sent; crash c; set order refunded`,
    ],
  },
};

const follow = (slug: string, route: string) => attempt(typedExercise(slug), route.split('; '));

describe.each(Object.entries(ROUTES))('%s', (slug, { misses, fair }) => {
  it.each(Object.entries(misses))('stays open after `%s`, and says why', (route, remark) => {
    const { isSolved, feedback } = follow(slug, route);
    expect(isSolved).toBe(false);
    expect(feedback).toContain(remark);
  });

  it.each(fair)('is solved by `%s`', (route) => {
    const { isSolved, steps } = follow(slug, route);
    expect(steps.filter(({ isRejected }) => isRejected)).toEqual([]);
    expect(isSolved).toBe(true);
  });
});

it('ticks no box of level 13 before the repair, and asks for no reset that is not needed', () => {
  const { steps, feedback } = follow('synchronous', `show; partition a; set order paid; ${NAME_C}`);
  expect(steps.flatMap(({ boxes }) => boxes).filter(({ isTicked }) => isTicked)).toEqual([]);
  expect(feedback).toMatch(/^First get a write to order confirmed/);
});

it('does not doubt that semi-synchronous replication is on while nobody has turned it off', () => {
  const { steps } = follow('lying-ok', 'crash b; ana: set order ana; crash a; restart b');
  expect(steps.map(({ boxes }) => boxes.at(-1).isTicked)).toEqual([true, true, true, true]);
});
