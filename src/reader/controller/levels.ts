import { builtInLevels } from '../../book/levels.ts';
import type { ReaderProgress } from '../../book/progress.ts';
import type { Chapter } from '../../book/types.ts';
import { Problem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import { listLevelResults } from '../progress/levels.ts';
import { contentSectionsOf } from '../reference/back-matter.ts';
import { isBuiltInChapter } from '../reference/glossary.ts';

/**
 * The chapter index of the levels. They come before the first chapter and are not among the book's
 * `chapters`, so its scores, search, reviews and practice leave them out.
 */
export const LEVELS = -1;

export const hasLevels = (chapters: readonly Chapter[]): boolean => chapters.some(isBuiltInChapter);

export const chapterAt = (chapters: readonly Chapter[], index: number): Chapter | undefined =>
  index === LEVELS ? builtInLevels() : chapters[index];

interface LevelLocation {
  readonly chapter: number;
  readonly scene: number;
}

/** The first unsolved level of a chapter, or else its last section. */
export function nextLevel(
  progress: ReaderProgress,
  chapters: readonly Chapter[] = [],
  index: number = LEVELS,
): LevelLocation {
  const chapter = chapterAt(chapters, index) ?? builtInLevels();
  const unsolved = listLevelResults(progress, chapter).find(({ status }) => status !== 'solved');
  const slugs = contentSectionsOf(chapter).map(({ slug }) => slug);
  return { chapter: index, scene: unsolved === undefined ? slugs.length - 1 : slugs.indexOf(unsolved.slug) };
}

/** Finds a level of a chapter by number or slug. An empty name means the next level. */
export function findLevel(
  name: string,
  progress: ReaderProgress,
  chapters: readonly Chapter[] = [],
  index: number = LEVELS,
): LevelLocation | Problem {
  const wanted = name.trim().toLowerCase();
  if (wanted === '') return nextLevel(progress, chapters, index);
  const chapter = chapterAt(chapters, index) ?? builtInLevels();
  const levels = listLevelResults(progress, chapter);
  const slug = levels.find(({ level }) => String(level) === wanted)?.slug ?? wanted;
  const scene = contentSectionsOf(chapter).findIndex((section) => section.slug === slug);
  if (scene >= 0) return { chapter: index, scene };
  const names = levels.map(({ level, slug }) => `${level} ${slug}`);
  return new Problem(`there is no level "${clipInput(name)}"`, `give a number or a name: ${names.join(', ')}`);
}
