import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { TEST_ENV } from './environment.ts';
import { listProjectFiles } from './project-files.ts';
import { PROJECT_ROOT } from './terminal.ts';

/** `env.NAME`, `env['NAME']`, or the left side of `{ NAME } = process.env`. */
const ENVIRONMENT_READ = /\benv(?:\.|\[')[A-Z][A-Z_]+|\{[^{}]*\} = process\.env/g;

function listVariablesReadIn(folder: string): readonly string[] {
  return listProjectFiles(PROJECT_ROOT, folder)
    .filter((path) => /\.(js|tsx?)$/.test(path))
    .flatMap((path) => readFileSync(join(PROJECT_ROOT, folder, path), 'utf8').match(ENVIRONMENT_READ) ?? [])
    .flatMap((read) => read.match(/\b[A-Z][A-Z_]+\b/g) ?? []);
}

it('sets every variable that the program reads', () => {
  const read = ['bin', 'src'].flatMap(listVariablesReadIn);
  expect(read).toEqual(expect.arrayContaining(['NO_COLOR', 'LC_ALL', 'XTERM_VERSION']));
  expect(read.filter((name) => !Object.hasOwn(TEST_ENV, name))).toEqual([]);
});

it('gives the tests those values', () => {
  expect(Object.keys(TEST_ENV).map((name) => process.env[name])).toEqual(Object.values(TEST_ENV));
  expect(new Date(0).getTimezoneOffset()).toBe(0);
});
