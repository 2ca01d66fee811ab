// Regenerates .github/book.svg from the screen of a solved level.
import { fileURLToPath } from 'node:url';
import { bundle, options, runAndExit } from './options.mjs';

process.chdir(fileURLToPath(new URL('..', import.meta.url)));
const outdir = 'node_modules/.cache';
await bundle({ ...options, entryPoints: ['test/harness/readme-screenshot.ts'], outdir });
runAndExit([`${outdir}/readme-screenshot.js`]);
