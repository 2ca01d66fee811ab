import { describe, expect, it } from 'vitest';
import { openSession } from '../../src/commands/index.ts';
import { run } from './follow-advice.ts';

/** The remedies for a script's last command, each with its caveat. */
function remediesOf(script) {
  const { remedies } = run(openSession(), `use ${script}; why`).explanation;
  return remedies.map(([command, caveat]) => (caveat === undefined ? command : `${command} (${caveat})`));
}

it('forces no failover from the side that has missed one', () => {
  const scene = 'redis nodes=5 sentinel=true min-replicas-to-write=2; partition a b; set x 1; wait 55s';
  expect(remediesOf(`${scene}; set x 3`)).toEqual([
    'set x@e 3',
    'heal; settle; set x 3 (loses the acknowledged write of command 3)',
  ]);
});

describe('the return of a Cassandra replica that missed a delete', () => {
  const remediesAfter = (steps) => remediesOf(`cassandra level=QUORUM; ${steps}; set y 1 level=ALL`);

  it.each([
    ['set x 1; crash c; delete x', 'restart; set y 1 level=ALL (brings back the deleted x)'],
    ['append s p; partition c; remove s p', 'heal; settle; set y 1 level=ALL (brings back a removed element of s)'],
  ])('comes last and with a warning once the tombstone is dropped, after %s', (steps, remedy) => {
    const remedies = remediesAfter(`${steps}; wait 11d; compact a b`);
    expect([remedies[0], remedies.at(-1)]).toEqual(['set y 1 level=quorum', remedy]);
  });

  it('comes first while the tombstone exists', () => {
    expect(remediesAfter('set x 1; crash c; delete x; wait 11d')[0]).toBe('restart; set y 1 level=ALL');
  });
});

it('warns of a write to a Kafka leader that has lost only the active controller', () => {
  expect(remediesOf('kafka acks=1; cut a b; cut a c; cut a k1; set x 1@b timeout=1s')).toContain(
    'set x 1@a timeout=1s (may be lost: a is cut off)',
  );
});

it.each([
  ['1m', true],
  ['4h', false],
])('offers level=any only if a hint is stored: after %s, %s', (outage, isOffered) => {
  const remedies = remediesOf(`cassandra nodes=4; partition a; wait ${outage}; set z 1`);
  expect(remedies.some((remedy) => remedy.includes('level=any'))).toBe(isOffered);
});

it('offers a clone after error 1236, but not for a replica that was only stopped', () => {
  const stopped = 'mysql; stop_replica b; set y 1';
  expect(remediesOf(`${stopped}; clone c a; crash a; promote c; follow b c; read y@b`)).toContain(
    'clone b c; settle; read y@b (replaces all data on b)',
  );
  expect(remediesOf(`${stopped}; read y@b`).join()).not.toContain('clone');
});

it.each([
  'redis sentinel=true seed=214; set x 1; settle; partition a; delete x @a; wait 2s; failover; heal; wait 15s; read x@c',
  'mongodb; set x 1; partition a; set x 2 @a w=1; wait 30s; read x@b',
])('sends no read to a former leader that has yet to discard its write, after %s', (script) => {
  expect(run(openSession(), `use ${script}`).stale).toBe(true);
  expect(remediesOf(script).join()).not.toContain('read x@a');
});

it.each(['wait 10ms', 'partition b c'])(
  'takes a Redis lock from its holder only once it has expired, after %s',
  (step) => {
    const script = `redis; ${step}; ana: cas job none ana ttl=30s; wait 10ms; crash a; bo: cas job none bo ttl=30s`;
    const remedies = remediesOf(script);
    expect(remedies).toHaveLength(1);
    expect(remedies[0]).toContain('wait 1m; bo: cas job none bo');
  },
);

it('does not answer a stale read with the advice to wait for another operation', () => {
  const script = 'redis sentinel=true; set x 0; partition a; set x 1; wait 40s; set x 2 wait=1; heal; read x@b';
  expect(remediesOf(script)).toEqual([]);
});

it.each([
  ['postgresql; set x 1; ana: begin; ana: delete x; crash a; ana: cas x none 3', 'ana: cas x none 3'],
  ['postgresql; set x 1; settle; partition a; set x@a 2; crash a; promote b; cas x@c 1 3', 'cas x@b 1 3'],
])('still repeats a cas that expects the current value, after %s', (script, retry) => {
  expect(remediesOf(script).join()).toContain(retry);
});
