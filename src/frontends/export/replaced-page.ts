import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import type { EmbeddedBook } from '../../book/embedded-book.ts';
import { isOtherDraw, questionsOf, type StoredQuestion } from '../../book/exercises/questions.ts';
import { parseLesson } from '../../book/parse/lesson.ts';
import { adviseRename, lessonNameOf, slugsOf } from '../../book/renames.ts';
import type { Chapter } from '../../book/types.ts';
import { Problem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import { explainLostLesson, explainMismatch, findSuccessor, isKnownAs } from '../../reader/progress/edit-warnings.ts';
import { compareQuestion, type Mismatch } from '../../reader/progress/edits.ts';
import { isOwnLesson } from '../../reader/progress/released-layout.ts';
import { belongsToBook } from '../../reader/progress/transfer.ts';
import { wouldReplaceFile } from '../io/atomic-write.ts';
import type { ExportInput } from './load-input.ts';
import { storageIdsOf } from './storage-id.ts';

// An exported page keeps its readers' answers in the browser: under the page's storage id (storage-id.ts), then
// by the slug of each chapter, then by the name of each question. An author who renames any of these and
// exports again would hide those answers. So before a page is replaced, the lessons embedded in it are
// compared with the new ones. `earlier` is always a chapter of the old page.
//
// `isOwnLesson` is true for an author's lesson, as opposed to a built-in one. `slugsOf` and `isKnownAs` also
// accept the former names that a lesson declares.

const PAGE_DATA = /<script id="page-data" type="application\/gzip">([^<]*)/;
const MAX_PAGE_DATA_BYTES = 64 * 1024 * 1024;

interface ReplacedPage extends Pick<EmbeddedBook, 'title' | 'storageId'> {
  readonly chapters: readonly Chapter[];
}

/** Undefined unless the file is the page of an author's own book. */
function readPage(path: string): ReplacedPage | undefined {
  try {
    if (!wouldReplaceFile(path)) return undefined;
    const data = Buffer.from(PAGE_DATA.exec(readFileSync(path, 'utf8'))?.[1] ?? '', 'base64');
    const book: EmbeddedBook = JSON.parse(gunzipSync(data, { maxOutputLength: MAX_PAGE_DATA_BYTES }).toString());
    if (book.builtIn) return undefined;
    const chapters = book.sources.flatMap(({ file, text, number }) => parseLesson(text, file, number).chapter ?? []);
    return { title: String(book.title), storageId: book.storageId, chapters };
  } catch {
    // Any file may be replaced, not only a page.
    return undefined;
  }
}

/** What the new page would do to the answers on the one at `output`. Call it before that is replaced. */
export function warnOfReplacedPage(input: ExportInput, output: string): readonly Problem[] {
  const page = input.chapters.some(isOwnLesson) ? readPage(output) : undefined;
  const answerable = page?.chapters.filter((chapter) => isOwnLesson(chapter) && questionsOf(chapter).size > 0) ?? [];
  if (page === undefined || answerable.length === 0) return [];

  const { chapters } = input;
  const { storageId, formerStorageIds = [] } = storageIdsOf(input);
  const keepsStorage = [storageId, ...formerStorageIds].includes(page.storageId);
  // Within a folder's storage, a chapter is found by its slug alone.
  const findChapter = (earlier: Chapter): Chapter | undefined =>
    chapters.find((chapter) =>
      keepsStorage || chapters.length > 1 ? slugsOf(chapter).includes(earlier.slug) : isKnownAs(chapter, earlier),
    );
  // The first chapter names the storage, so losing it can matter even if it has no questions.
  const affectsAnswers = (earlier: Chapter, i: number): boolean =>
    answerable.includes(earlier) || (i === 0 && !keepsStorage);
  const lost = page.chapters.filter((earlier, i) => findChapter(earlier) === undefined && affectsAnswers(earlier, i));

  const lessons = lost.map((earlier) => {
    const { what, remedy } = explainLostLesson(earlier, page.chapters, chapters);
    return new Problem(`readers will not see their answers: the replaced page had ${what}`, remedy);
  });
  const questions = answerable.flatMap((earlier) => {
    // A lost lesson may only have been renamed, so its likely successor is compared too.
    const chapter = findChapter(earlier) ?? findSuccessor(earlier, page.chapters, chapters);
    return chapter === undefined ? [] : compareQuestions(earlier, chapter, chapters, lost.includes(earlier));
  });
  // Another storage id gets a warning of its own only if no lost lesson accounts for it.
  const storage = keepsStorage || lost.length > 0 ? [] : [explainOtherStorage(page, input)];
  return [
    ...storage,
    ...lessons,
    ...explainNewTitles(
      page.chapters.filter((earlier) => !lost.includes(earlier)),
      page,
      input,
    ),
    ...questions,
  ];
}

/** A results file names its chapters by slug and title, so too many new titles make it another book's. */
function explainNewTitles(kept: readonly Chapter[], page: ReplacedPage, input: ExportInput): readonly Problem[] {
  const chapterTitles = Object.fromEntries(page.chapters.map(({ slug, sourceTitle }) => [slug, sourceTitle]));
  if (belongsToBook({ chapterTitles }, input)) return [];
  return kept
    .filter((earlier) => !input.chapters.some((chapter) => isKnownAs(chapter, earlier)))
    .map((earlier) => explainLostLesson(earlier, page.chapters, input.chapters))
    .map(
      ({ what, remedy }) =>
        new Problem(`results that were downloaded earlier will be refused: they are for ${what}`, remedy),
    );
}

/**
 * Warns of questions that were removed, changed or given another right answer. `mayBeUnrelated` is set if
 * `chapter` is only a guess at the successor, which is dropped unless the two share a question's name.
 */
function compareQuestions(
  earlier: Chapter,
  chapter: Chapter,
  chapters: readonly Chapter[],
  mayBeUnrelated: boolean,
): readonly Problem[] {
  const names = new Set(questionsOf(earlier).keys());
  if (mayBeUnrelated && ![...names].some((name) => questionsOf(chapter).has(name))) return [];
  const answers = { subject: 'any answers on the replaced page', names, isRegraded: false };
  return [...questionsOf(earlier)]
    .flatMap(([name, question]) => [
      compareQuestion(chapter, name, question.asked),
      compareKey(chapter, name, question),
    ])
    .filter((mismatch) => mismatch !== undefined)
    .map((mismatch) => explainMismatch(mismatch, answers, chapters));
}

/**
 * Finds a changed answer key: a choice that was right and is wrong, or the reverse. `asked` identifies a
 * question's version.
 */
function compareKey(chapter: Chapter, name: string, earlier: StoredQuestion): Mismatch | undefined {
  if (isOtherDraw(chapter, name, earlier.asked)) return undefined;
  const hasOtherMark = (choice: string): boolean => {
    const isRight = questionsOf(chapter).get(name)?.markAnswer?.(choice);
    return isRight !== undefined && isRight !== earlier.markAnswer?.(choice);
  };
  return earlier.choices?.some(hasOtherMark) === true ? { chapter, name, kind: 'key' } : undefined;
}

/** The chapters are the same, but a title has other capitals, a folder another name, or only one page is a folder. */
function explainOtherStorage(page: ReplacedPage, { title, chapters }: ExportInput): Problem {
  const what = `readers will not see their answers: the replaced page was "${clipInput(page.title, 200)}", but this is "${clipInput(title, 200)}"`;
  const [[earlier], [chapter]] = [page.chapters, chapters];
  if (earlier && chapter && page.chapters.length === 1 && chapters.length === 1)
    return new Problem(what, adviseRename(chapter, lessonNameOf(earlier), lessonNameOf(chapter)));
  const isFolderRenamed = page.chapters.length > 1 && chapters.length > 1;
  return new Problem(
    what,
    isFolderRenamed
      ? 'give the folder its old name, and export it again'
      : 'export the old edition again, and ask them to use Download there, and Import on the new one',
  );
}
