import { Box, Text, Transform } from 'ink';
import TextInput from 'ink-text-input';
import type { ReactElement } from 'react';
import { visibleInputOf } from '../../terminal/visible-input.ts';
import type { FieldState } from './field-controller.ts';
import type { CursorPosition } from './painter.ts';
import { useTerminalCursor } from './use-terminal-cursor.ts';

export interface TextFieldProps {
  readonly field: FieldState;
  readonly start: CursorPosition;
  readonly width: number;
  readonly onChange: (text: string) => void;
  readonly onSubmit: (text: string) => void;
}

const LABELS = { answer: ' > ', search: ' find: ' };
const PLACEHOLDERS = { answer: 'type your answer, then Enter', search: 'type words, then Enter; Esc cancels' };

/**
 * The one-row field for a written answer or a search. `TextInput` cannot scroll, and the cursor it
 * draws is invisible without colour and misplaced after an emoji, so the row shows the text around
 * the terminal's cursor instead.
 */
export function TextField({ field, start, width, onChange, onSubmit }: TextFieldProps): ReactElement {
  const { line } = field.editor;
  const label = LABELS[field.kind].slice(0, Math.max(0, width - 2));
  const visible = visibleInputOf(line, width - label.length);
  useTerminalCursor(start.row, start.column + label.length + visible.column);
  return (
    <Box marginLeft={start.column} width={width} height={1} flexDirection="column">
      <Text wrap="truncate">
        {label}
        <Transform transform={(output) => (line.text === '' ? output : visible.text)}>
          <TextInput
            key={field.generation}
            value={line.text}
            placeholder={PLACEHOLDERS[field.kind]}
            focus
            onChange={onChange}
            onSubmit={onSubmit}
          />
        </Transform>
      </Text>
    </Box>
  );
}
