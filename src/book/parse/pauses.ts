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

  private append({ nodes, line }: ProsePiece): void {
    const last = this.blocks.at(-1);
    if (last?.kind !== 'prose') return;
    if (this.joined !== last)
      this.joined = { ...last, nodes: [...last.nodes], pieces: [{ nodes: last.nodes, line: last.at.line ?? 0 }] };
    const { joined } = this;
    this.blocks[this.blocks.length - 1] = joined;
    const { whole, added } = joinProse(joined.nodes.splice(-1), nodes);
    pushAll(joined.nodes, whole);
    joined.pieces.push({ nodes: added, line });
  }

  /** A `<details>` in a list item divides the list, whose numbers go on after it. */
  private renumber(block: PageBlock): PageBlock {
    const index = this.blocks.findLastIndex(
      (other) => !(other.kind === 'background' && other.isDetails && other.at.from > 0),
    );
    const before = this.blocks[index];
    if (block.kind !== 'prose' || before?.kind !== 'prose' || before === this.blocks.at(-1)) return block;
    return { ...block, nodes: joinProse(before.nodes, block.nodes).added };
  }
}

/** Joins the lists that meet, at every depth. `added` is `nodes`, numbered as they are in `whole`. */
function joinProse(
  before: readonly ProseNode[],
  nodes: readonly ProseNode[],
): Record<'whole' | 'added', readonly ProseNode[]> {
  if (!continuesList(before, nodes)) return { whole: [...before, ...nodes], added: nodes };
  const [head, tail, rest] = [before.at(-1) as List, nodes[0] as List, nodes.slice(1)];
  const [last, first] = [head.items.at(-1), tail.items[0]];
  const added = tail.items.filter(({ isContinued }) => !isContinued);
  const items = [...head.items, ...added];
  if (last !== undefined && first?.isContinued) {
    const inner = joinProse(last.nodes, first.nodes);
    items[head.items.length - 1] = { ...last, nodes: inner.whole };
    if (inner.added.length > 0) added.unshift({ ...last, nodes: inner.added, isContinued: true });
  }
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
