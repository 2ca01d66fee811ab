import { textWidth } from '../../core/text-width.ts';
import { type InputLine, previousGraphemeBoundary, splitGraphemes } from './input-line.ts';
import type { LineEditor } from './line-editor.ts';

/** The visible part of the input line, and the cursor's column within it. */
export interface VisibleInput {
  readonly text: string;
  readonly column: number;
}

/** Represents a newline in pasted text, in one cell. */
const NEWLINE_SYMBOL = '↵';
/** Typed graphemes use at most this many UTF-16 code units per cell, which bounds the text that can be visible. */
const MAX_UNITS_PER_CELL = 16;

/**
 * Returns the part of the line around the cursor that fits in `width` cells, reserving one for a
 * cursor at the end. Only text near the cursor is examined, so the cost is independent of the line
 * length.
 */
export function visibleInputOf(line: InputLine, width: number): VisibleInput {
  const available = Math.max(1, width - 1);
  const right = cellsFrom(line.text, line.pos, available);
  // Give two thirds of the width to the text before the cursor and one third to the text after it.
  // Either side may use the other's spare cells.
  const rightShare = Math.min(right.cells, Math.floor(available / 3));
  const left = cellsBefore(line.text, line.pos, available - rightShare);
  const rest = cellsFrom(line.text, line.pos, available - left.cells);
  return { text: left.shown + rest.shown, column: left.cells };
}

interface MeasuredText {
  readonly shown: string;
  readonly cells: number;
}

function cellsFrom(text: string, pos: number, available: number): MeasuredText {
  return takeFitting(splitGraphemes(text.slice(pos, pos + MAX_UNITS_PER_CELL * (available + 1))), available);
}

function cellsBefore(text: string, pos: number, available: number): MeasuredText {
  let from = Math.max(0, pos - MAX_UNITS_PER_CELL * (available + 1));
  // Start the slice on a grapheme boundary.
  if (from > 0) from = previousGraphemeBoundary(text, from);
  const reversed = takeFitting(splitGraphemes(text.slice(from, pos)).reverse(), available);
  return { shown: splitGraphemes(reversed.shown).reverse().join(''), cells: reversed.cells };
}

function takeFitting(graphemes: readonly string[], available: number): MeasuredText {
  let shown = '';
  let cells = 0;
  for (const grapheme of graphemes) {
    const glyph = grapheme === '\n' ? NEWLINE_SYMBOL : grapheme;
    const width = textWidth(glyph);
    if (cells + width > available) break;
    shown += glyph;
    cells += width;
  }
  return { shown, cells };
}

/** The label before the input: the prompt, or the query during a history search. */
export function promptLabelOf(editor: LineEditor, prompt: string): string {
  const { search } = editor;
  if (!search) return prompt;
  return `(${search.failed ? 'no match' : 'search'}: ${search.query}) `;
}
