import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Session } from '../../../src/session/session.ts';
import type { ResultRecord } from '../../../src/view/view-model.ts';
import {
  anyFaultLine,
  anyForegroundOperation,
  anyOperationLine,
  anySeed,
  anySystem,
  anyWaitLine,
  executeLine,
  formatReply,
  openSeededSession,
} from '../../harness/session-scripts.ts';

// `why` suggests commands that would fix a failure now, and commands that would have prevented it.
// Both kinds must work when they are run.

const prefix = fc.array(
  fc.oneof(
    { weight: 3, arbitrary: anyOperationLine },
    { weight: 3, arbitrary: anyFaultLine },
    { weight: 1, arbitrary: anyWaitLine },
  ),
  { maxLength: 6 },
);
/** Once the faults are healed, `why` suggests prevention instead of a fix. */
const afterwards = fc.constantFrom('wait 150ms', 'heal', 'heal; wait 9s');

function lastResult(session: Session, line: string): ResultRecord | undefined {
  return executeLine(session, line).at(-1)?.rows.at(-1);
}

/**
 * Extracts the suggested commands, with their caveats, that follow a label in the output of `why`.
 */
function parseSuggestions(text: string, label: string): readonly { readonly line: string; readonly caveat: string }[] {
  const section = text.replaceAll('\n  ', ' ').split(`${label}: `)[1];
  return section === undefined
    ? []
    : (section.split('\n')[0] ?? '').split(' · ').map((suggestion) => {
        const [, line = '', caveat = ''] = /^(.*?)(?: \(([^)]*)\))?$/.exec(suggestion) ?? [];
        return { line: line.trim(), caveat };
      });
}

function replay(system: string, seed: number, lines: readonly string[]): Session {
  const session = openSeededSession(system, seed);
  for (const line of lines) executeLine(session, line);
  return session;
}

const outcomeOf = (row: ResultRecord | undefined): unknown => [row?.outcome, row?.stale ?? false];

describe('the commands that why suggests', () => {
  it('fix or prevent the failure', () => {
    let fixes = 0;
    let preventions = 0;
    fc.assert(
      fc.property(
        anySystem,
        anySeed,
        prefix,
        anyForegroundOperation,
        afterwards,
        (system, seed, lines, operation, after) => {
          const session = replay(system, seed, lines);
          const row = lastResult(session, operation);
          if (row === undefined || row.outcome === 'invalid' || (row.outcome === 'ok' && row.stale !== true)) return;
          executeLine(session, after);
          const text = executeLine(session, `why ${row.n}`).map(formatReply).join('\n');
          for (const { line, caveat } of parseSuggestions(text, 'What would change it')) {
            const found = executeLine(session.fork(), line).at(-1)?.rows.at(-1);
            const warned = row.outcome !== 'ok' && caveat !== '' && found?.stale === true;
            expect([line, outcomeOf(found)]).toEqual([line, ['ok', warned]]);
            fixes++;
          }
          for (const { line, caveat } of parseSuggestions(text, 'What would have prevented it')) {
            if (caveat.startsWith('if set from the start')) {
              const branch = replay(system, seed, [`use ${system} ${line} seed=${seed}`, ...lines]);
              expect([line, lastResult(branch, operation)?.stale ?? false]).toEqual([line, false]);
              continue;
            }
            const [when, , n] = caveat.split(' ');
            const at = Number(n) - (when === 'before' ? 1 : 0);
            const all = [...lines, operation];
            const branch = replay(system, seed, [...all.slice(0, at), line, ...all.slice(at, -1)]);
            expect([line, caveat, outcomeOf(lastResult(branch, operation))]).toEqual([line, caveat, ['ok', false]]);
            preventions++;
          }
        },
      ),
      // Random runs rarely produce a prevention, so always include one that does.
      { numRuns: 300, examples: [['etcd', 1, ['partition c'], 'read x@c', 'heal; wait 9s']] },
    );
    // Guard against passing vacuously with no suggestions.
    expect(fixes).toBeGreaterThan(10);
    expect(preventions).toBeGreaterThan(0);
  });
});
