import { parse } from 'node:path';
import { stringify } from 'csv-stringify/sync';
import { LEVELS_SLUG } from '../book/levels.ts';
import { isProblem, Problem } from '../core/problem.ts';
import { clipInput, joinWithAnd, sanitizeForTerminal, toJsonLine } from '../core/text.ts';
import { describeClass, tabulateClass } from '../reader/progress/class-report.ts';
import { ClassRegister, type ClassResults } from '../reader/progress/class-results.ts';
import { belongsToBook, cleanName, describeOtherBook, type NamedBook, parseExport, TOO_LARGE } from '../reader/progress/transfer.ts';
import { render } from '../view/render.ts';
import { formatErrorMessage, formatWarning } from './diagnostics.ts';
import { EXIT_CODE } from './exit-codes.ts';
import { type ClassFile, listClassFiles } from './io/class-files.ts';
import { listWorkshops } from './io/lesson-file.ts';
import { prepareWithProgress } from './io/lesson-progress.ts';
import { renderOptionsFor } from './io/output.ts';
import { FILE_TOO_LARGE } from './io/script-limits.ts';
import { readText } from './io/text-file.ts';
import { loadNamedBook, NAME_AN_EXPORT, withLevels } from './transfer-progress.ts';

export interface ClassOptions {
  readonly book: string | undefined;
  readonly ascii: boolean;
  readonly format: 'text' | 'json' | 'csv';
}

/** A file that is not in the report. */
interface Rejection {
  readonly file: string;
  readonly problem: Problem;
}

/** `cap-tutor progress FILE...`. It stores nothing. Returns the exit code. */
export async function reportOnClass(args: readonly string[], options: ClassOptions): Promise<number> {
  const books = options.book === undefined ? loadBuiltInBooks() : [loadOwnBook(options.book)];
  const registers = books.flatMap((book) => (book === undefined ? [] : [new ClassRegister(book)]));
  if (registers.length < books.length) return EXIT_CODE.usage;
  const rejections: Rejection[] = [];
  for (const file of await listClassFiles(args, '.json')) {
    const problem = file.problem ?? registerFile(file, registers, options);
    if (problem !== undefined) rejections.push({ file: file.path, problem });
  }
  // The class read the book that most of the files belong to.
  const largest = registers.reduce((best, register) => (register.people.length > best.people.length ? register : best));
  for (const { book, people } of registers.filter((register) => register !== largest)) {
    const problem = new Problem(describeOtherBook(book.title, largest.book.title), 'report on it separately');
    rejections.push(...people.map(({ file }) => ({ file, problem: inFile(file, problem) })));
  }
  const results = largest.summarize();
  process.stdout.write(formatReport(results, rejections, options));
  for (const { name, files } of results.duplicateNames) {
    const what = `${joinWithAnd(files.map((file) => clipInput(file, 200)))} have the same name, "${name}"`;
    process.stderr.write(formatWarning(new Problem(what, 'each has its own row; if they are from one person, remove the older file')));
  }
  for (const { problem } of rejections) process.stderr.write(formatErrorMessage(problem));
  return rejections.length === 0 ? EXIT_CODE.ok : EXIT_CODE.usage;
}

/** The levels count as part of the book, which is where the terminal stores their results. */
function loadBuiltInBooks(): readonly (NamedBook | undefined)[] {
  const book = loadNamedBook(undefined);
  const workshops = listWorkshops().filter(({ name }) => name !== LEVELS_SLUG);
  return [book && withLevels(book), ...workshops.map(({ path }) => loadNamedBook(path))];
}

/** A question with variants has its choices only once it is prepared. */
function loadOwnBook(path: string): NamedBook | undefined {
  const book = loadNamedBook(path);
  return book && { ...book, chapters: prepareWithProgress({ chapters: book.chapters, problems: [] }, path).chapters };
}

const inFile = (path: string, { what, remedy }: Problem): Problem => new Problem(`${clipInput(path, 200)}: ${what}`, remedy);

/** Adds a file to the register of its book. */
function registerFile({ path }: ClassFile, registers: readonly ClassRegister[], options: ClassOptions): Problem | undefined {
  const text = readText(path);
  if (isProblem(text)) return text.remedy === FILE_TOO_LARGE.remedy ? inFile(path, TOO_LARGE) : new Problem(text.what, NAME_AN_EXPORT);
  const file = parseExport(text);
  if (isProblem(file)) return inFile(path, file);
  const register = registers.find(({ book }) => belongsToBook(file, book));
  if (register === undefined) {
    const what =
      options.book === undefined
        ? `it belongs to the book "${clipInput(file.bookTitle)}", which is not built in`
        : describeOtherBook(file.bookTitle, registers[0]?.book.title ?? '');
    return inFile(path, new Problem(what, "name that book's file or folder with --book"));
  }
  register.add(file.name ?? cleanName(parse(path).name) ?? '', path, file.progress);
  return undefined;
}

function formatReport(results: ClassResults, rejections: readonly Rejection[], { format, ascii }: ClassOptions): string {
  if (format === 'json') {
    const errors = rejections.map(({ file, problem }) => ({ file, error: problem.what, remedy: problem.remedy }));
    return `${toJsonLine({ format: 1, ...results, errors })}\n`;
  }
  if (results.people.length === 0) return '';
  if (format === 'text') return `${render(describeClass(results), renderOptionsFor(process.stdout, ascii)).join('\n')}\n`;
  // Excel reads UTF-8 only after a byte order mark.
  return stringify([...tabulateClass(results)], {
    bom: true,
    escape_formulas: true,
    record_delimiter: 'windows',
    cast: { string: (text) => sanitizeForTerminal(text.replace(/\s+/g, ' ').trim()) },
  });
}
