import { shippedData } from '../core/shipped-data.ts';
import { assertDefined } from '../core/unreachable.ts';
import { progressKeysOf } from './exercises/progress-keys.ts';
import { parseLesson } from './parse/lesson.ts';
import type { Chapter, PageBlock, Section } from './types.ts';

/** Results are stored as the exercises of this chapter, which earlier releases keep unchanged. */
export const LEVELS_SLUG = 'levels';

const levelsSource = shippedData<string>('levels');
let parsed: Chapter | undefined;

/** In the level layout, a level is a section with an exercise. An opening and a finish have none. */
export const isLevel = (section: Section): boolean => progressKeysOf(section).length > 0;

/** Such as `Level 3` or `1.3`. `Section.number` stays the section's name in `learn` and in links. */
export function displayNumberOf({ layout, sections }: Chapter, section: Section): string {
  if (layout !== 'levels') return section.number;
  return isLevel(section) ? `Level ${sections.filter(isLevel).indexOf(section) + 1}` : '';
}

/** The lesson in chapters/workshops/levels.md, as a part of the built-in book. */
export function builtInLevels(): Chapter {
  parsed ??= withBookPointers(
    assertDefined(parseLesson(levelsSource(), 'levels.md').chapter, 'the tests validate the levels'),
  );
  return parsed;
}

/** Adds each exercise's `more` to its lesson. Without the rest of its book, it would point nowhere. */
export function withBookPointers(chapter: Chapter): Chapter {
  const withPointer = (block: PageBlock): PageBlock => {
    if (block.kind !== 'exercise' || block.exercise.more === undefined) return block;
    const { lesson = '', more } = block.exercise;
    return { ...block, exercise: { ...block.exercise, lesson: `${lesson.trim()}\n\n${more}` } };
  };
  return {
    ...chapter,
    sections: chapter.sections.map((section) => ({ ...section, blocks: section.blocks.map(withPointer) })),
  };
}
