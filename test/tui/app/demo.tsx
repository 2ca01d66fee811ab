import { Box, Text, useApp } from 'ink';
import { type ReactElement, useReducer } from 'react';
import { parseFragment } from '../../../src/book/markdown/fragment.ts';
import { type InputEvent, keyId } from '../../../src/frontends/terminal/keys.ts';
import { createEditor, handleEditorInput, type LineEditor } from '../../../src/frontends/terminal/line-editor.ts';
import { showFullScreen } from '../../../src/frontends/tui/ink/full-screen.tsx';
import { Prompt } from '../../../src/frontends/tui/ink/prompt.tsx';
import { openScreen } from '../../../src/frontends/tui/ink/screen.ts';
import { useKeys } from '../../../src/frontends/tui/ink/use-keys.ts';
import { useTerminalSize } from '../../../src/frontends/tui/ink/use-terminal-size.ts';
import { fitToWidth } from '../../../src/frontends/tui/markdown/ansi-width.ts';
import { layOutProse } from '../../../src/frontends/tui/markdown/render.ts';

/**
 * A minimal app built from the real TUI components. `exit`, `quit`, `reject`, `throw` and Ctrl-X
 * each end it in a different way.
 */
const page = '# Demo\n\nA **page** beside `code`.\n\n```js\nconst a = 1\n```\n';

interface State {
  readonly editor: LineEditor;
  readonly status: string;
}

function reduce(state: State, event: InputEvent): State {
  const { editor, outcome } = handleEditorInput(state.editor, event);
  if (outcome.type === 'submit') return { editor, status: `said ${outcome.lines.join(' + ')}` };
  if (outcome.type === 'pass' && event.type === 'key') return { editor, status: `key ${keyId(event)}` };
  return { editor, status: outcome.type === 'edited' ? state.status : outcome.type };
}

function Demo(): ReactElement {
  const { exit } = useApp();
  const { columns, rows } = useTerminalSize();
  const [{ editor, status }, send] = useReducer(reduce, { editor: createEditor(['an old line']), status: 'ready' });
  useKeys((event) => {
    if (event.type === 'key' && keyId(event) === 'C-x') throw new Error('crashed in a key');
    send(event);
  });
  if (status === 'said exit' || status === 'end') exit();
  if (status === 'said reject') void Promise.reject(new Error('rejected'));
  if (status === 'said throw') throw new Error('thrown while drawing');
  if (status === 'said quit') process.exit(7);
  const text = layOutProse(parseFragment(page), columns, false).rows;
  const lines = Array.from({ length: Math.max(0, rows - 3) }, (_, i) => text[i] ?? '');
  return (
    <Box flexDirection="column">
      <Text>{lines.map((line) => fitToWidth(line, columns)).join('\n')}</Text>
      <Text>{fitToWidth(status, columns)}</Text>
      <Text>{fitToWidth(`${columns} x ${rows}`, columns)}</Text>
      <Prompt editor={editor} prompt="> " width={columns} start={{ row: rows - 1, column: 0 }} />
    </Box>
  );
}

// Signals the exit hook by setting the window title, which does not alter the screen.
const screen = openScreen(process);
screen.onClose(() => process.stdout.write('\u001b]2;saved\u0007'));
await showFullScreen(<Demo />, process, screen).catch((error: unknown) => {
  process.stderr.write(`rejected: ${error instanceof Error ? error.message : String(error)}\n`);
  process.exitCode = 70;
});
