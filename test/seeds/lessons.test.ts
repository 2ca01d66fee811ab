import '../harness/systems.ts';
import { describe, expect, it } from 'vitest';
import { parseLesson } from '../../src/book/parse/lesson.ts';
import type { Chapter } from '../../src/book/types.ts';
import { validateChapter } from '../../src/book/validate/chapter.ts';
import { openSession } from '../../src/commands/index.ts';
import { assertDefined } from '../../src/core/unreachable.ts';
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

function problemsOf(lesson: Chapter, seed: number): string[] {
  return validateChapter(lesson, (options) => openSession({ seed, ...options })).map(formatProblem);
}

describe.each(chapters.map((chapter) => [chapter.file, chapter] as const))('%s', (file, chapter) => {
  it.each(seedsFromCommands(read(file)).slice(1))('has correct claims and answers with seed %i', (seed) => {
    expect(problemsOf(chapter, seed)).toEqual([]);
  });
});

describe.each(listProjectFiles(PROJECT_ROOT, 'chapters/workshops'))('%s', (file) => {
  it.each(CONSECUTIVE_SEEDS.slice(1))('has correct claims and answers with seed %i', (seed) => {
    const { chapter } = parseLesson(read(`workshops/${file}`), file);
    expect(problemsOf(assertDefined(chapter, 'a shipped workshop parses'), seed)).toEqual([]);
  });
});
