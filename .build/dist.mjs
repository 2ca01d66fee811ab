import { mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

/** Replaces a file in dist/ atomically, unless it already has these contents. */
export async function writeToDist(name, contents) {
  const path = join('dist', name);
  const old = await readFile(path).catch(() => undefined);
  if (old?.equals(Buffer.from(contents))) return;
  const temporary = `${path}.new-${process.pid}`;
  await mkdir('dist', { recursive: true });
  await writeFile(temporary, contents);
  await rename(temporary, path);
}
