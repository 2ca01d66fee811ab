// Records what dist/ was built from, so that `npm test` need not repeat the build of `npm ci`.
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';

const STAMP = 'node_modules/.cache/build-stamp';
const INPUTS = ['.build', 'chapters', 'src', 'LICENSE', 'package.json', 'package-lock.json', 'tsconfig.json'];

function hashFiles(paths, hash = createHash('sha256')) {
  for (const path of paths.filter(existsSync)) {
    if (statSync(path).isDirectory())
      hashFiles(
        readdirSync(path)
          .filter((name) => !name.startsWith('.'))
          .sort()
          .map((name) => `${path}/${name}`),
        hash,
      );
    else hash.update(`${path}\0`).update(readFileSync(path));
  }
  return hash;
}

export const hashInputs = () => hashFiles(INPUTS).digest('hex');
const stampOf = (inputs) => `${inputs} ${hashFiles(['dist']).digest('hex')}`;

/** `inputs` is hashed before the build, so that an edit during it is noticed. */
export const writeStamp = (inputs) => writeFileSync(STAMP, stampOf(inputs));

export const isBuilt = () => existsSync(STAMP) && readFileSync(STAMP, 'utf8') === stampOf(hashInputs());
