import type { Chapter } from '../../book/types.ts';
import { contentSectionsOf } from '../reference/back-matter.ts';

/** A path whose file name starts with a number, such as `book/04-saved.md`. */
const NUMBERED_FILE = /(^|[\\/])\d+-[^\\/]*$/;

/**
 * Numbers the scenes of a single-file workshop from 1, as `present` does. A numbered chapter keeps
 * the `4.2` form, because the rest of its book refers to it that way.
 */
export function numberWorkshopScenes(chapters: readonly Chapter[]): readonly Chapter[] {
  const [chapter, ...others] = chapters;
  if (chapter === undefined || others.length > 0 || NUMBERED_FILE.test(chapter.file)) return chapters;
  const scenes = contentSectionsOf(chapter);
  const sections = chapter.sections.map((section) =>
    scenes.includes(section)
      ? { ...section, number: String(scenes.indexOf(section) + 1), outlineNumber: section.number }
      : section,
  );
  return [{ ...chapter, sections }];
}
