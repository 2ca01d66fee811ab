import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { listChapters } from '../../book/contents.ts';
import { LEVELS_SLUG } from '../../book/levels.ts';
import { isOwnLesson } from '../../reader/progress/released-layout.ts';
import { belongsToBook, type ExportFile, lessonsIn, type NamedBook } from '../../reader/progress/transfer.ts';
import { isFile, listWorkshops } from '../io/lesson-file.ts';
import { loadNamedBook, withLevels } from './transfer-progress.ts';

const REPORT_SEPARATELY = 'report on it separately, without --book';

let builtInBooks: readonly (NamedBook | undefined)[] | undefined;

/** The levels count as part of the book, which is where the terminal stores their results. */
export function loadBuiltInBooks(): readonly (NamedBook | undefined)[] {
  if (builtInBooks !== undefined) return builtInBooks;
  const book = loadNamedBook(undefined);
  const workshops = listWorkshops().filter(({ name }) => name !== LEVELS_SLUG);
  builtInBooks = [book && withLevels(book), ...workshops.map(({ path }) => loadNamedBook(path))];
  return builtInBooks;
}

/** The remedy for a file that the teacher's own book leaves out. Undefined unless it belongs to a built-in book. */
export function adviseOnBuiltInResults(file: ExportFile, ownBook: NamedBook, bookPath: string): string | undefined {
  const lessons = lessonsIn(file);
  if (lessons.some(isOwnLesson) || !loadBuiltInBooks().some((book) => book && belongsToBook(file, book)))
    return undefined;

  const workshops = listWorkshops().filter(({ name }) => !isOwnLesson({ slug: name }));
  const workshop = workshops.find(({ name }) => lessons.every(({ slug }) => slug === name));
  const isSlugTaken = ownBook.chapters.some(({ slug }) => slug === workshop?.name);
  if (workshop === undefined || isSlugTaken || isFile(bookPath)) return REPORT_SEPARATELY;

  // One numbered file would hide all unnumbered lessons, and two workshops must not get the same number.
  const last = listChapters(readdirSync(bookPath)).at(-1);
  const prefix = last === undefined ? '' : `${String(last.number + 1 + workshops.indexOf(workshop)).padStart(2, '0')}-`;
  return `to include it, copy ${workshop.path} to ${join(bookPath, prefix + basename(workshop.path))}`;
}
