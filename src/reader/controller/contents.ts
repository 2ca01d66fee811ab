import { backgroundsOf } from '../../book/background.ts';
import { progressKeysOf } from '../../book/exercises/progress-keys.ts';
import { chapterProgress } from '../../book/progress.ts';
import { courseSectionsOf, isOnCourse } from '../../book/short-course.ts';
import { contentSectionsOf } from '../reference/back-matter.ts';
import type { BookState } from './book-state.ts';
import { hasLevelLayout, isInLevels } from './book-state.ts';
import type { BookLocation } from './locations.ts';

export interface ContentsEntry extends BookLocation {
  readonly number: string;
  readonly title: string;
  readonly tasks: readonly string[];
}

/** A folder's contents must also list its other chapters, and a presentation keeps no results. */
export const showsLevelMap = (state: BookState): boolean =>
  isInLevels(state) || (hasLevelLayout(state) && state.chapters.length === 1 && state.presentation === undefined);

/**
 * Lists every section in reading order, each followed by its optional background (with `part`).
 * Within the levels, it lists those instead.
 */
export function listContentsEntries(state: BookState): readonly ContentsEntry[] {
  if (showsLevelMap(state))
    return state.reading.scenes.map(({ number, title }, scene) => ({
      chapter: state.chapter,
      scene,
      number,
      title,
      tasks: [],
    }));
  return state.chapters.flatMap((chapter, c) =>
    contentSectionsOf(chapter).flatMap((section, scene): readonly ContentsEntry[] => {
      const place = { chapter: c, scene, number: section.number };
      const backgrounds = state.presentation === undefined ? backgroundsOf(section) : [];
      return [
        { ...place, title: section.title, tasks: progressKeysOf(section) },
        ...backgrounds.map(({ block: { title }, part }) => ({ ...place, part, paragraph: title, title, tasks: [] })),
      ];
    }),
  );
}

export function currentContentsIndex(state: BookState): number {
  const { chapter, reading } = state;
  return Math.max(
    0,
    listContentsEntries(state).findIndex((place) => place.chapter === chapter && place.scene === reading.scene),
  );
}

/** How many of a section's questions have been attempted, such as "2 of 3". */
export function formatSectionProgress(state: BookState, { chapter, tasks }: ContentsEntry): string {
  const { exercises } = chapterProgress(state.progress, state.chapters[chapter]?.slug ?? '');
  return `${tasks.filter((name) => exercises.has(name)).length} of ${tasks.length}`;
}

/** True if the reader follows the short course, and the course includes this section. */
export function isMarkedForCourse(state: BookState, { chapter: index, scene, part }: BookLocation): boolean {
  const chapter = state.chapters[index];
  if (chapter === undefined || part !== undefined || !isOnCourse(state)) return false;
  return courseSectionsOf(chapter).includes(contentSectionsOf(chapter)[scene]?.slug ?? '');
}
