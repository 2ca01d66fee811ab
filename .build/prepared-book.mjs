// Indexes and outlines the built-in book with the program's own code, which has to be bundled first.
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { bundle, options } from './options.mjs';

const ENTRY = `
export { listChapters, parseBook } from './src/book/contents.ts';
export { prepareOutline } from './src/book/outline.ts';
export { parseChapterLazily } from './src/book/parse/chapter.ts';
export { provideData } from './src/core/shipped-data.ts';
export { prepareIndex } from './src/reader/reference/search-index.ts';
`;

/** Returns data sets by name. `data` has the others, such as the glossary. */
export async function buildIndexAndOutline(data) {
  const outfile = resolve(`node_modules/.cache/prepared-book-${process.pid}.mjs`);
  await bundle({ ...options, stdin: { contents: ENTRY, resolveDir: '.' }, splitting: false, minify: false, outfile });
  const program = await import(pathToFileURL(outfile)).finally(() => rmSync(outfile));

  for (const [name, value] of data) program.provideData(name, () => value);
  const files = program
    .listChapters(readdirSync('chapters'))
    .map(({ file }) => ({ file, text: readFileSync(`chapters/${file}`, 'utf8') }));
  const { chapters } = program.parseBook(files, program.parseChapterLazily);
  return new Map([
    ['outline', program.prepareOutline(chapters)],
    ['search-index', program.prepareIndex(chapters)],
  ]);
}
