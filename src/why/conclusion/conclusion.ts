import type { Clause } from '../text/clause.ts';

/**
 * The point of a result, which both `why` and `play` make. All parts are empty if nothing needs
 * explaining. `why` puts the rules and causes between them.
 */
export interface Conclusion {
  /** What the client was told, if that is at odds with what happened. */
  readonly told: readonly Clause[];
  readonly reasons: readonly Clause[];
  /** What is true now. */
  readonly now: readonly Clause[];
  /** Those of the sentences that hold no surprise, and that a replay can do without. */
  readonly routine?: readonly Clause[];
}

export const NO_CONCLUSION: Conclusion = { told: [], reasons: [], now: [] };

/** True if one of the sentences names the winner of an election or failover. */
export function namesElection(sentences: readonly Clause[]): boolean {
  return sentences.some(({ rule }) => rule?.effect === 'elected');
}
