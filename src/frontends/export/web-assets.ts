import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import { builtInChaptersFolder } from '../io/built-in-files.ts';

/** The browser front end, as .build/web.mjs bundles it. */
export interface WebAssets {
  /** Decompresses and starts `script` in the page. */
  readonly loader: string;
  readonly script: string;
  readonly style: string;
  readonly licences: string;
}

export function readWebAssets(): WebAssets {
  const path = join(builtInChaptersFolder(), '..', 'dist', 'web.br');
  const [loader = '', script = '', style = '', licences = ''] = brotliDecompressSync(readFileSync(path))
    .toString()
    .split('\0');
  return { loader, script, style, licences };
}
