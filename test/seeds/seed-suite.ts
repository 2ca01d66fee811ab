import '../harness/systems.ts';
import { describe, expect, it } from 'vitest';
import { replayTranscript } from '../../src/book/transcripts/replay.ts';
import { openSession } from '../../src/commands/index.ts';
import { isReleaseRun, seedsFromCommands } from '../harness/run-counts.ts';
import { listTranscripts, readProjectFile, runJobToCompletion, stubExpensiveCommands } from '../harness/transcripts.ts';

async function failuresWithSeed(path: string, text: string, seed: number): Promise<readonly string[]> {
  const result = await replayTranscript(text, path, {
    open: (options) => openSession({ ...options, seed }),
    run: (job) => Promise.resolve(runJobToCompletion(job)),
  });
  return (result?.failed ?? []).map(({ step, text }) => `seed ${seed}, ${path}:${step.line}: ${text}`);
}

/**
 * Checks that every `expect` in the transcripts also holds with other seeds. Output is not
 * compared, and an explicit seed (`use etcd seed=1`) is kept. The transcripts are split between two
 * test files to run in parallel. Their names must not contain "transcripts", or re-recording would
 * select them. Chapters get the same check in lessons.test.ts.
 */
export function defineSeedTests(half: 0 | 1): void {
  describe.each([...listTranscripts(), 'README.md'].filter((_, i) => i % 2 === half))('%s', (path) => {
    const text = readProjectFile(path);
    it.each(seedsFromCommands(text).slice(isReleaseRun ? 0 : -1))(
      'meets its expectations with seed %i',
      async (seed) => {
        expect(await failuresWithSeed(path, stubExpensiveCommands(text), seed)).toEqual([]);
      },
    );
  });
}
