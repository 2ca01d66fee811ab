// Bundles test/bench like the program and runs it: `npm run bench -- NAME`. The programs in
// test/bench/programs are separate entry points, which benchmarks start from ./programs/NAME.js.
import { readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { buildData } from './data.mjs';
import { bundle, options, runAndExit } from './options.mjs';

process.chdir(fileURLToPath(new URL('..', import.meta.url)));
const programs = readdirSync('test/bench/programs').filter((name) => /^[^.].*\.tsx?$/.test(name));
const outdir = 'node_modules/.cache/bench';
await buildData();
await bundle({
  ...options,
  entryPoints: ['test/bench/main.ts', ...programs.map((name) => `test/bench/programs/${name}`)],
  outbase: 'test/bench',
  outdir,
  external: ['@lydell/node-pty', '@xterm/headless', 'playwright-core'], // These load files by relative path.
});

runAndExit(['--expose-gc', `${outdir}/main.js`]);
