// Indexes the built-in book with the program's own code, which has to be bundled first.
import { readdirSync, readFileSync } from 'node:fs';
import { bundle, options } from './options.mjs';

const ENTRY = `
export { listChapters, parseBook } from './src/book/contents.ts';
export { parseChapterLazily } from './src/book/parse/chapter.ts';
export { provideData } from './src/core/shipped-data.ts';
export { prepareIndex } from './src/reader/reference/search-index.ts';
`;

/** `data` has the other data sets by name, such as the glossary. */
export async function buildSearchIndex(data) {
  const { outputFiles } = await bundle({
    ...options,
    stdin: { contents: ENTRY, resolveDir: '.' },
    splitting: false,
    minify: false,
    banner: {},
    write: false,
  });
  const program = await import(
    `data:text/javascript;base64,${Buffer.from(outputFiles[0].contents).toString('base64')}`
  );

  for (const [name, value] of data) program.provideData(name, () => value);
  const files = program
    .listChapters(readdirSync('chapters'))
    .map(({ file }) => ({ file, text: readFileSync(`chapters/${file}`, 'utf8') }));
  return program.prepareIndex(program.parseBook(files, program.parseChapterLazily).chapters);
}
