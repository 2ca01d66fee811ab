import { CLOSEST_SECTIONS } from '../commands/prompt/interpret.ts';
import { isProblem, Problem } from '../core/problem.ts';
import { clipInput, toJsonLine } from '../core/text.ts';
import { type SearchHit, searchBook } from '../reader/reference/search.ts';
import { type Block, styled, textBlock } from '../view/block.ts';
import { render } from '../view/render.ts';
import {
  formatChapterProblem,
  formatErrorMessage,
  formatWarning,
  quoteForShell,
  reportProblem,
} from './diagnostics.ts';
import { EXIT_CODE } from './exit-codes.ts';
import { loadBookFolder } from './io/book-folder.ts';
import { resolveBookOrLessonPath } from './io/lesson-file.ts';
import { renderOptionsFor } from './io/output.ts';

interface FindOptions {
  readonly json?: boolean;
  readonly ascii?: boolean;
  readonly book?: string;
}

/** `cap-tutor find WORDS...`. Returns the exit code. */
export function runFindCommand(query: string, { json = false, ascii = false, book: folder }: FindOptions): number {
  if (query === '')
    return reportProblem(new Problem('find needs words to search for', 'for example: cap-tutor find split brain'));
  const book = loadBookFolder(folder && resolveBookOrLessonPath(folder));
  if (isProblem(book)) return reportProblem(book);
  if (book.warning !== undefined) process.stderr.write(formatWarning(book.warning));
  for (const problem of book.problems) process.stderr.write(formatChapterProblem(problem));
  if (book.chapters.length === 0) return EXIT_CODE.usage;
  const hits = searchBook(book.chapters, query);
  if (json) {
    const rows = hits.map(({ number, title, text }) => ({ section: number, title, text }));
    for (const row of [...rows, { summary: true, results: hits.length, format: 1 }])
      process.stdout.write(`${toJsonLine(row)}\n`);
  } else if (hits.length === 0) {
    const remedy = 'try other words; `cap-tutor glossary` lists the terms';
    process.stderr.write(formatErrorMessage(new Problem(`the book has no match for "${clipInput(query)}"`, remedy)));
  } else {
    process.stdout.write(`${render(renderHits(hits, folder), renderOptionsFor(process.stdout, ascii)).join('\n')}\n`);
  }
  return hits.length === 0 ? EXIT_CODE.checkFailed : EXIT_CODE.ok;
}

function renderHits(hits: readonly SearchHit[], folder: string | undefined): readonly Block[] {
  const bookFlag = folder === undefined ? '' : ` --book ${quoteForShell(folder)}`;
  const sections = hits.slice(0, CLOSEST_SECTIONS).map(({ number, title, text }) => {
    const heading = [
      styled(`${number} ${title}`, 'heading'),
      ' (',
      styled(`cap-tutor learn ${number}${bookFlag}`, 'command'),
      ')',
    ];
    return textBlock([], heading, ...text.split('\n').map((line) => [`  ${line}`]));
  });
  return [textBlock([styled('The closest sections of the book:', 'dim')]), ...sections];
}
