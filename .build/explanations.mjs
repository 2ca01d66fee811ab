// Prints random fault scenes or changed book examples with their `why` and `play`, for a reader to check.
// Example: `npm run explanations -- --count 60 --seed 7`.
import { fileURLToPath } from 'node:url';
import { bundle, runAndExit, toolOptions } from './options.mjs';

process.chdir(fileURLToPath(new URL('..', import.meta.url)));
const outfile = 'node_modules/.cache/explanations/main.mjs';
await bundle({ ...toolOptions, entryPoints: ['test/why/scenes/main.ts'], outfile, packages: 'external' });
runAndExit([outfile]);
