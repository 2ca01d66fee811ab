import { readdirSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type Book, listChapters, parseBook } from '../../book/contents.ts';
import { parseChapterLazily } from '../../book/parse/chapter.ts';
import { parseLesson } from '../../book/parse/lesson.ts';
import { isProblem, Problem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import { findLocation } from '../../reader/controller/locations.ts';
import { builtInChaptersFolder } from './built-in-files.ts';
import { isFile, LESSON_EXTENSION, listWorkshops, readLessonText, selectLessonFiles } from './lesson-file.ts';
import { describeSystemError } from './output.ts';

export const authorGuidePath = (): string => join(builtInChaptersFolder(), 'README.md');

export interface LoadedBook extends Book {
  /** The source of each chapter, by its `file`. */
  readonly texts: ReadonlyMap<string, string>;
}

/**
 * Loads the book in a folder or file, by default the built-in one. Returns a Problem if it is
 * unreadable or has no chapters. Errors in individual chapters go into the book's `problems`.
 */
export function loadBookFolder(folder: string | undefined): LoadedBook | Problem {
  const path = folder ?? builtInChaptersFolder();
  if (isFile(path)) {
    const text = readLessonText(path);
    return isProblem(text) ? text : { ...parseBook([{ file: path, text }], parseLesson), texts: new Map([[path, text]]) };
  }
  const name = clipInput(path, 200);
  let names: readonly string[];
  try {
    names = readdirSync(path);
  } catch (error) {
    return new Problem(`${name}: ${describeSystemError(error)}`, 'give a .md or .cap file, or a folder of them');
  }
  const files: { file: string; text: string }[] = [];
  const unreadable: Problem[] = [];
  // In a folder with numbered chapters, the other files are not part of the book.
  const numbered = listChapters(names).map(({ file }) => file);
  const chapterFiles = numbered.length > 0 ? numbered : selectLessonFiles(names);
  for (const file of chapterFiles) {
    const text = readLessonText(join(path, file));
    if (isProblem(text)) unreadable.push(text);
    else files.push({ file, text });
  }
  if (files.length === 0 && unreadable.length === 0)
    return new Problem(`${name}: this folder contains no chapters`, 'add a .md or .cap file; `cap-tutor author new FILE` writes one');
  // The test suite validates the built-in chapters, so a quick parse is enough for them.
  const book = parseBook(
    files,
    folder === undefined ? parseChapterLazily : (text, file) => parseLesson(text, file, chapterFiles.indexOf(file) + 1),
  );
  return {
    chapters: book.chapters,
    problems: [...unreadable, ...book.problems],
    texts: new Map(files.map(({ file, text }) => [file, text])),
  };
}

/**
 * Returns the file that the argument of `learn` names, unless it is a place in the built-in book.
 */
export function findLessonFile(argument: string): string | undefined {
  const hasExtension = LESSON_EXTENSION.test(argument);
  if (hasExtension && isFile(argument) && dirname(realpathSync(argument)) !== builtInChaptersFolder()) return argument;
  const path = hasExtension || isFile(argument) ? argument : listWorkshops().find(({ name }) => name === argument)?.path;
  if (path === undefined) return undefined;
  const book = loadBookFolder(undefined);
  return isProblem(book) || isProblem(findLocation(book.chapters, argument)) ? path : undefined;
}
