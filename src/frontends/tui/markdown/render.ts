import { type ProseNode, plainText } from '../../../book/markdown/model.ts';
import { pushAll } from '../../../core/arrays.ts';
import { clipStyled } from './ansi-width.ts';
import { ASCII_GLYPHS, renderBlock, UNICODE_GLYPHS } from './blocks.ts';

export interface RenderedMarkdown {
  readonly rows: readonly string[];
  /** The top-level blocks, each with its first row. */
  readonly blocks: readonly { readonly row: number; readonly kind: BlockKind }[];
}

/** A `lead-in` introduces the next block. A `figure` is a table, a formula or a fenced block. */
export type BlockKind = 'paragraph' | 'lead-in' | 'figure';

/** Stacks the pieces of a page, and drops the blank rows at its end. */
export function joinPieces(pieces: readonly RenderedMarkdown[]): RenderedMarkdown {
  const rows: string[] = [];
  const blocks: RenderedMarkdown['blocks'][number][] = [];
  for (const piece of pieces) {
    for (const block of piece.blocks) blocks.push({ ...block, row: rows.length + block.row });
    pushAll(rows, piece.rows);
  }
  while (rows.at(-1) === '') rows.pop();
  return { rows, blocks };
}

function kindOf(node: ProseNode): BlockKind {
  if (node.kind === 'code-block' || node.kind === 'formula-block' || node.kind === 'table') return 'figure';
  return node.kind === 'heading' || plainText([node]).endsWith(':') ? 'lead-in' : 'paragraph';
}

/**
 * Renders prose as rows of at most `width` cells. Each row opens and closes its own styles, so any
 * range can be shown, and contains no other control characters. With `ascii`, bullets and borders
 * use only ASCII characters.
 *
 * Importing this module loads marked-terminal and detects colour support, so import it only when a
 * page is needed.
 */
export function layOutProse(nodes: readonly ProseNode[], width: number, ascii: boolean): RenderedMarkdown {
  const columns = Math.max(1, Math.floor(width));
  const rows: string[] = [];
  const blocks: RenderedMarkdown['blocks'][number][] = [];
  for (const node of nodes) {
    const block = renderBlock(node, columns, ascii ? ASCII_GLYPHS : UNICODE_GLYPHS);
    if (block.every((row) => row === '')) continue;
    if (rows.length > 0) rows.push('');
    blocks.push({ row: rows.length, kind: kindOf(node) });
    pushAll(rows, block);
  }
  return { rows: rows.map((row) => clipStyled(row, columns)), blocks };
}
