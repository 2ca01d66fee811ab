import './systems.ts';
import { readdirSync, readFileSync } from 'node:fs';
import { listChapters, parseBook } from '../../src/book/contents.ts';

const folder = new URL('../../chapters/', import.meta.url);

export const chapterFiles = listChapters(readdirSync(folder)).map(({ file }) => ({
  file,
  text: readFileSync(new URL(file, folder), 'utf8'),
}));

/** Parsing takes about a second, so the test files of a worker share the result. */
export const shippedBook = parseBook(chapterFiles);
