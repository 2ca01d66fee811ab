import { readdirSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type Book, listChapters, parseBook } from '../../book/contents.ts';
import { LEVELS_SLUG, withBookPointers } from '../../book/levels.ts';
import { parseChapterLazily } from '../../book/parse/chapter.ts';
import { parseLesson } from '../../book/parse/lesson.ts';
import { isProblem, Problem } from '../../core/problem.ts';
import { clipInput, joinWithAnd } from '../../core/text.ts';
import { findLocation } from '../../reader/controller/locations.ts';
import { builtInChaptersFolder } from './built-in-files.ts';
import {
  hasLessonExtension,
  isFile,
  isLessonFolder,
  listWorkshops,
  readLessonText,
  selectLessonFiles,
} from './lesson-file.ts';
import { exitIfMemoryIsFull } from './memory-guard.ts';
import { describeSystemError } from './output.ts';

// A book is one lesson file, or a folder of them. If the folder has numbered chapters, named `NN-topic.md`, they are
// the book. Otherwise its Markdown files and scripts are, in name order.

const MAX_NAMED_FILES = 3;

export interface LoadedBook extends Book {
  /** The source of each chapter, by its `file`. */
  readonly texts: ReadonlyMap<string, string>;
  /** Set if a lesson file is left out, or if the files are not in the order that their numbers suggest. */
  readonly warning?: Problem | undefined;
}

/**
 * Loads the book in a folder or file, by default the built-in one. Returns a Problem if it is
 * unreadable or has no chapters. Errors in individual chapters go into the book's `problems`.
 */
export function loadBookFolder(folder: string | undefined): LoadedBook | Problem {
  const path = folder ?? builtInChaptersFolder();
  if (isFile(path)) return loadSingleLesson(path);

  const name = clipInput(path, 200);
  let names: readonly string[];
  try {
    names = readdirSync(path);
  } catch (error) {
    return new Problem(`${name}: ${describeSystemError(error)}`, 'give a .md or .cap file, or a folder of them');
  }

  const files: { file: string; text: string }[] = [];
  const unreadable: Problem[] = [];
  const chapterFiles = selectChapterFiles(names);
  for (const file of chapterFiles) {
    const text = readLessonText(join(path, file));
    if (isProblem(text)) unreadable.push(text);
    else files.push({ file, text });
  }
  if (files.length === 0 && unreadable.length === 0)
    return new Problem(
      `${name}: this folder contains no chapters`,
      'add a .md or .cap file; `cap-tutor author new FILE` writes one',
    );

  const isBuiltIn = folder === undefined;
  // The test suite validates the built-in chapters, so a quick parse is enough for them.
  const book = parseBook(
    files,
    isBuiltIn
      ? parseChapterLazily
      : (text, file) => parseLesson(text, file, chapterFiles.indexOf(file) + 1, exitIfMemoryIsFull),
  );
  // An exercise's `more` text points to another chapter, so a lesson that stands alone does not show it.
  const addsPointers = !isBuiltIn && book.chapters.length > 1;
  return {
    chapters: addsPointers ? book.chapters.map(withBookPointers) : book.chapters,
    problems: [...unreadable, ...book.problems],
    texts: new Map(files.map(({ file, text }) => [file, text])),
    // In a clone, the user's own lessons may lie beside the built-in chapters.
    warning: isBuiltIn ? undefined : (warnOfOmittedFiles(names) ?? warnOfNameOrder(names)),
  };
}

function loadSingleLesson(path: string): LoadedBook | Problem {
  const text = readLessonText(path);
  if (isProblem(text)) return text;
  const book = parseBook([{ file: path, text }], (source, file) => parseLesson(source, file, 1, exitIfMemoryIsFull));
  return { ...book, texts: new Map([[path, text]]) };
}

/**
 * Resolves the `--book` of `progress`. Unless it is a file or a folder of lessons, it may name a built-in workshop.
 * Undefined stands for the built-in book, which holds the results of the levels.
 */
