// Regenerates .github/book.svg from a screen of the player.
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { bundle, options } from './options.mjs';

process.chdir(fileURLToPath(new URL('..', import.meta.url)));
const outdir = 'node_modules/.cache';
await bundle({ ...options, entryPoints: ['test/harness/readme-screenshot.ts'], outdir });
const args = [`${outdir}/readme-screenshot.js`, ...process.argv.slice(2)];
process.exit(spawnSync(process.execPath, args, { stdio: 'inherit' }).status ?? 1);
