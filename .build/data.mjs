// Compiles the data files in chapters/ to dist/NAME.js, so that the program needs no YAML parser
// for them. To ship another data set, add it here and to DATA_NAMES in src/core/shipped-data.ts.
import { readdirSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { writeToDist } from './dist.mjs';
import { buildIndexAndOutline } from './prepared-book.mjs';
import { requireBuildTools } from './tools.mjs';

requireBuildTools();
const { load } = await import('js-yaml');
const { readLabs } = await import('./labs.mjs');

const DATA_SETS = {
  glossary: () => listFiles('chapters/glossary', '.yaml').flatMap(readYaml),
  labs: () => readLabs(listFiles('chapters/labs', '.md')),
  landing: () => readYaml('chapters/landing.yaml'),
  levels: () => readFileSync('chapters/workshops/levels.md', 'utf8'),
  practice: readSkills,
  prompt: () => readYaml('chapters/prompt.yaml'),
  'released-layout': () => readYaml('chapters/released-layout.yaml'),
  search: () => readYaml('chapters/search.yaml'),
  'short-course': () => readYaml('chapters/short-course.yaml'),
};

function readSkills() {
  const answers = readYaml('chapters/practice/answers.yaml');
  const files = listFiles('chapters/practice', '.md').map((file) => ({
    file,
    text: readFileSync(file, 'utf8'),
    answers: answers[basename(file, '.md')],
  }));
  return { files, subjects: readYaml('chapters/practice/subjects.yaml') };
}

/** Writes the files and returns their contents by name. Must run before a bundle embeds them. */
export async function buildData() {
  const data = new Map(Object.entries(DATA_SETS).map(([name, read]) => [name, read()]));
  for (const [name, value] of await buildIndexAndOutline(data)) data.set(name, value);
  const files = new Map([...data].map(([name, value]) => [`${name}.js`, toModule(value)]));
  for (const [name, contents] of files) await writeToDist(name, contents);
  return files;
}

/**
 * A module whose second line is JSON. The library imports it, and the CLI, which cannot import
 * synchronously, parses that line. The package thus needs only one copy.
 */
function toModule(value) {
  return Buffer.from(`export default\n${JSON.stringify(value)}\n`);
}

/** An esbuild plugin for bundles in dist/, which import the data instead of embedding it. */
export const importData = {
  name: 'import-data',
  setup(build) {
    build.onResolve({ filter: /^#data\// }, ({ path }) => ({
      path: `${path.replace('#data', '.')}.js`,
      external: true,
    }));
  },
};

function listFiles(folder, extension) {
  const names = readdirSync(folder).filter((name) => name.endsWith(extension) && !name.startsWith('.'));
  return names.sort().map((name) => `${folder}/${name}`);
}

/** Exits on a syntax error, after printing its place. */
function readYaml(path) {
  try {
    return load(readFileSync(path, 'utf8'), { filename: path });
  } catch (error) {
    console.error(`${path}: ${error.message}`);
    process.exit(1);
  }
}
