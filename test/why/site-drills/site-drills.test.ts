import { describe, expect, it } from 'vitest';
import { openSession } from '../../../src/commands/index.ts';
import type { Session } from '../../../src/session/session.ts';
import type { ResultRecord, SuggestionRecord } from '../../../src/view/view-model.ts';
import { isThoroughMode } from '../../harness/run-counts.ts';
import { executeVerbatim } from '../../harness/session-scripts.ts';
import { systems } from '../../harness/systems.ts';
import { generateDrill, SETUPS, type Setup } from './drills.ts';

// Follows the advice of `why` in random drills. The judge is a second run of the script, of which it sees only what a
// user would: the results, and the values in the picture. Command n is `script[n - 1]`.

const WARNS_OF_LOSS = /\blos(e|es|t)\b|overwrites|deletes/;

function run(script: readonly string[]): Session {
  const session = openSession();
  for (const line of script) executeVerbatim(session, line);
  return session;
}

const resultsOf = ({ state }: Session): readonly ResultRecord[] => [...state.results.map.values()];
const valueWrittenBy = ({ command }: ResultRecord): string | undefined => /\bv\d+\b/.exec(command)?.[0];
const writesOf = (session: Session): readonly ResultRecord[] => resultsOf(session).filter(valueWrittenBy);

function isOnSomeNode(session: Session, write: ResultRecord): boolean {
  const stored = session.overview().nodes.flatMap(({ values, unread = [], hints = [] }) => [values, unread, hints]);
  return new RegExp(`\\b${valueWrittenBy(write)}\\b`).test(JSON.stringify(stored));
}

/** The acknowledged writes that a node had after the script, and none has after `line`. */
function listErased(script: readonly string[], line: string): readonly number[] {
  const session = run(script);
  const had = writesOf(session).filter((write) => write.outcome === 'ok' && isOnSomeNode(session, write));
  executeVerbatim(session, line);
  // Writes to one key are meant to replace each other.
  const keys = writesOf(session).flatMap((write) => (isOnSomeNode(session, write) ? [write.key] : []));
  return had.filter(({ key }) => !keys.includes(key)).map(({ n }) => n);
}

/** A remedy is not to blame for what the cluster is about to discard by itself. */
function listLosses(script: readonly string[], remedy: string): readonly string[] {
  const erased = listErased(script, `${remedy}; settle`);
  const doomed = erased.length === 0 ? [] : listErased(script, 'settle');
  return erased.filter((n) => !doomed.includes(n)).map((n) => `loses command ${n}`);
}

/** A forced failover after which command `n` succeeds, and nothing is lost. */
function listSafeRecoveries({ force }: Setup, script: readonly string[], n: number): readonly string[] {
  if (force === undefined) return [];
  const replicas = run(script)
    .overview()
    .nodes.filter(({ condition, leads }) => condition === 'up' && !leads);
  const failovers = replicas.map(({ name }) => force(name));
  const retry = script[n - 1].replace(/ @\w+/, '');
  return [failovers.slice(0, 1), failovers]
    .map((steps) => ['heal', ...steps, 'wait 10s', retry].join('; '))
    .filter((line) => executeVerbatim(run(script), line).at(-1).rows.at(-1)?.outcome === 'ok')
    .filter((line) => listLosses(script, line).length === 0)
    .map((line) => `this loses nothing: ${line}`);
}

/** The script with a prevention. Its steps share a line with the command that they precede or follow. */
function withPrevention(script: readonly string[], [text, note = '']: SuggestionRecord): readonly string[] {
  const [, when, n] = /^(before|after) command (\d+)/.exec(note) ?? [];
  if (when !== undefined) {
    const line = script[Number(n) - 1];
    return script.with(Number(n) - 1, when === 'before' ? `${text}; ${line}` : `${line}; ${text}`);
  }
  const replaced = /instead of (\S+),/.exec(note)?.[1] ?? '';
  return script.with(0, `${script[0].replace(replaced, '')} ${text}`);
}

