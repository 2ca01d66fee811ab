import { Problem } from '../../../core/problem.ts';
import { allExpectationsHold } from '../../run/statements.ts';
import type { Exercise, ExpectationResult, SessionFactory, Task } from '../../types.ts';
import type { NearMissAnswer } from '../fields.ts';
import type { WorksheetPart } from '../worksheet.ts';

/** An exercise answered by picking a sequence of options, and graded by simulation. */
export interface Puzzle extends Exercise {
  readonly near: readonly NearMissAnswer[];
}

/** The choices that a puzzle offers. The reader picks one option per step. */
export interface PuzzleChoices {
  readonly steps: readonly { readonly name: string; readonly options: readonly PuzzleOption[] }[];
  /** Set if the setup commands were rejected, which means the exercise is broken. */
  readonly problem?: Problem;
}

export interface PuzzleOption {
  /**
   * Identifies the option in answers: its text in a design puzzle, its number in an ordering
   * puzzle.
   */
  readonly id: string;
  readonly text: string;
}

/** The result of simulating an answer to a puzzle. */
export interface PuzzleResult {
  readonly correct: boolean;
  /**
   * One result per incident (design) or per item (ordering). An ordering of a history has a single
   * result.
   */
  readonly results: readonly ExpectationResult[];
  readonly nearMiss?: NearMissAnswer;
}

/** What distinguishes one kind of puzzle from another. An answer is one option id per step. */
export interface PuzzleRules<P extends Puzzle> {
  /** True if all steps share their options, and each option may be picked only once. */
  readonly picksEachOnce: boolean;
  listChoices(puzzle: P, open: SessionFactory): Task<PuzzleChoices>;
  grade(puzzle: P, answer: readonly string[], open: SessionFactory): Task<PuzzleResult>;
  /**
   * Returns the picks after a line that names options. A Problem if it misnames them, and undefined
   * if it is about something else.
   */
  readNames?(puzzle: P, text: string, picks: readonly string[]): readonly string[] | Problem | undefined;
  /** Finds a correct answer by simulation; chapters do not store one. */
  solve(puzzle: P, open: SessionFactory): Task<readonly string[] | undefined>;
  /**
   * Set if the puzzle is a question, which allows one attempt. Returns the Markdown that follows
   * it. `result` is undefined if the question was passed.
   */
  explain?(puzzle: P, solution: readonly string[] | undefined, result: PuzzleResult | undefined): string;
}

export const matchesNearMiss = (near: Pick<NearMissAnswer, 'answer'>, answer: readonly string[]): boolean =>
  near.answer.every((id, i) => id === undefined || id === answer[i]);

export function toPuzzleResult(
  { near }: Puzzle,
  answer: readonly string[],
  results: readonly ExpectationResult[],
): PuzzleResult {
  if (allExpectationsHold(results)) return { correct: true, results };
  const nearMiss = near.find((candidate) => matchesNearMiss(candidate, answer));
  return { correct: false, results, ...(nearMiss === undefined ? {} : { nearMiss }) };
}

/** Checks that a puzzle has likely wrong answers, and that each gets its own feedback. */
export function validateNearMisses(
  { near }: Puzzle,
  strict: boolean,
  gradeMatches: (near: NearMissAnswer) => readonly PuzzleResult[] | string,
): readonly string[] {
  if (strict && near.length === 0) return ['it has no near miss: add a likely wrong answer with feedback'];
  return near.flatMap((nearMiss, i) => {
    const name = `near miss ${i + 1}`;
    const graded = gradeMatches(nearMiss);
    if (typeof graded === 'string') return [`${name} ${graded}`];
    if (graded.some(({ correct }) => correct)) return [`${name} is a correct answer`];
    return graded.some((result) => result.nearMiss === nearMiss)
      ? []
      : [`${name} always triggers the feedback of an earlier one`];
  });
}

export const printUnsolvable = ({ at }: Puzzle): WorksheetPart => ({
  kind: 'failure',
  problem: new Problem('this exercise has no solution', undefined, at),
});

export const optionLabel = (text: string): string => (text === '' ? "''" : text);
