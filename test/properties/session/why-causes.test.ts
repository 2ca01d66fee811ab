import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { isUsable, TemplateRunner } from '../../../src/book/exercises/predict/variants.ts';
import { parseLesson } from '../../../src/book/parse/lesson.ts';
import { openSession } from '../../../src/commands/index.ts';
import { SeededRandom } from '../../../src/core/random.ts';
import { runToCompletion } from '../../../src/core/run-to-completion.ts';
import { formatStatement } from '../../../src/lang/format.ts';
import { pendingOperationRecord } from '../../../src/session/result-records.ts';
import { formatUseCommand } from '../../../src/session/script.ts';
import type { Session } from '../../../src/session/session.ts';
import type { ResultRecord } from '../../../src/view/view-model.ts';
import { listProjectFiles } from '../../harness/project-files.ts';
import { halveUnlessRelease } from '../../harness/run-counts.ts';
import {
  anyForegroundOperation,
  anyScript,
  anySeed,
  executeLine,
  executeVerbatim,
  openSeededSession,
} from '../../harness/session-scripts.ts';
import { systems } from '../../harness/systems.ts';
import { PROJECT_ROOT } from '../../harness/terminal.ts';
import { readProjectFile } from '../../harness/transcripts.ts';
import { createHunt, findFirstViolation, runInSession } from '../../hunt/helpers.ts';

// Checks what `why` says against separate runs of the edited script.

const isBad = (result: ResultRecord | undefined): boolean =>
  result !== undefined && (result.outcome !== 'ok' || result.stale === true);

function resultOf({ state }: Session, n: number): ResultRecord | undefined {
  const open = state.open.get(n);
  return open === undefined ? state.results.get(n) : pendingOperationRecord(state, open);
}

/**
 * Runs the session's script without some commands and options of `use`, and returns result `n`. An
 * operation that is pending in the session is judged after it has waited equally long.
 */
function resultWithout(
  session: Session,
  n: number,
  commands: readonly number[],
  settings: readonly string[] = [],
): ResultRecord | undefined {
  const { setup } = session.state;
  const options = Object.fromEntries(Object.entries(setup.options).filter(([name]) => !settings.includes(name)));
  const { session: edited } = runInSession([formatUseCommand({ ...setup, options })]);
  let renumbered = 0;
  for (const entry of session.path().filter((other) => !commands.includes(other.n))) {
    const [reply] = executeVerbatim(edited, formatStatement(entry.statement));
    if (entry.n === n) renumbered = reply.n;
  }
  const original = resultOf(session, n);
  if (!original.pending) return edited.state.results.get(renumbered);
  const replayed = resultOf(edited, renumbered);
  if (replayed?.pending && replayed.tookUs < original.tookUs)
    executeVerbatim(edited, `wait ${original.tookUs - replayed.tookUs}us`);
  const result = resultOf(edited, renumbered);
  const isBlocked = session.state.open.get(n).waitsFor !== undefined;
  return result?.tookUs > original.tookUs && !isBlocked ? { ...result, outcome: 'unknown', pending: true } : result;
}

function explain(session: Session, n: number): string {
  return executeVerbatim(session.fork(), `why ${n}`)[0].rows.at(-1).explanation.summary;
}

