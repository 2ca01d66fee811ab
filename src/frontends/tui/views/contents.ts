import { sanitizeForTerminal } from '../../../core/text.ts';
import { formatSectionProgress, listContentsEntries } from '../../../reader/controller/contents.ts';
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
      ...(tasks.length === 0 || state.presentation !== undefined ? [] : [styled(`  ${formatSectionProgress(state, entry)}`, 'dim')]),
    ]);
  }
  for (const problem of state.problems) addRow([{ text: '✗ ', style: 'error' }, sanitizeForTerminal(problem.what)]);
  return { rows, selectedRow };
}
