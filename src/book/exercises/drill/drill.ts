import { SeededRandom } from '../../../core/random.ts';
import type { Block } from '../../../view/block.ts';
import type { AnswerForm } from './answer-forms.ts';

/** One question of a drill. Generated text is plain, and contains nothing that is Markdown. An author's text may be Markdown. */
export interface DrillQuestion {
  readonly prompt: string;
  readonly figure?: Block;
  readonly form: AnswerForm;
  /** A correct answer, spelled as `form` spells it. */
  readonly answer: string;
  /**
   * Set if several answers may be correct. Says what is wrong with an answer, or returns undefined
   * if it is correct.
   */
  readonly findMistake?: (answer: string) => string | undefined;
  /** The rule, worked through on this question's numbers. */
  readonly explanation: string;
  /** For a contrast, how it differs from the question before it. */
  readonly change?: string;
}

/** A case that differs from another in one thing, and a clause that says in what. */
export type Variation<Case> = readonly [changed: Case, change: string];

/** Generates questions about one rule. A `Case` is the data that a question shows. */
export interface Drill<Case = unknown> {
  /** The value of `skill:`. */
  readonly name: string;
  readonly title: string;
  /**
   * Makes one attempt at a case, and returns undefined if it came out trivial. `target` is a random
   * number that stays the same for all attempts, so that a drill can choose the answer first. For
   * example, `target % 4` picks one of four answers, and the drill rejects cases until one has it.
   */
  generate(random: SeededRandom, target: number): Case | undefined;
  /** The possible cases that differ from this one in one thing. Those that read the same are ignored. */
  vary(original: Case): readonly Variation<Case>[];
  pose(drawn: Case): DrillQuestion;
}

export const isCorrect = ({ answer, findMistake }: DrillQuestion, given: string): boolean =>
  findMistake === undefined ? given === answer : findMistake(given) === undefined;

/** Far more than any drill needs. Reaching it is a bug. */
const MAX_ATTEMPTS = 20_000;

/**
 * Returns a question and its contrast: the same case with one change. Each answer that a change can
 * give is equally likely, and one of them differs from the question's.
 */
export function drawPair(drill: Drill, seed: number): readonly [DrillQuestion, DrillQuestion] {
  const random = new SeededRandom(seed, 'question');
  const target = random.uint32();
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
    const drawn = drill.generate(random, target);
    if (drawn === undefined) continue;

    const question = drill.pose(drawn);
    const contrasts = random
      .shuffle(drill.vary(drawn))
      .map(([variant, change]) => ({ ...drill.pose(variant), change }))
      .filter(
        ({ prompt, figure }) =>
          prompt !== question.prompt || JSON.stringify(figure) !== JSON.stringify(question.figure),
      );

    // Group the contrasts by their answer. One that accepts several counts as unchanged if it accepts the question's.
    const outcomeOf = (contrast: DrillQuestion): string =>
      isCorrect(contrast, question.answer) ? question.answer : contrast.answer;
    const outcomes = [...new Set(contrasts.map(outcomeOf))];
    if (outcomes.every((outcome) => outcome === question.answer)) continue;

    const wanted = random.pick(outcomes);
    return [question, random.pick(contrasts.filter((contrast) => outcomeOf(contrast) === wanted))];
  }
  throw new Error(`the drill ${drill.name} found no question for seed ${seed}`);
}
