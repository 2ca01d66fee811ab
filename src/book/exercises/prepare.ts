import { isProblem, Problem } from '../../core/problem.ts';
import type { Book } from '../contents.ts';
import type { Chapter, PageBlock, SessionFactory } from '../types.ts';
import type { Preparation } from './kind.ts';
import { kindOf } from './registry.ts';

// Some exercises must be simulated before they can be shown. The built-in chapters have none, and
// are not passed to these functions because that would parse them all.

const preparationOf = (block: PageBlock): Preparation | undefined =>
  block.kind === 'exercise' ? kindOf(block.exercise).preparation?.(block.exercise) : undefined;

/** True if `prepareBook` will run commands, for which the systems must have been loaded. */
export const needsPreparation = ({ sections }: Chapter): boolean =>
  sections.some(({ blocks }) => blocks.some((block) => preparationOf(block) !== undefined));

/** Makes every exercise ready to be shown. One that cannot be becomes a broken block. */
export function prepareBook(book: Book, open: SessionFactory): Book {
  const problems = [...book.problems];
  const prepareBlock = (block: PageBlock, file: string): PageBlock => {
    const exercise = preparationOf(block)?.(open);
    if (exercise === undefined) return block;
    if (!isProblem(exercise)) return { kind: 'exercise', exercise, at: block.at };
    const problem = new Problem(exercise.what, exercise.remedy, { ...(exercise.at ?? block.at), file });
    problems.push(problem);
    return { kind: 'broken', problem, at: block.at };
  };
  const chapters = book.chapters.map((chapter) => ({
    ...chapter,
    sections: chapter.sections.map((section) => ({
      ...section,
      blocks: section.blocks.map((block) => prepareBlock(block, chapter.file)),
    })),
  }));
  return { chapters, problems };
}
