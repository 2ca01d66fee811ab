import { join } from 'node:path';
import { LEVELS_SLUG } from '../../book/levels.ts';
import { EMPTY_PROGRESS } from '../../book/progress.ts';
import { inheritedCommands } from '../../book/run/section-setup.ts';
import { abridge, hasShortCourse, isCourseChapter } from '../../book/short-course.ts';
import type { Chapter, Section } from '../../book/types.ts';
import { isProblem, type Problem } from '../../core/problem.ts';
import { sanitizeForTerminal } from '../../core/text.ts';
import { findLevel, LEVELS } from '../../reader/controller/levels.ts';
import { type BookLocation, findLocation, namesChapter } from '../../reader/controller/locations.ts';
import { chooseCourse, parseCourseName } from '../../reader/controller/short-course.ts';
import { loadSystems } from '../../systems/index.ts';
import { toAscii } from '../../view/ascii-fallback.ts';
import {
  formatChapterProblem,
  formatWarning,
  quoteForShell,
  suggestWebPage,
  withConsoleAdvice,
} from '../diagnostics.ts';
import { EXIT_CODE } from '../exit-codes.ts';
import { findLessonFile, loadBookFolder } from '../io/book-folder.ts';
import { builtInChaptersFolder } from '../io/built-in-files.ts';
import { isFile, resolveBookOrLessonPath } from '../io/lesson-file.ts';
import { clearLessonProgress } from '../io/lesson-progress.ts';
import { loadExportInput } from './load-input.ts';
import { renderText } from './markdown.ts';

export interface PrintOptions {
  /** The argument of `learn`. */
  readonly place: string | undefined;
  /** The argument of `levels`. It is empty for all levels. */
  readonly level: string | undefined;
  readonly book: string | undefined;
  readonly ascii: boolean;
}

/** What to export: a file, a folder or by default the built-in book, or a part of it. */
interface Selection {
  readonly path: string | undefined;
  readonly scene?: number;
  readonly isShortCourse?: boolean;
}

/** The hands-on levels are the scenes of one workshop, which is not among the book's chapters. */
const LEVELS_FILE = join('workshops', `${LEVELS_SLUG}.md`);

/** `learn` and `levels` without a full-screen terminal. It neither reads nor stores progress. Returns the exit code. */
export async function printBook(options: PrintOptions): Promise<number> {
  const text = await composeText(options);
  clearLessonProgress();
  if (typeof text !== 'string') {
    for (const problem of text) process.stderr.write(formatChapterProblem(problem));
    return EXIT_CODE.usage;
  }
  process.stdout.write(options.ascii ? text.split('\n').map(toAscii).join('\n') : text);
  return EXIT_CODE.ok;
}

async function composeText({ place, level, book: name }: PrintOptions): Promise<string | readonly Problem[]> {
  if (level === '') return renderSelection(selectLevel(undefined));
  if (level !== undefined) {
    const found = findLevel(level, EMPTY_PROGRESS);
    return isProblem(found) ? [found] : renderSelection(selectLevel(found.scene));
  }

  const lesson = name === undefined && place !== undefined ? findLessonFile(place) : undefined;
  if (lesson !== undefined) return renderSelection({ path: lesson });

  const path = name && resolveBookOrLessonPath(name);
  const book = loadBookFolder(path);
  if (isProblem(book)) return [book];
  if (book.problems.length > 0) return book.problems;
  if (book.warning !== undefined) process.stderr.write(formatWarning(book.warning));
  if (place === undefined) return describeContents(book.chapters, name);

  const selection = selectPlace(book.chapters, path, place);
  return isProblem(selection) ? [selection] : renderSelection(selection);
}

const selectLevel = (scene: number | undefined): Selection => ({
  path: join(builtInChaptersFolder(), LEVELS_FILE),
  ...(scene !== undefined && { scene }),
});

