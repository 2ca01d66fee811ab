import { describe, expect, it } from 'vitest';
import { outputOf, why } from './why-text.ts';

describe.each(['postgresql', 'rdbms', 'mysql'])('a delete on %s', (system) => {
  it.each(['delete x', 'set x 1; delete x; delete x', 'begin; delete x'])('says that `%s` found no row', (steps) => {
    expect(why(`${system}; ${steps}`)).toContain('nothing was deleted');
  });

  it('does not say so if it found one', () => {
    expect(why(`${system}; set x 1; delete x`)).not.toContain('nothing was deleted');
  });
});

describe('a Riak delete that missed an update', () => {
  const SURVIVED = 'so the whole value survived';

  it.each([
    ['counter', 'add k 5', 'add k 1'],
    ['counter', 'add k 5; add k 2', 'add k 1; bo: add k 1'],
    ['counter', 'add k 5', 'add k 1 @b'],
    ['set', 'append k p; append k q', 'remove k p'],
  ])('leaves the whole %s of `%s` after `%s`', (type, start, update) => {
    const script = `riak datatype=${type}; ${start}; ana: read k; bo: ${update}; ana: delete k`;
    expect(why(script)).toContain(SURVIVED);
  });

  it('leaves the whole counter of a map', () => {
    const steps = 'update k n_counter 5; ana: read k; bo: update k n_counter 1; ana: delete k';
    expect(outputOf(`riak datatype=map; ${steps}; play`)).toContain('kept the whole value');
  });

  it('leaves a counter that was incremented across a partition, on the node that had counted before', () => {
    const apart = 'partition a; add k@a 1; ana: delete k@c; heal; settle';
    expect(why(`riak datatype=counter r=1 w=1; add k@a 5; settle; ${apart}; why 6 #`)).toContain(SURVIVED);
  });

  it('leaves an emptied set, which is not called absent', () => {
    const apart = 'partition c; remove s@a p; ana: delete s@c; heal; settle';
    const answer = why(`riak datatype=set r=1 w=1; append s p; settle; ${apart}; why 6 #`);
    expect(answer).toContain('survived as a sibling of the tombstone');
    expect(answer).toContain('s is now [] on every replica');
  });

  it('leaves nothing of a set from which an element is removed afterwards', () => {
    const script = 'riak datatype=set; append s p; append s q; ana: read s; delete s; ana: remove s p; why 5 #';
    expect(why(script)).toContain('survived as a sibling of the tombstone');
  });

  it('leaves nothing of a counter that starts again afterwards', () => {
    expect(why('riak datatype=counter; add k 5; delete k; add k 1; add k 1; why 3 #')).not.toContain(SURVIVED);
  });
});
