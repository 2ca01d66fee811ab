// Runs Vitest on the `quick` project, unless the arguments select tests. A path, `-t` or `--mode`
// applies to all projects, so that nobody needs to know which project a test is in.
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { parseCLI } from 'vitest/node';

process.chdir(fileURLToPath(new URL('..', import.meta.url)));
const args = ['run', '--config', 'test/vitest.config.ts', ...process.argv.slice(2)];
const { filter, options } = parseCLI(['vitest', ...args]);
if (filter.length === 0 && !(options.project || options.testNamePattern || options.mode)) args.push('--project', 'quick');
const tests = spawnSync(process.execPath, ['node_modules/vitest/vitest.mjs', ...args], { stdio: 'inherit' });
process.exit(tests.status ?? 1);
