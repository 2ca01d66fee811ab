import { textWidth } from '../../core/text-width.ts';
import type { TextStyle } from '../../view/block.ts';
import { applyStyle } from '../../view/theme.ts';
import { supportsColour } from '../io/output.ts';
import type { CompletionCandidate } from '../terminal/completion.ts';
import { splitGraphemes } from '../terminal/input-line.ts';
import type { LineEditor } from '../terminal/line-editor.ts';
import { promptLabelOf, visibleInputOf } from '../terminal/visible-input.ts';

/**
 * Erases the cursor's row and all below it. It takes two steps, because tmux copies the screen to
 * the scrollback when all of it is erased at once.
 */
export const ERASE_DOWN = '\r\u001b[K\u001b[C\u001b[J\r';

export interface PromptRow {
  readonly text: string;
  readonly cursorColumn: number;
}

/** `renderLine` would remove trailing spaces, and with `--ascii` change what was typed. */
function styleInput(prompt: string, command: string): string {
  const style = (text: string, role: TextStyle): string =>
    text !== '' && supportsColour(process.stdout) ? applyStyle(text, role) : text;
  return style(prompt, 'strong') + style(command, 'command');
}

/**
 * Renders the prompt row, which is redrawn in place after each key. Earlier rows are left to the
 * terminal's scrollback.
 */
export function renderPromptRow(editor: LineEditor, prompt: string, columns: number): PromptRow {
  const label = truncateStart(promptLabelOf(editor, prompt), Math.max(1, columns - 10));
  const field = visibleInputOf(editor.line, Math.max(2, columns - textWidth(label)));
  const cursorColumn = textWidth(label) + field.column;
  return {
    text: `\r${styleInput(label, field.text)}\u001b[J\r${cursorColumn === 0 ? '' : `\u001b[${cursorColumn}C`}`,
    cursorColumn,
  };
}

/** Renders a submitted line in full, so that the scrollback shows the whole command. */
export function renderSubmittedLine(prompt: string, line: string): string {
  return `${ERASE_DOWN}${styleInput(prompt, line)}\n`;
}

/** Lays out completion candidates in columns of equal width. */
export function renderCompletions(choices: readonly CompletionCandidate[], columns: number): string {
  const words = choices.map(({ text }) => text.trimEnd());
  const columnWidth = Math.min(columns, Math.max(...words.map(textWidth)) + 2);
  const perRow = Math.max(1, Math.floor(columns / columnWidth));
  const rows: string[] = [];
  for (let i = 0; i < words.length; i += perRow) {
    rows.push(
      words
        .slice(i, i + perRow)
        .map((word) => word + ' '.repeat(Math.max(0, columnWidth - textWidth(word))))
        .join('')
        .trimEnd(),
    );
  }
  return `${rows.join('\n')}\n`;
}

/** Shortens a label from the left, keeping the part nearest the cursor. */
function truncateStart(label: string, width: number): string {
  let rest = label;
  while (textWidth(rest) > width) rest = rest.slice(splitGraphemes(rest)[0]?.length ?? 1);
  return rest;
}
