// Builds the program if needed, and runs Vitest on the `quick` project, unless the arguments select
// tests. A path, `-t` or `--mode` applies to all projects, so that nobody needs to know a test's project.
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { isBuilt } from './build-stamp.mjs';

process.chdir(fileURLToPath(new URL('..', import.meta.url)));
if (!isBuilt()) {
  const build = spawnSync(process.execPath, ['.build/build.mjs'], { stdio: 'inherit' });
  if (build.status !== 0) process.exit(build.status ?? 1);
}

// If the tools are not installed, the build has said so.
const { parseCLI } = await import('vitest/node');
const args = ['run', '--config', 'test/vitest.config.ts', ...process.argv.slice(2)];
const { filter, options } = parseCLI(['vitest', ...args]);
if (filter.length === 0 && !(options.project || options.testNamePattern || options.mode))
  args.push('--project', 'quick');
const tests = spawnSync(process.execPath, ['node_modules/vitest/vitest.mjs', ...args], { stdio: 'inherit' });
process.exit(tests.status ?? 1);
