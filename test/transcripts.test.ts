import { describe, expect, it } from 'vitest';
import { memoize } from './harness/memoize.ts';
import { systems } from './harness/systems.ts';
import { listDocumentPages, listTranscripts, replayTranscriptFile } from './harness/transcripts.ts';

/**
 * Golden tests: each transcript is replayed and must match its recorded output. UPDATE=1 re-records
 * them.
 */

const replayOnce = memoize((path: string) => replayTranscriptFile(path));

describe.each(listTranscripts())('%s', (path) => {
  it('matches its recorded output and meets its expectations', async () => {
    const { diff, failures, commands } = await replayOnce(path);
    expect(failures).toEqual([]);
    expect(diff).toBe('');
    expect(commands).toBeGreaterThan(0);
  });
});

describe.each(listDocumentPages())('%s', (path) => {
  it('has up-to-date transcripts', async () => {
    const { diff, failures } = await replayTranscriptFile(path, false);
    expect(failures).toEqual([]);
    expect(diff).toBe('');
  });
});

describe('explanation rule coverage', () => {
  /**
   * Rules that no transcript covers yet, as `system rule`. The test fails if a listed rule is
   * covered, so the list can only shrink.
   */
  const uncovered: readonly string[] = [];

  it('every explanation rule is used in some transcript', async () => {
    const covered = new Set<string>();
    for (const path of listTranscripts()) for (const rule of (await replayOnce(path)).rules) covered.add(rule);
    // A rule shared by several systems needs to be covered by only one of them.
    const shown = new Set(systems.flatMap(({ name, rules }) => rules.filter(({ id }) => covered.has(`${name} ${id}`))));
    const missing = systems.flatMap(({ name, rules }) => rules.flatMap((rule) => (shown.has(rule) ? [] : [`${name} ${rule.id}`])));
    expect(missing.sort()).toEqual([...uncovered].sort());
  });

  it('no two rules of a system share an id', () => {
    for (const { name, rules } of systems) {
      const ids = rules.map(({ id }) => id);
      expect([name, ids.filter((id, i) => ids.indexOf(id) !== i)]).toEqual([name, []]);
    }
  });
});
