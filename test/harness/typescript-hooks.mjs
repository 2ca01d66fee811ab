// Node's module hooks for src. Vitest's own loader turns every use of an import into a getter call,
// which slows the simulator by about a quarter.
import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { transform } from 'esbuild';

const root = new URL('../../', import.meta.url);
const options = {
  target: 'node20',
  sourcemap: 'inline',
  tsconfigRaw: await readFile(new URL('tsconfig.json', root), 'utf8'),
  // The program finds its files relative to the bundle.
  define: { 'import.meta.url': JSON.stringify(new URL('dist/cli.js', root)) },
};

export async function load(url, context, nextLoad) {
  const loader = /\.(tsx?)$/.exec(url)?.[1];
  if (loader === undefined) return nextLoad(url, context);
  const sourcefile = fileURLToPath(url);
  const { code } = await transform(await readFile(sourcefile, 'utf8'), { ...options, loader, sourcefile });
  return { format: 'module', source: code, shortCircuit: true };
}
