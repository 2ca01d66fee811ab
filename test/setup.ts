import { fileURLToPath } from 'node:url';
import fc from 'fast-check';
import { vi } from 'vitest';
import { provideEmbeddedData } from './harness/embedded-data.ts';

provideEmbeddedData();

// The real function finds the folder relative to dist/. Test files share their modules, so a mock in
// one of them would apply or not, depending on which file ran first.
vi.mock('../src/frontends/io/built-in-files.ts', async (original) => ({
  ...(await original<object>()),
  builtInChaptersFolder: () => fileURLToPath(new URL('../chapters', import.meta.url)),
}));

/**
 * Property tests use a fixed seed so that runs are reproducible. `TEST_SEED=7` selects another
 * seed, and `TEST_SEED=random` a new one each time. A failure prints the seed and the smallest
 * counterexample.
 */
const seed = process.env['TEST_SEED'] ?? '20260101';
if (seed !== 'random') fc.configureGlobal({ seed: Number(seed) });
