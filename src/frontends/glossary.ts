import { renderGlossaryEntry, renderGlossaryIndex } from '../commands/help/glossary.ts';
import { isProblem } from '../core/problem.ts';
import { bookGlossary } from '../reader/reference/glossary.ts';
import { render } from '../view/render.ts';
import { reportProblem } from './diagnostics.ts';
import { EXIT_CODE } from './exit-codes.ts';
import { loadBookFolder } from './io/book-folder.ts';
import { resolveBookOrLessonPath } from './io/lesson-file.ts';
import { renderOptionsFor } from './io/output.ts';

/** `cap-tutor glossary [TERM]`. Returns the exit code. */
export function printGlossary(term: string, ascii: boolean, folder: string | undefined): number {
  const book = loadBookFolder(folder && resolveBookOrLessonPath(folder));
  if (isProblem(book)) return reportProblem(book);
  const glossary = bookGlossary(book.chapters);
  const entry = term === '' ? undefined : glossary.define(term);
  if (isProblem(entry)) return reportProblem(entry);
  const blocks = entry === undefined ? renderGlossaryIndex(glossary.entries) : renderGlossaryEntry(entry);
  process.stdout.write(`${render(blocks, renderOptionsFor(process.stdout, ascii)).join('\n')}\n`);
  return EXIT_CODE.ok;
}
