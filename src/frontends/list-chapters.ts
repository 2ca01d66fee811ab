import { progressKeysOf } from '../book/exercises/progress-keys.ts';
import type { ReaderProgress } from '../book/progress.ts';
import { type ChapterProgress, chapterProgress } from '../book/progress.ts';
import type { Chapter } from '../book/types.ts';
import { isProblem } from '../core/problem.ts';
import { sanitizeForTerminal } from '../core/text.ts';
import { migrateProgress } from '../reader/progress/migrate.ts';
import { describeProgress } from '../reader/progress/overview.ts';
import { type Block, styled } from '../view/block.ts';
import { render } from '../view/render.ts';
import { formatChapterProblem, formatErrorMessage } from './diagnostics.ts';
import { EXIT_CODE } from './exit-codes.ts';
import { loadBookFolder } from './io/book-folder.ts';
import { renderOptionsFor } from './io/output.ts';
import { loadProgress, progressFileFor } from './io/progress-file.ts';
import { readDate } from './read-date.ts';

interface ListingOptions {
  readonly ascii: boolean;
  readonly book?: string;
}

/** `cap-tutor chapters`: the table of contents with the reader's progress. */
export const printChapters = (options: ListingOptions): number =>
  printWithProgress(options, (chapters, progress) => {
    const rows = chapters.map((chapter) => rowOf(chapter, chapterProgress(progress, chapter.slug), progress.at?.chapter === chapter.slug));
    return [tableOf(rows)];
  });

/** `cap-tutor progress`: the results in chapters and skills. */
export const printProgress = (options: ListingOptions): number =>
  printWithProgress(options, (chapters, progress) => describeProgress({ chapters, progress, now: readDate() }, 'shell'));

/** Reads the book and its progress, without changing either. Returns the exit code. */
function printWithProgress(
  { ascii, book: folder }: ListingOptions,
  describe: (chapters: readonly Chapter[], progress: ReaderProgress) => readonly Block[],
): number {
  const book = loadBookFolder(folder);
  if (isProblem(book)) {
    process.stderr.write(formatErrorMessage(book));
    return EXIT_CODE.usage;
  }
  const { progress: stored, problem } = loadProgress(false, progressFileFor(folder));
  if (problem !== undefined) process.stderr.write(`cap-tutor: ${sanitizeForTerminal(problem.what)}\n`);
  const lines = render(describe(book.chapters, migrateProgress(stored, book.chapters)), renderOptionsFor(process.stdout, ascii));
  if (book.chapters.length > 0) process.stdout.write(`${lines.join('\n')}\n`);
  for (const chapterProblem of book.problems) process.stderr.write(formatChapterProblem(chapterProblem));
  return book.problems.length === 0 ? EXIT_CODE.ok : EXIT_CODE.usage;
}

type TableRow = Extract<Block, { readonly kind: 'table' }>['rows'][number];

function tableOf(rows: readonly TableRow[]): Block {
  const columns = [
    { title: '', align: 'right' },
    { title: 'chapter', align: 'left', shrink: true },
    { title: 'minutes', align: 'right' },
    { title: 'done', align: 'right' },
    { title: '', align: 'left' },
  ] as const;
  return { kind: 'table', columns, rows };
}

function rowOf(chapter: Chapter, progress: ChapterProgress, isCurrent: boolean): TableRow {
  const tasks = chapter.sections.flatMap(progressKeysOf);
  const count = tasks.filter((name) => (progress.exercises.get(name)?.state ?? 'open') !== 'open').length;
  const finished = count === tasks.length && count > 0;
  const note = finished ? styled('✓ done', 'ok') : isCurrent ? styled('◂ you are here', 'accent') : '';
  return [[String(chapter.number)], [styled(chapter.title, 'strong')], [String(chapter.minutes)], [`${count} of ${tasks.length}`], [note]];
}
