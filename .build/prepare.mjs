// Builds the program when a package manager installs or packs a clone, fetching the build tools if it has not.
// package.json checks that this folder exists, because npm also runs `prepare` in an unpacked tarball.
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { undoTemporaryGlobalLink } from './global-link.mjs';
import { hasBuildTools, installBuildTools, removeBuildTools } from './tools.mjs';

process.chdir(fileURLToPath(new URL('..', import.meta.url)));

// `npx cap-tutor` in a clone runs `prepare` at every start.
const { npm_command: command, npm_lifecycle_event: event } = process.env;
if (command === 'exec' && event === 'prepare' && existsSync('dist/cli.js')) process.exit(0);

undoTemporaryGlobalLink(process.cwd());

const toolsWereMissing = !hasBuildTools();
if (toolsWereMissing) {
  console.error('cap-tutor: installing the build tools with npm');
  if (!installBuildTools()) {
    console.error('cap-tutor cannot be built: npm could not install the build tools (see above).');
    console.error(
      'Try again with npm and access to its registry, or install a tarball made elsewhere with `npm pack`.',
    );
    process.exit(1);
  }
}

// Standard output belongs to the package manager: scripts read the tarball's name from `npm pack`.
const build = spawnSync(process.execPath, ['.build/build.mjs'], { stdio: ['ignore', process.stderr, process.stderr] });
// npm also sets NODE_ENV for --omit=dev.
if (toolsWereMissing && process.env.NODE_ENV === 'production') removeBuildTools();
process.exit(build.status ?? 1);
