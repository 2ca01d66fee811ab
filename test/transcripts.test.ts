import { describe, expect, it } from 'vitest';
import { listDocumentPages, listTranscripts, replayTranscriptFile } from './harness/transcripts.ts';

/**
 * Golden tests: each transcript is replayed and must match its recorded output. UPDATE=1 re-records
 * them.
 */

const HOW_TO_UPDATE = 'if the new output is right, run `npm run test:update -- transcripts`';

describe.each(listTranscripts())('%s', (path) => {
  it('matches its recorded output and meets its expectations', async () => {
    const { diff, failures, commands } = await replayTranscriptFile(path);
    expect(failures).toEqual([]);
    expect(diff, HOW_TO_UPDATE).toBe('');
    expect(commands).toBeGreaterThan(0);
  });
});

describe.each(listDocumentPages())('%s', (path) => {
  it('has up-to-date transcripts', async () => {
    const { diff, failures } = await replayTranscriptFile(path);
    expect(failures).toEqual([]);
    expect(diff, HOW_TO_UPDATE).toBe('');
  });
});
