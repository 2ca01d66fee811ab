import { expect, it } from 'vitest';
import { CONSISTENCY_LEVELS, mustOverlap } from '../../src/systems/cassandra/consistency-levels.ts';
import { NetworkTopology } from '../../src/systems/cassandra/topology.ts';
import '../harness/systems.ts';
import { why } from './why-text.ts';

/** The levels as Cassandra's manual defines them. `counts` has the number of responses from each data centre. */
function isMet(level, counts, home, rf) {
  const total = counts.reduce((sum, count) => sum + count);
  if (level === 'ALL') return total === rf * counts.length;
  if (level === 'QUORUM' || level === 'SERIAL') return total > (rf * counts.length) / 2;
  if (level === 'LOCAL_QUORUM' || level === 'LOCAL_SERIAL') return counts[home] > rf / 2;
  if (level === 'EACH_QUORUM') return counts.every((count) => count > rf / 2);
  if (level === 'LOCAL_ONE') return counts[home] > 0;
  return total >= ['ANY', 'ONE', 'TWO', 'THREE'].indexOf(level);
}

const range = (length) => [...Array(length).keys()];

it.each([1, 2, 3].flatMap((size) => [1, 2, 3, 4].map((rf) => [size, rf])))(
  'the overlap rule agrees with every set of replicas (data centres: %i, rf: %i)',
  (size, rf) => {
    const centres = range(size).map((dc) => range(rf).map((i) => dc * rf + i));
    const ring = new NetworkTopology(centres, rf);
    // A set of replicas is a bit mask.
    const sets = range(2 ** (size * rf));
    const counts = sets.map((set) => centres.map((nodes) => nodes.filter((node) => set & (1 << node)).length));
    const requests = CONSISTENCY_LEVELS.flatMap((level) =>
      centres.map(([coordinator], home) => ({
        level,
        coordinator,
        metBy: counts.map((each) => isMet(level, each, home, rf)),
      })),
    ).filter(({ metBy }) => metBy.includes(true));

    for (const write of requests)
      for (const read of requests.filter(({ level }) => level !== 'ANY')) {
        const canMiss = sets.some((set) => write.metBy[set] && read.metBy[sets.at(-1) ^ set]);
        const pair = `write ${write.level}@${write.coordinator}, read ${read.level}@${read.coordinator}`;
        expect(mustOverlap(read, write, ring), pair).toBe(!canMiss);
      }
  },
);

const TWO_CENTRES = 'cassandra nodes=6 dc="a b c | d e f" rf=3';

it.each([
  ['level=local_quorum; set x 1 level=each_quorum; crash f; read x@f', /read x@a$/],
  ['level=local_quorum; set x 1; crash c; read x@c', /read x@a( ·|$)/],
  ['level=local_quorum; set x 1 @d; crash c; read x@c', /read x@a \(may still be stale/],
  ['; partition a b; set x 2 level=local_quorum; heal; read x@c', /level=local_quorum \(one data centre only\)/],
  ['; set x 1 level=all; crash d e f; read x level=quorum', /level=one \(one replica\)/],
  ['; set x 1; crash d e f; read x level=quorum', /level=one \(one replica; may be stale\)/],
  ['; append x p; append x q level=all; crash d e f; read x level=quorum', /one replica; may be stale/],
])('advice warns of staleness only where the read can miss the write: %s', (script, advice) => {
  expect(why(`${TWO_CENTRES} ${script}`)).toMatch(advice);
});

it('gives the replication factor for each data centre', () => {
  expect(why('cassandra nodes=8 dc="a b c d | e f g h" rf=3; crash d; set x 1 level=local_quorum')).toContain(
    'factor is 3 in each data centre',
  );
});
