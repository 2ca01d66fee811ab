import '../harness/systems.ts';
import { describe, expect, it, onTestFinished } from 'vitest';
import { parseLesson } from '../../src/book/parse/lesson.ts';
import type { Chapter } from '../../src/book/types.ts';
import { validateChapter } from '../../src/book/validate/chapter.ts';
import { openSession } from '../../src/commands/index.ts';
import { assertDefined } from '../../src/core/unreachable.ts';
import { Session } from '../../src/session/session.ts';
import { formatProblem } from '../book/chapter-fixtures.ts';
import { listProjectFiles } from '../harness/project-files.ts';
import { CONSECUTIVE_SEEDS, seedsFromCommands } from '../harness/run-counts.ts';
import { shippedBook } from '../harness/shipped-book.ts';
import { PROJECT_ROOT } from '../harness/terminal.ts';
import { readProjectFile } from '../harness/transcripts.ts';

/**
 * A lesson's claims must not depend on one random schedule. book.test.ts and workshops.test.ts
 * have the first seed.
 */

const read = (file: string): string => readProjectFile(`chapters/${file}`);
const { chapters } = shippedBook;

/** Validation also runs the wrong attempts that have feedback. These make the mistakes that the notes describe. */
const WRONG_ATTEMPTS = ['partition cp2', 'config synchronous_standby_names=z'];

/** Returns the commands that get a note on a likely mistake from now on, until the test ends. */
function watchForNotes(file: string): ReadonlySet<string> {
  const lines = read(file).split('\n');
  // The indented conditions of an exercise grade an attempt, and their output is never printed.
  const isShown = (text: string) => lines.some((line) => line.startsWith(text));
  const notes = new Set<string>();
  const { execute } = Session.prototype;
  // Forks run commands too, so a wrapper around one session would miss some.
  Session.prototype.execute = function (this: Session, ...args) {
    const job = execute.apply(this, args);
    const step = job.step.bind(job);
    job.step = (budget) => {
      const result = step(budget);
      if (!result.done) return result;
      const { note, statement, rows, blocks } = result.reply;
      // An expectation that holds prints one block, unless it has a note.
      const hasRemark = rows.at(-1)?.held === true && blocks.length > 1 && isShown(args[0].text);
      if (note !== statement.tool?.note || hasRemark) notes.add(args[0].text);
      return result;
    };
    return job;
  };
  onTestFinished(() => {
    Session.prototype.execute = execute;
  });
  return notes;
}

function expectCorrect(file: string, lesson: Chapter, seed: number): void {
  const notes = watchForNotes(file);
  expect(validateChapter(lesson, (options) => openSession({ seed, ...options })).map(formatProblem)).toEqual([]);
  expect([...notes]).toEqual(file === 'workshops/levels.md' ? WRONG_ATTEMPTS : []);
}

const TITLE = 'has correct claims and answers, and no command that gets a note, with seed %i';

describe.each(chapters.map((chapter) => [chapter.file, chapter] as const))('%s', (file, chapter) => {
  it.each(seedsFromCommands(read(file)).slice(1))(TITLE, (seed) => expectCorrect(file, chapter, seed));
});

describe.each(listProjectFiles(PROJECT_ROOT, 'chapters/workshops'))('%s', (name) => {
  it.each(CONSECUTIVE_SEEDS.slice(1))(TITLE, (seed) => {
    const file = `workshops/${name}`;
    expectCorrect(file, assertDefined(parseLesson(read(file), name).chapter, 'a shipped workshop parses'), seed);
  });
});
