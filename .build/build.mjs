// Bundles src/cli.ts and src/library into dist/, with shared chunks. `--sourcemap` adds source maps.
import { mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { hashInputs, writeStamp } from './build-stamp.mjs';
import { buildData, importData } from './data.mjs';
import { buildDeclarations } from './declarations.mjs';
import { writeToDist } from './dist.mjs';
import { importNodeBuiltins } from './node-builtins.mjs';
import { bundledPackages, notices } from './notices.mjs';
import { bundle, options } from './options.mjs';
import { REPLACEMENTS, replaceImports } from './replacements.mjs';
import { mergeStartupChunks } from './startup-chunks.mjs';
import { buildWebAssets } from './web.mjs';

process.chdir(fileURLToPath(new URL('..', import.meta.url)));

const inputs = hashInputs();
const data = await buildData();
const result = await bundle({
  ...options,
  banner: {},
  plugins: [replaceImports(REPLACEMENTS, { required: true }), importNodeBuiltins, importData, mergeStartupChunks],
  entryPoints: { cli: 'src/cli.ts', library: 'src/library/index.ts' },
  outdir: 'dist',
  sourcemap: process.argv.includes('--sourcemap'),
  write: false,
});

const web = await buildWebAssets();
const packages = [...new Set([...bundledPackages(result.metafile), ...web.packages])].sort();
const files = new Map([...data, ...result.outputFiles.map((file) => [basename(file.path), file.contents])]);
files.set('web.br', web.contents);
files.set('library.d.ts', await buildDeclarations());
files.set('THIRD-PARTY-NOTICES.txt', await notices(packages));

// The program may be started during a build. Chunk names contain a hash, so writing the chunks,
// then the entry points, and deleting old files last keeps dist/ complete at all times.
const entries = ['cli.js', 'library.js'];
for (const [name, contents] of files) if (!entries.includes(name)) await writeToDist(name, contents);
for (const entry of entries) await writeToDist(entry, files.get(entry));
for (const name of await readdir('dist')) {
  if (!files.has(name) && !name.includes('.new-')) await rm(join('dist', name), { recursive: true, force: true });
}

// The pack test uses this to check which packages each front end loads.
await mkdir('node_modules/.cache', { recursive: true });
await writeFile('node_modules/.cache/bundle.json', JSON.stringify(result.metafile));
if (!process.argv.includes('--sourcemap')) writeStamp(inputs);

const total = [...files.values()].reduce((sum, contents) => sum + contents.length, 0);
console.log(`dist: ${files.size} files, ${(total / 1024).toFixed(0)} KiB, ${packages.length} packages bundled`);
