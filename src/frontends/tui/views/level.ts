import type { ExerciseView } from '../../../book/exercises/view.ts';
import { textWidth } from '../../../core/text-width.ts';
import { styled } from '../../../view/block.ts';
import type { RowRenderer } from './renderer.ts';

/**
 * Renders a level. Unless the window `isRoomy`, it has no blank rows, so that the picture, the goal
 * and some output fit on 24 rows. Once the level is solved or skipped, its lesson replaces the goal.
 */
export function renderLevel(
  { question, parts }: ExerciseView,
  number: string,
  isRoomy: boolean,
  draw: RowRenderer,
): readonly string[] {
  const gap = isRoomy ? [''] : [];
  const prose = (markdown: string): readonly string[] => draw.markdown(markdown).filter((row) => isRoomy || row !== '');
  const lesson = parts.find((part) => part.kind === 'text');
  if (lesson === undefined) {
    const goals = parts.flatMap((part) => (part.kind === 'checklist' ? part.lines : []));
    return [...prose(question), ...gap, ...goals.flatMap((line) => draw.wrap(line, 2))];
  }
  const isSolved = parts.some((part) => part.kind === 'commands' && part.isSolved);
  if (!isSolved) return [draw.line([styled(`${number} skipped.`, 'dim')]), ...gap, ...prose(lesson.markdown)];
  return [renderSolvedBanner(number, draw), ...gap, ...prose(lesson.markdown)];
}

export function renderSolvedBanner(name: string, draw: RowRenderer): string {
  const banner = ` ✓ ${name.toUpperCase()} SOLVED `;
  const rule = '━'.repeat(Math.max(0, Math.floor((draw.width - textWidth(banner)) / 2)));
  return draw.line([styled(`${rule}${banner}${rule}`, 'ok')]);
}
