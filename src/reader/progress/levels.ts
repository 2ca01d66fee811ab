import { progressKeysOf } from '../../book/exercises/progress-keys.ts';
import { builtInLevels, isLevel } from '../../book/levels.ts';
import { exerciseProgress, type ReaderProgress } from '../../book/progress.ts';
import type { Chapter } from '../../book/types.ts';
import { joinWithAnd } from '../../core/text.ts';

export interface LevelResult {
  readonly level: number;
  readonly slug: string;
  readonly title: string;
  readonly status: 'solved' | 'skipped' | 'open';
}

export function listLevelResults(progress: ReaderProgress, chapter: Chapter = builtInLevels()): readonly LevelResult[] {
  return chapter.sections.filter(isLevel).map((section, i) => {
    const { state } = exerciseProgress(progress, chapter.slug, progressKeysOf(section)[0] ?? '');
    return {
      level: i + 1,
      slug: section.slug,
      title: section.title,
      status: state === 'solved' || state === 'skipped' ? state : 'open',
    };
  });
}

/** The mark of a level on the map. */
export const LEVEL_MARKS: Readonly<Record<LevelResult['status'], string>> = {
  solved: '✓ solved',
  skipped: 'skipped',
  open: '',
};

export const countSolvedLevels = (levels: readonly LevelResult[]): number =>
  levels.filter(({ status }) => status === 'solved').length;

export const formatSolvedLevels = (levels: readonly LevelResult[]): string =>
  `${countSolvedLevels(levels)} of ${levels.length} solved`;

/** The result on the last page of the levels, as Markdown. */
export function formatLevelsScore(levels: readonly LevelResult[]): string {
  const open = levels.filter(({ status }) => status !== 'solved').map(({ level }) => String(level));
  if (open.length === 0)
    return `**✓ Congratulations! You have solved ${levels.length === 1 ? 'the level' : `all ${levels.length} levels`}.**`;
  return `**Levels: ${formatSolvedLevels(levels)}.** Still open: ${joinWithAnd(open)}. \`levels ${open[0]}\` goes back.`;
}
