// Compares every checker with a brute-force definition of its model on random histories.
// Example: `npm run oracle -- --runs 1000000 --model linearizable --seed 1`.
import { fileURLToPath } from 'node:url';
import { bundle, runAndExit, toolOptions } from './options.mjs';

process.chdir(fileURLToPath(new URL('..', import.meta.url)));
const outfile = 'node_modules/.cache/oracle/main.mjs';
await bundle({ ...toolOptions, entryPoints: ['test/oracle/main.ts'], outfile });
runAndExit(['--enable-source-maps', outfile]);
