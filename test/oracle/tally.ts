import type { CheckersUnderTest } from './cross-check.ts';
import { type History, toJsonLines } from './history.ts';
import { crossCheckAt, type OracleTarget, shrinkMismatch } from './test-cases.ts';

/** Verdict counts and mismatches for a batch of histories. */
export interface VerdictTally {
  readonly histories: number;
  readonly valid: number;
  readonly invalid: number;
  readonly undecided: number;
  readonly mismatches: readonly Mismatch[];
}

export interface Mismatch {
  readonly target: OracleTarget;
  readonly seed: number;
  readonly index: number;
  readonly message: string;
  readonly history: History;
}

export const EMPTY_TALLY: VerdictTally = { histories: 0, valid: 0, invalid: 0, undecided: 0, mismatches: [] };

export const mergeTallies = (a: VerdictTally, b: VerdictTally): VerdictTally => ({
  histories: a.histories + b.histories,
  valid: a.valid + b.valid,
  invalid: a.invalid + b.invalid,
  undecided: a.undecided + b.undecided,
  mismatches: [...a.mismatches, ...b.mismatches],
});

/** Only the first few mismatches are shrunk, because one bug usually affects many histories. */
const MAX_SHRUNK = 5;

export function crossCheckBatch(
  checkers: CheckersUnderTest,
  target: OracleTarget,
  seed: number,
  from: number,
  to: number,
): VerdictTally {
  const counts = { histories: to - from, valid: 0, invalid: 0, undecided: 0 };
  const mismatches: Mismatch[] = [];
  for (let index = from; index < to; index++) {
    const outcome = crossCheckAt(checkers, target, seed, index);
    if (outcome.valid === 'undecided') counts.undecided++;
    else if (outcome.valid) counts.valid++;
    else counts.invalid++;
    if (outcome.mismatch === undefined) continue;
    const { history, mismatch: message } =
      mismatches.length < MAX_SHRUNK
        ? shrinkMismatch(checkers, target.model, outcome.history)
        : { history: outcome.history, mismatch: outcome.mismatch };
    mismatches.push({ target, seed, index, message, history });
  }
  return { ...counts, mismatches };
}

/** Formats a mismatch with its history, and the seed and index that reproduce it. */
export const formatMismatch = ({ target, seed, index, message, history }: Mismatch): string =>
  `${target.model} on ${target.type}, seed ${seed}, history ${index}: ${message}\n${toJsonLines(history)}`;
