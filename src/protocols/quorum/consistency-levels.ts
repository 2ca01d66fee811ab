import { majoritySize } from '../../core/majority.ts';
/** Symbolic values for the number of replicas that must respond. */
export const QUORUM_LEVELS = ['one', 'quorum', 'all'] as const;

/** The number of replicas out of `n` that a level requires, or undefined for an unknown level. */
export function replicasRequired(level: string | undefined, n: number): number | undefined {
  if (level === 'quorum') return majoritySize(n);
  return level === 'all' ? n : level === 'one' ? 1 : undefined;
}
