// Benchmarks the checkers against other tools: `npm run bench:peers -- --peer BIN --data DIR`.
import { fileURLToPath } from 'node:url';
import { bundle, options, runAndExit } from './options.mjs';

const callerFolder = process.cwd();
process.chdir(fileURLToPath(new URL('..', import.meta.url)));
const outdir = 'node_modules/.cache/peers';
await bundle({
  ...options,
  entryPoints: ['test/bench/peers/main.ts', 'test/bench/peers/ours.ts'],
  outbase: 'test/bench/peers',
  outdir,
});

const main = fileURLToPath(new URL(`../${outdir}/main.js`, import.meta.url));
runAndExit([main], process.env.INIT_CWD ?? callerFolder);
