import { describe, expect, it } from 'vitest';
import { isProblem } from '../../src/core/problem.ts';
import type { Session } from '../../src/session/session.ts';
import { findSystem, systems } from '../../src/systems/index.ts';
import { executeVerbatim, formatReply, openSeededSession, sessionFingerprint } from '../harness/session-scripts.ts';

// Properties of every system that has transactions: what a client is told about a commit, and that no option is ignored.

const SQL_SYSTEMS = systems
  .filter(({ verbs }) => verbs.includes('commit'))
  .flatMap(({ name }) => findSystem(name) ?? []);

function run(system: string, script: string): Session {
  const session = openSeededSession(system, 1);
  for (const { problem, statement } of executeVerbatim(session, script))
    if (problem !== undefined) throw new Error(`${statement.text}: ${problem}`);
  return session;
}

it('covers the SQL systems', () => {
  expect(SQL_SYSTEMS.map(({ name }) => name).sort()).toEqual(['mysql', 'postgresql', 'rdbms']);
});

describe.each(SQL_SYSTEMS)('a commit on $name that gets no answer', ({ name, diskLoss }) => {
  const faults = ['crash a', 'crash a; restart a', 'powerloss a', 'powerloss a; restart a', 'partition you | a'];
  if (diskLoss !== undefined) faults.push('wipe a');
  // MySQL's `begin` commits the open transaction.
  const commits = name === 'mysql' ? ['commit', 'begin'] : ['commit'];

  it.each([...faults, 'pause a', 'cut a -> you'])('is unknown after %s', (fault) => {
    for (const commit of commits.map((verb) => (faults.includes(fault) ? verb : `${verb} timeout=5s`))) {
      // The fault comes while the commit is on its way, or while it is being flushed.
      for (const delay of ['', 'wait 100us;']) {
        const script = `begin; add charged 10; ${commit} & ${delay} ${fault}; wait 1h`;
        const { state } = run(name, script);
        expect(state.results.get(3)?.outcome, script).toBe('unknown');
        expect(state.history.items.at(-1)?.status, script).toBe('unknown');
      }
    }
  });

  it('is unknown if the server has restarted unnoticed', () => {
    const { state } = run(name, 'begin; add charged 10; powerloss a; restart a; commit');
    expect(state.lastResult?.outcome).toBe('unknown');
  });

  it('is unlike another statement, which fails', () => {
    const { state } = run(name, 'begin; add charged 10 & crash a; wait');
    expect(state.results.get(2)?.outcome).toBe('fail');
  });

  it('is not repeated by `why`', () => {
    const [reply] = executeVerbatim(run(name, 'begin; add charged 10; commit & crash a; wait'), 'why 3');
    expect(formatReply(reply)).not.toMatch(/What would change it:.*add charged/s);
  });
});

const STATEMENTS = [
  'begin',
  'commit',
  'rollback',
  'read x',
  'read x for=update',
  'set x 2',
  'delete x',
  'add x 2',
  'cas x 1 2',
  'cas x none 2',
];

/** A value of each option that is not its default. A new option must be added here. */
const SETTINGS: Readonly<Record<string, readonly string[]>> = {
  isolation: ['serializable', 'read-uncommitted'],
  synchronous_commit: ['off'],
  on_conflict: ['error'],
  for: ['update'],
  timeout: ['1us'],
};

/** What comes before and after the statement, in scenes where options matter. */
const SCENES: readonly (readonly [before: string, after: string])[] = [
  ['', 'commit'],
  ['bo: begin; bo: set x 7;', 'bo: commit; wait 1s; commit'],
  ['bo: delete x;', 'commit'],
  ['', 'read x & wait 1s; bo: set x 7 & wait 1s; read x & wait 1s; commit'],
];

/**
 * Outside a transaction, a statement runs at its own level. But every level gives the same result for a single MySQL
 * statement that locks, and for a single plain read on a PostgreSQL primary.
 */
function isSameAtEveryLevel(system: string, statement: string): boolean {
  const isPlainRead = statement === 'read x';
  return system === 'mysql' ? !isPlainRead && statement !== 'begin' : isPlainRead;
}

describe.each(SQL_SYSTEMS)('each option on $name has an effect, or is refused', ({ name, options }) => {
  const observe = (opening: string, line: string, [before, after]: readonly [string, string]): string => {
    const { state } = run(name, `set x 1; ${opening} ${before} ${line} & wait 1s; ${after} & wait 2m`);
    const results = [...state.results.map.values()];
    return JSON.stringify(results.map(({ n, outcome, value, error, tookUs }) => [n, outcome, value, error, tookUs]));
  };

  it.each([
    ['outside a transaction', ''],
    ['inside a transaction', 'begin; set y 1;'],
  ])('%s', (_, opening) => {
    for (const statement of STATEMENTS) {
      const [verb] = statement.split(' ');
      const accepted = options.filter((spec) => spec.on.includes(verb) && !statement.includes(`${spec.name}=`));
      for (const option of accepted) {
        const lines = SETTINGS[option.name].map((value) => `${statement} ${option.name}=${value}`);
        const session = run(name, `set x 1; ${opening} wait 1s`);
        const before = sessionFingerprint(session);
        if (executeVerbatim(session, lines[0])[0].problem !== undefined) {
          expect(sessionFingerprint(session), lines[0]).toBe(before);
          continue;
        }

        const hasEffect = SCENES.some((scene) =>
          lines.some((line) => observe(opening, line, scene) !== observe(opening, statement, scene)),
        );
        const isExempt = opening === '' && option.name === 'isolation' && isSameAtEveryLevel(name, statement);
        expect(hasEffect || isExempt, lines[0]).toBe(true);
      }
    }
  });
});

describe.each(SQL_SYSTEMS)('a locking clause that is not simulated on $name', ({ name }) => {
  const clauses = ['FOR SHARE', 'FOR KEY SHARE', 'FOR NO KEY UPDATE', 'FOR UPDATE NOWAIT', 'FOR UPDATE SKIP LOCKED'];

  it.each([...clauses, 'LOCK IN SHARE MODE'])('is refused by name: %s', (clause) => {
    const parsed = run(name, 'set x 1; begin').parse(`SELECT v FROM kv WHERE k = 'x' ${clause}`);
    expect(isProblem(parsed) && parsed.what).toBe(`${clause} is not simulated`);
  });

  it('shows how to write FOR UPDATE as an option of read', () => {
    const parsed = run(name, 'set x 1; begin').parse('read x for update');
    expect(isProblem(parsed) && parsed.remedy).toBe('write an option with "=": for=update');
  });

  it.each(['read x for share', 'read x for no key update', 'read x for update nowait'])(
    'suggests no option that is refused, or that drops words, for `%s`',
    (line) => {
      const parsed = run(name, 'set x 1; begin').parse(line);
      expect(isProblem(parsed) && parsed.remedy).toMatch(/^for example: read /);
    },
  );
});
