// Measures how often blind strategies answer the book's predictions correctly.
// Example: `npm run guessing -- 4 5` for chapters 4 and 5.
import { fileURLToPath } from 'node:url';
import { bundle, runAndExit, toolOptions } from './options.mjs';

process.chdir(fileURLToPath(new URL('..', import.meta.url)));
const outfile = 'node_modules/.cache/guessing/main.mjs';
await bundle({ ...toolOptions, entryPoints: ['test/book/guessing-main.ts'], outfile, packages: 'external' });
runAndExit([outfile]);