/** What goes wrong under a prevention although its note does not say so. */
function listUntoldCosts(
  script: readonly string[],
  explained: number,
  prevention: SuggestionRecord,
): readonly string[] {
  const [, note = ''] = prevention;
  const session = openSession();
  const rows = withPrevention(script, prevention).map((line, i) => {
    const reply = executeVerbatim(session, line).findLast(({ statement }) => statement.text === script[i]);
    return reply?.rows.at(-1);
  });
  const isStale = rows[explained - 1]?.stale === true && !note.includes('still stale');
  const stale = isStale ? [`command ${explained} is stale`] : [];
  if (/(but|and) command \d+/.test(note)) return stale;

  // The note itself may speak of one such operation: the write that is no longer acknowledged, or the refused read.
  const told = /write fails|not acknowledged|fails instead/.test(note) ? 1 : 0;
  const spoilt = resultsOf(run(script)).filter(({ n, outcome }) => outcome === 'ok' && rows[n - 1]?.outcome !== 'ok');
  return [...stale, ...(spoilt.length > told ? spoilt.map(({ n }) => `command ${n} does not succeed`) : [])];
}

/** Asks `why n` at the end of the script, and follows each suggestion. */
function followAdvice(setup: Setup, script: readonly string[], session: Session, n: number) {
  const { remedies, preventions } = executeVerbatim(session.fork(), `why ${n}`)[0].rows[0].explanation;
  const report = (suggestion: SuggestionRecord, faults: readonly string[]): readonly string[] =>
    faults.map((fault) => `${script.join('; ')}; why ${n}\n  ${suggestion.join(' · ')}\n  ${fault}`);
  const unwarned = remedies.filter(([, note = '']) => !WARNS_OF_LOSS.test(note));
  const harmful = remedies.filter(([, note = '']) => /loses (the )?acknowledged/.test(note));
  return {
    count: unwarned.length + preventions.length,
    faults: [
      ...unwarned.flatMap((remedy) => report(remedy, listLosses(script, remedy[0]))),
      ...harmful.flatMap((remedy) => report(remedy, listSafeRecoveries(setup, script, n))),
      ...preventions.flatMap((prevention) => report(prevention, listUntoldCosts(script, n, prevention))),
    ],
  };
}

/** Asks about each bad result at once, and at the end about a write in the lost site, which may be lost by then. */
function runDrill(setup: Setup, script: readonly string[]) {
  const session = openSession();
  const answers = script.flatMap((line, i) => {
    const row = executeVerbatim(session, line)[0].rows.at(-1);
    const isBad = row?.outcome === 'fail' || row?.outcome === 'unknown' || row?.stale === true;
    return isBad ? [followAdvice(setup, script.slice(0, i + 1), session, i + 1)] : [];
  });
  const earlier = resultsOf(session).find(
    (row) =>
      row.n < script.length &&
      (row.stale === true || (row.outcome === 'ok' && valueWrittenBy(row) && !isOnSomeNode(session, row))),
  );
  return earlier === undefined ? answers : [...answers, followAdvice(setup, script, session, earlier.n)];
}

describe('in the loss of a site, advice without a warning is safe to follow', () => {
  it('has a setup for every replicated system', () => {
    const covered = new Set(SETUPS.map(({ use }) => use.split(' ')[0]));
    expect(systems.map(({ name }) => name).filter((name) => !covered.has(name))).toEqual(['rdbms']);
  });

  it.each(SETUPS)('on $use', (setup) => {
    // An operator's failover has the most ways to go wrong.
    const wanted = (setup.attach === undefined ? 4 : 30) * (isThoroughMode ? 10 : 1);
    let followed = 0;
    for (let seed = 1; followed < wanted; seed++) {
      expect(seed, 'too few drills give any advice').toBeLessThan(10 * wanted);
      const answers = runDrill(setup, generateDrill(setup, seed));
      expect(answers.flatMap(({ faults }) => faults).join('\n')).toBe('');
      followed += answers.reduce((sum, { count }) => sum + count, 0);
    }
  });
});
