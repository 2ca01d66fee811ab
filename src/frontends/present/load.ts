import { existsSync } from 'node:fs';
import { parse, resolve, sep } from 'node:path';
import { expandBackground } from '../../book/background.ts';
import type { Book } from '../../book/contents.ts';
import { needsPreparation, prepareBook } from '../../book/exercises/prepare.ts';
import type { Chapter, CommandLine, Section } from '../../book/types.ts';
import { openSession } from '../../commands/index.ts';
import { isProblem, Problem } from '../../core/problem.ts';
import { suggestLessonName } from '../../core/suggest.ts';
import { clipInput } from '../../core/text.ts';
import { loadSystems } from '../../systems/index.ts';
import { builtInChaptersFolder } from '../io/built-in-files.ts';
import { listBuiltInChapters, listWorkshops, loadLesson } from '../io/lesson-file.ts';
import { prepareWithProgress } from '../io/lesson-progress.ts';
import { MAX_PARSE_ERRORS } from '../io/script-limits.ts';

/**
 * Loads a lesson, or returns its errors, including unknown commands and invalid arguments. Some exercises have to be
 * prepared in the simulator first. That prints its progress, unless `isScreenOpen`.
 */
export async function loadPresentation(
  path: string,
  isScreenOpen: boolean = false,
): Promise<Chapter | readonly Problem[]> {
  const chapter = loadLesson(path);
  if (!('sections' in chapter)) return chapter;
  const needsAllSystems = needsPreparation(chapter);
  // The test suite runs the built-in lessons, so they can open before the systems have loaded.
  if (!needsAllSystems && resolve(path).startsWith(builtInChaptersFolder() + sep)) return chapter;

  // Otherwise, load the systems that the lesson's commands need, or all of them for preparation.
  const sources = chapter.sections.flatMap(commandLinesOf).map(({ source }) => source);
  await loadSystems(needsAllSystems ? undefined : sources.join('\n'));
  const book: Book = { chapters: [chapter], problems: findInvalidCommands(chapter) };
  const {
    chapters: [prepared = chapter],
    problems,
  } = isScreenOpen ? prepareBook(book, openSession) : prepareWithProgress(book, path);
  return problems.length > 0 ? problems : prepared;
}

/** Returns a Problem if the argument names neither a file nor a built-in lesson. */
export function checkLessonExists(path: string): Problem | undefined {
  if (existsSync(path)) return undefined;
  const workshops = listWorkshops().map(({ name }) => name);
  const chapters = listBuiltInChapters().map(({ file }) => parse(file).name);
  const suggestion = suggestLessonName(path.replace(/\.\w+$/, ''), [...workshops, ...chapters]);
  const remedy =
    suggestion === undefined ? '`cap-tutor present` lists the built-in workshops' : `did you mean ${suggestion}?`;
  return new Problem(`there is no file or workshop "${clipInput(path, 200)}"`, remedy);
}

const commandLinesOf = ({ blocks }: Section): readonly CommandLine[] =>
  blocks.flatMap((block) => (block.kind === 'run' ? block.lines : []));

/** Parses the commands of a lesson's examples without running them. */
export function findInvalidCommands({ sections, file }: Chapter): readonly Problem[] {
  const session = openSession();
  const scope = { system: session.system };
  const problems: Problem[] = [];
  for (const block of expandBackground(sections.flatMap(({ blocks }) => blocks))) {
    if (block.kind !== 'run') continue;
    for (const { source, line, column } of block.lines) {
      const parsed = session.parse(source, scope);
      // A transcript may record an error on purpose.
      if (!isProblem(parsed) || block.recorded) continue;
      const { from = 0, to = source.length } = parsed.at ?? {};
      problems.push(new Problem(parsed.what, parsed.remedy, { file, line, from: column + from, to: column + to }));
      if (problems.length === MAX_PARSE_ERRORS) return problems;
    }
  }
  return problems;
}