/** Returns the number of bad results that were checked. */
function checkExplanations(session: Session): number {
  const path = session.path();
  if (path.some(({ statement }) => statement.verb === 'cancel')) return 0;
  const results = [...session.state.results.map.values()].filter(({ n }) => path.some((entry) => entry.n === n));
  const pending = [...session.state.open.keys()].slice(-1).map((n) => resultOf(session, n));
  const bad = [
    results.findLast(({ stale }) => stale === true),
    results.findLast(({ outcome }) => outcome !== 'ok'),
    ...pending,
  ].filter(isBad);
  for (const { n } of bad) {
    const summary = explain(session, n);
    const context = [
      formatUseCommand(session.state.setup),
      ...path.map((entry) => `${entry.n}: ${entry.statement.text}`),
      `why ${n}`,
      summary,
    ].join('\n');

    // Sound: leaving out a command or an option of `use` has the stated effect.
    for (const [, factors] of summary.matchAll(/Without ([^.]*?), the (?:operation succeeds|read is not stale)/g)) {
      for (const [, command] of factors.matchAll(/(?<!\()command (\d+)/g))
        expect(isBad(resultWithout(session, n, [Number(command)])), context).toBe(false);
      for (const [, name] of factors.matchAll(/`([^`=]+)=[^`]*`(?! \()/g))
        expect(isBad(resultWithout(session, n, [], [name])), context).toBe(false);
    }

    for (const { name } of session.state.system.options.filter(({ selectsTopology }) => selectsTopology))
      expect(summary, context).not.toMatch(new RegExp(`ithout [^.]*\`${name}=`));

    // Complete: the result does not need the faults that go unnamed.
    if (summary.includes('causes may be incomplete')) continue;
    const named = [...summary.matchAll(/command (\d+)/gi)].map(([, command]) => Number(command));
    const unnamed = path.filter(
      (entry) =>
        entry.command.group === 'faults' &&
        !['heal', 'restart', 'resume'].includes(entry.command.verb) &&
        !named.includes(entry.n),
    );
    const reduced = resultWithout(
      session,
      n,
      unnamed.map((entry) => entry.n),
    );
    expect(isBad(reduced), context).toBe(true);
  }
  return bad.length;
}

describe('why names the causes of bad results', () => {
  it('in random scripts on every system', () => {
    let checked = 0;
    for (const { name } of systems)
      for (const [seed, lines, last] of fc.sample(fc.tuple(anySeed, anyScript, anyForegroundOperation), {
        seed: 30,
        numRuns: halveUnlessRelease(8),
      })) {
        const session = openSeededSession(name, seed);
        for (const line of [...lines, last]) executeLine(session, line);
        checked += checkExplanations(session);
      }
    expect(checked).toBeGreaterThan(systems.length * 2);
  });

  it('in random scripts that end with a background operation', () => {
    let pending = 0;
    for (const { name } of systems)
      for (const [seed, lines, last] of fc.sample(fc.tuple(anySeed, anyScript, anyForegroundOperation), {
        seed: 31,
        numRuns: 6,
      })) {
        const session = openSeededSession(name, seed);
        for (const line of [...lines, `${last} &`, 'wait 400ms']) executeLine(session, line);
        if (session.state.open.size > 0 && checkExplanations(session) > 0) pending++;
      }
    expect(pending).toBeGreaterThan(5);
  });

  it.each(systems.map(({ name }) => name))('in an operation that is pending on %s', (name) => {
    const session = openSeededSession(name, 30);
    const { servers, system } = session.state;
    const operation = system.verbs.includes('set')
      ? 'set x 1'
      : system.operations.find(({ kind }) => kind !== 'admin').example;
    const [harmless] = executeVerbatim(session, `skew ${servers.at(-1)} +1us`);
    const [pause] = executeVerbatim(session, `pause ${servers.join(' ')}`);
    const [{ n }] = executeVerbatim(session, `${operation} & wait 400ms`);
    expect(session.state.open.has(n)).toBe(true);
    expect(checkExplanations(session)).toBe(1);
    expect(explain(session, n)).toContain(`(command ${pause.n})`);
    expect(explain(session, n)).not.toContain(`command ${harmless.n}`);
  });

  it.each([
    'cassandra',
    'redis sentinel=true',
    'mongodb w=1',
    'postgresql',
    'mysql',
    'etcd level=serializable',
    'zookeeper',
    'riak',
  ])('in a counterexample that hunt finds on %s', (cluster) => {
    const { setup, lines } = findFirstViolation(createHunt('not linearizable', cluster), 2000).found;
    expect(checkExplanations(runInSession([formatUseCommand(setup), ...lines]).session)).toBeGreaterThan(0);
  });

  it('in the practice scenarios', () => {
    const templates = listProjectFiles(PROJECT_ROOT, 'chapters/practice')
      .filter((file) => file.endsWith('.md'))
      .flatMap((file) => parseLesson(readProjectFile(`chapters/practice/${file}`), file).chapter.sections)
      .flatMap(({ blocks }) =>
        blocks.flatMap(({ exercise }) =>
          exercise?.kind === 'predict' && exercise.vary !== undefined ? [exercise] : [],
        ),
      );
    let checked = 0;
    for (const template of templates) {
      const runner = new TemplateRunner(template, openSession, 1);
      for (const combination of new SeededRandom(30, 'question').shuffle(template.vary.combinations).slice(0, 2)) {
        const usable = runToCompletion(runner.run(combination));
        if (!isUsable(usable)) continue;
        const { setup, command } = usable.variant;
        checked += checkExplanations(runInSession([...setup, ...command].map(({ source }) => source)).session);
      }
    }
    expect(checked).toBeGreaterThan(10);
  });
});
