import type { Section } from '../types.ts';

/** Returns the names under which a section's predictions and exercises are saved. */
export function progressKeysOf({ blocks }: Section): readonly string[] {
  return blocks.flatMap((block) => {
    if ('exercise' in block) return block.exercise.slug === '' ? [] : [block.exercise.slug];
    return block.kind === 'run' && block.prediction !== undefined && block.name !== undefined ? [block.name] : [];
  });
}
