import { maxOf } from '../../../core/arrays.ts';
import { sanitizeForTerminal } from '../../../core/text.ts';
import { currentChapter } from '../../../reader/controller/book-state.ts';
import {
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
  const rows: string[] = [];
  let selectedRow = 0;
  const addRow = (line: Line): void => void rows.push(clipStyled(renderLine(line, state.look), width));
  for (const [n, entry] of listContentsEntries(state).entries()) {
    const { scene, part, number, title, tasks } = entry;
    const isChapter = scene === 0 && part === undefined;
    const indented = part === undefined ? `  ${number}` : `${' '.repeat(number.length + 3)}optional:`;
    const label = state.presentation !== undefined ? scene + 1 : isChapter ? number : indented;
    if (isChapter && rows.length > 0) addRow([]);
    if (n === selected) selectedRow = rows.length;
    addRow([
      n === selected ? styled('▸ ', 'accent') : '  ',
      styled(`${label} ${sanitizeForTerminal(title)}`, n === selected ? 'accent' : isChapter ? 'strong' : 'dim'),
      ...(tasks.length === 0 || state.presentation !== undefined
        ? []
        : [styled(`  ${formatSectionProgress(state, entry)}`, 'dim')]),
      ...(isMarkedForCourse(state, entry) ? [styled('  short course', 'accent')] : []),
    ]);
  }
  for (const problem of state.problems) addRow([{ text: '✗ ', style: 'error' }, sanitizeForTerminal(problem.what)]);
  return { rows, selectedRow };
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
