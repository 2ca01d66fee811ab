import { Box, Text } from 'ink';
import type { ReactElement } from 'react';
import type { LineEditor } from '../../terminal/line-editor.ts';
import { promptLabelOf, visibleInputOf } from '../../terminal/visible-input.ts';
import { clipStyled, styledWidth } from '../markdown/ansi-width.ts';
import type { CursorPosition } from './painter.ts';
import { useTerminalCursor } from './use-terminal-cursor.ts';

export interface PromptProps {
  readonly editor: LineEditor;
  /** The label before the input field, such as `> `. */
  readonly prompt: string;
  readonly width: number;
  /** Where the label starts on the screen, used to place the terminal cursor. */
  readonly start: CursorPosition;
}

/** The command prompt: a label and the part of the editor's line around the cursor. */
export function Prompt({ editor, prompt, width, start }: PromptProps): ReactElement {
  const label = clipStyled(promptLabelOf(editor, prompt), Math.max(0, width - 2));
  const fieldWidth = Math.max(1, width - styledWidth(label));
  const field = visibleInputOf(editor.line, fieldWidth);
  useTerminalCursor(start.row, start.column + styledWidth(label) + field.column);
  return (
    <Box width={width} height={1}>
      <Text>{label}</Text>
      <Text>{field.text}</Text>
    </Box>
  );
}
