import { unreachable } from '../core/unreachable.ts';
import { toAscii } from './ascii-fallback.ts';
import type { Block, Line, TextStyle } from './block.ts';
import { clipLine, mergeSpans, wrapLine } from './line-layout.ts';
import { outcomeLines } from './operation-result.ts';
import { layOutTable } from './table.ts';
import { applyStyle } from './theme.ts';
import { layOutTree } from './tree.ts';

export interface RenderOptions {
  /** The maximum line width, in columns. */
  readonly width: number;
  /** Whether to use ANSI colours. If false, the output has no escape sequences. */
  readonly colour: boolean;
  /** Whether to replace non-ASCII glyphs with ASCII of the same width. */
  readonly ascii: boolean;
}

/**
 * Renders blocks as output lines, without line endings. Styles become colours only in this module.
 */
export function render(blocks: readonly Block[], options: RenderOptions): string[] {
  const width = Math.max(2, Math.floor(options.width));
  return blocks.flatMap((block) => layOutBlock(block, width)).map((line) => renderLine(line, options));
}

/** Lays out a block as styled lines, for front ends that apply the styles themselves. */
export function layOutBlock(block: Block, width: number): readonly Line[] {
  switch (block.kind) {
    case 'text':
      return block.lines.flatMap((line) => wrapLine(line, width, block.hangingIndent ?? 0));
    case 'verbatim':
      return block.lines.map((line) => [line]);
    case 'picture':
      return block.lines.map((line) => clipLine(line, width));
    case 'table':
      return layOutTable(block.columns, block.rows, width);
    case 'tree':
      return layOutTree(block.roots, width);
    case 'outcome':
      return outcomeLines(block.row, block.late).flatMap((line) => wrapLine(line, width, 2));
    case 'drawing':
      return block.draw(width).map((line) => clipLine(line, width));
    default:
      return unreachable(block);
  }
}

/**
 * Renders a line that already fits. Trailing spaces are removed, because editors would strip them
 * from transcripts.
 */
export function renderLine(line: Line, options: Pick<RenderOptions, 'colour' | 'ascii'>): string {
  // With colour, a command stands out without its backticks.
  const shown = options.colour ? line.filter((piece) => typeof piece === 'string' || piece.style !== 'quote') : line;
  const pieces = mergeSpans(shown).map((piece): Piece => {
    const text = typeof piece === 'string' ? piece : piece.text;
    const style = typeof piece === 'string' ? undefined : piece.style;
    return { text: options.ascii ? toAscii(text) : text, style };
  });
  removeTrailingSpaces(pieces);
  return pieces
    .map(({ text, style }) => (options.colour && style !== undefined && text !== '' ? applyStyle(text, style) : text))
    .join('');
}

interface Piece {
  text: string;
  readonly style: TextStyle | undefined;
}

/** The spaces may extend over several pieces. Those that have nothing else are removed. */
function removeTrailingSpaces(pieces: Piece[]): void {
  for (let last = pieces.at(-1); last !== undefined; last = pieces.at(-1)) {
    last.text = last.text.replace(/ +$/, '');
    if (last.text !== '') return;
    pieces.pop();
  }
}
