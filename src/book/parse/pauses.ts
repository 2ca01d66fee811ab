import { pushAll } from '../../core/arrays.ts';
import type { List, ProseNode } from '../markdown/model.ts';
import type { PageBlock, ProseBlock, ProsePiece } from '../types.ts';

/**
 * Collects a section's blocks. Like any comment, `<!-- pause -->` ends a block of prose and a list. They are joined
 * again, so that only a presentation notices it: `A <!-- pause --> B`, on three lines, gives one block with the nodes
 * of both, and the `pieces` A and B, which a presentation reveals one at a time. A pause between prose and another kind
 * of block gives an empty piece at that end.
 */
export class BlockCollector {
  private readonly blocks: PageBlock[];
  /** A copy of the last prose block that had a pause. Further pieces are added to it in place. */
  private joined: (ProseBlock & { readonly nodes: ProseNode[]; readonly pieces: ProsePiece[] }) | undefined;
  /** True from a pause until the next block. */
  private isPaused = false;

  constructor(blocks: PageBlock[]) {
    this.blocks = blocks;
  }

  pause(): void {
    this.isPaused = true;
  }

  add(next: PageBlock): void {
    const block = this.renumber(next);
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

  /** Adds a piece to the last block, if that is prose. */
  private append({ nodes, line }: ProsePiece): void {
    const last = this.blocks.at(-1);
    if (last?.kind !== 'prose') return;
    if (this.joined !== last)
      this.joined = { ...last, nodes: [...last.nodes], pieces: [{ nodes: last.nodes, line: last.at.line ?? 0 }] };
    const { joined } = this;
    this.blocks[this.blocks.length - 1] = joined;
    // Only the last node can be a list that goes on, so it is taken off, joined and put back.
    const { whole, added } = joinProse(joined.nodes.splice(-1), nodes);
    pushAll(joined.nodes, whole);
    joined.pieces.push({ nodes: added, line });
  }

  /** A `<details>` in a list item divides the list, whose numbers go on after it. */
  private renumber(block: PageBlock): PageBlock {
    const isIndentedDetails = (other: PageBlock): boolean =>
      other.kind === 'background' && other.isDetails === true && other.at.from > 0;
    const index = this.blocks.findLastIndex((other) => !isIndentedDetails(other));
    const before = this.blocks[index];
    if (block.kind !== 'prose' || before?.kind !== 'prose' || before === this.blocks.at(-1)) return block;
    return { ...block, nodes: joinProse(before.nodes, block.nodes).added };
  }
}

/**
 * Joins the lists that meet, at every depth. `whole` is all of the prose, and `added` is `nodes`, numbered as they are
 * in `whole`. For `1. a` and `1. b`, `whole` is one list of two items, and `added` is `2. b`.
 */
function joinProse(
  before: readonly ProseNode[],
  nodes: readonly ProseNode[],
): Record<'whole' | 'added', readonly ProseNode[]> {
  if (!continuesList(before, nodes)) return { whole: [...before, ...nodes], added: nodes };

  const head = before.at(-1) as List;
  const tail = nodes[0] as List;
  const rest = nodes.slice(1);
  const added = tail.items.filter(({ isContinued }) => !isContinued);
  const items = [...head.items, ...added];

  // After a pause inside an item, the tail begins with the rest of that item.
  const last = head.items.at(-1);
  const first = tail.items[0];
  if (last !== undefined && first?.isContinued) {
    const inner = joinProse(last.nodes, first.nodes);
    items[head.items.length - 1] = { ...last, nodes: inner.whole };
    if (inner.added.length > 0) added.unshift({ ...last, nodes: inner.added, isContinued: true });
  }

  // The added items are the last of the joined list. A bullet list has no `start`.
  const start = head.start === undefined ? {} : { start: head.start + items.length - added.length };
  return {
    whole: [...before.slice(0, -1), { ...head, loose: head.loose || tail.loose, items }, ...rest],
    added: added.length === 0 ? rest : [{ ...tail, ...start, items: added }, ...rest],
  };
}

/** True if `before` ends with a list, and `nodes` begin with one of the same kind. */
export function continuesList(before: readonly ProseNode[], nodes: readonly ProseNode[]): boolean {
  const [last, first] = [before.at(-1), nodes[0]];
  return last?.kind === 'list' && first?.kind === 'list' && (last.start === undefined) === (first.start === undefined);
}
