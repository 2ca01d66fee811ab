import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createContext, runInContext } from 'node:vm';
import { build } from 'esbuild';
import { expect, it } from 'vitest';
import { listFiles } from './harness/architecture/source-files.ts';
import { PROJECT_ROOT } from './harness/terminal.ts';

/**
 * Everything outside the front ends must be able to run in a browser. This test bundles that code
 * with its dependencies and runs it in a context that has only the JavaScript built-ins,
 * atob, TextDecoder and TextEncoder.
 */
const contents = [
  ...listFiles(PROJECT_ROOT, 'src')
    .filter((path) => !/^src\/(frontends\/|cli\.ts)/.test(path))
    .map((path) => `import './${path}';`),
  `import { replayTranscript } from './src/book/transcripts/replay.ts';
  import { openSession } from './src/commands/index.ts';
  const runToCompletion = (job) => { for (;;) { const step = job.step(1_000_000); if (step.done) return step.reply; } };
  import { loadSystems } from './src/systems/index.ts';
  export const replayText = async (text, file) => {
    await loadSystems(text);
    return (await replayTranscript(text, file, { open: openSession, run: async (job) => runToCompletion(job) }))?.text;
  };`,
].join('\n');

it('reproduces a transcript without Node APIs', async () => {
  const stdin = { contents, resolveDir: PROJECT_ROOT, loader: 'ts' } as const;
  const { outputFiles } = await build({
    stdin,
    bundle: true,
    platform: 'browser',
    format: 'iife',
    globalName: 'book',
    write: false,
  });
  const context = createContext({ atob, TextDecoder, TextEncoder });
  for (const missing of ['Buffer', 'process', 'require', 'setTimeout'])
    expect(() => runInContext(missing, context)).toThrow('not defined');
  runInContext(outputFiles[0]?.text ?? '', context);
  const text = readFileSync(join(PROJECT_ROOT, 'README.md'), 'utf8');
  expect(await runInContext('book.replayText', context)(text, 'README.md')).toBe(text);
});
