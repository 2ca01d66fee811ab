import type { PageBlock, Section } from '../types.ts';

/** The name under which a prediction or exercise is saved. Undefined for any other block. */
export function progressKeyOf(block: PageBlock): string | undefined {
  if ('exercise' in block) return block.exercise.slug === '' ? undefined : block.exercise.slug;
  return block.kind === 'run' && block.prediction !== undefined ? block.name : undefined;
}

export const progressKeysOf = ({ blocks }: Pick<Section, 'blocks'>): readonly string[] =>
  blocks.flatMap((block) => progressKeyOf(block) ?? []);

/** False for a guess with `scored: false`. */
export const isScored = (block: PageBlock): boolean => block.kind !== 'run' || block.prediction?.isUnscored !== true;
