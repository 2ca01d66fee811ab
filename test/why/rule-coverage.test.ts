import { describe, expect, it } from 'vitest';
import { systems } from '../harness/systems.ts';
import { listTranscripts, replayTranscriptFile } from '../harness/transcripts.ts';

describe('explanation rule coverage', () => {
  /**
   * Rules that no transcript covers yet, as `system rule`. The test fails if a listed rule is
   * covered, so the list can only shrink.
   */
  const uncovered: readonly string[] = [];

  it('every explanation rule is used in some transcript', async () => {
    const covered = new Set<string>();
    for (const path of listTranscripts())
      for (const rule of (await replayTranscriptFile(path, true)).rules) covered.add(rule);
    // A rule shared by several systems needs to be covered by only one of them.
    const shown = new Set(systems.flatMap(({ name, rules }) => rules.filter(({ id }) => covered.has(`${name} ${id}`))));
    const missing = systems.flatMap(({ name, rules }) =>
      rules.flatMap((rule) => (shown.has(rule) ? [] : [`${name} ${rule.id}`])),
    );
    expect(missing.sort()).toEqual([...uncovered].sort());
  });

  it('no two rules of a system share an id', () => {
    for (const { name, rules } of systems) {
      const ids = rules.map(({ id }) => id);
      expect([name, ids.filter((id, i) => ids.indexOf(id) !== i)]).toEqual([name, []]);
    }
  });
});
