import '../harness/systems.ts';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { listChapters, parseBook } from '../../src/book/contents.ts';
import { validateChapter } from '../../src/book/validate/chapter.ts';
import { openSession } from '../../src/commands/index.ts';
import { formatProblem } from '../book/chapter-fixtures.ts';
import { seedsFromCommands } from '../harness/run-counts.ts';
import { PROJECT_ROOT } from '../harness/terminal.ts';
import { readProjectFile } from '../harness/transcripts.ts';

/**
 * A chapter's claims must not depend on one random schedule. With seed 1 in book.test.ts, this makes
 * three seeds, or twenty in thorough mode.
 */

const read = (file: string): string => readProjectFile(`chapters/${file}`);
const { chapters } = parseBook(listChapters(readdirSync(join(PROJECT_ROOT, 'chapters'))).map(({ file }) => ({ file, text: read(file) })));

describe.each(chapters.map((chapter) => [chapter.file, chapter] as const))('%s', (file, chapter) => {
  it.each(seedsFromCommands(read(file)).slice(1))('has correct claims and answers with seed %i', (seed) => {
    expect(validateChapter(chapter, (options) => openSession({ seed, ...options })).map(formatProblem)).toEqual([]);
  });
});
