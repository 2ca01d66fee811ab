import './harness/setup-environment.ts';
import fc from 'fast-check';
import { provideEmbeddedData } from './harness/embedded-data.ts';

provideEmbeddedData();

/**
 * Property tests use a fixed seed so that runs are reproducible. `TEST_SEED=7` selects another
 * seed, and `TEST_SEED=random` a new one each time. A failure prints the seed and the smallest
 * counterexample.
 */
const seed = process.env['TEST_SEED'] ?? '20260101';
if (seed !== 'random') fc.configureGlobal({ seed: Number(seed) });
