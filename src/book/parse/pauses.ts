import { pushAll } from '../../core/arrays.ts';
import type { List, ProseNode } from '../markdown/model.ts';
import type { PageBlock, ProseBlock, ProsePiece } from '../types.ts';

/**
 * Collects a section's blocks. Like any comment, `<!-- pause -->` ends a block of prose and a
 * list. They are joined again, so that only a presentation notices it.
 */
export class BlockCollector {
  private readonly blocks: PageBlock[];
  private joined: (ProseBlock & { readonly nodes: ProseNode[]; readonly pieces: ProsePiece[] }) | undefined;
  private isPaused = false;

  constructor(blocks: PageBlock[]) {
    this.blocks = blocks;
  }

  pause(): void {
    this.isPaused = true;
  }

  add(block: PageBlock): void {
    const { isPaused, blocks } = this;
    this.isPaused = false;
    const line = block.at.line ?? 0;
    if (isPaused && block.kind === 'prose') {
      if (blocks.at(-1)?.kind !== 'prose') blocks.push({ ...block, nodes: [] });
      this.append({ nodes: block.nodes, line });
      return;
    }
    if (isPaused) this.append({ nodes: [], line });
    blocks.push(block);
  }

  private append({ nodes, line }: ProsePiece): void {
    const last = this.blocks.at(-1);
    if (last?.kind !== 'prose') return;
    if (this.joined !== last) this.joined = { ...last, nodes: [...last.nodes], pieces: [{ nodes: last.nodes, line: last.at.line ?? 0 }] };
    const { joined } = this;
    this.blocks[this.blocks.length - 1] = joined;
    const [head, tail] = continuesList(joined.nodes, nodes) ? [joined.nodes.pop() as List, nodes[0] as List] : [];
    if (head === undefined || tail === undefined) {
      pushAll(joined.nodes, nodes);
      joined.pieces.push({ nodes, line });
      return;
    }
    pushAll(joined.nodes, nodes.with(0, { ...head, items: [...head.items, ...tail.items] }));
    joined.pieces.push({
      nodes: nodes.with(0, head.start === undefined ? tail : { ...tail, start: head.start + head.items.length }),
      line,
    });
  }
}

/** True if `before` ends with a list, and `nodes` begin with one of the same kind. */
export function continuesList(before: readonly ProseNode[], nodes: readonly ProseNode[]): boolean {
  const [last, first] = [before.at(-1), nodes[0]];
  return last?.kind === 'list' && first?.kind === 'list' && (last.start === undefined) === (first.start === undefined);
}
