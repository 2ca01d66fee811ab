import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { executeLine, openSeededSession } from '../../harness/session-scripts.ts';

// The SQL servers and the serializability checker were written independently, so each tests the
// other.

const statement = fc
  .tuple(
    fc.constantFrom('read #', 'read #', 'read #', 'set # $', 'cas # 0 $', 'add # 1', 'delete #'),
    fc.constantFrom('x', 'y'),
    fc.nat(9),
  )
  .map(([words, key, value]) => words.replace('#', key).replace('$', String(value)));
const CLIENTS = ['ana', 'ben', 'carl'];
const line = fc.tuple(
  fc.constantFrom(...CLIENTS),
  fc.oneof({ weight: 4, arbitrary: statement }, fc.constant('commit')),
);
const scripts = fc.sample(fc.array(line, { minLength: 10, maxLength: 18 }), { seed: 1, numRuns: 40 });

/**
 * The scripts whose histories are not serializable. A client that is waiting for a lock skips its
 * statements.
 */
function violations(use: string): readonly string[] {
  return scripts.flatMap((script) => {
    const session = openSeededSession('rdbms', 1);
    executeLine(
      session,
      `use ${use}; begin; set x 0; set y 0; commit; ${CLIENTS.map((client) => `${client}: begin`).join('; ')}`,
    );
    for (const [client, words] of [...script, ...[...CLIENTS, ...CLIENTS].map((client) => [client, 'commit'])]) {
      if (![...session.state.open.values()].some((open) => open.client === client))
        executeLine(session, `${client}: ${words} & wait 2s`);
    }
    const verdict = executeLine(session, 'read x; read y; check serializable').at(-1)?.rows[0]?.models?.[
      'serializable'
    ];
    return verdict?.valid === true ? [] : [session.script()];
  });
}

describe.each(['rdbms', 'mysql a'])('transactions on %s', (system) => {
  it('are serializable at isolation=serializable', () => {
    expect(violations(`${system} isolation=serializable`)).toEqual([]);
  });

  it('can violate serializability at read committed', () => {
    expect(violations(`${system} isolation=read-committed`)).not.toEqual([]);
  });
});
