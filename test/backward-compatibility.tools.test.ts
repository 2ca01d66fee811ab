import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { describe, expect, it } from 'vitest';
import * as library from '../src/library/index.ts';
import { findCorrections, RELEASES } from './compat/corrections.ts';
import { runToolScript } from './compat/tool-forms.mjs';
import { PROJECT_ROOT } from './harness/terminal.ts';
import { readProjectFile } from './harness/transcripts.ts';

// Replays the commands of real tools that each release ran or refused. A different result is either
// listed in compat/corrected-tool-forms.txt, or a break that must be fixed.

interface RecordedForm {
  readonly script: string;
  readonly result: { readonly outcome: string };
}

const pathOf = (release: string): string => `test/compat/${release}/tool-forms.jsonl`;
const releases = RELEASES.filter((release) => existsSync(join(PROJECT_ROOT, pathOf(release))));
const readForms = (release: string): RecordedForm[] =>
  readProjectFile(pathOf(release))
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
const nameOf = (script: string): string => script.replace('\n', ' >> ');

const corrections = readProjectFile('test/compat/corrected-tool-forms.txt')
  .trim()
  .split('\n\n')
  .map((paragraph) => {
    const [heading, ...scripts] = paragraph.split('\n');
    const [, release, reason] = /^([\w.-]+): (.+)/.exec(heading) ?? [];
    return { release, reason, scripts };
  });

/** Each release repeats the commands of the earlier ones, so each script is run only once. */
const currentResults = new Map<string, unknown>();

describe.each(releases)('the tool commands of release %s', (release) => {
  const forms = readForms(release);
  const corrected = corrections
    .filter((correction) => correction.release === release)
    .flatMap(({ scripts }) => scripts);

  it('have the same results, apart from exactly the listed corrections', async () => {
    const changes = new Map<string, string>();
    for (const { script, result } of forms) {
      if (!currentResults.has(script)) currentResults.set(script, await runToolScript(library, script));
      const now = currentResults.get(script);
      if (!isDeepStrictEqual(now, result))
        changes.set(nameOf(script), `was ${JSON.stringify(result)}, is ${JSON.stringify(now)}`);
    }
    const breaks = [...changes]
      .filter(([name]) => !corrected.includes(name))
      .map(([name, change]) => `${name}: ${change}`);
    const stale = corrected.filter((name) => !changes.has(name));
    expect({ breaks, stale }).toEqual({ breaks: [], stale: [] });
  });
});

describe('corrected-tool-forms.txt', () => {
  const isNewlyAccepted = ({ reason }) => reason === 'newly accepted';

  it.each(corrections.filter(isNewlyAccepted))(
    'calls only those forms newly accepted that $release refused',
    ({ release, scripts }) => {
      const outcomes = readForms(release).flatMap(({ script, result }) =>
        scripts.includes(nameOf(script)) ? [result.outcome] : [],
      );
      expect(new Set(outcomes)).toEqual(new Set(['invalid']));
    },
  );

  it.each(corrections.filter((correction) => !isNewlyAccepted(correction)))(
    'names one row of corrections.md for $release: $reason',
    ({ release, reason, scripts }) => {
      expect(releases).toContain(release);
      expect(findCorrections(release, reason)).toHaveLength(1);
      expect(scripts).not.toEqual([]);
    },
  );
});
