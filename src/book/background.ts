import type { BackgroundBlock, ClaimMarker, PageBlock, Section } from './types.ts';

/** Replaces each passage of optional background with its blocks. */
export const expandBackground = (blocks: readonly PageBlock[]): readonly PageBlock[] =>
  blocks.flatMap((block) => (block.kind === 'background' ? block.blocks : [block]));

/** A section's passages of optional background, each with its index among the section's blocks. */
export const backgroundsOf = ({
  blocks,
}: Section): readonly { readonly block: BackgroundBlock; readonly part: number }[] =>
  blocks.flatMap((block, part) => (block.kind === 'background' && !block.isDetails ? [{ block, part }] : []));

/** The block that follows a claim's mark. */
export function claimedBlock({ blocks }: Section, { block, innerBlock }: ClaimMarker): PageBlock | undefined {
  const outer = blocks[block];
  return outer?.kind === 'background' && innerBlock !== undefined ? outer.blocks[innerBlock] : outer;
}
