import { outlineOf } from '../../book/outline.ts';
import type { ReaderProgress } from '../../book/progress.ts';
import { isCourseChapter, isOnCourse } from '../../book/short-course.ts';
import type { Chapter } from '../../book/types.ts';
import { isProblem } from '../../core/problem.ts';
import { sanitizeForTerminal, toJsonLine } from '../../core/text.ts';
import { noticeEdits } from '../../reader/progress/edits.ts';
import { migrateProgress } from '../../reader/progress/migrate.ts';
import { describeFinished, describeProgress } from '../../reader/progress/overview.ts';
import { describeCourse, formatCourseTasks, summarizeCourse } from '../../reader/progress/short-course.ts';
import { summarizeChapter, summarizeProgress } from '../../reader/progress/summary.ts';
import { type Block, styled, textBlock } from '../../view/block.ts';
import { render } from '../../view/render.ts';
import { formatChapterProblem, formatErrorMessage, formatWarning } from '../diagnostics.ts';
import { EXIT_CODE } from '../exit-codes.ts';
import { loadBookFolder } from '../io/book-folder.ts';
import { resolveBookOrLessonPath } from '../io/lesson-file.ts';
import { renderOptionsFor } from '../io/output.ts';
import { loadProgress, openProgressFile } from '../io/progress-file.ts';
import { readDate } from '../read-date.ts';

interface ListingOptions {
  readonly ascii: boolean;
  readonly book?: string;
}

/** `cap-tutor chapters`: the table of contents with the reader's progress. */
export const printChapters = (options: ListingOptions): number =>
  printWithProgress(options, (chapters, progress) => [
    ...(isOnCourse({ chapters, progress }) ? listCourse(chapters, progress) : []),
    tableOf(chapters.map((chapter) => rowOf(chapter, progress))),
  ]);

function listCourse(chapters: readonly Chapter[], progress: ReaderProgress): readonly Block[] {
  const columns = [
    { title: '', align: 'right' },
    { title: 'chapter', align: 'left', shrink: true },
    { title: 'done', align: 'right' },
  ] as const;
  const rows = chapters
    .filter(isCourseChapter)
    .map((chapter) => [[String(chapter.number)], [chapter.title], [formatCourseTasks(chapter, progress)]]);
  return [
    textBlock([describeCourse(summarizeCourse(chapters, progress))]),
    { kind: 'table', columns, rows },
    textBlock(['The whole book (', styled('cap-tutor learn full', 'command'), '):']),
  ];
}

/** `cap-tutor progress`: the results in chapters and skills. */
export const printProgress = (options: ListingOptions & { readonly json: boolean }): number =>
  printWithProgress(options, (chapters, progress) => {
    const learner = { chapters, progress, now: readDate() };
    return options.json ? toJsonLine({ format: 1, ...summarizeProgress(learner) }) : describeProgress(learner, 'shell');
  });

/** Reads the book and its progress, without changing either. Returns the exit code. */
function printWithProgress(
  { ascii, book: name }: ListingOptions,
  describe: (chapters: readonly Chapter[], progress: ReaderProgress) => readonly Block[] | string,
): number {
  const folder = name && resolveBookOrLessonPath(name);
  const book = loadBookFolder(folder);
  if (isProblem(book)) {
    process.stderr.write(formatErrorMessage(book));
    return EXIT_CODE.usage;
  }
  const { progress: stored, problem } = loadProgress(false, openProgressFile(folder));
  if (problem !== undefined) process.stderr.write(`cap-tutor: ${sanitizeForTerminal(problem.what)}\n`);
  // Results may be from an earlier release, or for questions that the author has edited since.
  const { progress, notice } = noticeEdits(migrateProgress(stored, book.chapters), book.chapters);
  if (notice !== undefined) process.stderr.write(`cap-tutor: ${sanitizeForTerminal(notice)}\n`);
  const content = describe(outlineOf(book.chapters), progress);
  const lines = typeof content === 'string' ? [content] : render(content, renderOptionsFor(process.stdout, ascii));
  if (book.chapters.length > 0) process.stdout.write(`${lines.join('\n')}\n`);
  if (book.warning !== undefined) process.stderr.write(formatWarning(book.warning));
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

function rowOf(chapter: Chapter, progress: ReaderProgress): TableRow {
  const summary = summarizeChapter(chapter, progress);
  const isCurrent = progress.at?.chapter === chapter.slug;
  const note = summary.finished
    ? styled(describeFinished(summary), 'ok')
    : isCurrent
      ? styled('◂ you are here', 'accent')
      : '';
  return [
    [String(chapter.number)],
    [styled(chapter.title, 'strong')],
    [String(chapter.minutes)],
    [`${summary.done} of ${summary.total}`],
    [note],
  ];
}
