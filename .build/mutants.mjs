// Mutation testing: lists changes to the checkers that the oracle does not detect.
// Example: `npm run mutants -- --file src/checkers/registers --sample 100`.
import { fileURLToPath } from 'node:url';
import { bundle, runAndExit, toolOptions } from './options.mjs';

process.chdir(fileURLToPath(new URL('..', import.meta.url)));
const outfile = 'node_modules/.cache/oracle/mutants.mjs';
await bundle({
  ...toolOptions,
  entryPoints: ['test/oracle/mutants/main.ts'],
  outfile,
  external: ['esbuild', 'vitest/node'],
});
runAndExit([outfile]);
