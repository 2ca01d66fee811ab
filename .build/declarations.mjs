import { spawnSync } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, posix } from 'node:path';

const config = JSON.parse(await readFile(new URL('library.tsconfig.json', import.meta.url), 'utf8'));
/** The files of src/ that hold the public types. They may take types only from each other. */
const PUBLIC_FILES = config.files.map((path) => path.slice('../src/'.length, -'.ts'.length));

/** Returns the content of dist/library.d.ts. Exits on a compiler error. */
export async function buildDeclarations() {
  const outDir = await mkdtemp(join(tmpdir(), 'cap-tutor-types-'));
  try {
    const args = ['-p', '.build/library.tsconfig.json', '--outDir', outDir];
    const run = spawnSync(process.execPath, ['node_modules/typescript/bin/tsc', ...args], { encoding: 'utf8' });
    if (run.status !== 0) {
      process.stderr.write(`${run.stdout}${run.stderr}`);
      process.exit(1);
    }
    const parts = await Promise.all(PUBLIC_FILES.map((name) => readFile(join(outDir, `${name}.d.ts`), 'utf8')));
    const joined = parts
      .join('')
      .replace(/^(?:import|export) .* from '(.*)\.ts';\n/gm, (line, path) =>
        PUBLIC_FILES.includes(posix.join('library', path)) ? '' : line,
      );
    if (/\bfrom ['"]|import\(/.test(joined))
      throw new Error(`the public types must all be declared in ${PUBLIC_FILES.join(', ')}`);
    return Buffer.from(joined);
  } finally {
    await rm(outDir, { recursive: true, force: true });
  }
}
