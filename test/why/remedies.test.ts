import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Session } from '../../src/session/session.ts';
import { render } from '../../src/view/render.ts';
import type { ResultRecord } from '../../src/view/view-model.ts';
import { propertyRuns } from '../harness/run-counts.ts';
import { anyFaultLine, anySeed, executeLine, executeVerbatim, openSeededSession } from '../harness/session-scripts.ts';
import { systems } from '../harness/systems.ts';

interface Suggestion {
  readonly commands: string;
  readonly note: string;
}

/** Reads the suggestions after a label from the output of `why`. */
function parseSuggestions(lines: readonly string[], label: string): readonly Suggestion[] {
  const items =
    lines
      .find((line) => line.startsWith(label))
      ?.slice(label.length)
      .split(' · ') ?? [];
  let previous = '';
  return items.map((item) => {
    const [, commands = item, note = ''] = /^(.*?) \((.*)\)$/.exec(item) ?? [];
    previous = note === 'same caveat' ? previous : note;
    return { commands, note: previous };
  });
}

/** Runs the lines and returns the result of the last one, or undefined if it is still pending. */
function run(session: Session, lines: readonly string[]): ResultRecord | undefined {
  return lines
    .flatMap((line) => executeLine(session, line))
    .at(-1)
    ?.rows.find(({ n }) => n === session.commands);
}

function expectImprovement(
  before: Partial<ResultRecord>,
  after: ResultRecord | undefined,
  { commands, note }: Suggestion,
): void {
  expect(after, commands).toMatchObject({ outcome: 'ok', client: before.client });
  if (!/stale/.test(note)) expect(after?.stale, commands).not.toBe(true);
  if (before.outcome === 'ok' && before.stale !== true)
    expect(after?.tookUs, commands).toBeLessThan(before.tookUs ?? 0);
}

/** Runs everything that `why` suggests after a script, and returns the number of suggestions. */
function checkSuggestions(system: string, seed: number, script: readonly string[]): number {
  const session = openSeededSession(system, seed);
  const result: Partial<ResultRecord> = run(session, script) ?? {
    client: session.state.open.get(script.length)?.client ?? '',
  };
  if (result.outcome === 'invalid') return 0;
  const printed = executeLine(session, `why ${script.length}`).flatMap(({ blocks }) =>
    render(blocks, { width: 2000, colour: false, ascii: false }),
  );
  const remedies = parseSuggestions(printed, 'What would change it: ');
  for (const remedy of remedies) {
    const replies = executeVerbatim(session.fork(), remedy.commands);
    expect(
      replies.flatMap(({ problem }) => problem ?? []),
      remedy.commands,
    ).toEqual([]);
    expectImprovement(result, replies.at(-1)?.rows.at(-1), remedy);
  }
  const preventions = parseSuggestions(printed, 'What would have prevented it: ');
  for (const prevention of preventions) {
    const [, when, n] = /^(before|after) command (\d+)$/.exec(prevention.note) ?? [];
    const fresh = openSeededSession(system, seed);
    if (when === undefined) {
      run(fresh, [`use ${system} seed=${seed} ${prevention.commands}`]);
      expect(run(fresh, script)?.outcome === 'ok').toBe(prevention.note.endsWith('survives'));
    } else
      expectImprovement(
        result,
        run(fresh, script.toSpliced(Number(n) - (when === 'before' ? 1 : 0), 0, prevention.commands)),
        prevention,
      );
  }
  return remedies.length + preventions.length;
}

const node = fc.constantFrom('a', 'b', 'c');
const scripts = fc
  .tuple(
    fc.constantFrom('partition', 'crash', 'pause'),
    node,
    anyFaultLine,
    node,
    fc.constantFrom('', 'alice: '),
    fc.boolean(),
  )
  .map(([fault, target, other, writer, client, reads]) => [
    'set x v1',
    `${fault} ${target}`,
    other,
    `set x@${writer} v2`,
    client + (reads ? `read x@${target}` : `set x@${target} v3`),
  ]);

describe('a suggestion printed by why', () => {
  it.each(systems.map(({ name }) => name))('works as printed for the same client on %s', (system) => {
    let checked = checkSuggestions(system, 1, ['set x v1', 'crash a', 'crash b', 'crash c', 'alice: read x@a']);
    fc.assert(
      fc.property(anySeed, scripts, (seed, script) => {
        checked += checkSuggestions(system, seed, script);
      }),
      propertyRuns(8),
    );
    expect(checked).toBeGreaterThan(0);
  });
});
