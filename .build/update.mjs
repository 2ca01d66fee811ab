// Runs tests with UPDATE=1, which re-records their output. Expectations never change.
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { buildData } from './data.mjs';

/** The only tests that read UPDATE. They run the source, so of the build they need only the data. */
const RECORDING_TESTS = ['transcripts', 'book-path', 'scenario-skills'];

process.chdir(fileURLToPath(new URL('..', import.meta.url)));
await buildData();

const given = process.argv.slice(2);
const filters = given.length > 0 ? given : RECORDING_TESTS;
const args = ['node_modules/vitest/vitest.mjs', 'run', '--config', 'test/vitest.config.ts', ...filters];
const tests = spawnSync(process.execPath, args, { stdio: 'inherit', env: { ...process.env, UPDATE: '1' } });
process.exit(tests.status ?? 1);
