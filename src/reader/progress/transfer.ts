import { PRACTICE_VERSION, withSources } from '../../book/practice-progress.ts';
import {
  losesPracticeResults,
  MAX_PROGRESS_SIZE,
  mergeProgress,
  PROGRESS_VERSION,
  parseProgress,
  type ReaderProgress,
  serializeProgress,
} from '../../book/progress.ts';
import { isRecord } from '../../book/stored-json.ts';
import type { Chapter } from '../../book/types.ts';
import { isProblem, Problem } from '../../core/problem.ts';
import { clipInput, toJsonLine } from '../../core/text.ts';
import { isBuiltInChapter } from '../reference/glossary.ts';
import { migrateProgress } from './migrate.ts';
import { markFinished } from './score.ts';

// The file that carries results between terminals and web pages. Its format is described in
// chapters/reference/compatibility.md.

const FORMAT = 'cap-tutor progress';
const VERSION = 1;
const MAX_DEPTH = 32;
const EXPORT_AGAIN = 'make a new one with `cap-tutor progress --export FILE`, or with Download on the web page';

export const TOO_LARGE = new Problem('it is larger than 4 MB', EXPORT_AGAIN);
export const NOT_JSON = new Problem('it is truncated or not valid JSON', EXPORT_AGAIN);
const DAMAGED = new Problem('its results are damaged', EXPORT_AGAIN);
const NEWER = new Problem('it is from a newer release', 'update cap-tutor, or open a newer version of the web page');

export interface NamedBook {
  readonly title: string;
  readonly chapters: readonly Chapter[];
}

export const cannotImport = (file: string, { what, remedy }: Problem): Problem =>
  new Problem(`cannot import ${clipInput(file, 200)}: ${what}`, remedy ?? 'check the name of the file');

/** The caller stores the result, so that later transfers name its answers in the same way. */
export function prepareTransfer(stored: ReaderProgress, { chapters }: NamedBook, newWriter: string): ReaderProgress {
  const progress = markFinished(migrateProgress(stored, chapters), chapters);
  return { ...progress, ...(progress.practice && { practice: withSources(progress.practice, newWriter) }) };
}

/** The file for prepared progress. It has no bookmark, and no practice results that are unreadable. */
export function formatExport({ at: _, ...progress }: ReaderProgress, { title, chapters }: NamedBook): string {
  const { practice: _unreadable, ...unknown } = progress.unknown ?? {};
  const practice = progress.practice && { ...progress.practice, unreadable: new Map(), writer: undefined };
  const book = { title, chapters: Object.fromEntries(chapters.map(({ slug, sourceTitle }) => [slug, sourceTitle])) };
  const results: unknown = JSON.parse(serializeProgress({ ...progress, unknown, ...(practice && { practice }) }));
  return `${toJsonLine({ format: FORMAT, version: VERSION, book, progress: results })}\n`;
}

/**
 * Reads a file of this book. More than half of the chapters must match, of the shorter list or, if
 * `isWhole`, of both. So a book can grow, and a lesson's results can join those of its book.
 */
export function parseExport(text: string, { title, chapters }: NamedBook, isWhole = false): ReaderProgress | Problem {
  if (text.length > MAX_PROGRESS_SIZE) return TOO_LARGE;
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch {
    return NOT_JSON;
  }
  if (!isRecord(json) || json['format'] !== FORMAT) return new Problem('it is not an export of progress', EXPORT_AGAIN);
  const { version, book, progress: results } = json;
  const practice = isRecord(results) ? results['practice'] : undefined;
  if (isNewer(json, VERSION) || isNewer(results, PROGRESS_VERSION) || isNewer(practice, PRACTICE_VERSION)) return NEWER;
  const { title: ownTitle, chapters: titles } = isRecord(book) ? book : {};
  if (version !== VERSION || typeof ownTitle !== 'string' || !isRecord(titles) || !isRecord(results)) return DAMAGED;
  const shared = chapters.filter((chapter) =>
    isBuiltInChapter(chapter) ? chapter.slug in titles : titles[chapter.slug] === chapter.sourceTitle,
  );
  if (shared.length <= (isWhole ? Math.max : Math.min)(chapters.length, Object.keys(titles).length) / 2) {
    const what = `it belongs to the book "${clipInput(ownTitle)}", whose chapters are not those of "${clipInput(title)}"`;
    return new Problem(what, "import it on that book's web page, or name that book with --book");
  }
  // A bookmark holds commands, which would run on opening.
  const { at: _, ...rest } = results;
  const count = countValues(rest);
  if (count === Number.POSITIVE_INFINITY) return DAMAGED;
  // Stored progress is read leniently, but an import must not lose anything unnoticed.
  const { progress, file } = parseProgress(JSON.stringify(rest));
  const isUnreadable = progress.unknown?.['practice'] !== undefined || (progress.practice?.unreadable.size ?? 0) > 0;
  return file !== 'fine' || isUnreadable || countValues(JSON.parse(serializeProgress(progress))) < count ? DAMAGED : progress;
}

const isNewer = (part: unknown, known: number): boolean => isRecord(part) && typeof part['version'] === 'number' && part['version'] > known;

/** Infinite if the nesting could overflow the stack. */
function countValues(value: unknown, depth = 0): number {
  if (depth > MAX_DEPTH) return Number.POSITIVE_INFINITY;
  const children: readonly unknown[] = typeof value === 'object' && value !== null ? Object.values(value) : [];
  return children.reduce((count: number, child) => count + countValues(child, depth + 1), 1);
}

/** Adds a file's results. Returns `local` itself if the file has nothing new. */
export function importProgress(local: ReaderProgress, text: string, book: NamedBook, newWriter: string): ReaderProgress | Problem {
  const imported = parseExport(text, book);
  if (isProblem(imported)) return imported;
  const ours = prepareTransfer(local, book, newWriter);
  const theirs = prepareTransfer(
    { ...imported, ...(imported.practice && { practice: { ...imported.practice, writer: undefined } }) },
    book,
    newWriter,
  );
  // The last merge lets local fields win that this release does not know.
  const merged = markFinished(mergeProgress(mergeProgress(ours, theirs), ours), book.chapters);
  if (losesPracticeResults(merged)) return new Problem('the stored practice results are damaged or from a newer release', NEWER.remedy);
  const mergedText = serializeProgress(merged);
  if (mergedText.length > MAX_PROGRESS_SIZE) return new Problem('your progress would become larger than 4 MB', EXPORT_AGAIN);
  return mergedText === serializeProgress(mergeProgress(ours, ours)) ? local : merged;
}

export const describeImport = (file: string, hasNews: boolean): string =>
  hasNews ? `Added the results in ${clipInput(file, 200)}.` : `${clipInput(file, 200)} has no new results.`;