export function resolveBookPath(path: string | undefined): string | undefined {
  if (path === undefined || isFile(path) || isLessonFolder(path)) return path;
  return path === LEVELS_SLUG ? undefined : (listWorkshops().find(({ name }) => name === path)?.path ?? path);
}

/** In a folder with numbered chapters, the other files are not part of the book. */
function selectChapterFiles(names: readonly string[]): readonly string[] {
  const numbered = listChapters(names).map(({ file }) => file);
  return numbered.length > 0 ? numbered : selectLessonFiles(names);
}

function warnOfOmittedFiles(names: readonly string[]): Problem | undefined {
  const chapterFiles = selectChapterFiles(names);
  const omitted = selectLessonFiles(names).filter((name) => !chapterFiles.includes(name));
  if (omitted.length === 0) return undefined;
  const named = omitted.slice(0, MAX_NAMED_FILES).map((name) => `"${clipInput(name)}"`);
  const more = omitted.length > named.length ? [`${omitted.length - named.length} more`] : [];
  return new Problem(
    `${joinWithAnd([...named, ...more])} ${omitted.length === 1 ? 'is' : 'are'} not part of the book`,
    'in a folder with files named NN-topic.md, only those are read; put a script in a `cap` block of such a file',
  );
}

/** Files other than numbered chapters are read in name order, which puts `Week 10.md` before `Week 2.md`. */
function warnOfNameOrder(names: readonly string[]): Problem | undefined {
  const files = listChapters(names).length > 0 ? [] : selectLessonFiles(names);
  // With all numbers padded to one width, name order is numeric order.
  const padded = files.map((file) => file.replace(/\d+/g, (digits) => digits.padStart(20, '0')));
  const at = padded.findIndex((name, i) => name < (padded[i - 1] ?? ''));
  if (at < 0) return undefined;

  // Suggest the widths of the earlier name's numbers: after `Week 10.md`, `Week 2.md` becomes `Week 02.md`.
  const [early = '', late = ''] = files.slice(at - 1);
  const widths = Array.from(early.matchAll(/\d+/g), ([digits]) => digits.length);
  const renamed = late.replace(/\d+/g, (digits) => digits.padStart(widths.shift() ?? 0, '0'));
  return new Problem(
    `"${clipInput(early)}" comes before "${clipInput(late)}"`,
    `files are read in name order, so pad the numbers with zeros${renamed === late ? '' : `, as in "${clipInput(renamed)}"`}`,
  );
}

/** The order warnings for the series, such as `Week 1.md` to `Week 10.md`, that these files belong to. */
export function findOrderWarnings(paths: readonly string[]): readonly Problem[] {
  // A series is identified by the path up to the first digit of the file name. `join` normalizes a path.
  const seriesOf = (path: string): string => path.replace(/\d[^\\/]*$/, '');
  const series = new Set(paths.map((path) => seriesOf(join(path))));
  const folders = new Set(paths.map((path) => dirname(join(path))));
  return [...folders].flatMap((folder) => {
    try {
      const names = selectChapterFiles(readdirSync(folder)).filter((name) => series.has(seriesOf(join(folder, name))));
      return warnOfNameOrder(names) ?? [];
    } catch {
      // A file can be readable although its folder cannot be listed.
      return [];
    }
  });
}

/**
 * Returns the file that the argument of `learn` names, unless it is a place in the built-in book.
 */
export function findLessonFile(argument: string): string | undefined {
  const hasExtension = hasLessonExtension(argument);
  const isOwnLessonFile =
    hasExtension && isFile(argument) && dirname(realpathSync(argument)) !== builtInChaptersFolder();
  if (isOwnLessonFile) return argument;

  const path =
    hasExtension || isFile(argument) ? argument : listWorkshops().find(({ name }) => name === argument)?.path;
  if (path === undefined) return undefined;

  // The argument may mean both, as `1` does if a file has that name. The place in the book wins.
  const book = loadBookFolder(undefined);
  const isPlaceInBook = !isProblem(book) && !isProblem(findLocation(book.chapters, argument));
  return isPlaceInBook ? undefined : path;
}
