import { describe, expect, it } from 'vitest';
import { memoize } from '../../harness/memoize.ts';
import { isThoroughMode } from '../../harness/run-counts.ts';
import { systems } from '../../harness/systems.ts';
import { type CheckedStatement, checkSteps, type StatementKind } from './check-step.ts';
import { runRandomIncident, runScript } from './random-sessions.ts';

const SCENES_PER_SYSTEM = isThoroughMode ? 10 : 2;

/** Keeps the property from passing only because a new wording is no longer recognised. */
const MIN_CONFIRMED: Readonly<Partial<Record<StatementKind, number>>> = {
  stored: 130,
  sent: 150,
  lost: 30,
  result: 150,
  leader: 4,
  paused: 2,
};

const NAMES = systems.map(({ name }) => name);

function checkScene(system: string, seed: number): readonly CheckedStatement[] {
  const last = [...runRandomIncident(system, seed)].at(-1);
  return last === undefined ? [] : checkSteps(last.session, last.script);
}

const statementsOn = memoize((system: string) =>
  Array.from({ length: SCENES_PER_SYSTEM }, (_, i) =>
    checkScene(system, i * NAMES.length + NAMES.indexOf(system)),
  ).flat(),
);
const isFalse = ({ isTrue }: CheckedStatement): boolean => isTrue === false;

describe('the steps of `play` in random scenes', () => {
  it.each(NAMES)('are not contradicted on %s', (system) => {
    expect(statementsOn(system).filter(isFalse)).toEqual([]);
  });

  it.each(Object.entries(MIN_CONFIRMED))('of the kind %s are confirmed at least %i times', (wanted, min) => {
    expect(
      NAMES.flatMap(statementsOn).filter(({ kind, isTrue }) => kind === wanted && isTrue).length,
    ).toBeGreaterThanOrEqual(min);
  });
});

it.each<readonly [string, StatementKind, string]>([
  ['a timely vote request', 'vote refusal', 'use etcd; partition c; set x 1; crash a; heal; wait 5s'],
  [
    'an overdue vote request',
    'leader',
    'use dynamodb seed=152; partition a; wait 2s; set x 2; set x 3 @c; heal; wait 2s',
  ],
  ['a lost keepalive beside a request', 'lost', 'use zookeeper; partition a | b | c; bob: lock job @b & wait 10s'],
  ['a follower that is sent nothing', 'sent', 'use zookeeper; wipe c; set x 1'],
  ['a paused node', 'paused', 'use rdbms; pause a 5s; set x 1'],
  ['a write that waits for a flush', 'sent', 'use dynamo; slow disk a 10s; set x 1'],
])('the steps about %s are true', (_, confirmed, script) => {
  const statements = checkSteps(runScript(script), script);
  expect(statements.filter(isFalse)).toEqual([]);
  expect(statements).toContainEqual(expect.objectContaining({ kind: confirmed, isTrue: true }));
});
