import {
  deleteRange,
  type InputLine,
  joinAtCursor,
  moveCursor,
  nextGraphemeBoundary,
  nextWordEnd,
  previousGraphemeBoundary,
  previousTokenStart,
  previousWordStart,
  transposeGraphemes,
} from './input-line.ts';

/**
 * The result of an editing key: the new line, any killed (cut) text, and its side of the cursor.
 */
export interface LineEdit {
  readonly line: InputLine;
  readonly killed?: string;
  readonly side?: 'left' | 'right';
}

type EditCommand = (line: InputLine, kill: string) => LineEdit;

const move =
  (target: (text: string, pos: number) => number): EditCommand =>
  (line) => ({ line: moveCursor(line, target(line.text, line.pos)) });

const erase =
  (target: (text: string, pos: number) => number): EditCommand =>
  (line) => ({ line: deleteTo(line, target(line.text, line.pos)) });

const kill =
  (target: (text: string, pos: number) => number): EditCommand =>
  (line) => {
    const to = target(line.text, line.pos);
    const [from, end] = to < line.pos ? [to, line.pos] : [line.pos, to];
    return {
      line: deleteRange(line, from, end),
      killed: line.text.slice(from, end),
      side: to < line.pos ? 'left' : 'right',
    };
  };

function deleteTo(line: InputLine, to: number): InputLine {
  return deleteRange(line, Math.min(line.pos, to), Math.max(line.pos, to));
}

const yank: EditCommand = (line, killed) => ({
  line: joinAtCursor(line.text.slice(0, line.pos) + killed, line.text.slice(line.pos)),
});

const home = (): number => 0;
const end = (text: string): number => text.length;

/** Readline and Emacs key bindings, indexed by `keyId` without Shift. */
export const EDIT_KEY_BINDINGS: ReadonlyMap<string, EditCommand> = new Map<string, EditCommand>([
  ['left', move(previousGraphemeBoundary)],
  ['C-b', move(previousGraphemeBoundary)],
  ['right', move(nextGraphemeBoundary)],
  ['C-f', move(nextGraphemeBoundary)],
  ['home', move(home)],
  ['C-a', move(home)],
  ['end', move(end)],
  ['C-e', move(end)],
  ['M-b', move(previousWordStart)],
  ['C-left', move(previousWordStart)],
  ['M-left', move(previousWordStart)],
  ['M-f', move(nextWordEnd)],
  ['C-right', move(nextWordEnd)],
  ['M-right', move(nextWordEnd)],
  ['backspace', erase(previousGraphemeBoundary)],
  ['C-h', erase(previousGraphemeBoundary)],
  ['delete', erase(nextGraphemeBoundary)],
  ['C-d', erase(nextGraphemeBoundary)],
  ['C-w', kill(previousTokenStart)],
  ['M-backspace', kill(previousWordStart)],
  ['C-backspace', kill(previousWordStart)],
  ['M-d', kill(nextWordEnd)],
  ['M-delete', kill(nextWordEnd)],
  ['C-delete', kill(nextWordEnd)],
  ['C-u', kill(home)],
  ['C-k', kill(end)],
  ['C-y', yank],
  ['C-t', (line) => ({ line: transposeGraphemes(line) })],
]);
