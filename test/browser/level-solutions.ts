import { readFileSync } from 'node:fs';
import { parseLesson } from '../../src/book/parse/lesson.ts';

const source = readFileSync(new URL('../../chapters/workshops/levels.md', import.meta.url), 'utf8');

/** The commands that solve each built-in level. */
export const SOLUTIONS = (parseLesson(source, 'levels.md').chapter?.sections ?? [])
  .flatMap(({ blocks }) => blocks)
  .flatMap((block) => (block.kind === 'exercise' && block.exercise.kind === 'do' ? [block.exercise.solution] : []))
  .map((lines) => lines.flatMap(({ statements }) => statements.map(({ text }) => text)));
