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

/**
 * The textbook and each shipped workshop, or undefined for one that failed to load. The levels count as part of the
 * book, which is where the terminal stores their results.
 */
export function loadBuiltInBooks(): readonly (NamedBook | undefined)[] {
  if (builtInBooks !== undefined) return builtInBooks;
  const book = loadNamedBook(undefined);
  const workshops = listWorkshops().filter(({ name }) => name !== LEVELS_SLUG);
  builtInBooks = [book && withLevels(book), ...workshops.map(({ path }) => loadNamedBook(path))];
  return builtInBooks;
}

/**
 * A teacher reports on their own book with `--book`, but `file` was exported from another. If that other book is built
 * in, returns the remedy: to copy the workshop into the teacher's folder if possible, or else to report on it
 * separately.
 */
export function adviseOnBuiltInResults(file: ExportFile, ownBook: NamedBook, bookPath: string): string | undefined {
  const lessons = lessonsIn(file);
  // An "own" lesson is one that is not shipped with cap-tutor.
  if (lessons.some(isOwnLesson)) return undefined;
  if (!loadBuiltInBooks().some((book) => book && belongsToBook(file, book))) return undefined;

  const workshops = listWorkshops().filter(({ name }) => !isOwnLesson({ slug: name }));
  const workshop = workshops.find(({ name }) => lessons.every(({ slug }) => slug === name));
  const isSlugTaken = ownBook.chapters.some(({ slug }) => slug === workshop?.name);
  if (workshop === undefined || isSlugTaken || isFile(bookPath)) return REPORT_SEPARATELY;

  // A folder with numbered chapters ignores its other files, so the copy needs a number exactly if the folder has such
  // chapters. Adding the workshop's index keeps two workshops from getting the same number.
  const last = listChapters(readdirSync(bookPath)).at(-1);
  const number = last && last.number + 1 + workshops.indexOf(workshop);
  const prefix = number === undefined ? '' : `${String(number).padStart(2, '0')}-`;
  return `to include it, copy ${workshop.path} to ${join(bookPath, prefix + basename(workshop.path))}`;
}
