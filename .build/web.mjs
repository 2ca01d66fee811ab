// Bundles the browser front end, which `cap-tutor export` embeds in a page.
import { readFile } from 'node:fs/promises';
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';
import { bundledPackages, notices } from './notices.mjs';
import { bundle, options } from './options.mjs';

/** Returns the content of dist/web.br, and the folders of the packages in it. */
export async function buildWebAssets() {
  const { outputFiles, metafile } = await bundle({
    ...options,
    entryPoints: ['src/frontends/web/main.tsx', 'src/frontends/web/loader.ts'],
    outdir: 'dist',
    platform: 'browser',
    format: 'iife', // A page opened from file:// can start only classic workers.
    // The versions of src/frontends/supported-browsers.ts. esbuild adds the CSS prefixes they need.
    target: ['es2023', 'chrome123', 'firefox125', 'safari17.5', 'ios17.5'],
    charset: 'utf8', // Smaller than escapes, which Node decodes faster.
    splitting: false,
    banner: {},
    plugins: [],
    write: false,
  });
  const output = (name) => outputFiles.find(({ path }) => path.endsWith(name)).text;
  const packages = bundledPackages(metafile);
  const licences = `${await readFile('LICENSE', 'utf8')}\n${await notices(packages)}`;
  // NUL occurs in none of the parts, and unlike JSON it needs no escapes, which compress badly.
  const assets = [output('loader.js'), output('main.js'), output('main.css'), licences].join('\0');
  if (assets.split('\0').length !== 4) throw new Error('a web asset contains a NUL character');
  return { packages, contents: await compress(assets) };
}

/**
 * The package's gzip alone would exceed its size budget. This quality takes a few seconds, so the
 * last build's file is reused if it has the same text.
 */
async function compress(text) {
  const previous = await readFile('dist/web.br')
    .then((contents) => (brotliDecompressSync(contents).toString() === text ? contents : undefined))
    .catch(() => undefined);
  return previous ?? brotliCompressSync(text, { params: { [constants.BROTLI_PARAM_QUALITY]: 11 } });
}