/** `name` is a place in the book, such as `3` or `3.2`, or else a course: `short` or `full`. */
function selectPlace(chapters: readonly Chapter[], path: string | undefined, name: string): Selection | Problem {
  const place = findPlace(chapters, name);
  if (isProblem(place)) {
    const course = parseCourseName(name);
    if (course === undefined) return place;
    // `chooseCourse` is asked only for its error, in case the book has no short course.
    const chosen = course === 'short' ? chooseCourse(chapters, EMPTY_PROGRESS, course) : undefined;
    return isProblem(chosen) ? chosen : { path, isShortCourse: course === 'short' };
  }

  const chapter = chapters[place.chapter];
  // A name with a slash selects one level, and any other all of them.
  if (place.chapter === LEVELS || chapter === undefined)
    return selectLevel(name.includes('/') ? place.scene : undefined);
  const file = path !== undefined && isFile(path) ? path : join(path ?? builtInChaptersFolder(), chapter.file);
  return namesChapter(chapter, name) ? { path: file } : { path: file, scene: place.scene };
}

/** Looking a name up parses every chapter, but a leading number says which one has it. */
function findPlace(chapters: readonly Chapter[], name: string): BookLocation | Problem {
  const chapter = chapters.findIndex(({ number }) => String(number) === /^\d+/.exec(name)?.[0]);
  if (chapter >= 0 && name === String(chapters[chapter]?.number)) return { chapter, scene: 0 };
  const place = chapter < 0 ? undefined : findLocation(chapters.slice(chapter, chapter + 1), name);
  return place === undefined || isProblem(place) ? findLocation(chapters, name) : { ...place, chapter };
}

async function renderSelection({ path, scene, isShortCourse }: Selection): Promise<string | readonly Problem[]> {
  await loadSystems();
  const input = loadExportInput(path);
  if (!('chapters' in input)) return input;
  return renderText(
    isShortCourse === true ? input.chapters.filter(isCourseChapter).map(abridgeForPrint) : input.chapters,
    scene,
  );
}

/**
 * The chapter's part of the short course. If a section continues with the cluster of one that the course
 * leaves out or shortens, it gets the commands that led to that cluster as an example of its own.
 */
function abridgeForPrint(chapter: Chapter): Chapter {
  const { sections } = abridge(chapter);
  const withSetup = (section: Section): Section => {
    const index = chapter.sections.findIndex(({ slug }) => slug === section.slug);
    const previous = chapter.sections[index - 1];
    const whole = chapter.sections[index] ?? section;
    if (!section.continues || previous === undefined || sections.includes(previous)) return section;
    const lines = inheritedCommands(chapter, whole);
    const setup = lines.length === 0 ? [] : [{ kind: 'run', lines, recorded: false, at: section.at } as const];
    return { ...section, continues: false, blocks: [...setup, ...section.blocks] };
  };
  return { ...chapter, sections: sections.map(withSetup) };
}

function describeContents(chapters: readonly Chapter[], book: string | undefined): string {
  const learn = `cap-tutor${book === undefined ? '' : ` --book ${quoteForShell(book)}`} learn`;
  const [first] = chapters;
  const section = first?.sections.find(({ level }) => level === 2)?.number;
  const commands = [
    `\`${learn} ${first?.number}\` prints a chapter, with its results and answers.`,
    section !== undefined && `\`${learn} ${section}\` prints one section.`,
    hasShortCourse(chapters) && `\`${learn} short\` prints the short course.`,
    chapters.length > 1 && `\`${learn} full\` prints the whole book.`,
    book === undefined && '`cap-tutor levels` prints the hands-on levels.',
    '`echo "partition c; set x 1; read x@c; why" | cap-tutor` runs an experiment.',
    '`echo help | cap-tutor` lists the commands for experiments.',
    `${suggestWebPage(book)}.`,
  ];
  const lines = [
    '# Contents',
    '',
    ...chapters.map(({ number, title, minutes }) => `${number}. ${title} (${minutes} min)`),
    '',
    ...commands.flatMap((command) => (command === false ? [] : [`- ${command}`])),
    '',
    `${withConsoleAdvice('In a full-screen terminal, `learn` opens the interactive book instead')}.`,
  ];
  return lines.map((line) => `${sanitizeForTerminal(line)}\n`).join('');
}
