import './harness/systems.ts';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parseLesson } from '../src/book/parse/lesson.ts';
import type { Chapter } from '../src/book/types.ts';
import { validateChapter } from '../src/book/validate/chapter.ts';
import { openSession } from '../src/commands/index.ts';
import { assertDefined } from '../src/core/unreachable.ts';
import { formatProblem } from './book/chapter-fixtures.ts';
import { listProjectFiles } from './harness/project-files.ts';
import { CONSECUTIVE_SEEDS, isThoroughMode } from './harness/run-counts.ts';
import { PROJECT_ROOT } from './harness/terminal.ts';

/**
 * Runs the shipped workshops, and the detours that their speaker notes suggest.
 * seeds/lessons.test.ts tries the workshops with other seeds.
 */

const FOLDER = join(PROJECT_ROOT, 'chapters/workshops');
const DETOUR = /Detour: `([^`]+)`\s+\((expect [^)]+)\)/g;

const read = (file: string): string => readFileSync(join(FOLDER, file), 'utf8');

function parse(text: string, file: string): Chapter {
  const { chapter, problems } = parseLesson(text, file);
  expect(problems.map(formatProblem)).toEqual([]);
  return assertDefined(chapter, 'a lesson without problems has a chapter');
}

function problemsOf(lesson: Chapter, seed: number): string[] {
  return validateChapter(lesson, (options) => openSession({ seed, ...options })).map(formatProblem);
}

/** The commands that build the cluster as it is at the end of the Markdown text. */
function commandsSinceLastUse(text: string): string {
  const script = [...text.matchAll(/^```cap.*(\n[^`]*)\n```/gm)].map(([, lines]) => lines).join('');
  return script.slice(script.lastIndexOf('\nuse '));
}

describe.each(listProjectFiles(PROJECT_ROOT, 'chapters/workshops'))('%s', (file) => {
  it('has correct claims and answers with seed 1', () => {
    // The claims of the levels are the goals of their exercises.
    expect(read(file)).toMatch(file === 'levels.md' ? /^goal: \|\n +expect /m : /^expect /m);
    expect(problemsOf(parse(read(file), file), 1)).toEqual([]);
  });
});

describe('the speaker notes of cap-60', () => {
  const text = read('cap-60.md');
  const detours = [...text.matchAll(DETOUR)].map(({ 1: commands, 2: result, index }) => ({ commands, result, index }));

  it('state the result of every detour', () => {
    expect(text.match(/Detour:/g)).toHaveLength(detours.length);
  });

  it.each(detours)('are right about $commands', ({ commands, result, index }) => {
    const lesson = parse([commandsSinceLastUse(text.slice(0, index)), commands, result].join('\n'), 'detour.cap');
    for (const seed of isThoroughMode ? CONSECUTIVE_SEEDS : [1])
      expect(problemsOf(lesson, seed), `seed ${seed}`).toEqual([]);
  });

  it('schedule every scene and fill one hour', () => {
    const slots = [...text.matchAll(/note: 0:(\d\d), (\d+) min/g)];
    expect(slots).toHaveLength(parse(text, 'cap-60.md').sections.length);
    const starts = slots.map(([, start]) => Number(start));
    const ends = slots.map(([, start, minutes]) => Number(start) + Number(minutes));
    expect([...starts, 60]).toEqual([0, ...ends]);
  });
});
