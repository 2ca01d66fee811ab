// Node's module hooks for src. Vitest's own loader turns every use of an import into a getter call,
// which slows the simulator by about a quarter.
import { createHash, randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { transformSync, version } from 'esbuild';

// A benchmark sets CHECKOUT to load the source of another release.
const { CHECKOUT } = process.env;
const root = CHECKOUT === undefined ? new URL('../../', import.meta.url) : pathToFileURL(`${CHECKOUT}/`);
const options = {
  target: 'node20',
  sourcemap: 'inline',
  tsconfigRaw: readFileSync(new URL('tsconfig.json', root), 'utf8'),
};
// The program finds its files relative to the bundle.
const programDefines = { 'import.meta.url': JSON.stringify(new URL('dist/cli.js', root)) };

const cache = fileURLToPath(new URL('node_modules/.cache/typescript-hooks/', root));
mkdirSync(cache, { recursive: true });

/** Synchronous, so that both `register` and `registerHooks` accept it. */
export function load(url, context, nextLoad) {
  const loader = /\.(tsx?)$/.exec(url)?.[1];
  if (loader === undefined) return nextLoad(url, context);
  const sourcefile = fileURLToPath(url);
  const define = url.startsWith(new URL('test/', root).href) ? {} : programDefines;
  const input = [readFileSync(sourcefile, 'utf8'), { ...options, define, loader, sourcefile }];
  const cached =
    cache +
    createHash('sha256')
      .update(JSON.stringify([version, input]))
      .digest('hex');
  if (!existsSync(cached)) {
    // Other workers may be reading the file, so it must appear whole.
    const temporary = `${cached}.${randomUUID()}`;
    writeFileSync(temporary, transformSync(...input).code);
    try {
      renameSync(temporary, cached);
    } catch (error) {
      // Windows refuses to replace a file that another worker has just written and opened. Its content is the same.
      if (!existsSync(cached)) throw error;
      rmSync(temporary);
    }
  }
  return { format: 'module', source: readFileSync(cached, 'utf8'), shortCircuit: true };
}
