#!/usr/bin/env node
// Starts the program. Node.js 12 must be able to parse this file and reach the version check, so it
// has no static import, no top-level await and no newer syntax.

const [major, minor] = process.versions.node.split('.').map(Number);

function stop(message) {
  process.stderr.write(`${message}\n`);
  process.exit(2);
}

async function start() {
  const { existsSync, readFileSync } = await import('node:fs');
  // Handled before anything loads, so that it is fast and works in a clone that is not built.
  if (process.argv.length === 3 && (process.argv[2] === '--version' || process.argv[2] === '-V')) {
    const { version } = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8'));
    process.stdout.write(`${version}\n`);
    return;
  }

  // chalk, used by Ink and marked-terminal, detects colour support on import and ignores NO_COLOR.
  if (process.env.NO_COLOR && process.env.FORCE_COLOR === undefined) process.env.FORCE_COLOR = '0';
  const built = new URL('../dist/cli.js', import.meta.url);
  if (!existsSync(built)) {
    const { fileURLToPath } = await import('node:url');
    stop(
      existsSync(new URL('../.build', import.meta.url))
        ? `cap-tutor is not built yet: run \`npm run prepare\` in ${fileURLToPath(new URL('..', import.meta.url))}`
        : 'cap-tutor was packed or installed without being built, probably with scripts disabled.\n' +
            'Run `npm pack --ignore-scripts=false` in a clone of its repository, then install the tarball.',
    );
  }
  // Compiling is half of the start-up time. Node caches the result from version 22.8 on.
  if (major >= 22) {
    const { enableCompileCache } = await import('node:module');
    if (enableCompileCache) enableCompileCache();
  }
  await import(built.href);
}

if (major < 20 || (major === 20 && minor < 12))
  stop(`cap-tutor needs Node.js 20.12 or newer; this is ${process.version}`);
start();
