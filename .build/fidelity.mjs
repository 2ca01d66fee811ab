// Compares the simulator with real servers; see test/fidelity/README.md.
import { fileURLToPath } from 'node:url';
import { bundle, options, toolOptions } from './options.mjs';

const root = new URL('..', import.meta.url);
const outdir = 'node_modules/.cache/fidelity';
process.chdir(fileURLToPath(root));
await bundle({
  ...toolOptions,
  absWorkingDir: process.cwd(),
  entryPoints: { main: 'test/fidelity/main.ts', watchdog: 'test/fidelity/servers/watchdog.ts' },
  outdir,
  outExtension: { '.js': '.mjs' },
  banner: options.banner,
});
// The tool runs in this process, so that it receives the signals.
await import(new URL(`${outdir}/main.mjs`, root).href);
