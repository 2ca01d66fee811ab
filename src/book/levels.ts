import { shippedData } from '../core/shipped-data.ts';
import { assertDefined } from '../core/unreachable.ts';
import { progressKeysOf } from './exercises/progress-keys.ts';
import { parseLesson } from './parse/lesson.ts';
import type { Chapter, Section } from './types.ts';

/** Results are stored as the exercises of this chapter, which earlier releases keep unchanged. */
export const LEVELS_SLUG = 'levels';

const levelsSource = shippedData<string>('levels');
let parsed: Chapter | undefined;

/** A level is a section with one exercise. The last section has none. */
export const isLevel = (section: Section): boolean => progressKeysOf(section).length > 0;

/** The lesson in chapters/workshops/levels.md, with its sections numbered as levels. */
export function builtInLevels(): Chapter {
  if (parsed !== undefined) return parsed;
  const chapter = assertDefined(parseLesson(levelsSource(), 'levels.md').chapter, 'the tests validate the levels');
  const sections = chapter.sections.map((section, i) => ({ ...section, number: isLevel(section) ? `Level ${i + 1}` : '' }));
  // The levels are for newcomers, so their pictures leave out protocol state.
  parsed = { ...chapter, sections, technical: false };
  return parsed;
}
