import { describe, expect, it } from 'vitest';
import { buildStageModel, type StageContent } from '../../src/view/cluster/stage-model.ts';
import type { ClusterOverview } from '../../src/view/view-model.ts';
import { executeVerbatim, runToTranscript } from '../harness/session-scripts.ts';
import { systems } from '../harness/systems.ts';
import { runScript } from '../why/claims/random-sessions.ts';

const marksIn = ({ nodes }: ClusterOverview): readonly string[] =>
  nodes.flatMap(({ name, lostValues = [] }) => lostValues.map(({ key, value }) => `${name} ${key}=${value}`));
const marksAfter = (script: string): readonly string[] => marksIn(runScript(script).overview());

const RIAK =
  'use riak allow_mult=false r=1 w=1; append cart tea; settle; partition c; append cart milk @a; append cart eggs @c';
const SENTINEL = 'use redis sentinel=true; set order empty; settle; partition a; ana@a: set order pizza; wait 40s';
const CASSANDRA = 'use cassandra; set x 0; settle; partition c; ana@a: set x 1; ben@c: set x 2';
const KAFKA = 'use kafka acks=1; append log m1; settle; partition a; append log@a m2; wait 15s; append log@b m3';
const PIZZA_LOST = `${SENTINEL}; heal; settle`;

describe('a lost write', () => {
  it.each([
    [`${RIAK}; heal; settle`, ['a cart=milk', 'b cart=milk']],
    [PIZZA_LOST, ['a order=pizza']],
    [`${CASSANDRA}; heal; settle`, ['a x=1', 'b x=1']],
    [`${KAFKA}; heal; wait 15s`, ['a log=m2']],
    ['use redis sentinel=true; add n 1; settle; partition a; add n@a 5; wait 40s; heal; settle', ['a n=+5']],
    ['use kafka acks=0; partition a; append log@a m1; wait 15s; heal; wait 15s', ['a log=m1']],
    ['use riak allow_mult=false r=1 w=1; partition c; append s 7 @a; append s 8 @c; heal; settle', ['a s=7', 'b s=7']],
    [
      'use kubernetes store=eventual; partition cp1; apply web replicas=2 @cp1; apply web replicas=3 @cp2; heal; wait 20s',
      ['cp1 web=2'],
    ],
    ['use mysql; set x 1; settle; partition a; set x 2 @a; set x 3 @c; heal; wait 15s', ['c x=3']],
    ['use cassandra; skew a +5s; set x 1 @a; partition c; set x 2 @b; heal; settle', ['a x=2', 'b x=2']],
    [
      'use postgresql synchronous_commit=off; partition a; begin; set x 1; set y 2; commit; powerloss a',
      ['a x=1', 'a y=2'],
    ],
  ])('has the same marks in every picture after %s', (script, marks) => {
    const session = runScript(script);
    expect(marksIn(session.overview())).toEqual(marks);
    expect(marksIn(session.briefOverview().overview)).toEqual(marks);
    const steps = executeVerbatim(session, 'play')[0].rows.at(-1)?.play?.steps ?? [];
    expect(steps.map(({ cluster }) => marksIn(cluster)).at(-1)).toEqual(marks);
  });

  it('does not make the surviving value stale', () => {
    expect(runScript(SENTINEL).overview().staleValues).toMatchObject([{ node: 'b' }, { node: 'c' }]);
    expect(runScript(PIZZA_LOST).overview().staleValues).toEqual([]);
    expect(runScript(`${PIZZA_LOST}; partition a; set order soup @b`).overview().staleValues).toContainEqual({
      node: 'a',
      key: 'order',
    });
  });

  it('is marked until the next write to its key', () => {
    expect(marksAfter(`${PIZZA_LOST}; read order; set other 1; wait 1m`)).toEqual(['a order=pizza']);
    expect(marksAfter(`${PIZZA_LOST}; set order soup`)).toEqual([]);
    expect(marksAfter(`${PIZZA_LOST}; set order soup; undo`)).toEqual(['a order=pizza']);
    expect(marksAfter(`${KAFKA}; heal; wait 15s; append log m4`)).toEqual([]);
  });

  it('is not listed by `show`', () => {
    expect(runToTranscript(runScript(PIZZA_LOST), ['show'])).not.toMatch(/pizza|stale/);
  });

  it('is not marked on any node while its key is in question', () => {
    const overview = runScript(PIZZA_LOST).overview();
    const isMarked = (content: StageContent): boolean =>
      buildStageModel(overview, content).nodes.some(({ values }) => values.some(({ kind }) => kind === 'lost'));
    expect(isMarked({ hidden: new Set(['b']), hiddenKey: 'other' })).toBe(true);
    expect(isMarked({ hidden: new Set(['b']), hiddenKey: 'order' })).toBe(false);
    expect(isMarked({ hidden: new Set(['b']) })).toBe(false);
  });
});

describe('a write that is not lost', () => {
  it.each([
    ['an unreachable copy', SENTINEL],
    ['an unresolved conflict', CASSANDRA],
    ['a copy on the disk of a stopped node', 'use postgresql; partition a; set x 2; crash a; promote b; set x@b 3'],
    ['a copy in flight', 'use redis; delay a b 2s; delay a c 2s; set x 1; crash a'],
    ['a sibling', 'use riak r=1 w=1; partition c; set x 1 @a; set x 2 @c; heal; settle'],
    ['a revision that has not met its rival', 'use couchdb; set x 1 @a; set x 2 @c; settle'],
    ['a losing revision while a node lacks the winner', 'use couchdb; set x 1 @a; set x 2 @b; replicate a b'],
    ['a revision that is kept as a conflict', 'use couchdb; set x 1 @a; set x 2 @b; replicate a c; replicate a b'],
    ['an overwrite on one side of a partition', 'use cassandra; partition c; set x 1 @a; set x 2 @b; heal; settle'],
    ['a failed comparison', 'use etcd; set x 1; crash c; cas x 5 2; wait 1s'],
  ])('is not marked: %s', (_, script) => {
    expect(marksAfter(script)).toEqual([]);
  });

  it.each(systems.map(({ name }) => name).filter((name) => name !== 'kubernetes'))(
    'is not marked when it is overwritten on %s',
    (system) => {
      expect(marksAfter(`use ${system}; set x 1; wait 5s; slow a 1ms; set x 2; set x 3; wait 30s`)).toEqual([]);
    },
  );
});
