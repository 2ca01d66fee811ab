import type { Grade } from '../../labs/grading/grade.ts';
import { type Block, styled, textBlock } from '../../view/block.ts';
import { canRedraw } from '../io/output.ts';
import { GAP, type ReportLimits } from './describe-lab.ts';
import type { Workbench } from './workbench.ts';

const DEFAULT_SCREEN_ROWS = 24;
const CURSOR_HOME = '\u001b[H';

/** From the usual report to the least of it. Evidence goes before commands do. `rows` limits each list of evidence. */
const REPORT_SIZES: readonly ReportLimits[] = [
  ...[6, 3, 2].map((rows) => ({ commands: Infinity, rows })),
  ...[Infinity, 12, 9].map((commands) => ({ commands, rows: 1 })),
  ...[12, 9, 6, 3].map((commands) => ({ commands, rows: 0 })),
].map(({ commands, rows }) => ({
  commands,
  messages: rows,
  changes: rows,
  logs: rows,
  remedy: 'Press `f` for the full report.',
}));

const screenRows = (): number => process.stdout.rows || DEFAULT_SCREEN_ROWS;

/** Scrolls the screen's text away, so that it stays in the scrollback. */
export function startNewScreen(): void {
  process.stdout.write(canRedraw(process.stdout) ? '\n'.repeat(screenRows()) + CURSOR_HOME : '\n');
}

/** As much of a grade as fits on a screen, whose last row is left for the progress of the next. */
export function fitGrade(workbench: Workbench, grade: Grade, footer: readonly Block[], hint?: Block): readonly Block[] {
  const isRepeat = !grade.passed && grade.isRepeat;
  const above = isRepeat ? [textBlock([styled('The last script still fails.', 'dim')])] : [];
  const below = hint === undefined ? [] : [GAP, hint];

  const largestFirst = REPORT_SIZES.flatMap((limits) => {
    const report = [...above, ...workbench.describeGrade(grade, limits), ...below];
    const spacious = [...report, GAP, ...footer];
    const tight = [...report.filter((block) => block !== GAP), ...footer.slice(-1)];
    return [spacious, tight];
  });

  const fits = (blocks: readonly Block[]): boolean =>
    !canRedraw(process.stdout) || workbench.render(blocks).length < screenRows();
  return largestFirst.find(fits) ?? largestFirst.at(-1) ?? [];
}
