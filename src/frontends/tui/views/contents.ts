import { maxOf } from '../../../core/arrays.ts';
import { sanitizeForTerminal } from '../../../core/text.ts';
import { currentChapter } from '../../../reader/controller/book-state.ts';
import {
  type ContentsEntry,
  formatSectionProgress,
  isMarkedForCourse,
  listContentsEntries,
  showsLevelMap,
} from '../../../reader/controller/contents.ts';
import { LEVEL_MARKS, listLevelResults } from '../../../reader/progress/levels.ts';
import { type Line, styled } from '../../../view/block.ts';
import { renderLine } from '../../../view/render.ts';
import { clipStyled } from '../markdown/ansi-width.ts';
import type { TuiState } from '../state/tui-state.ts';

/**
 * Renders the table of contents with progress counts, and returns the row of the selected entry.
 */
export function renderContents(
  state: TuiState,
  selected: number,
  width: number,
): { readonly rows: readonly string[]; readonly selectedRow: number } {
  if (showsLevelMap(state)) return { rows: renderLevelMap(state, selected, width), selectedRow: selected };

  const lines: Line[] = [];
  let selectedRow = 0;
  for (const [n, entry] of listContentsEntries(state).entries()) {
    if (isChapter(entry) && lines.length > 0) lines.push([]);
    if (n === selected) selectedRow = lines.length;
    lines.push(describeEntry(state, entry, n === selected));
  }
  for (const problem of state.problems) lines.push([styled('✗ ', 'error'), sanitizeForTerminal(problem.what)]);

  return { rows: lines.map((line) => clipStyled(renderLine(line, state.look), width)), selectedRow };
}

const isChapter = ({ scene, part }: ContentsEntry): boolean => scene === 0 && part === undefined;

function describeEntry(state: TuiState, entry: ContentsEntry, isSelected: boolean): Line {
  const title = `${labelOf(state, entry)} ${sanitizeForTerminal(entry.title)}`;
  const usualStyle = isChapter(entry) ? 'strong' : 'dim';
  const line = isSelected ? [styled('▸ ', 'accent'), styled(title, 'accent')] : ['  ', styled(title, usualStyle)];

  const showsProgress = entry.tasks.length > 0 && state.presentation === undefined;
  if (showsProgress) line.push(styled(`  ${formatSectionProgress(state, entry)}`, 'dim'));
  if (isMarkedForCourse(state, entry)) line.push(styled('  short course', 'accent'));
  return line;
}

function labelOf(state: TuiState, entry: ContentsEntry): string {
  if (state.presentation !== undefined) return String(entry.scene + 1);
  if (isChapter(entry)) return entry.number;
  if (entry.part === undefined) return `  ${entry.number}`;
  return `${' '.repeat(entry.number.length + 3)}optional:`;
}

function renderLevelMap(state: TuiState, selected: number, width: number): readonly string[] {
  const results = listLevelResults(state.progress, currentChapter(state));
  const entries = listContentsEntries(state);
  const titleWidth = maxOf(entries.map(({ title }) => title.length));
  return entries.map(({ number, title }, i) => {
    const status = results.find(({ slug }) => slug === state.reading.scenes[i]?.slug)?.status ?? 'open';
    const line: Line = [
      i === selected ? styled('▸ ', 'accent') : '  ',
      styled(`${number.padEnd(10)}${title.padEnd(titleWidth)}  `, i === selected ? 'accent' : 'strong'),
      styled(LEVEL_MARKS[status], status === 'solved' ? 'ok' : 'dim'),
    ];
    return clipStyled(renderLine(line, state.look), width);
  });
}
