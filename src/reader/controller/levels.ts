import { builtInLevels, isLevel } from '../../book/levels.ts';
import type { ReaderProgress } from '../../book/progress.ts';
import type { Chapter } from '../../book/types.ts';
import { Problem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import { listLevelResults } from '../progress/levels.ts';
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
  readonly chapter: typeof LEVELS;
  readonly scene: number;
}

/** The first unsolved level, or else the finish. */
export function nextLevel(progress: ReaderProgress): LevelLocation {
  const levels = listLevelResults(progress);
  const unsolved = levels.findIndex(({ status }) => status !== 'solved');
  return { chapter: LEVELS, scene: unsolved < 0 ? levels.length : unsolved };
}

/** Finds a level by number or slug. An empty name means the next level. */
export function findLevel(name: string, progress: ReaderProgress): LevelLocation | Problem {
  const wanted = name.trim().toLowerCase();
  if (wanted === '') return nextLevel(progress);
  const scene = builtInLevels().sections.findIndex(
    (section, i) => section.slug === wanted || (isLevel(section) && String(i + 1) === wanted),
  );
  if (scene >= 0) return { chapter: LEVELS, scene };
  const names = listLevelResults(progress).map(({ level, slug }) => `${level} ${slug}`);
  return new Problem(`there is no level "${clipInput(name)}"`, `give a number or a name: ${names.join(', ')}`);
}
